/** Reads the ports by which a monitor reaches a Service, and a Service its Pods. */
import { scalarValue, stringValue, type YamlTree, type YamlValue } from '../yaml/yamlTree';
import { templatePath } from './roles';
import type { DocumentObject, Port } from './summary';

const MAX_PORTS = 50;

/** A port's name or number, or none. Anything else is a placeholder or a mistake. */
const PORT = /^[a-z\d-]{0,63}$/;

/** A hook that has only these events runs while the chart's Services have no clients. */
const IDLE_HOOK = /^(?:(?:pre-install|pre-delete|post-delete)[\s,]*)+$/;

type PortSummary = Pick<DocumentObject, 'podPorts' | 'isHeadless' | 'isIdleHook'>;

export function summarizePorts(tree: YamlTree, value: YamlValue, kind: string): PortSummary {
  const spec = tree.field(value, 'spec');
  if (spec === undefined || !tree.isCertain(spec)) return {};
  const podPorts = readPorts(tree, value, kind);
  if (podPorts === undefined || podPorts.length > MAX_PORTS) return {};
  if (!podPorts.every(({ name, target }) => PORT.test(name) && PORT.test(target))) return {};
  const annotations = tree.fieldAt(value, 'metadata.annotations');
  const hook = annotations && stringValue(tree.field(annotations, 'helm.sh/hook'));
  return {
    podPorts,
    ...(textAt(tree, spec, 'clusterIP') === 'None' && { isHeadless: true }),
    ...(IDLE_HOOK.test(hook ?? '') && { isIdleHook: true }),
  };
}

function readPorts(tree: YamlTree, value: YamlValue, kind: string): Port[] | undefined {
  const port = (item: YamlValue, name: string, target: string): Port => ({
    name: textAt(tree, item, name),
    target: textAt(tree, item, target),
  });
  if (kind === 'Service') {
    return tree
      .itemsAt(value, 'spec.ports')
      .map((item) => port(item, 'name', textAt(tree, item, 'targetPort') ? 'targetPort' : 'port'));
  }
  if (kind === 'ServiceMonitor') {
    return tree
      .itemsAt(value, 'spec.endpoints')
      .filter((item) => !tree.itemsAt(item, 'relabelings').some((rule) => mayPick(tree, rule)))
      .map((item) => port(item, 'port', 'targetPort'));
  }
  if (templatePath(kind) === '') return undefined;
  return ['containers', 'initContainers']
    .flatMap((list) => tree.itemsAt(value, `${templatePath(kind)}spec.${list}`))
    .flatMap((container) => [
      ...tree.itemsAt(container, 'ports').map((item) => port(item, 'name', 'containerPort')),
      // A container need not declare a port, and a probe shows that it listens there.
      ...PROBES.flatMap((path) => tree.fieldAt(container, path) ?? [])
        .map((probe) => ({ name: '', target: textAt(tree, probe, 'port') }))
        .filter(({ target }) => /^\d+$/.test(target)),
    ]);
}

const PROBES = ['readinessProbe', 'livenessProbe'].flatMap((probe) =>
  ['httpGet', 'tcpSocket', 'grpc'].map((action) => `${probe}.${action}`),
);

/** Whether a relabeling may drop the targets of one Service, merge them, or send them elsewhere. */
function mayPick(tree: YamlTree, rule: YamlValue): boolean {
  if (/^(?:service$|__)/.test(textAt(tree, rule, 'targetLabel'))) return true;
  const sources = tree.itemsAt(rule, 'sourceLabels').map((each) => stringValue(each) ?? '');
  const isByPod =
    sources.length > 0 && sources.every((each) => each.startsWith('__meta_kubernetes_pod_'));
  return /keep|drop/i.test(textAt(tree, rule, 'action')) && !isByPod;
}

/** Empty if the field is missing. */
function textAt(tree: YamlTree, from: YamlValue, name: string): string {
  const read = scalarValue(tree.field(from, name)?.node);
  if (read?.as === 'int') return String(read.value);
  return read?.as === 'string' ? read.text : '';
}
