/**
 * Every field that an assistant may get. A key is the path of an object, and its value has the names of
 * that object's fields. List a field only if it can never hold an object's content or a manifest's text.
 */

type Fields = Readonly<Record<string, string>>;

/** Any answer may have these. */
const FOOTER = 'error messages command aboutFlags';
const HEALTH = 'status text';
const CARD = 'severity title when basis figures nextStep';
const SIZES = 'objects bytes marginBytes averageBytes largestBytes historyBytes';
const COUNTS =
  'requests writes throttled refused unfinished load seconds etcdReads etcdKeys etcdBytes sentBytes scanned';
const LARGEST_FIELD = 'field share managers mostlyIn';
const POSITION = 'line column';
const INFORMER = 'form bytesPerObject bytes';

const costAt = (path: string): Fields => ({
  [path]: `kind way laterWay requests scanned seats laterSeats totalSeats etcd largestReply sent rules
    isWorstCase isPartial isAlwaysOneSeat otherwise`,
  [`${path}.etcd`]: 'requests keys bytes',
  [`${path}.sent`]: 'objects json protobuf metadata',
  [`${path}.rules`]: 'etcd server client seats',
});

export const FIELDS = {
  overview: {
    '': 'status about health missing parts blindSpots',
    health: HEALTH,
    parts: 'question status verdict findings notes gauge command rowsAre rows',
    'parts.findings': `${CARD} summary advice`,
    'parts.findings.advice': 'text commands',
    'parts.gauge': 'text sizeBytes limitBytes',
    'parts.rows': 'name text',
  },

  usage: {
    '': `findings verdict sentences remedies exact total resources unsized uncounted otherKeys databases snapshot
      alarms history largestObjects mostRewritten families outside failedWrites seconds scrapedAt
      notes health blindSpots footnotes read resourcesWithoutCrd`,
    findings: `${CARD} summary`,
    verdict: 'cause sentences',
    remedies: 'text commands',
    total: SIZES,
    resources: `resource prefix namespaces contents ${SIZES}`,
    'resources.contents': `exact largestField withOwner withoutOwner unreadable beingDeleted finalizers`,
    // `field` is the name of a field, not its value.
    'resources.contents.largestField': LARGEST_FIELD,
    'resources.namespaces': `namespace ${SIZES}`,
    unsized: 'resource objects',
    uncounted: 'resource bytes',
    databases: 'endpoint name sizeBytes inUseBytes quotaBytes oldBytes',
    snapshot: 'revision writeTime hasChecksum isDataFile damage',
    'snapshot.damage': 'why',
    alarms: 'alarm memberId',
    history: 'bytes deletedBytes exact',
    largestObjects: 'key resource namespace name bytes owner largestField',
    'largestObjects.largestField': LARGEST_FIELD,
    // `fields` has the names of the fields that change, not their values.
    mostRewritten: 'key resource namespace name writes bytes deleted writer fields revisions',
    families: `kind name resource namespace objects bytes historyBytes deletedObjects exact writer writers
      involvedObject largestField withoutOwner finished`,
    'families.writers': 'writer objects bytes partial',
    'families.largestField': LARGEST_FIELD,
    outside: 'prefix keys bytes historyBytes exact',
    health: HEALTH,
    read: 'requests keys bytes',
  },

  audit: {
    '': `status health headline blindSpots findings episodes moreEpisodes standouts requests reads from to
      total skipped callers notableLists`,
    health: HEALTH,
    findings: `${CARD} kind reason program caller object summary evidence contrast since until isFromStart
      isOngoing episodes changes advice uri auditIDs workload flowSchema priorityLevel facts`,
    'findings.contrast': 'text symptom since until slowMs traits suffering others',
    'findings.contrast.traits': 'kind values',
    'findings.contrast.suffering': 'count matching',
    'findings.contrast.others': 'count matching',
    'findings.episodes': 'since until',
    'findings.changes': 'caller request before during',
    'findings.advice': 'change saves sideEffect',
    episodes: 'kind severity since until isOngoing count times effect cause rank findings callers',
    'episodes.times': 'since until',
    total: COUNTS,
    skipped: 'file reason count',
    callers: `${COUNTS} name program agents users addresses userCount addressCount hasExactCounts from to
      request rows moreRows`,
    'callers.rows': `${COUNTS} request verb resource uri hasQuery servedBy isWorstCase mostWritten advice
      mayReadEtcd remark`,
    notableLists:
      'caller request requests scanned sentBytes etcdKeys isWorstCase mayReadEtcd remark',
    'callers.rows.mostWritten': 'object writes',
  },

  // Only `explain` of a scrape has these.
  metrics: {
    '': `status health headline findings blindSpots verdict servers span seconds period sort resources
      footnotes`,
    health: HEALTH,
    findings: `${CARD} kind resource sentence advice`,
    verdict: 'headline',
    servers: 'name version labels startedAt at lines',
    'servers.lines': 'first last',
    resources: `resource openWatches lists bytesSent seconds rejected initialEvents initialBytes scanned fetched
      fetchedIsEstimate returned etcdRequests stored standsOut`,
  },

  explain: {
    '': 'answers',
    answers: `answer way request isWatch server etcdVersion origins cost costLines informer basis unknown
      otherVersions notes toTheEnd cheaper noSaving fewerRows reason errors line loop otherCluster upperBound`,
    'answers.server': 'version release',
    'answers.origins': 'version gates watchCache etcdVersion',
    'answers.origins.version': 'kind name',
    'answers.origins.watchCache': 'kind name',
    'answers.origins.etcdVersion': 'kind name',
    ...costAt('answers.cost'),
    'answers.cost.otherwise': 'when cost',
    ...costAt('answers.cost.otherwise.cost'),
    'answers.costLines': 'payer text isImplied',
    'answers.informer': INFORMER,
    'answers.cheaper': 'name title saves changes format informer',
    'answers.cheaper.informer': INFORMER,
    'answers.errors': 'reason fault summary meaning advice',
  },

  run_list: {
    '': 'receipt etcdBytes pageSizes bytesAre wholeBytes yourApiServer names namespaces',
    receipt: `type requests counted fetched examined evaluated returned resourceVersion continue
      remainingItemCount naiveRequests streamed largestReplyBytes durationMs
      rows bytes etcd watchCache workedOut`,
    'receipt.workedOut': 'etcd summary ownRequests',
    'receipt.workedOut.etcd': 'keys evaluated pages',
    'receipt.workedOut.etcd.pages': 'limit keys',
    'receipt.workedOut.ownRequests': 'n limit rows bytes durationMs',
  },

  decode_token: { '': 'json revision start start_key' },

  lint: {
    '': 'findings files selectors coverage gaps hidden counts cluster',
    findings: 'file code severity message start end related cluster',
    'findings.start': POSITION,
    'findings.end': POSITION,
    'findings.related': 'file start end message',
    'findings.related.start': POSITION,
    'findings.related.end': POSITION,
    coverage: 'matched withFinding unmatched formOnly notChecked',
    gaps: 'file start selector state reason message',
    'gaps.start': POSITION,
    hidden: 'selectors commands',
    counts: 'error warning information hint',
    cluster: 'name read undecided',
    'cluster.read': 'lists objects pods bytes',
  },
} satisfies Record<string, Fields>;

/** `path` is such as `findings.start.line`. The lists write a space in a name as `_`. */
export function isListed(report: keyof typeof FIELDS, path: string): boolean {
  const parents = path.replaceAll(' ', '_').split('.');
  const name = parents.pop() ?? '';
  const fields: Fields = FIELDS[report];
  const listed = `${fields[parents.join('.')] ?? ''} ${parents.length === 0 ? FOOTER : ''}`;
  return listed.split(/\s+/).includes(name);
}
