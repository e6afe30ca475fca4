/** Turns `etcdctl endpoint status`, and `uniq -c` of etcd's keys, into samples. */
import { readKnownNumber, splitCountedLine } from '#common/input/readNumber';
import { ScrapeError } from '../errors';
import { fieldOf } from './querySeries';
import { SampleError, type Sample } from './sampleParser';
import { COUNTED_KEYS, MEMBER } from '../names/storageRoles';

const MAX_SAMPLES = 20_000;
const MAX_LINE_LENGTH = 2000;

const KEY = /^"?(?:\/(?:registry|kubernetes\.io)\/|\/)?([a-z][\w./-]{0,300})"?\s*$/i;
/** In a table or in the plain form, the endpoint, the member's ID and the version come first. */
const STATUS_ROW = /^[|\s]*([^\s|,]{1,300})\s*[|,]\s*[\da-f]{1,16}\s*[|,]\s*3\.\d+\.\d+/i;
const SIZE = /[|,]\s*(\d+(?:\.\d+)?)\s?([kMGT]?)B(?=\s*[|,])/gi;
const STATUS_FRAME = /^(?:\+[-+]+|[┌├└][─┬┼┴]+[┐┤┘])\s*$|^\|\s*ENDPOINT\s*\|/i;
/** A table wraps the cell of errors into further lines. */
const WRAPPED_ROW = /^\|\s+\|/;

/** The folders of etcd that are not named after their resource. */
const FOLDERS: ReadonlyMap<string, string> = new Map([
  ['minions', 'nodes'],
  ['controllers', 'replicationcontrollers'],
  ['services/endpoints', 'endpoints'],
]);

export class EtcdctlOutput {
  /** The sizes of a table have only two digits. */
  hasRoundedSizes = false;
  private hasFields = false;
  private readonly members = new Map<string, { sizes: readonly number[]; errors: string }>();
  private readonly keys = new Map<string, number>();
  /** How often each line of keys came. */
  private readonly keyLines = new Map<string, number>();

  /** Returns whether the line is etcdctl's output. Throws `SampleError`. */
  readLine(text: string): boolean {
    if (text.length > MAX_LINE_LENGTH || this.members.size + this.keyLines.size > MAX_SAMPLES) {
      return false;
    }

    // etcdctl 3.7 draws its table with box characters.
    const line = text.replaceAll('│', '|');
    this.hasFields ||= /^\s*"DBSize" :/.test(line);
    const endpoint = STATUS_ROW.exec(line)?.[1];
    const last = [...this.members.values()].at(-1);
    if (endpoint !== undefined) {
      const sizes = [...line.matchAll(SIZE)].map(
        ([, number, unit = '']) =>
          Number(number) * 1000 ** ' KMGT'.indexOf(unit.toUpperCase() || ' '),
      );
      this.hasRoundedSizes = true;
      this.members.set(endpoint, { sizes, errors: line });
    } else if (last !== undefined && WRAPPED_ROW.test(line)) last.errors += line;
    else return STATUS_FRAME.test(line) || this.readKeys(line);
    return true;
  }

  /** Takes an element of a JSON array. Returns whether it is the status of a member. */
  readStatus(element: unknown): boolean {
    const [endpoint, status] = [fieldOf(element, 'Endpoint'), fieldOf(element, 'Status')];
    if (typeof endpoint !== 'string' || fieldOf(status, 'dbSize') === undefined) return false;

    const sizes = ['dbSize', 'dbSizeInUse', 'dbSizeQuota'].map((name) =>
      Number(fieldOf(status, name)),
    );
    this.members.set(endpoint, { sizes, errors: JSON.stringify(fieldOf(status, 'errors') ?? '') });
    return this.members.size <= MAX_SAMPLES;
  }

  /** Throws `ScrapeError` for counts that would be misread. */
  samples(): Sample[] {
    if (this.hasFields) {
      throw new ScrapeError(
        'it is the output of "-w fields": use "etcdctl endpoint status -w json"',
      );
    }

    if (this.keys.has('kube-system')) {
      throw new ScrapeError(
        'it counts keys by namespace: count them by resource, with "cut -d/ -f3"',
      );
    }

    // If every line repeats, the text probably has two counts, and adding them would be wrong.
    if (this.keyLines.size > 1 && [...this.keyLines.values()].every((times) => times > 1)) {
      throw new ScrapeError('it has each line more than once: give one count');
    }

    const members = [...this.members].flatMap(([instance, { sizes, errors }]) => [
      ...[MEMBER.size, MEMBER.inUse, MEMBER.quota].map((name, i) =>
        sample(name, { instance }, sizes[i] ?? NaN),
      ),
      ...[...new Set(errors.toUpperCase().match(/NOSPACE|CORRUPT/g))].map((alarm) =>
        sample(MEMBER.alarm, { instance, alarm_type: alarm }, 1),
      ),
      ...(/no[\s|]+leader/i.test(errors) ? [sample(MEMBER.hasLeader, { instance }, 0)] : []),
    ]);
    const keys = [...this.keys].map(([resource, count]) =>
      sample(COUNTED_KEYS, { resource }, count),
    );
    return [...members, ...keys];
  }

  /** Adds a line's count of keys to its resource; false for other lines. A custom resource has its group first. */
  private readKeys(line: string): boolean {
    const split = splitCountedLine(line);
    const path = KEY.exec(split?.rest ?? '')?.[1];
    if (path === undefined) return false;

    const count = readKnownNumber(split?.count)?.value ?? NaN;
    if (!Number.isInteger(count)) throw new SampleError('its count of keys is not a whole number');

    const [first = '', second = ''] = path.toLowerCase().split('/');
    const plain = first.includes('.') && second !== '' ? `${second}.${first}` : first;
    const resource = FOLDERS.get(`${first}/${second}`) ?? FOLDERS.get(first) ?? plain;
    this.keys.set(resource, (this.keys.get(resource) ?? 0) + count);
    this.keyLines.set(line.trim(), (this.keyLines.get(line.trim()) ?? 0) + 1);
    return true;
  }
}

const sample = (name: string, labels: Record<string, string>, value: number): Sample => ({
  name,
  labels: new Map(Object.entries(labels)),
  value,
  at: undefined,
});
