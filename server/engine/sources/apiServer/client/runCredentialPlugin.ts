/** Runs a kubeconfig's `exec` plugin. */
import { readFile } from 'node:fs/promises';
import * as v from 'valibot';
import type { Clock } from '#common/time/clock';
import { cellText } from '#common/text/escape';
import { parseYamlData } from '#engine/kube/decode/yamlData';
import type { ClusterSettings, PluginSettings } from './contextSettings';
import { ClusterError, NeedsKubectlError, ProgramStartError } from './errors';
import { findHiddenProgram, RelativeFolderError } from './findProgram';
import { isAtTerminal, type LoginAudience } from './loginWait';
import { runProgram, shortOutput, type ProgramOptions } from './runProgram';

export interface LoginOptions
  extends ProgramOptions, Pick<LoginAudience, 'canPrompt' | 'lendTerminal'> {
  readonly clock: Clock;
}

const text = v.nullish(v.string(), '');
const Credential = v.pipe(
  v.object({
    token: text,
    clientCertificateData: text,
    clientKeyData: text,
    expirationTimestamp: text,
  }),
  v.check(({ token, clientCertificateData }) => token !== '' || clientCertificateData !== ''),
);
const PluginOutput = v.object({ status: Credential });

export type Credential = v.InferOutput<typeof Credential>;

export async function runCredentialPlugin(
  plugin: PluginSettings,
  cluster: ClusterSettings,
  options: LoginOptions,
): Promise<Credential> {
  const { apiVersion, command, args, interactiveMode } = plugin;
  const name = `the credential plugin ${cellText(command)}`;
  const failure = (what: string): ClusterError =>
    new ClusterError(`${name} ${what}`, { kind: 'login' });
  if (interactiveMode === 'Always' && !options.canPrompt) {
    throw failure('needs a terminal: its interactiveMode is Always');
  }

  // Nobody sees a prompt in a redirected standard error, so a plugin that can do without one must not ask.
  const interactive =
    interactiveMode === 'Always' || (interactiveMode !== 'Never' && isAtTerminal(options));
  const spec = { interactive, ...(plugin.provideClusterInfo && (await clusterInfo(cluster))) };
  const ownEnv = {
    ...Object.fromEntries(plugin.env.map((each) => [each.name, each.value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ kind: 'ExecCredential', apiVersion, spec }),
  };

  const returnTerminal = options.lendTerminal?.();
  let started: string | undefined;
  const run = async (program: string): Promise<Credential> => {
    const running = runProgram([program, ...args], () => failure('failed'), {
      ...options,
      ownEnv,
      stdin: interactive ? 'inherit' : 'ignore',
      stderr: returnTerminal ? 'inherit' : 'pipe',
      onStart: (file) => {
        started = file;
      },
      isPluginLine: () => true,
    });
    const result = v.safeParse(PluginOutput, parseOutput(await shortOutput(running)));
    if (!result.success) throw failure('printed no token and no certificate');
    return result.output.status;
  };

  // The kubeconfig may mean the `python3` of a virtual environment, and not that of the user's PATH.
  const runHidden = (firstError: unknown): Promise<Credential> => {
    const hidden = started && findHiddenProgram(command, started, ownEnv);
    if (!hidden) throw firstError;

    return run(hidden).catch((error: unknown) => {
      // After a failed start we would ask kubectl, which would run the first plugin again.
      throw error instanceof ProgramStartError ? firstError : error;
    });
  };

  return run(command)
    .catch(runHidden)
    .finally(returnTerminal)
    .catch((error: unknown) => {
      // An old kubectl would run the plugin from there.
      if (error instanceof RelativeFolderError) {
        throw new ClusterError(error.message, { kind: 'login', cause: error });
      }

      // kubectl also starts Windows' .cmd files, and prints the plugin's installHint.
      if (!(error instanceof ProgramStartError)) throw error;

      throw new NeedsKubectlError(`${name} did not start`, { kind: 'login', cause: error });
    });
}

/** Parses a plugin's output as JSON or YAML, like kubectl. Drops the parser's error, which may quote a secret. */
function parseOutput(output: string): unknown {
  try {
    return /^\s*\{/.test(output) ? JSON.parse(output) : parseYamlData(output)[0]?.data;
  } catch {
    return undefined;
  }
}

/**
 * The `cluster` of an ExecCredential, for a plugin with `provideClusterInfo`. Empty fields are
 * left out.
 */
async function clusterInfo({
  extensions,
  'certificate-authority': caFile,
  ...cluster
}: ClusterSettings): Promise<object> {
  const fields = {
    ...cluster,
    ...(caFile !== '' && { 'certificate-authority-data': await readFile(caFile, 'base64') }),
    config: extensions.find(({ name }) => name === 'client.authentication.k8s.io/exec')?.extension,
  };
  return { cluster: Object.fromEntries(Object.entries(fields).filter(([, value]) => value)) };
}
