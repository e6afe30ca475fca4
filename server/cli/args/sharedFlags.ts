/** Flags that more than one command has. */
import { cellText } from '#common/text/escape';
import { checkListOptions, plainProblem } from '#selectors/language/query/checks/checkListOptions';
import { usageError } from '../exit';
import { outputFormats, type OutputFormat } from '../output/formats';
import { parseCount } from './quantities';
import { choice, grouped, oneOf, parsed, text, toggle, type Flag } from './flags';
import { KubectlOnlyError } from './kubectlFlags';
import { receiptForms } from './plan';

/** Defines `--output`. The first format is the default. */
export function outputFlag<T extends string>(formats: readonly [T, ...T[]]): Flag<string, T> {
  return choice(
    '-o, --output <format>',
    `Output format: ${formats.join('|')}`,
    formats,
    formats[0],
  );
}

/** Formats of kubectl that print parts of an object. */
const PARTS = /^(?:jsonpath|go-template|template|custom-columns)/;

export const LIST_OUTPUT: Flag<string, OutputFormat | undefined> = parsed(
  '-o, --output <format>',
  `Output format: ${outputFormats.join('|')} (default: kubectl in a terminal, else table)`,
  (name, raw) => {
    const [parts] = PARTS.exec(raw) ?? [];
    if (parts === undefined) return oneOf(name, raw, outputFormats);

    const problem = `-o ${parts} is not supported: use -o json and jq`;
    throw new KubectlOnlyError(problem, `get -o ${parts}=…`);
  },
);

/** Defines `--top`, the number of rows to show. 0 is read as `Infinity`. */
export function topFlag(help: string): Flag<string, number | undefined> {
  return parsed(
    '--top <n>',
    help,
    (name, raw) => Number(parseCount(name, raw, 'give 0 for all rows')) || Infinity,
  );
}

/** Throws a usage error if Kubernetes would refuse the flag's value. */
export function refuseInvalid(flag: string, option: 'namespace' | 'limit', value: string): void {
  const refusal = checkListOptions({ [option]: value }).find(({ code }) => code === 'request');
  if (refusal) throw usageError(`${flag}: ${cellText(plainProblem(refusal, value))}`);
}

export function parseNamespace(name: string, raw: string): string {
  if (raw === '') throw usageError(`${name} is empty: name a namespace, or leave the flag out`);

  refuseInvalid(name, 'namespace', raw);
  return raw;
}

export const QUERY_NAMESPACE = parsed(
  '-n, --namespace <name>',
  'Namespace of kubectl queries without -n (default: from --context)',
  parseNamespace,
);

export const RECEIPT = choice(
  '--receipt <form>',
  'Print the cost on standard error as text or json',
  receiptForms,
  'text',
);

export const EVERY_REQUEST = toggle('--verbose', 'Print every request to etcd, and all totals');

export const SKIP_DAMAGE = toggle('--skip-unreadable', 'Read what is left of a damaged snapshot');

export const SKIP_UNREADABLE = toggle(
  '--skip-unreadable',
  'Skip and name unreadable objects, and read what is left of a damaged snapshot',
);

export const SHOW_SECRETS = toggle('--show-secrets', 'Show the values of Secrets');

export const ENGINE_GATES = text(
  '--feature-gates <list>',
  'API server feature gates: EtcdRangeStream, AllowUnsafeMalformedObjectDeletion (both on by default)',
);

/** For commands that run lists. */
export const METRICS_FILE_FLAGS = grouped('Metrics:', {
  metrics: parsed(
    '--metrics <file>',
    "Write the metrics of the lists to this file, under the API server's names. Replaces only a file that etcd-list wrote",
    (name, file) => {
      if (file !== '' && file !== '-') return file;

      throw usageError(`${name} needs a file, because standard output has the rows`);
    },
  ),
});
