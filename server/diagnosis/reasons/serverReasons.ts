/** The API server itself, and its caches. */
import { CONNECTION_DETAILS } from './details';
import type { Reason } from './model';

export const SERVER_REASONS: readonly Reason[] = [
  // The server's own reads come first: they quote errors that otherwise point to a client.
  {
    id: 'cache-ahead',
    fault: 'watchCache',
    // The check asks etcd for the revision that the cache has.
    line: /Cache consistency check error(?!.{0,40}cache digest).{0,600}?Too large resource version: \d+, current: (\d+)/,
    minCount: 1,
    title: (name) => `etcd is ${name && `at revision ${name}, `}behind the watch cache`,
    meaning:
      'etcd went back, as after a restore. The API server still serves what it cached before, and can miss new changes.',
    advice: 'Restart every API server, which fills its cache again.',
  },
  {
    id: 'cache-check-fails',
    fault: 'watchCache',
    line: /Cache consistency check error(?:.{0,600}?\bresource"?[=:] ?"([\w.-]+)")?/,
    details: [[/message larger than max|message too large/, "etcd's reply is too large"]],
    title: (name) => `the server cannot check its ${name || 'watch'} cache`,
    meaning: 'It compares the cache with etcd for itself, and no client asked.',
    advice: 'If it repeats, check etcd. "etcd-list usage" shows whether the resource is large.',
  },
  {
    id: 'cache-differs',
    fault: 'watchCache',
    line: /Cache consistency check failed(?:.{0,600}?\bresource"?[=:] ?"([\w.-]+)")?/,
    minCount: 1,
    title: (name) => `the watch cache${name && ` of ${name}`} differs from etcd`,
    meaning:
      'The API server compared them at one revision. Its lists and watches may have stale or missing objects.',
    advice:
      'If it repeats, restart that API server, which fills its cache again. If it comes back, compare the members of etcd with "etcdctl endpoint hashkv --cluster".',
    nextStep: 'If it repeats, restart that API server, which fills its cache again.',
  },
  {
    id: 'cache-stalled',
    fault: 'watchCache',
    line: /Error getting keys.{0,40}?Too large resource version: \d+, current: (\d+)/,
    title: (name) => `a watch cache is ${name && `at revision ${name}, `}behind etcd`,
    meaning:
      "The API server itself asked for etcd's current revision, to estimate sizes. No client is involved, but reads from that cache may be stale or fail.",
    advice: "If it lasts for minutes, check etcd's health, and then restart that API server.",
  },
  {
    id: 'cache-behind',
    fault: 'watchCache',
    message: /Too large resource version: \d+, current: (\d+)/,
    asked: /Too large resource version: (\d{1,20}),/,
    // A cacher's span that ends after the 3 s of its wait has no slow step of its own.
    step: /"cacher[. ](?:GetList|Get|list)" .* 30\d\dms \([\d:.]+\)\]|"watchCache fresh enough"/,
    counters: [
      { role: 'cacheWaits', seconds: 'cacheWaitSeconds', isByResource: true, codes: [504] },
    ],
    quote: /too large resource ?version|resource ?version ?(?:is )?too ?large/i,
    // A read from etcd fails with the same message.
    title: (name) =>
      `the server ${name === '' ? 'or its watch cache is' : `is at revision ${name},`} behind what clients ask for`,
    askedFor: 'a resourceVersion that the server does not have',
    meaning:
      'A client may keep a revision from another cluster, or from before a restore of etcd. Or a watch cache lags: reads then wait up to 3 s before they fail or go to etcd, and since 1.38 so do updates and deletes. kubectl and client-go only retry.',
    advice:
      "If it lasts for minutes, compare with etcd's revision. Restart the client if it asks for a newer one, and otherwise that API server.",
    nextStep:
      "If it lasts, check etcd's revision. Restart a client that is ahead of it, else the API server.",
  },
  {
    id: 'cache-not-ready',
    fault: 'watchCache',
    message: /storage is \(re\)initializing/,
    line: /cacher \(([^) ]+)\): unexpected ListAndWatch error/,
    counters: [
      {
        role: 'otherRejections',
        where: ({ operation }) => operation === 'LIST' || operation === 'WATCH',
        isByResource: true,
        codes: [429],
        kinds: ['list', 'watch'],
      },
    ],
    details: CONNECTION_DETAILS,
    quote: /storage is \(?re\)?-?initializing/i,
    title: (name) => `the watch cache${name === '' ? '' : ` of ${name}`} is not ready`,
    meaning:
      'Until it has read all objects, the server rejects watches and most lists with 429. That is normal just after a start and for a new CRD, but not if the cache logs an error.',
    advice:
      "If it lasts, fix the ListAndWatch error in the API server's log. More seats do not help.",
  },
  {
    id: 'roles-not-loaded',
    fault: 'watchCache',
    message: /"system:(?:basic-user|discovery|public-info-viewer)" not found/,
    title: () => 'the API server does not find its default roles',
    meaning:
      'It has not loaded them yet, or they were deleted. So it answers 403 to clients that have the permission.',
    advice:
      'Send requests only to API servers that pass /readyz. If it lasts, check that the roles exist.',
  },
  {
    id: 'open-files',
    fault: 'apiServer',
    // Any server in Go logs this, so it needs the API server's port.
    line: /http: Accept error: accept tcp \S{1,60}:6443: .{0,20}?too many open files/,
    title: () => 'the server has too many open files',
    meaning: 'New connections hang, and are in no audit log. Open ones keep working.',
    advice: 'Raise its limit of open files, and find the client that holds the most connections.',
  },
];
