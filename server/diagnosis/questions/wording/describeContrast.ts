/** The words for what sets the suffering requests apart. */
import { counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { isOfSender, type Contrast, type Trait } from '../symptoms/contrast';
import { kindsText } from './kindsText';
import type { TraitKind } from '../model';
import { FEW_REQUESTS, OBJECTIVE_MS } from '../tuning';

/** Returns a trait's value as the report may show it. */
export type TraitNamer = (kind: TraitKind, value: string) => string;

/** The phrases for access and verb are nouns. The others follow a noun: `requests for Pods`. */
const PHRASES: Readonly<Record<TraitKind, (value: string) => string>> = {
  file: (file) => `in the log ${file}`,
  access: (access) => `${access}s`,
  source: (source) => `bound for ${source === 'etcd' ? source : 'the watch cache'}`,
  webhook: (name) => `through the webhook ${name}`,
  resource: (resources) => `for ${resources}`,
  apiGroup: (group) => `for the API group ${group}`,
  namespace: (namespace) => `in the namespace ${namespace}`,
  verb: (verb) => `${verb} requests`,
  program: (program) => `from ${program}`,
  user: (user) => `from the user ${user}`,
  group: (group) => `from the group ${group}`,
  origin: (origin) =>
    `from ${origin === 'client' ? 'clients other than ' : ''}Kubernetes' components`,
  address: (address) => `from the address ${address}`,
};

function traitText({ kind, values }: Trait, name: TraitNamer): string {
  const names = values.map((value) => name(kind, value));
  const texts = kind === 'resource' ? names.map(kindsText) : names;
  const allButLast = texts.slice(0, -1).join(', ');
  return PHRASES[kind]([allButLast, texts.at(-1)].filter(Boolean).join(' or '));
}

/** Names requests by their traits: `writes in the namespace shop`. Starts with `noun`, unless a trait gives its own. */
function traitsText(traits: readonly Trait[], name: TraitNamer, noun = ''): string {
  const nouns = traits.filter(({ kind }) => kind === 'access' || kind === 'verb');
  const parts = [...new Set([...nouns, ...traits])].map((trait) => traitText(trait, name));
  return (nouns.length > 0 ? parts : [noun, ...parts]).join(' ').trim();
}

/** Counts the requests that suffered, such as `84 slow requests`. */
function sufferingText({ kind, slowMs, suffering }: Contrast): string {
  const count = thousands(suffering.count);
  if (kind === 'throttled') return `${count} throttled requests`;
  if (kind !== 'slow') return `${count} ${kind === 'failing' ? 'failed' : kind} requests`;
  if (slowMs === undefined) return `${count} affected requests`;

  return slowMs < OBJECTIVE_MS.object
    ? `${count} requests over ${duration(slowMs)}`
    : `${count} slow requests`;
}

/** Says that a sender is the victim: "all slow requests were from x" would read as blame. */
function victimText(found: Contrast, name: TraitNamer): string {
  const { traits, suffering, others } = found;
  const withTraits = `${thousands(suffering.matching)} of ${thousands(suffering.matching + others.matching)}`;
  const exceptions = suffering.count - suffering.matching;
  const without = counted(exceptions + others.count - others.matching, 'other request');
  return `${withTraits} ${traitsText(traits, name, 'requests')} ${sufferedText(found)}, compared with ${thousands(exceptions)} of ${without}`;
}

function sufferedText({ kind, slowMs }: Contrast): string {
  if (kind !== 'slow') return kind === 'failing' ? 'failed' : `were ${kind}`;
  if (slowMs === undefined) return 'were affected';

  // Do not say "took over 1 s": a list may take that long and still count as one of the others.
  return slowMs < OBJECTIVE_MS.object ? `took over ${duration(slowMs)}` : 'were slow';
}

/** Words a comparison, such as `all 84 slow requests went through the webhook x; none of the 538 others did`. */
export function contrastText(found: Contrast, name: TraitNamer, isSlowOnly: boolean): string {
  const { traits, suffering, others } = found;
  const all = sufferingText(found);
  if (isSlowOnly) return `${all}; the log has no fast ones to compare them with`;

  if (others.count < FEW_REQUESTS) {
    return `${all}, and the log has ${others.count === 0 ? 'no others' : `only ${counted(others.count, 'other')}`} at that time`;
  }

  const theOthers = `the ${counted(others.count, 'other')}`;
  if (traits.length === 0) {
    return `no kind of request or sender sets the ${all} apart from ${theOthers}`;
  }

  if (traits.some(({ kind }) => isOfSender(kind))) return victimText(found, name);

  const howMany =
    suffering.matching === suffering.count ? 'all' : `${thousands(suffering.matching)} of the`;
  const isWebhook = traits[0]?.kind === 'webhook';
  const wasOrWere = others.matching === 1 ? 'was' : 'were';
  const [verb, verbOfOthers] = isWebhook ? ['went', 'did'] : ['were', wasOrWere];
  const shared = `${howMany} ${all} ${verb} ${traitsText(traits, name)}`;
  if (others.matching === 0) return `${shared}; none of ${theOthers} ${verbOfOthers}`;
  return `${shared}, as ${verbOfOthers} ${thousands(others.matching)} of ${theOthers} at that time`;
}

/** Names the only or the main requests that suffer, such as `only writes in the namespace shop`. */
export function isolatedText(found: Contrast, name: TraitNamer): string {
  const { traits, suffering, areAllWrites } = found;
  const requests = traitsText(traits, name, areAllWrites ? 'writes' : 'requests');
  const only = suffering.matching === suffering.count ? 'only' : 'mostly';
  return `${only} ${requests}`;
}

/** Says where to look if only certain requests suffer. A trait says who suffers, so the advice names no culprit. */
export function isolatedAdvice({ kind, traits, areAllWrites }: Contrast): string {
  const has = (wanted: TraitKind): boolean => traits.some((trait) => trait.kind === wanted);
  if (has('file')) {
    return "Look at that log's API server: its CPU, its memory and its connection to etcd.";
  }

  if (has('webhook')) {
    return 'Check that webhook, and any validating one for these writes: an audit log does not name those.';
  }

  if (kind !== 'slow') return "Look for the reason in the API server's log.";

  if (traits.some((trait) => isOfSender(trait.kind))) {
    return `Check the queues of their priority level, and the webhooks for ${areAllWrites ? 'admission' : 'authentication'} and authorization.`;
  }

  return areAllWrites
    ? 'Look for an admission webhook that matches these writes. "etcd-list metrics" has the time of each.'
    : 'Look for what only these wait for: a webhook for conversion or authorization, or a priority level.';
}
