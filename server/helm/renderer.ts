/** Runs `helm template` on a temporary copy of a chart, and works around the templates that fail. */
import { execFile, type ExecFileException } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { maskMessage } from '../common/maskSecrets';
import { contains } from '../common/sourceText/span';
import { truncate } from '../common/text/escape';
import { mebibytes } from '../common/text/numbers';
import { CHART_LIMITS, ChartError, RELEASE, type ChartRequest } from './model';
import { applyEdits, missingHelpers, rewrite, Unknowns } from './rewrite';
import { isPartial, parseTemplate, type Template } from './template';

/** Helm's own default depends on how it was built. */
const KUBERNETES_VERSION = '1.34.0';
const MONITORS = ['', '/ServiceMonitor', '/PodMonitor'].map(
  (kind) => `monitoring.coreos.com/v1${kind}`,
);
const MAX_API_VERSIONS = 100;
/** These would switch a chart to its form for other or older clusters. */
const UNUSUAL_API = /openshift|^[a-z]+\/v\d+(?:alpha|beta)/;

/** Kinds that have no selectors and that none selects. They often need passwords, or are large. */
const NOT_NEEDED =
  /^(?:Secret|ConfigMap|CustomResourceDefinition|PrometheusRule|Ingress|ServiceAccount|Role|\w*RoleBinding)$/;

/** Actions that are replaced before their whole template is left out. */
const MAX_REPAIRS = 3;
const MAX_REASON_LENGTH = 200;

export class Renderer {
  readonly unknowns = new Unknowns();
  /** Helm's reason for each template that is left out. */
  readonly leftOut = new Map<string, string>();
  private readonly folder = mkdtempSync(join(tmpdir(), 'etcd-list-helm-'));
  private readonly texts = new Map<string, string>();
  private readonly failures: string[] = [];
  private readonly limits: typeof CHART_LIMITS;
  private readonly args = ['template', RELEASE.name, './chart', '--values=switches.json'];
  private kill = (): void => undefined;

  constructor(private readonly request: ChartRequest) {
    this.limits = { ...CHART_LIMITS, ...request.limits };
    process.once('exit', this.dispose);
  }

  readonly dispose = (): void => {
    process.off('exit', this.dispose);
    this.kill();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  };

  copy(files: ReadonlyMap<string, Buffer>, templates: readonly Template[]): void {
    templates.forEach((template, id) => {
      this.setTemplate(template.name, rewrite(template, id, this.unknowns));
      if (!isNeeded(template)) this.empty(template.name);
    });
    for (const [name, bytes] of files)
      if (!this.texts.has(name)) this.write(`chart/${name}`, bytes);
    this.setTemplate('templates/_missing-helpers.tpl', missingHelpers(templates, this.unknowns));
    const { values = [], set = [] } = this.request;
    // Helm would download a values file whose name is a URL.
    values.forEach((text, i) => this.write(`values-${i}.yaml`, text));
    this.args.push(
      ...values.map((_, i) => `--values=values-${i}.yaml`),
      ...set.map((each) => `--set=${each}`),
      ...apiVersions(templates).map((each) => `--api-versions=${each}`),
      `--kube-version=${KUBERNETES_VERSION}`,
      `--namespace=${RELEASE.namespace}`,
      // Prints the manifests even if one of them is not valid YAML.
      '--debug',
    );
  }

  /** The output of each template, by its path in the chart. Throws `ChartError`. */
  async render(switches: string): Promise<Map<string, string>> {
    this.write('switches.json', switches);
    for (;;) {
      const { output, error } = await this.run();
      if (error === undefined || error.startsWith('YAML parse error')) return splitOutput(output);
      const isRepaired = this.failures.length < this.limits.retries && this.repair(error);
      if (!isRepaired) throw new ChartError(this.shown(error));
    }
  }

  /** Replaces the innermost failing action that only prints, or else leaves out the template. */
  private repair(error: string): boolean {
    const places = [
      ...error.matchAll(/[^\s/("]+\/((?:charts|templates)\/[^:\n"]+):(\d+)(?::(\d+))?/g),
    ];
    const name = places[0]?.[1] ?? '';
    if (!this.texts.has(name) || isPartial(name)) return false;
    const reason = this.shown(error.split(/>:\s+/).at(-1) ?? '');
    const isSyntax = error.startsWith('parse error');
    const mayRepair =
      !isSyntax && this.failures.filter((each) => each === name).length < MAX_REPAIRS;
    this.failures.push(name);
    for (const [, file = '', line, column] of mayRepair ? places.reverse() : []) {
      const text = this.texts.get(file) ?? '';
      const offset =
        text.split('\n', Number(line) - 1).join('\n').length +
        Number(line !== '1') +
        Number(column);
      const span = parseTemplate(file, text).actions.find((each) => contains(each, offset));
      if (span === undefined || /^(?:if|else|with|range|\$\w+\s*:?=)/.test(span.code)) continue;
      const word = `"${this.unknowns.word(`Helm fails with "${reason}"`)}"`;
      this.setTemplate(file, applyEdits(text, [{ span, text: word }]));
      return true;
    }
    this.leftOut.set(name, reason);
    if (isSyntax) this.setTemplate(name, '');
    else this.empty(name);
    return true;
  }

  /** The file stays, since others may include it for a checksum. So do its helpers. */
  private empty(name: string): void {
    const text = this.texts.get(name) ?? '';
    if (/\bdefine\s+"/.test(text)) this.setTemplate(name.replace(/[^/]*$/, '_left-out-$&'), text);
    this.setTemplate(name, '');
  }

  private setTemplate(name: string, text: string): void {
    this.texts.set(name, text);
    this.write(`chart/${name}`, text);
  }

  private write(name: string, content: string | Buffer): void {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  }

  /** The first line of an error. Helm 4 breaks it after a colon. */
  private shown(error: string): string {
    const [line = ''] = error.replace(/:\n\s*/g, ': ').split('\n');
    return truncate(maskMessage(line.replaceAll(this.folder, '.')), MAX_REASON_LENGTH);
  }

  /** Settles only after the process has ended. */
  private async run(): Promise<{ readonly output: string; readonly error: string | undefined }> {
    const { helm, signal } = this.request;
    const { ms, outputBytes } = this.limits;
    signal.throwIfAborted();
    const options = { cwd: this.folder, env: this.environment(), windowsHide: true };
    const limits = { timeout: ms, maxBuffer: outputBytes, killSignal: 'SIGKILL' } as const;
    const { failed, output, stderr } = await new Promise<Ended>((resolve) => {
      const child = execFile(helm, this.args, { ...options, ...limits }, (failed, output, stderr) =>
        resolve({ failed, output, stderr }),
      );
      this.kill = () => void child.kill('SIGKILL');
      signal.addEventListener('abort', this.kill);
    });
    signal.removeEventListener('abort', this.kill);
    signal.throwIfAborted();
    if (failed === null) return { output, error: undefined };
    if (failed.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER')
      throw new ChartError(`Helm printed more than ${mebibytes(outputBytes)}`);
    if (failed.killed === true) throw new ChartError(`Helm took more than ${ms / 1000} s`);
    const [, error = `helm ended with ${failed.signal ?? failed.code}`] = stderr.split(/^Error: /m);
    return { output, error: error.split(/\n\n|\n\S+: \d{4}-.*\[debug\]/)[0] };
  }

  /** No cluster, plugins or settings. The rest stays, since `helm` may be a version manager's shim. */
  private environment(): NodeJS.ProcessEnv {
    const kept = Object.entries(this.request.env).filter(([name]) => !/^(?:HELM|KUBE)/i.test(name));
    const empty = [
      'KUBECONFIG',
      'HELM_PLUGINS',
      'HELM_CACHE_HOME',
      'HELM_CONFIG_HOME',
      'HELM_DATA_HOME',
    ];
    const own = empty.map((name) => [name, join(this.folder, name)] as const);
    return { ...Object.fromEntries([...kept, ...own]), HELM_NO_PLUGINS: '1' };
  }
}

interface Ended {
  readonly failed: ExecFileException | null;
  readonly output: string;
  readonly stderr: string;
}

export function isNeeded({ name, keys }: Template): boolean {
  const kinds = keys.flatMap(({ kind }) => kind ?? []);
  return isPartial(name) || kinds.length === 0 || !kinds.every((kind) => NOT_NEEDED.test(kind));
}

/** The APIs that the chart asks `.Capabilities` for. */
function apiVersions(templates: readonly Template[]): string[] {
  const asked = templates
    .flatMap(({ text }) => [...text.matchAll(/APIVersions\.Has\s+"([\w./-]{1,200})"/g)])
    .map(([, name = '']) => name)
    .filter((name) => !UNUSUAL_API.test(name));
  return [...new Set([...MONITORS, ...asked])].slice(0, MAX_API_VERSIONS);
}

function splitOutput(output: string): Map<string, string> {
  const outputs = new Map<string, string>();
  const parts = output.split(/^---\n# Source: [^/\n]*\/(.*)\n/m);
  for (let i = 1; i < parts.length; i += 2) {
    const [name = '', text = ''] = parts.slice(i, i + 2);
    outputs.set(name, `${outputs.get(name) ?? ''}---\n${text}`);
  }
  return outputs;
}
