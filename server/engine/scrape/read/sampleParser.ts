/**
 * One line of Prometheus text or of OpenMetrics. Formats: Prometheus' "text-based format" 0.0.4, and
 * OpenMetrics 1.0 with exemplars and times in seconds; names in quotes as Prometheus 3 writes them.
 */
export interface Sample {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  /** May be NaN or infinite. */
  readonly value: number;
  /** Milliseconds since 1970, if the line has a time. */
  readonly at: number | undefined;
}

/** The line is invalid. The message quotes nothing of it. */
export class SampleError extends Error {
  override readonly name = 'SampleError';
}

/** Why a counter or duration cannot have this value; undefined when it can. */
export function countFault(value: number): string | undefined {
  return value >= 0 && value < Infinity ? undefined : `its value, ${value}, is not a valid count`;
}

/** A smaller timestamp is in seconds: in milliseconds it would be before 1974. */
const SECONDS_END = 1e11;

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['\\\\', '\\'],
  ['\\"', '"'],
  ['\\n', '\n'],
]);

export class SampleParser {
  private readonly patterns = {
    metric: /[a-zA-Z_:][a-zA-Z0-9_:]*/y,
    label: /[a-zA-Z_][a-zA-Z0-9_]*/y,
    blank: /[ \t]*/y,
    word: /[^ \t#]+/y,
  };
  private line = '';
  private at = 0;

  /** Parses a line without its line break. Throws `SampleError`. */
  parse(line: string): Sample {
    this.line = line;
    this.at = 0;
    let name = this.take('metric') ?? '';
    this.take('blank');
    const labels = new Map<string, string>();
    if (this.passes('{')) name = this.readLabels(labels, name);
    if (name === '') throw new SampleError('it does not begin with the name of a metric');

    this.take('blank');
    const value = numberOf(this.take('word'));
    if (value === undefined) throw new SampleError('its value is not a number');

    this.take('blank');
    const time = this.take('word');
    const at = timeOf(time);
    if (at === undefined && time !== undefined) {
      throw new SampleError('its timestamp is not a number');
    }

    this.take('blank');
    const isEnd = this.at === line.length || line[this.at] === '#';
    if (!isEnd) throw new SampleError('unexpected text follows its value');
    return { name, labels, value, at };
  }

  /** Parses the labels; returns the metric's name if it is quoted among them. */
  private readLabels(labels: Map<string, string>, before: string): string {
    let name = before;
    for (;;) {
      this.take('blank');
      if (this.passes('}')) return name;

      const quoted = this.takeQuoted();
      const label = quoted === undefined ? this.take('label') : unescaped(quoted);
      if (label === undefined) throw new SampleError(this.labelFault());

      this.take('blank');
      if (this.passes('=')) this.addValue(labels, label);
      else if (quoted !== undefined && name === '') name = label;
      else throw new SampleError(this.labelFault('a label has no value'));
      this.take('blank');
      if (!this.passes(',') && this.line[this.at] !== '}') throw new SampleError(this.labelFault());
    }
  }

  private addValue(labels: Map<string, string>, label: string): void {
    this.take('blank');
    const value = this.takeQuoted();
    if (value === undefined) throw new SampleError(this.labelFault());
    if (labels.has(label)) throw new SampleError('a label appears twice');

    labels.set(label, unescaped(value));
  }

  private labelFault(why = 'its labels cannot be read'): string {
    return this.line.includes('}', this.at) ? why : 'its labels are not closed';
  }

  private take(which: keyof SampleParser['patterns']): string | undefined {
    const pattern = this.patterns[which];
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.line);
    if (found !== null) this.at = pattern.lastIndex;
    return found?.[0];
  }

  private takeQuoted(): string | undefined {
    if (this.line[this.at] !== '"') return undefined;

    let end = this.at + 1;
    while (end < this.line.length && this.line[end] !== '"') end += this.line[end] === '\\' ? 2 : 1;
    if (end >= this.line.length) return undefined;

    const text = this.line.slice(this.at + 1, end);
    this.at = end + 1;
    return text;
  }

  private passes(character: string): boolean {
    const isThere = this.line[this.at] === character;
    if (isThere) this.at++;
    return isThere;
  }
}

/** Decodes the escapes in a quoted text of the Prometheus format. Unknown escapes stay as they are. */
function unescaped(text: string): string {
  return text.includes('\\') ? text.replace(/\\./g, (pair) => ESCAPES.get(pair) ?? pair) : text;
}

const NUMBER = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;

function numberOf(text = ''): number | undefined {
  if (NUMBER.test(text)) return Number(text);
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  return /^nan$/i.test(text) ? NaN : undefined;
}

function timeOf(text = ''): number | undefined {
  if (!NUMBER.test(text)) return undefined;

  const time = Number(text);
  return Math.abs(time) < SECONDS_END ? time * 1000 : time;
}
