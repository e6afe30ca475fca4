/** What the built bundles load. It decides how fast each command starts, so a new import needs a reason. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';
import { expect, it } from 'vitest';

const record = join(import.meta.dirname, '../../build/bundles.json');
const { outputs } = JSON.parse(readFileSync(record, 'utf8')) as Pick<Metafile, 'outputs'>;

/** The files that are loaded with these sources, unless an `import()` asks for them. */
function inputsOf(...sources: readonly string[]): string[] {
  const files = Object.keys(outputs).filter((file) =>
    sources.includes(outputs[file]?.entryPoint ?? ''),
  );
  expect(files).toHaveLength(sources.length);
  const loaded = new Set(files);
  for (const file of loaded) {
    for (const { kind, path } of outputs[file]?.imports ?? []) {
      if (kind === 'import-statement' && path in outputs) loaded.add(path);
    }
  }
  return [...loaded].flatMap((file) => Object.keys(outputs[file]?.inputs ?? {}));
}

function packagesOf(...sources: readonly string[]): string[] {
  const names = inputsOf(...sources).map(
    (path) => /^node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1],
  );
  return [...new Set(names)].filter((name) => name !== undefined).toSorted();
}

const command = (name: string): string[] =>
  packagesOf('server/cli/main.ts', `server/cli/commands/${name}.ts`);

it('--version, errors, token and metrics load only a few small packages', () => {
  const few = ['commander', 'get-east-asian-width'];
  expect(packagesOf('server/cli/main.ts')).toEqual(['commander']);
  expect(packagesOf('server/cli/main.ts', 'server/cli/errors/describeError.ts')).toEqual(few);
  expect(command('token')).toEqual(['commander']);
  expect(command('metrics')).toEqual(few);
});

it('lint loads YAML and globs as well', () => {
  expect(command('lint')).toEqual([
    '@isaacs/nonrecursive-glob-match',
    'balanced-match',
    'brace-expansion',
    'commander',
    'get-east-asian-width',
    'yaml',
  ]);
});

it.each(['get', 'probe', 'resources', 'explain', 'compare', 'run'])(
  '%s loads gRPC only when it connects',
  (name) => {
    expect(command(name)).not.toContain('@grpc/grpc-js');
  },
);

it('the language server does not load gRPC at start-up, and its worker loads only YAML', () => {
  expect(packagesOf('server/lsp/main.ts')).not.toContain('@grpc/grpc-js');
  expect(packagesOf('server/selectors/language/worker/main.ts')).toEqual(['yaml']);
});

it.each(['hpagent', 'socks-proxy-agent'])('loads %s only when a context is read', (library) => {
  expect(command('usage')).not.toContain(library);
  expect(packagesOf('server/lsp/main.ts')).not.toContain(library);
  expect(packagesOf('server/engine/sources/apiServer/client/httpTransport.ts')).toContain(library);
});

it('the extension host loads neither gRPC nor the engine', () => {
  const isEngine = (path: string): boolean =>
    /^node_modules\/(?:@grpc|etcd3)\/|^server\/(?!protocol\/|common\/)/.test(path);
  const inputs = inputsOf('client/extension.ts');
  expect(inputs).toContain('client/lsp/languageServer.ts');
  // The hover on an error line needs only tables and the parsers of lines, commands, selectors and tokens,
  // so that it need not start the language server.
  // The table of resources brings `convert/`, which knows the old versions that a name may have.
  expect(inputs.filter(isEngine).sort()).toEqual([
    'server/diagnosis/audit/log/forms/answer.ts',
    'server/diagnosis/audit/log/forms/auditEvent.ts',
    'server/diagnosis/audit/log/forms/fields.ts',
    'server/diagnosis/audit/log/forms/keyRef.ts',
    'server/diagnosis/audit/log/forms/logLines.ts',
    'server/diagnosis/audit/log/forms/pathRef.ts',
    'server/diagnosis/audit/log/forms/times.ts',
    'server/diagnosis/audit/log/forms/traceHeader.ts',
    'server/diagnosis/audit/log/loggedRequest.ts',
    'server/diagnosis/audit/log/timeLimit.ts',
    'server/diagnosis/errorLines/cleanPaste.ts',
    'server/diagnosis/errorLines/describeMeasurements.ts',
    'server/diagnosis/errorLines/describeRepeats.ts',
    'server/diagnosis/errorLines/errorContext.ts',
    'server/diagnosis/errorLines/explainErrors.ts',
    'server/diagnosis/errorLines/explainTyped.ts',
    'server/diagnosis/errorLines/findStatus.ts',
    'server/diagnosis/errorLines/isOfOtherProgram.ts',
    'server/diagnosis/errorLines/judgeMeasurement.ts',
    'server/diagnosis/errorLines/lastRequest.ts',
    'server/diagnosis/errorLines/lastToken.ts',
    'server/diagnosis/errorLines/namedRequest.ts',
    'server/diagnosis/errorLines/readMeasurements.ts',
    'server/diagnosis/errorLines/summarizeWithTimes.ts',
    'server/diagnosis/errorLines/terminatingNamespace.ts',
    'server/diagnosis/questions/traffic/groups.ts',
    'server/diagnosis/reasons/clientReasons.ts',
    'server/diagnosis/reasons/details.ts',
    'server/diagnosis/reasons/entryParts.ts',
    'server/diagnosis/reasons/findReason.ts',
    'server/diagnosis/reasons/listReasons.ts',
    'server/diagnosis/reasons/reasons.ts',
    'server/diagnosis/reasons/selectorReasons.ts',
    'server/diagnosis/reasons/serverReasons.ts',
    'server/diagnosis/reasons/statuses.ts',
    'server/diagnosis/reasons/storageReasons.ts',
    'server/diagnosis/reasons/webhookReasons.ts',
    'server/engine/kube/convert/autoscalerMetrics.ts',
    'server/engine/kube/convert/autoscalers.ts',
    'server/engine/kube/convert/betaKinds.ts',
    'server/engine/kube/convert/convert.ts',
    'server/engine/kube/convert/core.ts',
    'server/engine/kube/convert/definitions.ts',
    'server/engine/kube/convert/edit.ts',
    'server/engine/kube/convert/versions.ts',
    'server/engine/kube/decode/errors.ts',
    'server/engine/kube/decode/exactJson.ts',
    'server/engine/kube/decode/jsonText.ts',
    'server/engine/kube/fields/fieldLabels.ts',
    'server/engine/kube/logLines/etcdLine.ts',
    'server/engine/kube/logLines/traceLine.ts',
    'server/engine/kube/print/json.ts',
    'server/engine/kube/print/order.ts',
    'server/engine/kube/print/textBuffer.ts',
    'server/engine/kube/resources/builtIn.ts',
    'server/engine/kube/resources/pluralKind.ts',
    'server/engine/kube/resources/resources.ts',
    'server/engine/kube/selectors/fieldErrors.ts',
    'server/engine/kube/selectors/fieldEscape.ts',
    'server/engine/kube/selectors/fieldParser.ts',
    'server/engine/kube/selectors/fieldSelector.ts',
    'server/engine/kube/selectors/goSort.ts',
    'server/engine/kube/selectors/index.ts',
    'server/engine/kube/selectors/int64.ts',
    'server/engine/kube/selectors/labelLexer.ts',
    'server/engine/kube/selectors/labelParser.ts',
    'server/engine/kube/selectors/labelRequirement.ts',
    'server/engine/kube/selectors/labelSelector.ts',
    'server/engine/kube/selectors/labelSelectorObject.ts',
    'server/engine/kube/selectors/names.ts',
    'server/engine/kube/selectors/nodeSelector.ts',
    'server/engine/kube/selectors/shardSelector.ts',
    'server/engine/kube/selectors/shardSyntax.ts',
    'server/engine/kube/selectors/types.ts',
    'server/engine/store/tokens/continueToken.ts',
    'server/engine/store/tokens/goBase64.ts',
    'server/engine/store/tokens/goJsonScanner.ts',
    'server/engine/store/tokens/tokenJson.ts',
    'server/selectors/language/advice.ts',
    'server/selectors/language/continueTokens.ts',
    'server/selectors/language/cutTokens.ts',
    'server/selectors/language/diagnostics.ts',
    'server/selectors/language/firstSentence.ts',
    'server/selectors/language/query/blocks/requestStart.ts',
    'server/selectors/language/query/blocks/scriptLines.ts',
    'server/selectors/language/query/checks/repairToken.ts',
    'server/selectors/language/rules.ts',
    'server/selectors/language/selectors/checkSelector.ts',
    'server/selectors/language/selectors/contradictions.ts',
    'server/selectors/language/selectors/fieldAdvice.ts',
    'server/selectors/language/selectors/fieldSelectorFixes.ts',
    'server/selectors/language/selectors/findRepairs.ts',
    'server/selectors/language/selectors/impossibleValues.ts',
    'server/selectors/language/selectors/labelSelectorFixes.ts',
    'server/selectors/language/selectors/mistakes.ts',
    'server/selectors/language/selectors/selectableFields.ts',
    'server/selectors/language/selectors/selectorAdvice.ts',
    'server/selectors/language/selectors/valueLists.ts',
    'server/selectors/language/shell/hereDocument.ts',
    'server/selectors/language/shell/script.ts',
  ]);
  expect(inputsOf('server/lsp/main.ts').some(isEngine)).toBe(true);
});

it('has a licence notice for every bundled package', () => {
  const notices = readFileSync(join(record, '../../dist/THIRD-PARTY-NOTICES.txt'), 'utf8');
  const bundled = Object.values(outputs)
    .flatMap(({ inputs }) => Object.keys(inputs))
    .flatMap((path) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []);
  const listed = [...notices.matchAll(/^=+\n(\S+) \d\S*, .+\n=+$/gm)].map(([, name]) => name);
  expect(new Set(listed)).toEqual(new Set(bundled));
  expect(listed).toContain('etcd3');
});
