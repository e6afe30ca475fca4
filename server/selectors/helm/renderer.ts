/** Runs `helm template` on a temporary copy of a chart, and works around the templates that fail. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { inTemporaryFolder } from '#common/files/temporaryFolder';
import { maskMessage } from '#common/secrets/maskSecrets';
import { contains } from '#common/sourceText/span';
import { truncate } from '#common/text/escape';
import { CHART_LIMITS, ChartError, RELEASE, ValuesError, type ChartRequest } from './model';
import type { ChartFiles } from './readChart';
import {
  allowMissing,
  FAIL,
  missingHelpers,
  REQUIRED_TAG,
  rewrite,
  Unknowns,
  UNMARK_HELPER,
} from './rewrite';
import { runHelm } from './runHelm';
import { isPartial, parseTemplate, type Action, type Template } from './template';
import { applyEdits } from '#common/sourceText/mappedText';

/** Helm's own default depends on how it was built. */
const KUBERNETES_VERSION = '1.34.0';
const MONITORS = ['', '/ServiceMonitor', '/PodMonitor'].map(
  (kind) => `monitoring.coreos.com/v1${kind}`,
);
const MAX_API_VERSIONS = 100;
/** These would switch a chart to its form for other or older clusters. */
const UNUSUAL_API = /openshift|^[a-z]+\/v\d+(?:alpha|beta)/;

/** Secrets are never read, and definitions of resources are large and have no selectors. */
const NOT_NEEDED = /^(?:Secret|CustomResourceDefinition)$/;

/** What a pipeline replaces in values: `%TAG%`, `@TAG@`, `${TAG}`, `#{TAG}#`, or a value in `{{ }}`. */
const PLACEHOLDER =
  /(%%?|@@?)[A-Za-z_][\w.-]+\1|[$#]\{\{?[^{}\n]+\}\}?#?|\{\{(?<=(?:[:,-] +|\[ *)..)(?!-| *(?:if|else|end|range|with)\b)[^{}\n]+\}\}/g;
const UNREADABLE_VALUES = /cannot load values\.yaml|^failed to parse values-/;

/** Each `required` that fails costs a run. After these, all of them get a default. */
const MAX_REQUIRED = 6;
/** Actions that are replaced before their whole template is left out. */
const MAX_REPAIRS = 3;
const MAX_REASON_LENGTH = 200;

export class Renderer {
  readonly unknowns = new Unknowns();
  /** Helm's reason for each template that is left out. */
  readonly leftOut = new Map<string, string>();
  /** Helm's reason for the template on which a missing value has stopped it. */
  readonly stopped = new Map<string, string>();
  /** Helm's first reason for each template that failed in the last render. */
  readonly failed = new Map<string, string>();
  /** Whether Helm could not parse the output of the last render. */
  hasInvalidYaml = false;
  /** Number of `required` values that we made up. */
  requiredCount = 0;
  private allowsMissing = false;
  private hasFilledPlaceholders = false;
  private readonly folder = mkdtempSync(join(tmpdir(), 'etcd-list-helm-'));
  private readonly texts = new Map<string, string>();
  private readonly failures: string[] = [];
  private readonly args = ['template'];

  constructor(
    private readonly request: ChartRequest,
    private readonly chart: ChartFiles,
  ) {
    process.once('exit', this.dispose);
  }

  readonly dispose = (): void => {
    process.off('exit', this.dispose);
    try {
      rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
    } catch {
      // A virus scanner may hold a file. The result is right all the same.
    }
  };

  copy(templates: readonly Template[]): void {
    const { values = [], set = [], release } = this.request;
    const valueTexts = [this.chart.text('values.yaml'), ...values.map(({ text }) => text)];
    templates.forEach((template, id) => {
      // Through `tpl`, a value may include a template, and would see our marks in it.
      const isInValue = valueTexts.some((text) => includesFile(text, template));
      this.setTemplate(
        template.name,
        rewrite(isInValue ? { ...template, keys: [] } : template, id),
      );
      if (!isNeeded(template) && !isInValue && !isRead(template, templates)) {
        this.empty(template.name);
      }
    });
    for (const [name, bytes] of this.chart.files) {
      // Helm 4 cannot read values in UTF-16.
      const content = name.endsWith('values.yaml') ? this.chart.text(name) : bytes;
      if (!this.texts.has(name)) this.write(`chart/${name}`, content);
    }

    this.setTemplate('templates/_missing-helpers.tpl', missingHelpers(templates, this.unknowns));
    this.write('chart/templates/_without-marks.tpl', UNMARK_HELPER);
    this.defineFail('');

    // A missing subchart would have brought values.
    if (this.chart.missing.length > 0) this.allowMissing();

    // Helm would download a values file whose name is a URL.
    values.forEach(({ text }, i) => this.write(`values-${i}.yaml`, text));
    this.args.push(
      release?.name ?? RELEASE.name,
      './chart',
      '--values=switches.json',
      ...values.map((_, i) => `--values=values-${i}.yaml`),
      ...set.map((each) => `--set=${each}`),
      ...apiVersions(templates).map((each) => `--api-versions=${each}`),
      `--kube-version=${KUBERNETES_VERSION}`,
      `--namespace=${release?.namespace ?? RELEASE.namespace}`,
      '--debug',
    );
  }

  /** The output of each template, by its path in the chart. Throws `ChartError`. */
  async render(switches: string): Promise<Map<string, string>> {
    this.write('switches.json', switches);
    this.failed.clear();
    for (;;) {
      const result = await runHelm(this.request, this.args, this.folder);
      const { output, error, required } = result;
      this.hasInvalidYaml = result.hasInvalidYaml === true;
      if (error === undefined) return this.split(output);
      if (required !== undefined && this.fillRequired(required)) continue;
      if (UNREADABLE_VALUES.test(error) && this.fillPlaceholders()) continue;

      this.checkValues(error);
      const isRepaired = this.failures.length < CHART_LIMITS.retries && this.repair(error);
      if (!isRepaired) throw new ChartError(this.shown(error));
    }
  }

  /** Whether the last render has reached a `fail`, so that Helm would refuse its values. */
  async isRefused(): Promise<boolean> {
    if (![...this.texts.values()].some((text) => text.includes(FAIL))) return false;
    return (await this.runWithFail()).error !== undefined;
  }

  /** Like `render`, but in one run that repairs nothing. Empty if Helm would refuse the values. */
  async renderOnce(switches: string): Promise<Map<string, string>> {
    this.write('switches.json', switches);
    const { output, error, hasInvalidYaml } = await this.runWithFail();
    return this.split(error === undefined && !hasInvalidYaml ? output : '');
  }

  private runWithFail(): ReturnType<typeof runHelm> {
    this.defineFail('{{ fail "" }}');
    return runHelm(this.request, this.args, this.folder).finally(() => this.defineFail(''));
  }

  private fillPlaceholders(): boolean {
    if (this.hasFilledPlaceholders) return false;

    this.hasFilledPlaceholders = true;
    const word = this.unknowns.word('the values have a placeholder');
    const fill = (name: string, text: string): void =>
      this.write(name, text.replace(PLACEHOLDER, word));
    for (const name of this.chart.own) {
      if (basename(name) === 'values.yaml') fill(`chart/${name}`, this.chart.text(name));
    }

    this.request.values?.forEach(({ text }, i) => fill(`values-${i}.yaml`, text));
    return true;
  }

  private checkValues(error: string): void {
    if (error.startsWith('failed parsing --set')) {
      throw new ValuesError('Helm cannot read --set: write it as KEY=VALUE');
    }

    const [start = '', i] = /^failed to parse values-(\d+)\.yaml/.exec(error) ?? [];
    const file = this.request.values?.[Number(i)];
    if (file) {
      throw new ValuesError(
        `Helm cannot read ${file.name}${this.shown(error.slice(start.length))}`,
      );
    }
  }

  /** `default` also replaces `false` and `0`, which `required` accepts, so the others stay. */
  private fillRequired(tag: string): boolean {
    if (this.requiredCount > MAX_REQUIRED) return false;

    this.requiredCount += 1;
    const tags = this.requiredCount > MAX_REQUIRED ? REQUIRED_TAG.source : tag;
    const call = `default "${this.unknowns.word('a required value is not set')}"`;
    for (const [name, text] of this.texts) {
      this.setTemplate(name, text.replace(new RegExp(`required "${tags}"`, 'g'), call));
    }

    return true;
  }

  private allowMissing(): void {
    this.allowsMissing = true;
    for (const [name, text] of this.texts) this.setTemplate(name, allowMissing(text));
  }

  private defineFail(body: string): void {
    this.write(`chart/templates/_${FAIL}.tpl`, `{{ define "${FAIL}" }}${body}{{ end }}`);
  }

  private split(output: string): Map<string, string> {
    const outputs = new Map<string, string>();
    const parts = output.split(/^---\n# Source: [^/\n]*\/(.*)\n/m);
    for (let i = 1; i < parts.length; i += 2) {
      const name = this.chart.fileOf(parts[i] ?? '');
      outputs.set(name, `${outputs.get(name) ?? ''}---\n${parts[i + 1]}`);
    }

    return outputs;
  }

  /** Replaces the innermost failing action that only prints, or else leaves out the template. */
  private repair(error: string): boolean {
    const places = [
      ...error.matchAll(/[^\s/("]+\/((?:charts|templates)\/[^:\n"]+):(\d+)(?::(\d+))?/g),
    ].map(([, path = '', line, column]) => ({ file: this.chart.fileOf(path), line, column }));
    const name = places[0]?.file ?? '';
    if (!this.texts.has(name) || isPartial(name)) return false;

    const reason = this.shown(error.split(/>:\s+/).at(-1) ?? '');
    if (!this.failed.has(name)) this.failed.set(name, reason);

    // A missing parent value is repaired once for all templates, and costs no retry.
    if (!this.allowsMissing && error.includes('nil pointer')) {
      this.stopped.set(name, reason);
      this.allowMissing();
      return true;
    }

    const isSyntax = error.startsWith('parse error');
    const mayRepair =
      !isSyntax && this.failures.filter((each) => each === name).length < MAX_REPAIRS;
    this.failures.push(name);
    for (const { file, line, column } of mayRepair ? places.reverse() : []) {
      const text = this.texts.get(file) ?? '';
      const offset =
        text.split('\n', Number(line) - 1).join('\n').length +
        Number(line !== '1') +
        Number(column);
      const span = parseTemplate(file, text).actions.find((each) => contains(each, offset));

      // A plain word cannot replace a condition or an assignment.
      if (span === undefined || /^(?:if|else|with|range|\$\w+\s*:?=)/.test(span.code)) continue;

      const word = `"${this.unknowns.word(`Helm fails with "${reason}"`)}"`;
      const indents = [...span.code.matchAll(/\bn?indent\s+(?:\d+|\$\w+(?![.\w]))/g)].flat();
      this.setTemplate(file, applyEdits(text, [{ span, text: [word, ...indents].join(' | ') }]));
      return true;
    }

    this.leftOut.set(name, reason);

    // `empty` keeps a copy for the helpers, which Helm could not parse either.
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
    if (this.texts.get(name) === text) return;

    this.texts.set(name, text);
    this.write(`chart/${name}`, text);
  }

  private write(name: string, content: string | Buffer): void {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), { recursive: true });
    inTemporaryFolder(() => writeFileSync(path, content));
  }

  /** The first line of an error. Helm 4 breaks it after a colon. */
  private shown(error: string): string {
    const [line = ''] = error.replace(/:\n\s*/g, ': ').split('\n');
    return truncate(maskMessage(line.replaceAll(this.folder, '.')), MAX_REASON_LENGTH);
  }
}

export function isNeeded({ name, keys }: Template): boolean {
  const kinds = keys.flatMap(({ kind }) => kind ?? []);
  return isPartial(name) || kinds.length === 0 || !kinds.every((kind) => NOT_NEEDED.test(kind));
}

/** Whether another template names this one, and does more than hash it. */
function isRead({ name }: Template, templates: readonly Template[]): boolean {
  const quoted = `${basename(name)}"`;
  const reads = ({ code }: Action): boolean => code.includes(quoted) && !/sum\b/.test(code);
  return templates.some(({ actions }) => actions.some(reads));
}

function includesFile(values: string, { name }: Template): boolean {
  const reads = (line: string): boolean =>
    line.includes(`/${basename(name)}`) && /^[^#]*\binclude\b/.test(line) && !/sum\b/.test(line);
  return values.includes('BasePath') && values.split('\n').some(reads);
}

/** The APIs that the chart asks `.Capabilities` for. */
function apiVersions(templates: readonly Template[]): string[] {
  const asked = templates
    .flatMap(({ text }) => [...text.matchAll(/APIVersions\.Has\s+"([\w./-]{1,200})"/g)])
    .map(([, name = '']) => name)
    .filter((name) => !UNUSUAL_API.test(name));
  return [...new Set([...MONITORS, ...asked])].slice(0, MAX_API_VERSIONS);
}
