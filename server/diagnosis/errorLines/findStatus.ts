/** Finds the status that a short text asks about, such as "what does 410 mean", or that a log line reports. */
import { STATUSES, TURNED_AWAY, type Status } from '#diagnosis/reasons/statuses';

const anyOf = (words: string): string => `(?:${words.trim().split(/\s+/).join('|')})`;

/** Words that say nothing about who sent a status. */
const FILLER = new RegExp(
  String.raw`\b${anyOf(`
    https?(?:/[\\d.]+)? status code statuscode reason errors? err response apiexception from server
    api apiserver kube kubernetes k8s what why does do is s means? meaning causes? a an the i we am
    keep get got getting seeing lots of how to fix please try again later help`)}\b`,
  'g',
);
/** Words that show that a sentence is about the API server. */
const OF_API_SERVER = new RegExp(
  String.raw`\b${anyOf(`
    kubectl api.?server (?:kubernetes|k8s|kube).api client-go informers? reflector resource.?version
    continue.token watch(?:es|ing)? (?:list|listing|paging|paginating).(?:through.|all.)?(?:pods|secrets|nodes|events|configmaps)`)}\b`,
);
/** These send statuses of their own, also in a sentence that names kubectl. */
const OTHER_SENDER =
  /\b(?:ingress|nginx|registry|images?|pull\w*|probes?|curl|proxy|webpack)\b|:\/\//;
/** A command that searches for an error has not failed with it. */
export const SEARCH =
  /\| ?(?:[ef]?grep|rg|jq|awk|findstr|select-string|sls) .*|--contains[ =](["']).*?\1|jsonpath=.?\{.*\}/gi;
/** What comes before a status in a sentence, and not before a count, a time such as `500s`, or an object's name. */
const REPORTS = `${anyOf('returns? returned returning gives says gets got getting seeing with status code error http')}:? (?:an? )?`;
/** What a log line puts before a status, whatever follows it. */
const LABEL = anyOf('http (?:http_?)?status (?:status_?)?code responded');
const FROM_SERVER = 'from (?:the )?(?:api|kube|k8s)\\w*';
/** What follows a status in a sentence. A noun or a unit would make the number a count. */
const ENDS = String.raw`(?:$|[,;!?)]|\.(?!\d)| ${anyOf('from on when while after during in for every and but')}\b)`;
/** "With" comes before a count too, unless it follows one of these: "failed with 410", but "synced with 410". */
const ANSWERED = anyOf('fail\\w* respond\\w* replied answered rejected refused denied');
/** The words around a number that a log line also uses for a count of objects. */
const AROUND_COUNT = new RegExp(
  String.raw`(?<!\b${ANSWERED} )\bwith (?=\d)|\b\d+ from (?:the )?(?:watch )?cache\b`,
  'g',
);

/** The names of a status as a pattern, with or without their spaces. */
const namesOf = ({ name, otherNames = [] }: Status): string =>
  `(?:${[name, ...otherNames].join('|').toLowerCase().replaceAll(' ', ' ?')})`;

/** Whether the text is the status's code or name, with nothing else that has a meaning. */
function isOnly(status: Status, text: string): boolean {
  const rest = text.replace(
    new RegExp(String.raw`\b(?:${status.code}s?|${namesOf(status)})\b`, 'g'),
    ' ',
  );
  return rest !== text && !/[\p{L}\p{N}=]/u.test(rest.replace(FILLER, ''));
}

/** Whether a sentence reports the status. Some names alone are everyday words, so only the code counts. */
function isReported(status: Status, text: string): boolean {
  const { code } = status;

  // Python logs the milliseconds right before the level: `08:00:00,429 ERROR`.
  const named = String.raw`(?<![\w=./-]|\d[,:])${code}(?:\W{1,3}${namesOf(status)}| errors?|s? ${FROM_SERVER})\b`;
  return new RegExp(String.raw`${named}|\b${REPORTS}${code}s?${ENDS}`).test(text);
}

/** Undefined unless the text has exactly one status, and nothing suggests that another program sent it. */
export function findStatus(typed: string): Status | undefined {
  const text = typed.toLowerCase().replace(/\s+/g, ' ').trim();
  const isOfApiServer = OF_API_SERVER.test(text) && !OTHER_SENDER.test(text);
  const [status, second] = STATUSES.filter(
    (each) => isOnly(each, text) || (isOfApiServer && isReported(each, text)),
  );
  return second === undefined ? status : undefined;
}

/** Finds a 403, 410 or 429 in a log line that also has the request's `uri`. */
export function findStatusBeside(uri: string, line: string): Status | undefined {
  // A name or a selector in the URI may have any number.
  const [before = '', after = ''] = line.replace(SEARCH, '').split(uri, 2);
  const text = `${before} ${after}`.toLowerCase();
  return TURNED_AWAY.find((status) => {
    const { code } = status;
    const labelled = String.raw`\b${LABEL}"?[=: ] ?"?${code}\b|\b${code} client error`;
    const codeAfterUri = String.raw`^\W{1,5}${code}(?! ?[\w.])`;
    const nameAfterUri = String.raw`(?:^\W{1,5}|: )${namesOf(status)}(?:$|[,.")])`;
    return (
      isReported(status, text.replace(AROUND_COUNT, '')) ||
      new RegExp(labelled).test(text) ||
      new RegExp(`${codeAfterUri}|${nameAfterUri}`, 'i').test(after)
    );
  });
}
