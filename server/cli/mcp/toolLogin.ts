/** The logins of one tool call. A credential plugin's lines are for the user, and not for the assistant. */
import { truncate } from '#common/text/escape';
import type { LoginNotice } from '#engine/sources/apiServer/client/loginWait';
import { maskLine } from '#engine/sources/apiServer/client/maskStderr';
import type { LoginOutput, MessageOutput } from '../terminal/outputStreams';

/** For a silent plugin or a kubectl, which may hang while the other tools wait for this one. */
const MAX_WAIT_MINUTES = 5;
/** Each progress message replaces the last, so it repeats the lines before it, which may have the code. */
const PROGRESS_LINES = 8;
const MAX_QUOTE_LENGTH = 300;

export class ToolLogin implements LoginOutput {
  /** The last lines of the latest login. */
  private lines: readonly string[] = [];
  private state: 'none' | 'waiting' | 'failed' = 'none';
  private hasTimedOut = false;

  constructor(
    private readonly stderr: Pick<MessageOutput, 'line'>,
    private readonly sendProgress: (text: string) => void,
  ) {}

  /** Whether the progress shows a prompt, which no other progress may replace. */
  get isPrompting(): boolean {
    return this.state === 'waiting' && this.lines.length > 0;
  }

  print(line: string): void {
    this.stderr.line(line, { isMasked: true });
  }

  readonly show = (cancel: () => void): LoginNotice => {
    // A tool may run several commands, which must not each wait again.
    if (this.hasTimedOut) {
      cancel();
      return { add: () => undefined, end: () => undefined };
    }

    this.lines = [];
    this.state = 'waiting';
    const timer = setTimeout(() => {
      this.hasTimedOut = true;
      cancel();
    }, MAX_WAIT_MINUTES * 60_000);

    return {
      add: (line) => {
        if (line === this.lines.at(-1)) return;

        this.lines = [...this.lines, line].slice(-PROGRESS_LINES);
        this.sendProgress(this.lines.join('\n'));
      },
      liftLimit: () => clearTimeout(timer),
      end: (hasFailed) => {
        clearTimeout(timer);
        this.state = hasFailed ? 'failed' : 'none';
      },
    };
  };

  /** Adds the plugin's last line and a remedy to a command's error, if its login did not succeed. */
  explain(error: string): string {
    if (this.state === 'none') return error;

    const timeout = `error: the login did not finish in ${MAX_WAIT_MINUTES} minutes`;
    const parts = [this.hasTimedOut ? timeout : error];
    const lastLine = this.lines.at(-1);

    // The answer goes to the model's provider, so a link keeps no secret here.
    if (lastLine !== undefined) {
      parts.push(`The login last printed: ${truncate(maskLine(lastLine), MAX_QUOTE_LENGTH)}`);
    }

    parts.push('Ask the user to log in from a terminal, for example with kubectl. Then try again.');
    return parts.join('\n');
  }
}
