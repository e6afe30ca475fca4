/** Requests that the server rightly refuses, and clients that hold themselves back. */
import { CREDENTIAL_DETAILS, NODE_DETAILS, QUOTA_DETAILS, SIZE_DETAILS } from './details';
import { hasStatus, named, orInformerError, refusedBy } from './entryParts';
import type { ClientWords, Reason } from './model';

const IT: ClientWords = { it: 'it', its: 'its' };

export const CLIENT_REASONS: readonly Reason[] = [
  {
    id: 'list-expired',
    fault: 'client',
    message: /The provided continue parameter is too old/,
    minCount: 2,
    quote:
      /continue (?:parameter|token) (?:is |was |has )?(?:too old|expired)|expired continue token/i,
    title: () => 'the continue token expired before the list finished',
    meaning:
      'After 410 Gone, the client has to start the list again, or list without pages. The body of the response can also have a new token that continues at the latest revision, but the list is then inconsistent.',
    advice: 'Use larger pages, and fetch all of them before working on the objects.',
  },
  {
    id: 'disruption-budget',
    fault: 'client',
    message: /would violate the pod's disruption budget/,
    counters: [
      {
        role: 'otherRejections',
        where: ({ index }) => index === 'eviction',
        isByResource: true,
        codes: [429],
        kinds: ['write'],
      },
    ],
    title: () => 'a PodDisruptionBudget refuses the eviction',
    meaning: 'This 429 is not flow control: the PDB allows no disruption now.',
    advice: 'Find the PDB with "kubectl get pdb -A", and make its Pods healthy or add replicas.',
  },
  {
    id: 'flow-control',
    fault: 'flowControl',
    message: /^Too many requests, please try again later/,
    status: { code: 429 },
    line: orInformerError(
      /the server has received too many requests and has asked us|(?:\(TooManyRequests\)|ailed to (?:list|watch) \S{1,200}): Too many requests, please|retry-reason: due to server-side throttling(?!.*\/eviction\b)/,
      /Too many requests, please/,
    ),
    details: [[/due to server-side throttling/, 'client-go says so of any 429']],
    counters: [
      { role: 'terminations', isByResource: true, codes: [429] },
      { role: 'flowRejections', codes: [429] },
    ],
    quote: /the server has received too many requests/i,
    title: () => 'flow control rejects requests',
    meaning:
      'Under API Priority and Fairness, the priority level of these requests is at its concurrency limit, and has no room in its queues. A server that shuts down, or a proxy, may send 429 too.',
    advice:
      'Find the clients that fill that priority level, with "etcd-list overview" or "etcd-list audit".',
  },
  {
    id: 'quota',
    fault: 'client',
    message: /forbidden: (?:exceeded|failed) quota: ([^,: ]+)/,
    counters: [refusedBy('ResourceQuota')],
    details: QUOTA_DETAILS,
    title: (name) => `${named('quota', name)} refuses the object`,
    meaning:
      'The namespace has no room for it, or it lacks a request or a limit that the quota counts.',
    advice:
      'See "kubectl describe quota". Set the requests and limits that it counts, or ask for more room.',
  },
  {
    id: 'limit-range',
    fault: 'client',
    message: /imum \S+ usage per (?:Container|Pod|PersistentVolumeClaim) is /,
    counters: [refusedBy('LimitRanger')],
    title: () => 'a LimitRange refuses the object',
    meaning:
      'Its requests or limits are outside the range of the namespace, so each new try fails too.',
    advice: 'Correct the object or the LimitRange, and make the client wait between tries.',
  },
  {
    id: 'namespace-terminating',
    fault: 'client',
    message: /new content in namespace \S+ because it is being terminated/,
    counters: [refusedBy('NamespaceLifecycle')],
    title: (_, { it } = IT) => `${it} creates objects in a namespace that is being deleted`,
    meaning: 'Such a namespace takes no new objects.',
    advice:
      'Make the client skip that namespace. If it stays, "etcd-list get /registry/ -n NAMESPACE" shows why.',
  },
  {
    id: 'write-forbidden',
    fault: 'client',
    // The request counters lack the 403 of a missing permission.
    counters: [{ role: 'otherRequests', where: hasStatus('403'), codes: [403], kinds: ['write'] }],
    title: (_, { it } = IT) => `the server forbids the object that ${it} writes`,
    meaning:
      'Its account may send the request, so a quota or an admission policy may be the reason.',
    advice:
      "Read the reason in the client's log or in the audit log, and make the client wait between tries.",
    nextStep: "Read the reason in the client's log or in the audit log.",
  },
  {
    id: 'too-large',
    fault: 'client',
    message:
      /entity too large: limit is|etcdserver: request is too large|send message larger than max \(\d+ vs\. 2097152\)|^rpc error: .*received message larger|Too long: .*(?:1048576|262144) bytes/,
    // gRPC has the same words for a request and a reply. By default, etcd's Go client accepts any reply.
    line: /(?:"logger":"etcd-client"(?!.*KV\/Range)|Error from server(?:: rpc error| ?\S*: error when (?:creat|apply|patch|replac)ing)).{0,600}?message larger than max (?!\(\d+ vs\. 2147483647)|\betcd.{0,600}?received message larger than max \(\d+ vs\. 2097152\)/,
    details: SIZE_DETAILS,
    counters: [{ role: 'otherRequests', where: hasStatus('413'), codes: [413] }],
    quote: /\betcd(?:server)?:? request (?:is )?too large|annotations:? too long/i,
    title: () => 'the write is too large',
    meaning:
      'By default, etcd takes at most 1.5 MiB for one object, and the API server 3 MiB for one request.',
    advice:
      'Split the object, or keep its data elsewhere. For annotations, try "kubectl apply --server-side".',
  },
  {
    id: 'service-range-full',
    fault: 'client',
    message: /failed to allocate a (?:serviceIP|nodePort)[^:]*: range is full/,
    title: () => 'no address or port is left for a new Service',
    meaning: 'Other Services have taken the whole range.',
    advice:
      'Find who creates the Services. For more room, add a ServiceCIDR or widen --service-node-port-range.',
  },
  {
    id: 'no-credentials',
    fault: 'client',
    message: /User "system:anonymous" cannot /,
    title: (_, { its } = IT) => `${its} requests have no credentials`,
    meaning:
      'The client sends none, or a proxy drops them. Anyone who reaches the server is system:anonymous.',
    advice: 'Give the client credentials if it is yours. Never grant system:anonymous anything.',
  },
  {
    id: 'node-forbidden',
    fault: 'client',
    message: /User "system:node:[^"]*" cannot /,
    details: NODE_DETAILS,
    title: () => 'the Node has no access',
    meaning:
      'The node authorizer limits a kubelet to its own Node, its Pods and what they use. A few refusals are normal when a Pod starts or ends.',
    advice:
      "Check the Node's name, and that one of its Pods uses the object. Grant no role to Nodes.",
  },
  {
    id: 'missing-permission',
    fault: 'client',
    message: /forbidden: User "[^"]*" cannot /,
    // client-go prints this for a 403 whose body it cannot read.
    line: orInformerError(/ailed to watch \S+: unknown \(get [\w.-]+\)/, /unknown \(get [\w.-]+\)/),
    counters: [
      {
        role: 'authorizations',
        where: hasStatus('denied', 'no-opinion'),
        codes: [403],
        kinds: ['other'],
      },
    ],
    quote: /is forbidden: User\b|cannot (?:list|watch|get) resource(?: "|\W*$| \w+ (?:in|at)\b)/i,
    title: (_, { its } = IT) => `${its} account lacks the permission`,
    meaning: 'No authorizer allows this request, so each new try fails too.',
    advice:
      'Check who sends it. Grant only what that account should have, and nothing to system:anonymous.',
  },
  {
    id: 'unauthorized',
    fault: 'client',
    message: /^Unauthorized$/,
    status: { code: 401 },
    // For the log of a Pod, it is the kubelet that refuses the API server.
    line: orInformerError(
      /logged in to the server \(Unauthorized\)|the server has asked for the client to provide credentials(?! \( ?pods\/log)|(?:ailed to (?:list|watch) \S{1,200}|cluster unreachable|query: failed to query with labels): Unauthorized|"reason": ?"Unauthorized", ?"code": ?401|Unable to authenticate the request" err=.{0,300}?(?:(?:has|is) expired|been invalidated|unknown authority|invalid bearer token"|does not match claim|serviceaccounts? "[^"]*" not found)/,
      /Unauthorized/,
    ),
    // With another text in brackets, it may be the kubelet that refuses.
    quote: /you must be logged in to the server\W*$/i,
    counters: [{ role: 'authentications', where: hasStatus('error', 'failure'), codes: [401] }],
    details: CREDENTIAL_DETAILS,
    title: (_, { its } = IT) => `the server does not accept ${its} credentials`,
    meaning:
      'The token or the certificate has expired or is unknown. An authentication webhook that is down gives the same 401.',
    advice:
      'Check that the client has current credentials for this cluster, and that it waits between tries.',
  },
  {
    id: 'quota-conflict',
    fault: 'client',
    message: /fulfilled on resourcequotas "([^"]+)": the object has been modified/,
    title: (name) => `updates of ${named('quota', name)} collide`,
    meaning:
      'The server updates a quota for each new object that it counts, so many creates at once can collide. The quota is not exceeded.',
    advice: 'Try again after a wait, and create fewer objects at once in that namespace.',
  },
  {
    id: 'conflict',
    fault: 'client',
    message: /the object has been modified; please apply/,
    counters: [
      {
        role: 'otherRequests',
        where: ({ status, operation }) => status === '409' && /^(?:PUT|PATCH)$/.test(operation),
        isByResource: true,
        codes: [409],
      },
    ],
    quote: /the object has been modified/i,
    title: (_, { its } = IT) => `${its} writes conflict with those of others`,
    meaning: 'The object changed after the client read it.',
    advice: 'Read the object again after a conflict, and wait between tries.',
  },
  {
    id: 'client-rate-limit',
    fault: 'client',
    // The limiter also returns the error of a context that had ended before.
    line: /client-side throttling, not priority|Throttling request took |rate limiter Wait returned an error: rate: Wait/,
    quote: /client[- ]side throttling/i,
    title: () => 'the client waits for its own rate limit',
    meaning: 'The request had not reached the server, so no change there helps.',
    advice: "Send fewer requests, or raise the client's QPS and burst if the server can take more.",
  },
];
