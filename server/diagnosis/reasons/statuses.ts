/** The usual causes of each status that an API server sends. */

export interface Status {
  readonly code: number;
  /** HTTP's words for the code. */
  readonly name: string;
  /** Other values of `reason` in a Status with this code. Most equal `name` without its spaces. */
  readonly otherNames?: readonly string[];
  /** Ids of reasons, the most usual first. */
  readonly causes: readonly string[];
  /** A usual cause that is no fault, and so has no reason. */
  readonly ordinaryCause?: string;
}

export const STATUSES: readonly Status[] = [
  {
    code: 400,
    name: 'Bad Request',
    causes: [
      'invalid-list-options',
      'unsupported-field',
      'invalid-continue-token',
      'admission-denied',
    ],
  },
  { code: 401, name: 'Unauthorized', causes: ['unauthorized'] },
  {
    code: 403,
    name: 'Forbidden',
    causes: ['missing-permission', 'no-credentials', 'quota', 'admission-denied'],
  },
  {
    code: 404,
    name: 'Not Found',
    causes: ['unknown-resource'],
    ordinaryCause: 'No object has that name in that namespace.',
  },
  {
    code: 409,
    name: 'Conflict',
    causes: ['conflict'],
    ordinaryCause: 'The client creates an object that already exists.',
  },
  {
    code: 410,
    name: 'Gone',
    otherNames: ['Expired', 'Resource Expired'],
    causes: ['list-expired', 'revision-too-old'],
  },
  { code: 413, name: 'Request Entity Too Large', causes: ['too-large'] },
  {
    code: 429,
    name: 'Too Many Requests',
    causes: ['flow-control', 'cache-not-ready', 'disruption-budget'],
  },
  {
    code: 500,
    name: 'Internal Server Error',
    otherNames: ['Internal Error'],
    causes: [
      'admission-webhook-fails',
      'conversion-webhook',
      'etcd-timeout',
      'etcd-full',
      'encryption',
    ],
  },
  { code: 503, name: 'Service Unavailable', causes: ['server-unavailable', 'aggregated-api'] },
  {
    code: 504,
    name: 'Gateway Timeout',
    otherNames: ['Timeout'],
    causes: ['server-timeout', 'write-timeout'],
  },
];

/** With these, the server turns a request away, and the request's own cost is rarely the cause. */
export const TURNED_AWAY = STATUSES.filter(({ code }) => [403, 410, 429].includes(code));

/** The id of a status's most usual cause. Empty for an unknown status. */
export const usualCause = (code: number): string =>
  STATUSES.find((status) => status.code === code)?.causes[0] ?? '';
