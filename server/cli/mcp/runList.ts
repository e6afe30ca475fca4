/** The tool `run_list`: one page, at a bounded cost. */
import { sum } from '#common/collections/sum';
import { bytesText, mebibytes } from '#common/text/numbers';
import type { Figure } from '#common/text/estimatedFigure';
import { ALL_IS_NOT_ALL, EVERY_KIND } from '#common/text/keyPrefix';
import { FILTERS, type FilterName } from '#common/text/listFilters';
import type { RequestCost } from '#explain/cost/model';
import type { ExplainAnswer } from '../explain/explainOutput';
import { namespaceText } from '../output/name';
import type { ReceiptLine } from '../receipts/receiptJson';
import { EtcdBound, NARROW_IT } from './etcdBound';
import { flagsOf } from './flagsOf';
import { MAX_TOOL_BYTES } from './readBound';
import { ToolError, type ToolCall } from './toolCall';

export const OFFERED_FILTERS = FILTERS.filter(({ inMcp }) => inMcp);

export interface ListInput extends Readonly<Partial<Record<FilterName, string | undefined>>> {
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly limit: number;
  readonly continue?: string | undefined;
  readonly resourceVersion?: string | undefined;
}

export async function runBoundedList(input: ListInput, call: ToolCall): Promise<object> {
  const { resource, namespace, limit, resourceVersion } = input;
  const { source, connectionWords, byteBudget } = call.plan;
  if (/^0+$/.test(resourceVersion ?? '')) {
    throw new ToolError(
      'with resourceVersion=0 an API server ignores the limit: leave it out, or use explain',
    );
  }

  const filters = OFFERED_FILTERS.map(({ flag, name }) => [flag.slice(2), input[name]] as const);
  const scope = [...connectionWords, ...flagsOf({ namespace, ...Object.fromEntries(filters) })];
  if (resource === 'all') {
    call.offer(['get', EVERY_KIND, ...scope]);
    throw new ToolError(`${ALL_IS_NOT_ALL}. Name one resource, or let the user list every kind`);
  }

  const position = { limit, continue: input.continue, 'resource-version': resourceVersion };
  const list = [resource, ...scope, ...flagsOf(position)];
  const command = ['get', ...list, '--output=name'];
  const cost = source === 'context' ? await refuseIfLarge(list, command, call) : undefined;

  const receipt: ReceiptLine[] = [];
  const namespaces: string[] = [];
  let yourApiServer: string | undefined;
  const replyBytes = Math.min(MAX_TOOL_BYTES, byteBudget);
  const bound = source === 'etcd' ? new EtcdBound(limit, replyBytes) : undefined;

  // A stream reports its bytes only at its end.
  const bounds = flagsOf({
    stream: source === 'etcd' ? 'off' : '',
    'byte-budget': replyBytes,
  });
  const output = await call
    .run([...command, '--receipt=json', ...bounds], {
      beforeList: bound && ((...given) => bound.refuseLargePage(...given)),
      onListed: (items) => namespaces.push(...items.map(namespaceText)),
      onServerCost: (sentence) => (yourApiServer = sentence),
      onReceipt: (line) => {
        receipt.push(line);
        return line.type === 'request' ? bound?.afterRequest(line) : undefined;
      },
    })
    .finally(() => call.offer(command));

  const names = output.split('\n').filter((name) => name !== '');
  const requests = receipt.filter((line) => line.type === 'request');
  return {
    receipt: receipt.find(({ type }) => type === 'total' || type === 'apiServer'),
    ...(yourApiServer !== undefined && { yourApiServer }),
    ...(requests.length > 0 && {
      etcdBytes: sum(requests.map(({ bytes }) => bytes)),
      pageSizes: requests.map(({ keys }) => keys).join(' '),
    }),
    ...(source === 'context' && describeBytes(input, names.length, cost)),
    names,
    namespaces: namespaces.some((each) => each !== '') ? namespaces : [],
  };
}

const ONLY_METADATA =
  "receipt.bytes and receipt.durationMs are of the objects' metadata, since this tool asks for nothing else.";

/** Says what the bytes of a list on a context are, and adds the size with whole objects if that is known. */
function describeBytes(
  input: ListInput,
  rows: number,
  cost: RequestCost | undefined,
): { bytesAre: string; wholeBytes?: Figure } {
  const { objects, json } = cost?.sent ?? {};

  // The size check samples without the selectors, and the matches may be much larger than the rest.
  const isFiltered = OFFERED_FILTERS.some(({ name }) => input[name]);
  if (isFiltered || json === undefined || objects?.likely !== rows) {
    return {
      bytesAre: `${ONLY_METADATA} Whole objects can be much larger: the tool explain estimates their size where it can.`,
    };
  }

  return {
    bytesAre: `${ONLY_METADATA} wholeBytes estimates this page with whole objects, as uncompressed JSON.`,
    wholeBytes: json,
  };
}

type EtcdFigures = Pick<RequestCost, 'etcd'>;
type CostInDoubt = EtcdFigures & { readonly otherwise?: { readonly cost: EtcdFigures } };

/** What a list probably reads from etcd. If the watch cache may serve it instead, the costlier case counts. */
export function expectedRead(
  cost: CostInDoubt | undefined,
  name: 'keys' | 'bytes',
): number | undefined {
  const figure = cost?.etcd[name];
  if (figure === undefined) return undefined;

  // The span's upper end would also include the error of the sample.
  const other = cost?.otherwise?.cost.etcd[name];
  if (other !== undefined) return Math.max(figure.likely, other.likely);

  const mayBeCached = cost?.etcd.keys?.low === 0;
  return mayBeCached ? figure.high : figure.likely;
}

/** Guesses the size of a list of Secrets from that of one, so that not every such list is refused. */
function guessSecretBytes({ cost, estimate }: ExplainAnswer): number | undefined {
  const keys = expectedRead(cost, 'keys');
  const bytes = estimate?.stored.oneSecretBytes;
  return keys === undefined || bytes === undefined ? undefined : keys * bytes;
}

/**
 * Refuses a list that may read too much from etcd. The estimate decides, since we cannot stop an
 * API server's read at a number of bytes. Returns the estimate, if there is one.
 */
async function refuseIfLarge(
  list: readonly string[],
  command: readonly string[],
  call: ToolCall,
): Promise<RequestCost | undefined> {
  const explain = ['explain', ...list, '--output=json'];
  const { kind, document } = await call.report(explain, { isSizeCheck: true });
  const [explained = {}] = kind === 'explain' ? document : [];
  const { way, cost, answer } = explained;

  // A watch cache or an aggregated server answers without reading this etcd.
  if (cost?.etcd.keys?.high === 0 || way === 'otherServer') return cost;

  const bytes = expectedRead(cost, 'bytes') ?? guessSecretBytes(explained);
  if (bytes !== undefined && bytes <= MAX_TOOL_BYTES) return cost;

  call.offer(command);
  const size = bytes === undefined ? 'an unknown amount' : `about ${bytesText(bytes)}`;
  throw new ToolError(
    `this list would read ${size} from etcd, and a tool may read ${mebibytes(MAX_TOOL_BYTES)}. ${NARROW_IT}`,
    { answer },
  );
}
