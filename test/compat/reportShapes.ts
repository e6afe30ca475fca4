/** The part of `contract.ts` about the JSON of reports. */
import { each, type Shape } from './shape';

/** A finding of any report. It also has a `reason` if one is known. */
export const card = each('string', 'title severity basis');
export const bases = ['stated', 'measured', 'guessed'];

/** In `audit`, `overview` and `usage`, if the input shows how the server did. */
export const health: Shape = { health: [each('string', 'status text')] };

const judged = { ...each('string', 'server resource verdict meaning'), advice: 'array' };

export const metrics: Shape = {
  servers: [{ name: 'string', ...each('string|null', 'version labels startedAt at') }],
  ...each('string', 'span sort status'),
  ...each('array', 'health blindSpots footnotes'),
  verdict: {
    headline: 'string',
    findings: [
      {
        ...card,
        ...each('string', 'kind resource sentence when nextStep'),
        ...each('array', 'advice figures'),
      },
    ],
    notes: 'array',
  },
  period: 'object|null',
  resources: [
    {
      resource: 'string',
      ...each('number|null', 'lists bytesSent seconds rejected initialEvents initialBytes'),
      ...each('number|null', 'scanned fetched returned etcdRequests stored openWatches'),
      ...each('boolean', 'standsOut fetchedIsEstimate'),
    },
  ],
  seconds: 'number|null',
  etcd: [
    {
      ...judged,
      ...each('number|null', 'lists fetched evaluated returned fetchedPerReturned'),
      ...each('number|null', 'evaluatedPerReturned requests requestsPerList failedRequests'),
      ...each('number|null', 'requestSeconds listSeconds streamedLists decodeErrors'),
      ...each('number|null', 'fetchedBytes timeRank timeShare bytesRank bytesShare'),
      expensive: 'boolean',
      cacheChecks: 'number',
      clients: each('number|null', 'lists fetched evaluated returned requests'),
      perSecond: each('number|null', 'lists fetched requests'),
    },
  ],
  watchCache: [
    {
      ...judged,
      ...each('number|null', 'lists fetched returned fetchedPerReturned indexedLists'),
      ...each('number|null', 'consistentReads consistentReadsToEtcd failedConsistentReads'),
      perSecond: each('number|null', 'lists fetched'),
    },
  ],
  notes: 'array',
};

/** The same for etcd's own metrics. */
export const members: Shape = {
  members: [
    {
      name: 'string',
      hasLeader: 'boolean|null',
      ...each('number|null', 'leaderChanges fsyncMs commitMs peerMs'),
    },
  ],
};

export const comparison: Shape = {
  ...each('string', 'resource labelSelector fieldSelector revision'),
  ...each('number', 'limit rounds agreed'),
  namespace: 'string|null',
  toTheEnd: 'boolean',
  ways: [
    {
      way: 'string',
      ...each('number', 'requests lists fetched examined overFetched evaluated returned'),
      ...each('number', 'bytes largestReplyBytes durationMs'),
      durationsMs: ['number'],
      closedEarly: 'boolean',
    },
  ],
};

const sizes = each('number', 'objects bytes marginBytes averageBytes largestBytes');

/** `usage -o json`. The database of a snapshot has `oldBytes` too. */
export const usage: Shape = {
  exact: 'boolean',
  total: sizes,
  resources: [{ ...each('string', 'resource prefix'), ...sizes, namespaces: 'array' }],
  resourcesWithoutCrd: 'array|null',
  otherKeys: 'number',
  verdict: { cause: 'string', sentences: 'array' },
  largestObjects: [{ key: 'string', bytes: 'number' }],
  ...each('array', 'mostRewritten alarms families outside remedies notes'),
  ...each('array', 'health blindSpots footnotes'),
  databases: [
    { endpoint: 'string', ...each('number', 'sizeBytes inUseBytes'), quotaBytes: 'number|null' },
  ],
  read: each('number', 'requests keys bytes'),
};

/** What the usage of a snapshot adds. */
export const usageOfSnapshot: Shape = {
  snapshot: {
    revision: 'string',
    writeTime: 'string|null',
    ...each('boolean', 'hasChecksum isDataFile'),
  },
};

const storedObject = each('string', 'key resource namespace name');

/** The same with history, a family of objects, and keys outside of the root. */
export const usageWithHistory: Shape = {
  total: { historyBytes: 'number' },
  resources: [{ historyBytes: 'number' }],
  history: { ...each('number', 'bytes deletedBytes'), exact: 'boolean' },
  largestObjects: [{ ...storedObject, owner: 'string|null' }],
  mostRewritten: [
    {
      ...storedObject,
      ...each('number', 'writes bytes'),
      ...each('array|null', 'fields revisions'),
      writer: 'string|null',
      deleted: 'boolean',
    },
  ],
  families: [
    {
      ...each('string', 'kind resource namespace name'),
      ...each('number', 'objects bytes historyBytes deletedObjects'),
      exact: 'boolean',
      writer: 'string|null',
    },
  ],
  outside: [{ prefix: 'string', ...each('number', 'keys bytes historyBytes'), exact: 'boolean' }],
};

/** A namespaced resource in it. */
export const usageByNamespace: Shape = { namespaces: [{ namespace: 'string', ...sizes }] };

/** A resource in it whose objects were read, and have one field that is most of their bytes. */
export const usageContents: Shape = {
  contents: {
    ...each('number', 'withOwner withoutOwner unreadable beingDeleted'),
    finalizers: ['string'],
    largestField: { field: 'string', share: 'number', managers: 'number|null' },
  },
};

/** The `findings` of `usage`, if it has any. */
export const usageFindings: Shape = [
  { ...card, ...each('string', 'when nextStep'), figures: 'array' },
];

/** What `usage` advises for a database that is nearly full. */
export const usageRemedies: Shape = { remedies: [{ text: 'string', commands: 'array' }] };

export const usageOfContext: Shape = {
  exact: 'boolean',
  verdict: { cause: 'string', sentences: ['string'] },
  ...each('array', 'findings uncounted databases mostWritten notes'),
  ...each('array', 'health blindSpots footnotes remedies'),
  ...each('number|null', 'seconds failedWrites'),
  scrapedAt: 'string|null',
  resources: [
    { resource: 'string', objects: 'number', ...each('number|null', 'bytes averageBytes') },
  ],
};

/** `usage RESOURCE` on a context. */
export const usageOfServedResource: Shape = {
  resources: [{ resource: 'string', ...sizes, namespaces: [{ namespace: 'string', ...sizes }] }],
  largestObjects: [{ ...each('string', 'namespace name owner'), bytes: 'number' }],
  families: [{ name: 'string', ...each('number', 'objects bytes newestAgeMs') }],
};

/** `usage -n NAMESPACE` on a context. The sizes of Secrets are null. */
export const usageOfNamespace: Shape = {
  exact: 'boolean',
  sizesOf: 'string',
  kinds: { ...each('number', 'searched clusterScoped'), ...each('array', 'computed gaps') },
  total: { ...sizes, unsizedObjects: 'number' },
  resources: [{ resource: 'string', objects: 'number', bytes: 'number|null' }],
  largestObjects: [{ ...storedObject, bytes: 'number', largestField: 'object|null' }],
  families: [
    {
      objects: 'number',
      ...each('number|null', 'withoutOwner finished'),
      bytes: 'number|null',
      writer: 'string|null',
      largestField: 'object|null',
    },
  ],
};

const auditFigures = {
  ...each('number', 'requests writes throttled refused unfinished load etcdReads'),
  ...each('number|null', 'seconds scanned etcdKeys etcdBytes sentBytes'),
};

export const audit: Shape = {
  ...each('number', 'requests ungrouped'),
  ...each('string', 'from to headline status'),
  ...each('array', 'health blindSpots findings skipped warnings notes'),
  standouts: 'array|null',
  total: auditFigures,
  timeline: { start: 'string', ...each('number', 'bucketMs length') },
  callers: [
    {
      ...auditFigures,
      ...each('string', 'name program from to'),
      ...each('number', 'userCount addressCount moreRows'),
      ...each('array', 'users agents addresses'),
      hasExactCounts: 'boolean',
      buckets: each('array', 'requests load'),
      rows: [
        {
          ...auditFigures,
          ...each('string', 'request verb resource servedBy advice'),
          ...each('boolean', 'hasQuery isWorstCase'),
          uri: 'string|null',
          mostWritten: 'object|null',
        },
      ],
    },
  ],
  groups: [
    {
      ...each('string', 'user agent verb resource scope labelSelector fieldSelector'),
      ...each('string', 'resourceVersion resourceVersionMatch way advice caller'),
      ...each('number', 'limit requests throttled refused unfinished load'),
      ...each('number|null', 'scanned etcdKeys maxEtcdKeys bytes sentBytes seconds'),
      ...each('array', 'addresses namespaces'),
      ...each('boolean', 'isContinued isSharded hasQuery'),
    },
  ],
};

/** The same if a client is at fault. */
export const auditFindings: Shape = {
  findings: [
    {
      ...card,
      ...each('string', 'kind program caller summary when nextStep'),
      ...each('array', 'figures episodes changes auditIDs'),
      ...each('string|null', 'since until uri'),
      evidence: ['string'],
      ...each('boolean', 'isFromStart isOngoing'),
      advice: each('string', 'change saves sideEffect'),
    },
  ],
  episodes: [
    {
      ...each('string', 'kind severity effect cause'),
      ...each('number', 'rank count'),
      ...each('string|null', 'since until'),
      ...each('array', 'times findings callers'),
      isOngoing: 'boolean',
    },
  ],
  moreEpisodes: 'number',
};

/** The same if the server states a reason. */
export const auditReasons: Shape = {
  findings: [{ ...card, reason: 'string', episodes: [each('string|null', 'since until')] }],
};

/** The same if the log names the Pods, and the FlowSchema of requests that get 429. */
export const auditThrottled: Shape = {
  findings: [each('string', 'workload flowSchema priorityLevel')],
};

/** The same if something sets the requests of an incident apart from the others. */
export const auditContrast: Shape = {
  findings: [
    {
      contrast: {
        ...each('string', 'text symptom'),
        ...each('string|null', 'since until'),
        slowMs: 'number|null',
        traits: [{ kind: 'string', values: ['string'] }],
        suffering: each('number', 'count matching'),
        others: each('number', 'count matching'),
      },
    },
  ],
};

/** The same for counted rows whose totals show a bad time. */
export const auditStandouts: Shape = {
  standouts: [{ ...each('string', 'since until title evidence command'), signs: ['string'] }],
};

export const auditSkipped: Shape = {
  skipped: [{ ...each('string', 'file reason'), count: 'number' }],
};

/** A member of the array of `audit --requests`. */
export const auditRequest: Shape = {
  time: 'string|null',
  ...each('number|null', 'durationMs status'),
  ...each('string', 'message user program address pod verb uri auditID'),
};

export const overview: Shape = {
  status: 'string',
  about: ['string'],
  health: 'array',
  blindSpots: 'array',
  parts: [
    {
      ...each('string', 'question status command'),
      verdict: ['string'],
      ...each('array', 'findings tables'),
    },
  ],
};

/** The tables of one of its parts. */
export const overviewTables: Shape = [
  {
    title: 'string',
    columns: [{ header: 'string' }],
    rows: [{ cells: [{ value: 'string|number|null', text: 'string' }] }],
  },
];
