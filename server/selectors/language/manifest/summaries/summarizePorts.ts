/** Reads the ports by which a monitor reaches a Service, and a Service its Pods. */
import { scalarValue, stringValue, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import { templatePath } from './roles';
import type { DocumentObject, EndpointPort, Port } from './summary';

const MAX_PORTS = 50;

/** A port's name or number, or none. Anything else is a placeholder or a mistake. */
const PORT = /^[a-z\d-]{0,63}$/;

/** A hook that has only these events runs while the chart's Services have no clients. */
const IDLE_HOOK = /^(?:(?:pre-install|pre-delete|post-delete)[\s,]*)+$/;

const PROBES = ['readinessProbe', 'livenessProbe'].flatMap((probe) =>
  ['httpGet', 'tcpSocket', 'grpc'].map((action) => `${probe}.${action}.port`),
);

type PortSummary = Pick<DocumentObject, 'podPorts' | 'endpointPorts' | 'isHeadless' | 'isIdleHook'>;

export function summarizePorts(tree: YamlTree, value: YamlValue, kind: string): PortSummary {
  const used = summarizePodPorts(tree, value, kind);
  if (kind !== 'ServiceMonitor') return used;
  return { ...used, endpointPorts: new PortReader(tree).endpointPorts(value) };
}

function summarizePodPorts(tree: YamlTree, value: YamlValue, kind: string): PortSummary {
  const reader = new PortReader(tree);
  const podPorts = reader.ports(value, kind);
  if (podPorts === undefined || podPorts.length > MAX_PORTS || !reader.isCertain) return {};
  if (!podPorts.every(({ name, target }) => PORT.test(name) && PORT.test(target))) return {};

  const annotations = tree.fieldAt(value, 'metadata.annotations');
  const hook = annotations && stringValue(tree.field(annotations, 'helm.sh/hook'));
  return {
    podPorts,
    ...(reader.text(value, 'spec.clusterIP') === 'None' && { isHeadless: true }),
    ...(IDLE_HOOK.test(hook ?? '') && { isIdleHook: true }),
  };
}

class PortReader {
  /** False once a template may change a field that was read. A variable in a script does not. */
  isCertain = true;

  constructor(private readonly tree: YamlTree) {}

  ports(value: YamlValue, kind: string): Port[] | undefined {
    const port = (item: YamlValue, name: string, target: string): Port => ({
      name: this.text(item, name),
      target: this.text(item, target),
    });
    if (kind === 'Service') {
      return this.items(value, 'spec.ports').map((item) => ({
        ...port(item, 'name', this.text(item, 'targetPort') ? 'targetPort' : 'port'),
        servicePort: this.text(item, 'port'),
      }));
    }

    if (kind === 'ServiceMonitor') {
      return this.items(value, 'spec.endpoints')
        .filter((item) => !this.items(item, 'relabelings').some((rule) => this.mayPick(rule)))
        .filter((item) => !this.items(item, 'metricRelabelings').some((rule) => this.mayDrop(rule)))
        .map((item) => port(item, 'port', 'targetPort'));
    }

    if (templatePath(kind) === '') return undefined;

    return ['containers', 'initContainers']
      .flatMap((list) => this.items(value, `${templatePath(kind)}spec.${list}`))
      .flatMap((container) => [
        ...this.items(container, 'ports').map((item) => port(item, 'name', 'containerPort')),
        // A container need not declare a port, and a probe shows that it listens there.
        ...PROBES.map((path) => this.text(container, path))
          .filter((target) => /^\d+$/.test(target))
          .map((target): Port => ({ name: '', target, isUndeclared: true })),
      ]);
  }

  /** A relabeling cannot bring back a port that no Service has, so every endpoint counts. */
  endpointPorts(monitor: YamlValue): EndpointPort[] {
    const endpoints = this.items(monitor, 'spec.endpoints').slice(0, MAX_PORTS);
    const ports = endpoints.flatMap((endpoint): EndpointPort | [] => {
      const field = this.field(endpoint, 'port') ? 'port' : 'targetPort';
      const value = this.text(endpoint, field);
      const span = this.field(endpoint, field)?.span;
      return span && value !== '' && PORT.test(value) ? { field, value, span } : [];
    });
    return this.isCertain ? ports : [];
  }

  /** Whether a relabeling may drop the targets of one Service, merge them, or send them elsewhere. */
  private mayPick(rule: YamlValue): boolean {
    if (/^(?:service$|__)/.test(this.text(rule, 'targetLabel'))) return true;

    const sources = this.items(rule, 'sourceLabels').map((each) => stringValue(each) ?? '');
    const isByPod =
      sources.length > 0 && sources.every((each) => each.startsWith('__meta_kubernetes_pod_'));
    return /keep|drop/i.test(this.text(rule, 'action')) && !isByPod;
  }

  /** Whether a metric relabeling may drop the series of one Service. A metric's name is the same in both. */
  private mayDrop(rule: YamlValue): boolean {
    const sources = this.items(rule, 'sourceLabels').map((each) => stringValue(each));
    return (
      /^(?:keep|drop)/i.test(this.text(rule, 'action')) &&
      sources.some((each) => each !== '__name__')
    );
  }

  /** Empty if the field is missing. */
  text(from: YamlValue, path: string): string {
    const read = scalarValue(this.field(from, path)?.node);
    if (read?.as === 'int') return String(read.value);
    return read?.as === 'string' ? read.text : '';
  }

  private items(from: YamlValue, path: string): YamlValue[] {
    const list = this.field(from, path);
    return list === undefined ? [] : this.tree.items(list);
  }

  private field(from: YamlValue, path: string): YamlValue | undefined {
    let at: YamlValue | undefined = from;
    for (const step of path.split('.')) {
      this.isCertain &&= this.tree.hasCertainKeys(at);
      at = this.tree.field(at, step);
      if (at === undefined) return undefined;
    }

    this.isCertain &&= this.tree.hasCertainKeys(at);
    return at;
  }
}
