/** Quick picks and input boxes for kubeconfig contexts. */
import { plainText } from '../../server/common/text/escape';
import { thousands } from '../../server/common/text/numbers';
import { MAX_CONTEXT_LIMIT, type ContextQuery } from '../../server/protocol/contexts';
import { chooseValue, withoutIcons, type ValueItem } from '../commands/choices';
import { askText } from '../common/notices';

export const chooseContext = (names: readonly string[]): Promise<string | undefined> =>
  chooseValue(
    'etcd LIST: Kubeconfig context',
    names.map((value) => ({ label: withoutIcons(plainText(value)), value })),
  );

/** Seconds between two scrapes; 0 for one scrape. */
export const chooseInterval = (): Promise<number | undefined> =>
  chooseValue('etcd LIST: Which lists to analyze', [
    { label: 'Since the API server started', value: 0 },
    { label: 'The next 10 seconds', value: 10 },
    { label: 'The next minute', value: 60 },
  ]);

const FIELDS = [
  { name: 'resource', label: 'Resource', empty: '', example: 'pods or widgets.example.com' },
  { name: 'namespace', label: 'Namespace', empty: 'all', example: 'kube-system' },
  { name: 'labelSelector', label: 'Label selector', empty: 'none', example: 'app=nginx' },
  { name: 'fieldSelector', label: 'Field selector', empty: 'none', example: 'metadata.name=web' },
  { name: 'limit', label: 'Limit', empty: '', example: '100' },
] as const;
type Field = (typeof FIELDS)[number];

/** Lets the user change fields until they run the list. Undefined if they close the quick pick. */
export async function editQuery(suggested: ContextQuery): Promise<ContextQuery | undefined> {
  const title = `etcd LIST: List in ${plainText(suggested.context)}`;
  let query = suggested;
  for (;;) {
    const choice = await chooseValue(title, queryItems(query));
    if (choice === undefined) return undefined;
    if (choice === 'run') return { ...query, continueToken: '' };
    if (choice === 'next') return query;
    const { name, label, example } = choice;
    const text = await askText({
      title,
      prompt: `${label}, such as ${example}`,
      value: String(query[name]),
      problem: (typed) => problemOf(choice, typed.trim()),
    });
    if (text === undefined) continue;
    query = { ...query, [name]: name === 'limit' ? Number(text) : text.trim(), continueToken: '' };
  }
}

function queryItems(query: ContextQuery): ValueItem<Field | 'run' | 'next'>[] {
  const next = { label: '$(arrow-right) Next page', value: 'next' } as const;
  return [
    { label: '$(play) Run', value: 'run' },
    ...(query.continueToken === '' ? [] : [next]),
    ...FIELDS.map((field) => ({
      label: field.label,
      description: withoutIcons(plainText(String(query[field.name]))) || field.empty,
      value: field,
    })),
  ];
}

function problemOf({ name }: Field, text: string): string | undefined {
  if (name === 'resource' && text === '') return 'Enter a resource, such as pods.';
  if (name !== 'limit') return undefined;
  const isValid = /^[1-9]\d*$/.test(text) && Number(text) <= MAX_CONTEXT_LIMIT;
  return isValid ? undefined : `Enter a number from 1 to ${thousands(MAX_CONTEXT_LIMIT)}.`;
}
