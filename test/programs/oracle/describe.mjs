// `node test/programs/oracle/describe.mjs` generates server/engine/kube/kinds/descriptor.ts, and `--print` prints
// its table uncompressed. The data comes from the Go types of the pinned modules by reflection, and
// must agree with the generated.proto of every release in versions/.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, constants } from 'node:zlib';
import { getOracle, pinnedModule, requirePinned } from './binary.mjs';
import { runGo } from './build.mjs';

/** Types with a custom JSON form. */
const OWN_FORMS = new Map([
  ['meta.v1.Time', 'time'],
  ['meta.v1.MicroTime', 'microtime'],
  ['meta.v1.FieldsV1', 'fieldsv1'],
  ['resource.Quantity', 'quantity'],
  ['intstr.IntOrString', 'intstr'],
  ['runtime.RawExtension', 'rawextension'],
  ['apiextensions.v1.JSON', 'json'],
  ['apiextensions.v1beta1.JSON', 'json'],
  ['certificates.v1.ExtraValue', 'strings'],
  ['certificates.v1beta1.ExtraValue', 'strings'],
]);
const FORM_NAMES = new Set(OWN_FORMS.values());

const descriptorPath = resolve(
  import.meta.dirname,
  '../../../server/engine/kube/kinds/descriptor.ts',
);

/** The table of kinds and messages, or undefined where the oracle or Go is missing. */
export function descriptorTable() {
  const oracle = getOracle();
  if (oracle === undefined) return undefined;
  const facts = ask(oracle);
  const protos = readProtos();
  const declared = mergeReleases(protos);
  const differences = facts.messages.flatMap((message) => compare(message, declared));
  if (differences.length > 0) throw new Error(differences.join('\n'));
  requireAllKinds(facts, declared);
  const messages = facts.messages.map((message) => withOptionalStructs(message, protos));
  return printTable({ ...facts, messages });
}

function ask(oracle) {
  const questions = [{ op: 'versions' }, { op: 'describe' }];
  const input = questions.map((question) => `${JSON.stringify(question)}\n`).join('');
  const options = { input, encoding: 'utf8', maxBuffer: 1 << 26, timeout: 60_000 };
  const { stdout, error } = spawnSync(oracle, options);
  if (error?.code === 'ETIMEDOUT') throw new Error('the oracle did not answer within 60 s');
  if (error) throw new Error(`the oracle does not run: ${error.message}`);
  const [{ versions }, { facts }] = readAnswers(stdout, questions.length);
  requirePinned(Array.isArray(versions) ? versions : []);
  if (!Array.isArray(facts?.messages)) throw new Error('the oracle answers without the messages');
  return facts;
}

function readAnswers(text, count) {
  const lines = text.split('\n').slice(0, -1);
  if (lines.length !== count) {
    throw new Error(`the oracle gave ${lines.length} of ${count} answers`);
  }
  return lines.map((line) => {
    const answer = readAnswer(line);
    if (typeof answer !== 'object' || answer === null) {
      throw new Error(`what the oracle says is no answer: ${line.slice(0, 200)}`);
    }
    if (answer.failure !== undefined) throw new Error(`the oracle: ${answer.failure}`);
    return answer;
  });
}

function readAnswer(line) {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

function moduleDir(path, cwd = import.meta.dirname) {
  return JSON.parse(runGo(cwd, 'mod', 'download', '-json', path)).Dir;
}

/** The name and the fields by number of every message, once for each release since 1.30, newest first. */
function readProtos() {
  const versions = join(import.meta.dirname, 'versions');
  const releases = readdirSync(versions).filter((name) => /^v0\.\d+$/.test(name));
  const dirs = [
    ...['k8s.io/apimachinery', 'k8s.io/apiextensions-api', 'k8s.io/kube-aggregator'].map((path) =>
      moduleDir(path),
    ),
    ...releases
      .sort()
      .reverse()
      .map((name) => moduleDir('k8s.io/api', join(versions, name))),
    // The last release with PodSecurityPolicies.
    join(moduleDir('k8s.io/api28'), 'policy/v1beta1'),
  ];
  return dirs.flatMap(protosIn);
}

/** The fields of every message, also those that a later release removed. */
function mergeReleases(protos) {
  const declared = new Map();
  for (const [name, fields] of protos) {
    const newer = declared.get(name) ?? [];
    declared.set(name, new Map([...fields, ...newer]));
  }
  return declared;
}

/**
 * Go prints a struct even if it is empty, and always stores it. So where a struct is not stored, the
 * release that wrote the object lacks the field, and does not print it.
 */
function withOptionalStructs({ name, fields }, protos) {
  const short = shortName(name, '');
  const releases = protos.filter(([declared]) => declared === short);
  const isOptional = ({ number, container, type }) =>
    container === '' && type.includes('.') && releases.some(([, known]) => !known.has(number));
  return {
    name,
    fields: fields.map((field) => (isOptional(field) ? { ...field, keep: false } : field)),
  };
}

function protosIn(dir) {
  return readdirSync(dir, { recursive: true })
    .filter((name) => name.endsWith('generated.proto'))
    .flatMap((name) => readProto(readFileSync(join(dir, name), 'utf8')));
}

function readProto(text) {
  const scope = /^package (\S+);$/m.exec(text)[1];
  return [...text.matchAll(/^message (\w+) \{\n([^]*?)^\}$/gm)].map(([, name, body]) => {
    const lines = body.matchAll(
      /^ {2}(?:(optional|repeated) )?(?:map<string, ([\w.]+)>|([\w.]+)) (\w+) = (\d+);$/gm,
    );
    const fields = [...lines].map(([, label, value, type, field, number]) => {
      const container = value === undefined ? label : 'map';
      return [Number(number), [container, shortName(value ?? type, scope), field].join(' ')];
    });
    return [shortName(name, scope), new Map(fields)];
  });
}

const PROTO_SCALARS = new Set(['string', 'bytes', 'bool', 'int32', 'int64', 'double']);

/** A type's name starting at its API group, such as `core.v1.Pod`. Scalars are unchanged. */
function shortName(type, scope) {
  if (PROTO_SCALARS.has(type)) return type;
  const whole = type.includes('.') ? type.replace(/^\./, '') : `${scope}.${type}`;
  const short = whole.replace(/^k8s\.io\.(?:api|\w+\.pkg)\.(?:(?:apis|api|util)\.)?/, '');
  return OWN_FORMS.get(short) ?? short;
}

const typeName = (type) => (FORM_NAMES.has(type) ? type : shortName(type, ''));

function compare({ name, fields }, declared) {
  const short = shortName(name, '');
  const reflected = fields.map(({ number, container, type, proto: field }) => {
    const label = { list: 'repeated', map: 'map' }[container] ?? 'optional';
    return [number, [label, typeName(type), field].join(' ')];
  });
  const proto = [...(declared.get(short) ?? [])].sort(([x], [y]) => x - y);
  const [a, b] = [reflected, proto].map((list) => JSON.stringify(list));
  return a === b ? [] : [`${short}: the Go types have ${a}, generated.proto ${b}`];
}

/** Packages whose kinds are never stored, and which the oracle leaves out. */
const NEVER_STORED = /^(?:admission|apidiscovery|imagepolicy|meta|testapigroup)\./;

/** Throws when a release declares a kind that the oracle's schemes lack. */
function requireAllKinds({ messages, requests }, declared) {
  const names = [...messages.map(({ name }) => name), ...requests];
  const known = new Set(names.map((name) => shortName(name, '')));
  for (const [name, fields] of declared) {
    const hasMetadata = fields.get(1) === 'optional meta.v1.ObjectMeta metadata';
    if (hasMetadata && !NEVER_STORED.test(name) && !known.has(name)) {
      throw new Error(`schemes.go lacks ${name}`);
    }
  }
}

function printField({ number, json, go, container, type, keep }) {
  const usual = json.charAt(0).toUpperCase() + json.slice(1);
  const name = json === '' ? '^' : json;
  const mark = { pointer: '*', list: '[]', map: '{}' }[container] ?? '';
  return `${number} ${name}${go === usual ? '' : `/${go}`} ${mark}${typeName(type)}${keep ? '!' : ''}`;
}

function printTable({ kinds, messages }) {
  return [
    ...Object.entries(kinds).map(([kind, message]) => `${kind}: ${shortName(message, '')}`),
    ...messages.map(
      ({ name, fields }) => `${shortName(name, '')}: ${fields.map(printField).join(', ')}`,
    ),
  ].join('\n');
}

function descriptorText(table) {
  const api = pinnedModule('k8s.io/api');
  const release = /^v0\.(\d+)\./.exec(api)[1];
  const params = { [constants.BROTLI_PARAM_SIZE_HINT]: table.length };
  const compressed = brotliCompressSync(table, { params }).toString('base64');
  return `/**
 * Field numbers, names and types of every kind that Kubernetes 1.30 to 1.${release} store, compressed.
 * Made by \`node test/programs/oracle/describe.mjs\`, not by hand; with \`--print\` it prints them.
 */

/** The newest Kubernetes release that the table knows. */
export const RELEASE = '1.${release}';

/** Base64 of brotli of the text that \`shapes.ts\` explains. */
export const TABLE =
  '${compressed}';
`;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.env.REQUIRE_ALL = '1';
  try {
    const table = descriptorTable();
    if (process.argv.includes('--print')) console.log(table);
    else writeFileSync(descriptorPath, descriptorText(table));
  } catch (error) {
    console.error(`describe: ${error.message}`);
    process.exitCode = 1;
  }
}
