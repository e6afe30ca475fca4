/** What `--help` says beyond the flags: examples before them, and after them what they cannot say. */

export interface HelpText {
  readonly examples: string;
  readonly notes?: string;
}

export const programHelp: HelpText = {
  examples: `
  # Try it without a cluster
  etcd-list demo -- get pods -l app=nginx --limit=100

  # List pods from your etcd, and show every request
  etcd-list get pods -l app=nginx --limit=100 --endpoints 127.0.0.1:2379

  # Without access to etcd: list through your current kubeconfig context
  etcd-list get pods -l app=nginx --limit=100 --context .

  # Check the selectors in a folder of manifests
  etcd-list lint ./manifests

  # Use kubectl on a backup
  etcd-list serve --snapshot backup.db -- kubectl get pods -A

  # Find out in half a minute what slows your cluster
  etcd-list overview --context .`,
  notes: `
The manual is in the folder docs of this package. After npm install -g, it starts at
etcd-list-explorer/docs/README.md, in the folder that "npm root -g" prints.

Exit codes: 0 done, 1 failed, 2 wrong usage, 3 expired (410 Gone), 130 interrupted.
Rows go to standard output, everything else to standard error. etcd is never written to.`,
};

export const getHelp: HelpText = {
  examples: `
  # List all pods, in pages of 500
  etcd-list get pods

  # List pods of one namespace by label
  etcd-list get pods -n web -l "tier in (web,api)"

  # Read one page and print its continue token
  etcd-list get pods -l app=nginx --limit=100

  # Read all pages
  etcd-list get pods -l app=nginx --limit=100 --follow

  # Show one object
  etcd-list get pods web-1 -n web -o yaml

  # List custom resources, or any etcd prefix
  etcd-list get widgets.example.com
  etcd-list get /registry/masterleases/
  etcd-list get --prefix config/

  # List pods, then print their changes
  etcd-list get pods -n web -w --output-watch-events

  # List through the API server of a kubeconfig context
  etcd-list get pods -l app=nginx --context prod

  # Estimate the cost first, and compare it with the real one
  etcd-list get pods -l app=nginx --limit=100 --explain`,
  notes: `
get uses the same pagination as the Kubernetes API, and shows its cost to help with performance
problems. It lists built-in resources and those of CRDs, and decodes etcd's binary values.

Without -n, all namespaces are listed. One object of a namespaced resource needs -n. SIZE is the
stored size in bytes, and REVISION is the object's resourceVersion. Values of Secrets are masked
unless you add --show-secrets.

--stream=auto reads a stream where the API server would: for a list without a limit or without a
selector. on also tries it where the gate is off, and reads pages if etcd has no RangeStream. force
fails instead. Lists with both a limit and a selector are always read in pages.

--serve-from=watch-cache loads the whole resource into memory, then lists from there as the API
server does. It stops if the resource needs more than --watch-cache-limit.`,
};

export const historyHelp: HelpText = {
  examples: `
  # Show how an object changed
  etcd-list history configmaps settings -n shop --diff

  # Find deleted objects in a snapshot
  etcd-list history deployments --deleted --snapshot backup.db`,
  notes: `
Kubernetes keeps only 5 to 10 minutes of history. A key that ends in a slash is a prefix.`,
};

export const recoverHelp: HelpText = {
  examples: `
  # Get back a namespace, with its Secrets and volumes
  etcd-list recover -n shop --snapshot backup.db --show-secrets > shop.yaml

  # Get back one workload, with its PVCs and their volumes
  etcd-list recover deployment web -n shop --snapshot backup.db > web.yaml`,
  notes: `
Follow the summary on standard error from its first line: it keeps the disks that still exist, and
says what the file lacks. Objects are printed as they were before their deletion began. In the file,
volumes have the policy Retain, and Jobs are suspended. recover never writes to a cluster. The exit
code is 1 if the file may be incomplete, for example without Secrets, or a PVC deleted earlier.`,
};

export const serveHelp: HelpText = {
  examples: `
  # Run kubectl on a backup
  etcd-list serve --snapshot backup.db -- kubectl get all -n shop

  # Browse an etcd whose API server is down
  etcd-list serve --from-manifest kube-apiserver.yaml -- k9s`,
  notes: `
Put these flags before the command. serve ends with the command, prints what its lists cost, and
returns its exit code. Without a command, it prints how to set KUBECONFIG, and runs until Ctrl-C.`,
};

export const completionHelp: HelpText = {
  examples: `
  # bash or zsh: add this to ~/.bashrc, or with zsh to ~/.zshrc after compinit
  source <(etcd-list completion bash)

  # fish
  etcd-list completion fish > ~/.config/fish/completions/etcd-list.fish

  # PowerShell: add this to $PROFILE
  etcd-list completion powershell | Out-String | Invoke-Expression`,
  notes: `
Completes commands, flags, their values, built-in resources and files. It contacts no server.`,
};

export const tokenHelp: HelpText = {
  examples: `
  # Show what a continue token contains
  etcd-list token decode TOKEN --prefix /registry/pods/

  # Check whether etcd still has its revision
  etcd-list token check TOKEN --endpoints 127.0.0.1:2379

  # Encode a token
  etcd-list token encode --rv 84213 --start web/nginx-1`,
};

export const tokenDecodeHelp: HelpText = {
  examples: `
  etcd-list token decode TOKEN --prefix /registry/pods/
  kubectl get --raw "/api/v1/pods?limit=1" | etcd-list token decode -`,
  notes: `
Prints the token's JSON, its revision and its start key. TOKEN may also be a log line, a URL or JSON
that contains one. Nothing is read from etcd.`,
};

export const tokenCheckHelp: HelpText = {
  examples: `
  # Check the format only
  etcd-list token check TOKEN

  # Check that etcd still has the revision
  etcd-list token check TOKEN --endpoints 127.0.0.1:2379

  # Ask an API server instead
  etcd-list token check TOKEN --prefix /registry/pods/ --context prod`,
  notes: `
Without --endpoints or --context, nothing is read. With either, the last key of the token's
page is looked up at its revision. A note says if the token seems to be from another cluster.
Exit codes: 0 valid, 1 invalid, 3 the revision has been compacted.`,
};

export const tokenEncodeHelp: HelpText = {
  examples: `
  # Start at a key below the prefix
  etcd-list token encode --rv 84213 --start web/nginx-1

  # Start after the last key that was read, as the API server does
  etcd-list token encode --rv 84213 --key /registry/pods/web/nginx-1 --prefix /registry/pods/`,
  notes: `
--rv -1 means the latest revision.`,
};

export const probeHelp: HelpText = {
  examples: `
  etcd-list probe --endpoints 10.0.0.5:2379 --cacert ca.pem --cert client.pem --key client-key.pem`,
  notes: `
Shows the version, role and alarms of each endpoint. To find out about RangeStream, it reads one key
as a stream. The answer is supported, not supported, or unknown with the reason.

Name all members in --endpoints: it fails if they have different revisions at the same raft index.`,
};

export const doctorHelp: HelpText = {
  examples: `
  etcd-list doctor --from-manifest /etc/kubernetes/manifests/kube-apiserver.yaml
  etcd-list doctor --endpoints https://10.0.0.5:2379 --cacert ca.crt`,
  notes: `
Checks each endpoint step by step: name, TCP, TLS with the certificates, HTTP/2, gRPC, user,
permission to read the storage root, version and RangeStream. If a check fails, it says how to
repair the first one, and the exit code is 1.`,
};

export const resourcesHelp: HelpText = {
  examples: `
  etcd-list resources --endpoints 10.0.0.5:2379
  etcd-list resources --context prod
  etcd-list resources secrets --storage --snapshot backup.db`,
  notes: `
Finds resources with a few reads of single keys and counts each with one request. The only values
that are read are CRDs. --storage reads all values, and needs no encryption key. -o json works only
with --storage.

With --context, the counts come from the API server's metrics, which it updates about once a minute.
If you may not read them, all served resources are shown without counts.`,
};

export const usageHelp: HelpText = {
  examples: `
  # Find what fills etcd, and who writes it
  etcd-list usage --endpoints 10.0.0.5:2379

  # Show the objects of one resource and namespace
  etcd-list usage configmaps -n web --endpoints 10.0.0.5:2379

  # Measure all objects instead of a sample
  etcd-list usage --exact --endpoints 10.0.0.5:2379

  # Without access to etcd: ask the API server of a kubeconfig context
  etcd-list usage --context prod

  # Find what fills one namespace; lists every kind, including Secrets
  etcd-list usage -n web --context prod

  # Measure one of its resources, by namespace and owner
  etcd-list usage configmaps --context prod

  # Read a saved scrape of its /metrics
  etcd-list usage --metrics metrics.txt

  # Look into a snapshot, with no etcd running
  etcd-list usage --snapshot backup.db`,
  notes: `
Names the cause: large objects, many related objects, history, other keys or free space. Shows etcd's
alarms, and prints the commands that help without running them.

In a large database, sizes come from a sample, and ± says how far they may be off. A sample can miss
a few huge objects: --exact reads them all. ~ marks other estimates, such as the history of a live
etcd. For exact history sizes, read a snapshot.`,
};

export const lintHelp: HelpText = {
  examples: `
  # Check a manifest, or all YAML, JSON and query files of a folder
  etcd-list lint deployment.yaml
  etcd-list lint manifests

  # Check a folder of Helm charts, or one chart with your values
  etcd-list lint --helm charts
  etcd-list lint --helm ./chart --values prod.yaml

  # Find out why a Service gets no traffic
  etcd-list lint --context . -n shop

  # In a pull request: has a selector changed that the server refuses to update?
  etcd-list lint --helm --base origin/main .

  # Before you apply: what will the server refuse, and what will the change break?
  kustomize build ./prod | etcd-list lint --context . -

  # Find the broken selectors of a running cluster
  etcd-list lint --context . -A

  # Fail a job on warnings too
  etcd-list lint --fail-on warning .

  # Write SARIF for a code host
  etcd-list lint -o sarif manifests > lint.sarif`,
  notes: `
Finds selectors and labels that the API server refuses or that cannot match. It reads a cluster only
with --context, --kubeconfig, --endpoints, --from-manifest, --snapshot or --live.
Text that a template fills in ({{ … }}, \${…}) is skipped, unless --helm renders it.
The nearest .etcd-list.yaml above a file sets severity, exclude, failOn and charts. Flags win.
Exit codes: 0 passed, 1 errors (see --fail-on), unreadable files or no files, 2 a missing path,
revision or helm, or a wrong .etcd-list.yaml. A binary or too large file, or a chart that does not
render, is not an error: the summary counts it.`,
};

export const runHelp: HelpText = {
  examples: `
  # Run all queries of a file, in order
  etcd-list run incident.etcdlist

  # Run two queries by name, and those whose continue tokens they need
  etcd-list run incident.etcdlist page1 page2

  # Run a query from standard input
  echo 'kubectl get pods -A' | etcd-list run -`,
  notes: `
A query is a kubectl get, a GET with a path, or a list. Start each on a new line. Name a query with
# @name, and use {{name.continue}} for the token that it ended with. A query without such a token is
skipped.

The file is checked first. If it has errors, nothing runs and the exit code is 2. The first query
that fails ends the run. With --keep-going, a line with an error or a failed query fails alone.`,
};

export const explainHelp: HelpText = {
  examples: `
  # Explain a list with the flags of get
  etcd-list explain pods -l app=nginx --limit=100

  # Explain a kubectl command or an API request
  etcd-list explain kubectl get pods -A -l app=nginx
  etcd-list explain "GET /api/v1/pods?resourceVersion=0&limit=500"

  # Explain an error, or a few lines of a log
  etcd-list explain "etcdserver: mvcc: database space exceeded"

  # Read any log, scrape, token, manifest or snapshot with the right command
  etcd-list explain app.log

  # Find the costliest kubectl get of a script, a Makefile or a runbook
  etcd-list explain deploy.sh

  # Explain a query of a file
  etcd-list explain incident.etcdlist page1

  # Take the version, counts and sizes from your cluster
  etcd-list explain pods -l app=nginx --context prod

  # Estimate the cost from known figures, or from a sample of your etcd
  etcd-list explain pods -l app=nginx --limit=100 --keys 50000 --match-rate 1% --object-size 2KiB
  etcd-list explain pods -l app=nginx --limit=100 --measure --endpoints 127.0.0.1:2379`,
  notes: `
Shows who answers the list, what it costs etcd, the API server, the client and other clients, and
cheaper ways to ask. --verbose adds the API server's steps, each with its rule and Kubernetes'
source file. With --context, it measures by sending lists, and those with your selector can scan
every object. Give --keys to estimate without them.

Put the flags of explain before a kubectl or list query, or put the query in quotes. A cluster is
contacted only if you name it (--context, --endpoints, --from-manifest or ETCDCTL_ENDPOINTS) or add
--measure. The version comes from your flags or inputs; otherwise the newest is assumed.`,
};

export const compareHelp: HelpText = {
  examples: `
  # Compare one page
  etcd-list compare pods -l app=nginx --limit=100

  # Compare all pages
  etcd-list compare pods -l app=nginx --limit=500 --to-the-end

  # Compare two ways, five times each
  etcd-list compare pods -l app=nginx --limit=100 --ways "pages,adaptive" --repeat=5`,
  notes: `
Reads a list in several ways at one revision and checks that all return the same objects:
  pages     as the API server does: pages that double in size, up to 10,000 keys
  stream    one RangeStream; not in Kubernetes with both a limit and a selector
  naive     fixed pages as large as the limit; not in Kubernetes
  adaptive  pages sized by the share of keys that matched so far; not in Kubernetes

It first counts the keys, samples up to 500 objects, shows what each way would read, and asks
before it goes on. Use --yes where there is no terminal.`,
};

export const overviewHelp: HelpText = {
  examples: `
  # Watch the current kubeconfig context for 30 seconds
  etcd-list overview --context .

  # Show what fills a snapshot
  etcd-list overview --snapshot backup.db`,
  notes: `
It shows the verdicts of metrics and usage, the most urgent first. On a context it reads /metrics,
and samples /debug/api_priority_and_fairness/dump_requests twice a second to name the client.
With a role for one namespace it fails, and leaves refused requests in the audit log.`,
};

export const lspHelp: HelpText = {
  examples: `
  # The command for your editor's configuration
  etcd-list lsp`,
  notes: `
It speaks the Language Server Protocol on standard input and output, and contacts no cluster.`,
};

export const mcpHelp: HelpText = {
  examples: `
  # Answer the assistant that starts this command from the current kubeconfig context
  etcd-list mcp --context .

  # Serve the demo cluster
  etcd-list demo -- mcp`,
  notes: `
It speaks on standard input and output, and opens no port. No tool can choose another cluster, or
return the content of an object. Without a connection, audit, explain, decode_token and lint work.`,
};

export const metricsHelp: HelpText = {
  examples: `
  # Judge all lists since the API server started
  kubectl get --raw /metrics > now.txt
  etcd-list metrics now.txt

  # Watch a kubeconfig context for 30 seconds, and name the client
  etcd-list metrics --context prod --interval 30s

  # Judge the lists between two scrapes
  etcd-list metrics now.txt --since before.txt

  # Compare several API servers
  etcd-list metrics a.txt b.txt --by-server`,
  notes: `
Reads Prometheus text or OpenMetrics from any Kubernetes version. Only --context contacts a server.
It starts with a verdict: rejected lists, large responses, high latency, and reads of etcd. The
server's own checks of its watch cache are left out. --verbose adds the counters of etcd and the
cache. The exit code is 1 if a file has no metrics of lists.`,
};

export const auditHelp: HelpText = {
  examples: `
  # Find the program that loads the API server or etcd
  etcd-list audit audit.log audit-2026-12-24.log.gz

  # Look at one program during the last 30 minutes of the log
  etcd-list audit audit.log --since 30m --caller inventory

  # Print the requests that were slow, failed or got 429
  etcd-list audit audit.log --requests --suffered

  # Add keys and bytes, from the object counts of a cluster
  etcd-list audit audit.log --context prod

  # Let DuckDB count a log that is too large to read
  etcd-list audit --print-query duckdb "logs/*.gz" | duckdb -csv | etcd-list audit -

  # Share the result
  etcd-list audit audit.log --anonymize -o csv`,
  notes: `
Reads audit logs, also as a log service exports them, kube-apiserver's own log (traces, or -v=3)
and etcd's. It names the programs that cause load or high latency, when they began, and what to
change. TIME is measured. LOAD estimates the API server's work, without the time that requests
waited. In any log of the API server, etcd, kine or a client, it also finds the lines that say why
requests fail, such as a full etcd or a webhook that is down.`,
};

export const demoHelp: HelpText = {
  examples: `
  # Run a command against a demo cluster
  etcd-list demo -- get pods -l app=nginx --limit=100

  # Find the culprit in the demo's sample audit log
  etcd-list demo -- audit

  # Serve the demo cluster until you press Ctrl-C
  etcd-list demo`,
  notes: `
The demo is an etcd in memory with a generated cluster. It ends with the command that it runs.`,
};
