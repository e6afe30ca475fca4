/**
 * Reads one JSON value of any size from its tokens. It holds only small objects: the elements of an
 * array are searched as they end, and the objects that a request sent or got are passed over.
 */
import { parseJson } from '#common/input/parseJson';
import { AFTER_KEY, isBucket } from './forms/aggregations';
import { jsonColumns, rowFields } from './forms/columns';
import { JsonTokens } from './jsonTokens';
import { MAX_DEPTH, MAX_TEXT_LENGTH } from './limits';
import { mayBeKey, type RequestFinder } from './requestFinder';

/** Characters that one object holds. A member that does not fit is searched on its own. */
const MAX_HELD = 256 * 1024;
/** What a member costs beside its text. */
const MEMBER_SIZE = 32;
/** An array keeps its first element if it may be an address. */
const MAX_ADDRESS_LENGTH = 64;
/** A user's groups are kept up to this many characters. */
const MAX_GROUPS_SIZE = 4096;
const MAX_COLUMNS = 1000;

const SENT_OBJECT = /^(?:[Rr]equest|[Rr]esponse)Object$/;

/** An object or an array that has not ended yet. */
interface Open {
  readonly isArray: boolean;
  readonly members: Record<string, unknown>;
  /** `tally.marks` when it began. A higher value later means that it held a request, or something skipped. */
  readonly marks: number;
  size: number;
  /** The values that have ended in it. An array keeps this in place of its elements. */
  length: number;
  /** The name whose value comes next. */
  name: string | undefined;
  /** A string or number is whole only once a comma or the end follows it. */
  last: unknown;
  /** The elements of a table's `columns`, or of one of its rows. */
  readonly cells: unknown[] | undefined;
  /** Of an object that is a table. */
  columns?: readonly string[];
}

export class JsonDocument {
  private readonly open: Open[] = [];
  /** Open brackets of the value that is being passed over. */
  private passing = 0;
  /** That value's text, held until we know whether it is in a bucket: a row of Elasticsearch's counts. */
  private deferred: string | undefined;
  private readonly eventsBefore: number;

  constructor(
    private readonly finder: RequestFinder,
    private readonly depth: number,
    /** Braces in the middle of a line may be anything, so an error in them is not reported. */
    private readonly startsLine: boolean,
  ) {
    this.eventsBefore = finder.tally.events;
  }

  get hasRequests(): boolean {
    return this.finder.tally.events > this.eventsBefore;
  }

  get hasEnded(): boolean {
    return this.open.length === 0 && this.passing === 0;
  }

  /** Returns false if JSON cannot go on that way. */
  token(first: string, text: string): boolean {
    if ('{}[],:'.includes(first)) return this.punctuation(first);
    if (first === '"') return this.value(text);

    const value = /^(?:-?\d[\d.eE+-]*|true|false|null)$/.test(text) ? parseJson(text) : undefined;
    return value !== undefined && this.value(value);
  }

  private punctuation(mark: string): boolean {
    if (this.deferred !== undefined) this.defer(this.deferred + mark);
    if (mark === '{' || mark === '[') return this.begin(mark);
    if (mark === '}' || mark === ']') return this.end(mark === ']');

    if (mark === ',' && this.passing === 0) this.keepLast();
    return true;
  }

  private value(value: unknown): boolean {
    if (this.deferred !== undefined) this.defer(this.deferred + JSON.stringify(value));
    if (this.passing > 0) return true;

    const parent = this.open.at(-1);
    if (parent === undefined) this.search(value);
    else if (parent.last !== undefined) return false;
    else if (parent.isArray || parent.name !== undefined) parent.last = value;
    else if (typeof value === 'string') parent.name = value;
    else return false;
    return true;
  }

  /** Takes what is there of a value that does not end. `cutText` is the string in which it stops. */
  abandon(cutText?: string): void {
    const { finder } = this;
    this.readDeferred();
    for (const open of this.open) this.dropUsedCount(open);

    // The requests that an inner bucket holds belong to the counts around it too.
    if (this.mayBeInBucket()) {
      for (const outer of this.open.slice(0, -1)) delete outer.members.doc_count;
    }

    const { marks } = finder.tally;
    const isEvent = this.open.some(({ isArray, members, cells, last }, level) => {
      if (!isArray && finder.take(members, true)) return true;

      if (!isArray) finder.searchMembers(members, this.depth + level);
      this.search(cells);
      this.search(last);
      return false;
    });
    if (isEvent) return;

    if (this.passing === 0) this.search(cutText);
    if (this.startsLine && finder.tally.marks === marks) finder.tally.skip('unreadable');
  }

  /**
   * Searches the held text for requests, unless it seems to be in a bucket, whose count already
   * includes them. The signs of a bucket are a member `key`, and counts earlier in the log.
   */
  private readDeferred(): void {
    const { deferred: text, finder } = this;
    if (text === undefined || finder.tally.hasCounts) return;
    if (this.open.at(-1)?.members.key !== undefined) return;

    [this.deferred, this.passing] = [undefined, 0];
    this.begin(text.charAt(0), false);
    const tokens = new JsonTokens(text, 1);
    for (let token = tokens.next(); token.start < text.length; token = tokens.next()) {
      if (this.token(token.first, token.value)) continue;

      finder.tally.skip('unreadable');
      return;
    }

    this.readDeferred();
  }

  /**
   * Drops the `doc_count` of an Elasticsearch filter whose hits we have read already. It would
   * otherwise be reported as a count that we could not read.
   */
  private dropUsedCount({ members, marks }: Open): void {
    if (this.finder.tally.marks !== marks && !mayBeKey(members)) delete members.doc_count;
  }

  private begin(mark: string, mayDefer = this.passing === 0): boolean {
    const [parent, isArray] = [this.open.at(-1), mark === '['];
    if (this.passing === 0 && parent !== undefined && !awaitsValue(parent)) return false;

    if (mayDefer && parent?.name !== 'key' && this.mayBeInBucket()) this.deferred = mark;
    if (this.passing > 0 || this.deferred !== undefined || this.passesOver()) this.passing++;
    else {
      const members = Object.create(null) as Record<string, unknown>;
      const cells = isArray && this.awaitsCells() ? [] : undefined;
      this.open.push({
        isArray,
        members,
        marks: this.finder.tally.marks,
        size: 0,
        length: 0,
        name: undefined,
        last: undefined,
        cells,
      });
    }

    return true;
  }

  private awaitsCells(): boolean {
    const [outer, inner] = [this.open.at(-2), this.open.at(-1)];
    const isAwsRow = inner?.isArray ? outer?.name === 'results' : inner?.name === 'Data';
    return isAwsRow || inner?.name === 'columns' || this.columnsOfRow() !== undefined;
  }

  /** Undefined unless the innermost open value is the `rows` of a table. */
  private columnsOfRow(): readonly string[] | undefined {
    const table = this.open.at(-2);
    const isRows = table?.name === 'rows' || table?.name === 'values';
    return isRows && this.open.at(-1)?.isArray ? table.columns : undefined;
  }

  private endCells(cells: readonly unknown[]): void {
    const [parent, columns] = [this.open.at(-1), this.columnsOfRow()];
    if (parent?.name === 'columns') parent.columns = jsonColumns(cells);
    this.search(columns === undefined ? cells : rowFields(columns, cells));
  }

  /** A cell that does not fit is searched on its own. */
  private keepCell(row: Open, cells: unknown[], value: unknown, size: number): void {
    const isSent = SENT_OBJECT.test(this.open.at(-3)?.columns?.[cells.length] ?? '');
    const fits = !isSent && cells.length < MAX_COLUMNS && row.size + size <= MAX_HELD;
    if (cells.length < MAX_COLUMNS) cells.push(fits ? value : '');
    if (fits) row.size += size;
    else if (!isSent) this.search(value);
  }

  mayBeInBucket(): boolean {
    const isListed = this.open.at(-3)?.name === 'buckets' && this.open.at(-2)?.isArray === true;
    return isListed && !isBucket(this.open.at(-1)?.members ?? {});
  }

  private defer(text: string): void {
    const fits = text.length + (this.open.at(-1)?.size ?? 0) <= MAX_TEXT_LENGTH;
    this.deferred = fits ? text : undefined;
    if (!fits) this.finder.tally.skip('too-large');
  }

  private passesOver(): boolean {
    const name = this.open.at(-1)?.name ?? '';
    const isOfGke = this.open.at(-2)?.name === 'protoPayload';
    if (SENT_OBJECT.test(isOfGke ? `${name}Object` : name)) return true;

    // Of a bucket, only `key` and `doc_count` are read, and `after_key` repeats the last key.
    if (name === AFTER_KEY || isBucket(this.open.at(-1)?.members ?? {})) return true;

    const isTooDeep = this.depth + this.open.length > MAX_DEPTH;
    if (isTooDeep) this.finder.tally.skip('too-deep');
    return isTooDeep;
  }

  /** Closes the innermost array or object. False if the bracket does not match it. */
  private end(isArray: boolean): boolean {
    if (this.passing > 0) {
      this.passing--;
      if (this.passing > 0) return true;

      const value = parseJson(this.deferred ?? 'null');
      if (value === undefined) this.finder.tally.skip('unreadable');
      this.keep(value ?? null, this.deferred?.length ?? 0);
      this.deferred = undefined;
      return true;
    }

    const ended = this.open.at(-1);
    if (ended?.isArray !== isArray) return false;

    this.keepLast();
    this.open.pop();
    if (isArray) ended.members.length = ended.length;
    if (ended.cells !== undefined) this.endCells(ended.cells);

    // An object that may be a bucket's key is no request yet: its count may be in the outer object.
    const isEvent = !isArray && !mayBeKey(ended.members) && this.finder.take(ended.members);
    if (!isEvent) this.dropUsedCount(ended);
    this.keep(isEvent ? null : ended.members, isEvent ? 0 : ended.size);
    return true;
  }

  private keepLast(): void {
    const parent = this.open.at(-1);
    if (parent?.last === undefined) return;

    const { last } = parent;
    parent.last = undefined;
    this.keep(last, typeof last === 'string' ? last.length : 0);
  }

  private keep(value: unknown, valueSize: number): void {
    const parent = this.open.at(-1);
    if (parent !== undefined) parent.length++;
    if (parent?.cells !== undefined) {
      this.keepCell(parent, parent.cells, value, valueSize);
      return;
    }

    const room = this.mayBeInBucket() ? MAX_TEXT_LENGTH : MAX_HELD;
    const isGroups = this.open.at(-2)?.name === 'groups';
    const name = parent && nameToKeep(parent, value, valueSize, room, isGroups);
    if (parent !== undefined) parent.name = undefined;
    if (parent === undefined || name === undefined) {
      this.search(value);
      return;
    }

    parent.members[name] = value;
    parent.size += name.length + valueSize + MEMBER_SIZE;
  }

  private search(value: unknown): void {
    this.finder.search(value, this.depth + this.open.length);
  }
}

const awaitsValue = ({ isArray, name, last }: Open): boolean =>
  last === undefined && (isArray || name !== undefined);

function nameToKeep(
  parent: Open,
  value: unknown,
  size: number,
  room: number,
  isGroups: boolean,
): string | undefined {
  if (parent.isArray) {
    if (isGroups && typeof value === 'string' && parent.size + size <= MAX_GROUPS_SIZE) {
      return String(parent.length - 1);
    }

    const isAddress = typeof value === 'string' && size <= MAX_ADDRESS_LENGTH;
    return isAddress && parent.size === 0 ? '0' : undefined;
  }

  const { name = '' } = parent;
  const fits = parent.size + name.length + size <= room;
  return fits && !(name in parent.members) ? name : undefined;
}
