/** How else a list or a watch ends. No entry has a `message`, so none adds to the counting queries. */
import { CONNECTION_DETAILS, WATCH_END_DETAILS } from './details';
import { named, orInformerError } from './entryParts';
import type { Reason } from './model';

const NETWORK_ERROR =
  /(?:Get \S+ )?(?:dial tcp|read tcp|net\/http: TLS|tls: |x509: |http2: |(?:unexpected )?EOF)/;

/** What many lines of 410 may mean. They do not show whether one client got them all. */
export const IF_410_IS_RETRIED = "If these are one client's retries, it misses all changes.";

export const NAMESPACE_HAS_CONTENT: Reason = {
  id: 'namespace-has-content',
  fault: 'unknown',
  // YAML may wrap the message at any space, so only its last word shows that no second name follows.
  line: /Some resources are remaining: (?:[\w.-]{1,317} has \d{1,9} resource instances,|([\w-]{1,63}(?:\.[\w-]{1,63}){0,20})\.? has \d{1,9} resource \w)|items still remain in namespace: \S+ for gvr: \S+, Resource=([\w-]{1,63})/,
  title: (name) => `a namespace that is being deleted still has ${name || 'objects'}`,
  meaning: 'It stays Terminating until all its objects are gone.',
  advice: '"etcd-list get /registry/ -n NAMESPACE" lists them, and names their finalizers.',
};

export const LIST_REASONS: readonly Reason[] = [
  {
    id: 'revision-too-old',
    fault: 'client',
    isHarmless: true,
    line: /too old resource version: \d|[Tt]he resourceVersion for the provided (?:watch|list) is too old|(?:etcdserver: )?mvcc: required revision has been compacted/,
    quote:
      /too old resource ?version|resource ?version (?:is |was )?too old|revision (?:has been|is|was|already) compacted/i,
    title: () => 'the server no longer has the requested revision',
    meaning: 'An informer then lists again, which is harmless unless it happens often.',
    advice:
      "If it repeats, check that the client lists again after a 410, and watches with allowWatchBookmarks=true. Start the watch from the list's resourceVersion, not from an object's, which can be much older.",
    nextStep:
      'If it repeats, check that the client lists again after a 410, and sets allowWatchBookmarks=true.',
  },
  {
    id: 'revision-too-new',
    fault: 'client',
    line: /(?:etcdserver: )?mvcc: required revision is a future revision|earlier events are no longer valid; start the watch/,
    quote: /revision is a future revision|(?:etcd|mvcc):? future revision/i,
    title: () => 'etcd does not have the requested revision yet',
    meaning:
      'The revision may be of another cluster, or from before a restore, so retries may fail.',
    advice: 'List again without a revision. After a restore of etcd, restart its clients.',
  },
  {
    id: 'stream-unsupported',
    fault: 'client',
    isHarmless: true,
    line: /(?:unknown method|does not support) RangeStream|RangeStream (?:not implemented|is not supported)/,
    title: () => 'the server cannot send the list as a stream',
    meaning: 'This is harmless if the caller reads pages instead, as Kubernetes and client-go do.',
    advice: 'If the list fails, ask for pages. RangeStream needs etcd 3.7.',
  },
  {
    id: 'watch-progress-off',
    fault: 'apiServer',
    line: /a watch stream was requested by the client but/,
    quote: /RequestWatchProgress is disabled/,
    title: () => "the API server cannot use etcd's progress requests",
    meaning:
      'It needs progress requests to stream a list as a watch, and to serve consistent lists from its watch cache. Without them, those lists read etcd.',
    advice:
      'Check that the API server reaches each member of etcd, and that all run 3.4.31, 3.5.13 or later.',
  },
  {
    id: 'watch-list-off',
    fault: 'client',
    isHarmless: true,
    line: /sendInitialEvents is forbidden for watch unless/,
    title: () => "the API server's feature gate WatchList is off",
    meaning: 'This is harmless if the client then lists and watches, as client-go does.',
    advice: 'If the client fails, make it list first, and watch without sendInitialEvents.',
  },
  {
    id: 'invalid-continue-token',
    fault: 'client',
    line: /invalid continue token: |continue key is not valid|specifying resource version is not allowed when using continue/,
    quote: /invalid continue token|continue (?:key|token) (?:is )?(?:not valid|invalid)/i,
    title: () => 'the server refuses the continue token',
    meaning:
      'It is damaged, or comes with a resourceVersion. It has not expired, and retries fail.',
    advice: 'Send metadata.continue of the last page unchanged, and no resourceVersion.',
  },
  {
    id: 'unsupported-field',
    fault: 'client',
    line: /field label not supported(?: for [^:]{1,200})?: ([\w./-]*\w)|"([^"]{1,253})" is not a known field selector/,
    quote: /field label (?:"([\w./-]+)" )?not supported|not a known field selector/i,
    title: (name) => `this resource cannot be selected by ${name || 'that field'}`,
    meaning: 'Each resource has only a few selectable fields, so every try fails.',
    advice: 'Select by a label, or filter in the client. A CRD can add selectableFields.',
  },
  {
    id: 'invalid-list-options',
    fault: 'client',
    line: /unable to parse requirement: |invalid field selector: |invalid selector: '.{0,300}?can't understand|found '[^']{0,99}',? expected: (?:identifier|[!'])|fieldSelector metadata\.name doesn't match|invalid resource version: |unknown ResourceVersionMatch value|(?:resourceVersionMatch|sendInitialEvents): (?:Forbidden|Unsupported value)|invalid timeout specified in the request URL|invalid key: "[./"]|\(BadRequest\): strconv\.Parse|lacks resource prefix: |invalid name: \[may not /,
    // Python's installers cannot parse a requirement either, and name it.
    quote:
      /unable to parse requirement\W*$|invalid (?:field|label) selector|invalid resource ?version/i,
    title: () => 'a selector, name or option is invalid',
    meaning: 'The server reads nothing, and every try fails. The message names the mistake.',
    advice: 'Correct the request; "etcd-list explain" checks a command or a URL.',
  },
  {
    id: 'unknown-resource',
    fault: 'unknown',
    line: orInformerError(
      /ailed to (?:list|watch) .{1,200}?: the server could not find the requested resource|\(NotFound\): the server could not find the requested resource(?! \()|Unable to list ".{1,200}?": the server could not find|the server doesn't have a resource type "|no matches for \S{1,200}, Resource=/,
      /the server could not find the requested resource/,
    ),
    title: () => 'the client does not find the resource on this server',
    meaning: 'The name is wrong, its CRD or version is gone, or discovery failed.',
    advice: 'Look for it in "kubectl api-resources". If that fails too, fix its error first.',
  },
  {
    id: 'unknown-kind',
    fault: 'unknown',
    line: /no matches for kind "(\w+)" in (?:versions?|group) /,
    title: (name) => `the server does not know ${named('kind', name)}`,
    meaning: 'Its CRD is probably missing or not ready yet, or the server lacks that version.',
    advice: 'Look for it in "kubectl api-resources". Install the CRD first, or correct apiVersion.',
  },
  {
    id: 'client-cannot-decode',
    fault: 'client',
    line: orInformerError(
      /decode watch event: (?:json: cannot unmarshal .{1,99}? into Go struct field \w*\.([\w.]+))?/,
      /json: cannot unmarshal .{1,99}? into Go (?:struct field \w*\.(?:items\.)?([\w.]+))?|\w+\.\w+List\.Items: |quantities must match|parsing time "|time: (?:invalid duration|unknown unit|missing unit)/,
    ),
    title: (name) => `the client cannot decode ${name && `the field ${name} of `}an object`,
    meaning:
      "One object that does not fit the client's Go type fails the whole list, so the informer for all objects of that kind cannot sync.",
    advice:
      'Find the object with "kubectl get -A -o json". Correct it, or update the client\'s type.',
  },
  {
    id: 'cache-cannot-page',
    fault: 'client',
    line: /continue list option is not supported by the cache/,
    title: () => "controller-runtime's cached client cannot read pages",
    meaning: "It lists from the controller's memory, so the request never reaches the server.",
    advice: 'Drop Limit and Continue, or read the pages with the uncached mgr.GetAPIReader().',
  },
  {
    id: 'missing-index',
    fault: 'client',
    line: /Index with name field:([\w./-]+) does not exist/,
    title: (name) => `the controller's cache has no index for ${name || 'that field'}`,
    meaning:
      'A cached client selects only by indexed fields. The request never reaches the server.',
    advice: 'Add the index with mgr.GetFieldIndexer().IndexField before the manager starts.',
  },
  {
    id: 'reply-too-large',
    fault: 'client',
    // Any gRPC program logs these words, so they need etcd's limit or a sign of a list.
    line: orInformerError(
      /message larger than max \(\d+ vs\. 2147483647\)|grpc: message too large \(\d{10,} bytes\)|(?:\betcd|ailed to list \*).{0,600}?[Rr]eceived message larger than max|(?:more|larger) than the byte budget|about \d+ bytes, more than its limit of \d/,
      /.{0,600}?received message larger than max/,
    ),
    title: () => 'the list is too large to read at once',
    meaning:
      'gRPC carries at most 2 GiB, and many clients accept only 4 MiB. Every such read fails.',
    advice: 'Read smaller pages or fewer objects. "etcd-list usage" shows what is large.',
  },
  {
    id: 'etcd-access-denied',
    fault: 'client',
    line: /etcdserver: (?:permission denied|invalid auth token|user name is empty|authentication failed)/,
    title: () => 'etcd does not accept the login, or its permissions',
    meaning: 'A client renews an expired token itself. In the other cases, every try fails.',
    advice: "Check the client's user or certificate, and which keys its role may read.",
  },
  {
    id: 'unexpected-state',
    fault: 'unknown',
    line: /no results were found, but etcd indicated|etcd returned (?:revision \d+ for a list|keys from before)|rangeStream for .{1,300}? completed without a revision|illegal resource version from storage|the current resource version must be greater than 0|This request caused apiserver to panic|empty key: "\/?"/,
    title: () => 'the server fails on something that should never happen',
    meaning: 'This is a bug in the API server, in etcd, or in a proxy or a substitute for etcd.',
    advice: "Try again. If it repeats, read the API server's log, and report it with the versions.",
  },
  {
    id: 'watch-closed',
    fault: 'client',
    isHarmless: true,
    line: /very short watch: |[Uu]nable to decode an event from the watch stream(?:: |" err=")(?:stream error|http2: |context canceled|net\/http: request canceled|unexpected EOF|read tcp)|Unexpected EOF during watch stream|Watch closed with unexpected EOF|watcher close due to unresponsiveness|cache interval invalidated|Terminating all watchers from cacher|etcd event received with PrevKv=nil|etcdserver: watch canceled|^ (?:error: )?the watch (?:ended|was cancelled)$/,
    details: WATCH_END_DETAILS,
    quote: /very short watch/i,
    title: () => 'a watch was closed early',
    meaning: 'An informer watches or lists again, which is harmless unless it happens often.',
    advice: "If it repeats, check the client's CPU, proxies' timeouts, and restarts of the server.",
  },
  {
    id: 'watch-read-fails',
    fault: 'unknown',
    // The stack traces of the clients for Python, Java and .NET.
    line: /kubernetes\/watch\/watch\.py", line \d+, in iter_resp_lines|at io\.kubernetes\.client\.util\.Watch\.hasNext|at k8s\.LineSeparatedHttpContent\./,
    title: () => 'the client fails while it reads a watch',
    meaning: "The server, a proxy or the client's own read timeout can end a watch at any time.",
    advice: 'Catch the error and watch again from the last resourceVersion, or use an informer.',
  },
  {
    id: 'initial-events-late',
    fault: 'unknown',
    line: /(?:awaiting|hasn't received) required bookmark event/,
    title: () => 'the client still waits for the end of a streamed list',
    meaning: 'This is harmless while a large list arrives. Until it ends, the informer is empty.',
    advice: 'If it lasts, check that the server and any proxy support sendInitialEvents.',
  },
  {
    id: 'write-timeout',
    fault: 'unknown',
    line: /Timeout: request did not complete within requested timeout|may still be processing the request \((?:post|put|patch|delete) /,
    title: () => 'the server gave up on a write',
    meaning: 'A webhook or etcd may be slow. The write may still have happened.',
    advice: "Read the object before you try again. The API server's trace shows the slow step.",
  },
  {
    id: 'server-timeout',
    fault: 'unknown',
    line: /the server was unable to return a response in the time allotted|request did not complete within (?:the allotted|requested) timeout|StorageError: request timeout|[Tt]imeout or abort while handling|[Pp]ost-timeout activity|http: Handler timeout|operation against \S+ could not be completed at this time|(?:Error from server[^:]{0,20}: (?:rpc error: .{0,40})?|not an metav1\.Status: .{0,80}?|"Failure", ?"message": ?")context deadline exceeded/,
    quote: /unable to return a response in the time allotted/i,
    title: () => 'the server gave up on the request',
    meaning:
      'It allows 60 s by default, or less if the client asks for less or hangs up. A proxy may answer 504 too. The error does not say what was slow.',
    advice: 'For a list, use smaller pages (--chunk-size). If small requests fail too, check etcd.',
  },
  {
    id: 'informer-not-synced',
    fault: 'unknown',
    // An informer without a Go type of its own does not name its kind.
    line: /failed waiting for \*(?:unstructured\.\w+|v1\.PartialObjectMetadata|\w+\.(\w+)) Informer to sync|timed out waiting for cache to be synced(?: for (?:Kind|kind source:) \*(?!unstructured|v1\.PartialObjectMetadata)\w+\.(\w+))?|ailed to wait for (?:\S+ )?caches to sync(?!.*timed out waiting for cache)|[Uu]nable to sync caches/,
    quote: /timed out waiting for (?:the )?caches? to (?:be )?sync/i,
    title: (name) => `the controller gave up waiting for its cache${name && ` of ${name} objects`}`,
    meaning:
      'Its informer did not finish the first list. A permission or a CRD may be missing, the list may be slow or fail, or the controller was stopped.',
    advice: 'Look for "failed to list" or "Failed to watch" earlier in its log: that says why.',
  },
  {
    id: 'lease-lost',
    fault: 'unknown',
    line: /[Ff]ailed to renew lease(?: [\w.-]+\/[\w.-]+: |".{0,20}?\block)|\bleader ?election lost/,
    title: () => 'a controller lost its leader election',
    meaning:
      'It could not renew its Lease in time, and usually exits. The API server, etcd, the network or its own CPU was slow. After a restart, its informers list everything again.',
    advice: "Check the API server's and etcd's logs of that time, and the controller's CPU limit.",
  },
  {
    id: 'client-timeout',
    fault: 'unknown',
    line: /context deadline exceeded|Client\.Timeout (?:exceeded|or context)/,
    title: () => "the client's own time ran out",
    meaning: 'The server, the network or the client may be slow.',
    advice: "Check the client's timeout, and the log of the server that it called at that time.",
  },
  {
    id: 'request-canceled',
    fault: 'unknown',
    isHarmless: true,
    line: /not an metav1\.Status: .{0,80}?context canceled/,
    title: () => 'a client hung up before the API server answered',
    meaning: 'A few are normal. If there are many, clients probably give up on a slow server.',
    advice: "If it repeats, read the API server's traces and etcd's log of that time.",
  },
  {
    id: 'client-gone',
    fault: 'unknown',
    line: /apiserver was unable to write a .{1,60}? response: write tcp \S+ write: (?:connection timed out|broken pipe|connection reset)/,
    title: () => 'the connection to a client broke during a response',
    meaning: 'The client stopped or hung up, or the network lost it. The server did not end it.',
    advice: 'If it repeats, check the client at the address after "->", and the network to it.',
  },
  {
    id: 'response-cut',
    fault: 'unknown',
    line: orInformerError(
      /(?:ailed to list (?:\S{1,200}, Kind=|\*?(?:\w+\.)?)(\w+): )?(?:[Ss]tream|[Uu]nexpected) error when reading response body|Unable to connect to the server: (?:Get \S+ )?stream error: stream ID \d+; INTERNAL_ERROR|apiserver was unable to write a .{1,60}? response: /,
      /(?:Get \S+ )?stream error: stream ID \d+; INTERNAL_ERROR/,
    ),
    title: (name) =>
      `${name ? `a list of ${name} objects` : 'a response'} was cut while being sent`,
    meaning:
      'The server ends a request after 60 s by default, or after the timeout in its URL. A proxy, a restart or a client that hangs up cuts it too. The client must start again.',
    advice:
      'Use a selector, or pages without resourceVersion=0. If small requests fail too, check etcd.',
  },
  {
    id: 'discovery-fails',
    fault: 'unknown',
    line: /unable to retrieve the complete list of server APIs: ([\w.-]{1,253})/,
    title: (name) => `the discovery of ${name || 'an API group'} fails`,
    meaning: 'Clients miss its resources, and a namespace cannot finish its deletion meanwhile.',
    advice: '"kubectl get apiservices" shows whether it is available, and who serves it.',
  },
  NAMESPACE_HAS_CONTENT,
  {
    id: 'namespace-has-finalizers',
    fault: 'unknown',
    // Of several finalizers, the first may not be the cause, so only a single one is named.
    line: /namespace has finalizers remaining: (?:[\w./-]{1,317} in \d{1,9} resource instances,|([\w./-]{1,317}) in \d{1,9} resource \w)/,
    title: (name) =>
      `objects in a Terminating namespace still have ${name ? `the finalizer ${name}` : 'finalizers'}`,
    meaning: 'The controller of a finalizer removes it once it has cleaned up after the object.',
    advice:
      'Check that controller and its log. "etcd-list get /registry/ -n NAMESPACE" lists the objects.',
  },
  {
    id: 'server-unavailable',
    fault: 'unknown',
    line: /apiserver is shutting down|apiserver cacher is stopped|etcdserver: server stopped|the server is currently unable to handle the request/,
    title: () => 'the server, or an API behind it, is unavailable',
    meaning: 'This is harmless during a restart. A proxy or an aggregated API may answer so too.',
    advice: 'Try again. If it lasts, check /readyz?verbose and "kubectl get apiservices".',
  },
  {
    id: 'connection-fails',
    fault: 'unknown',
    // Other programs have paths below /api too, so a URL needs a sign of a list.
    line: orInformerError(
      new RegExp(
        String.raw`The connection to the server \S+ was refused|(?:Unable to connect to the server|Kubernetes cluster unreachable|[?&](?:resourceVersion|labelSelector|fieldSelector)=\S*): ${NETWORK_ERROR.source}`,
      ),
      NETWORK_ERROR,
    ),
    details: CONNECTION_DETAILS,
    title: () => 'the connection to the API server fails',
    meaning: 'The address is wrong, the server is down, or the network or a proxy is in the way.',
    advice: "Check the address and the certificates in the client's kubeconfig, then the server.",
  },
];
