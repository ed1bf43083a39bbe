import { printable } from '../../base/text.ts';
import { warn } from '../../terminal/complain.ts';

const CLEAR_LINE = '\r\u001B[K';
const MAX_NAMES = 5;

/** What the last line of the terminal shows. */
let shown = '';

/** Shows on a terminal which clusters a login waits for, in one line that it rewrites. A pipe gets nothing. */
export class Progress {
  readonly #waiting: Set<string>;
  readonly #count: number;

  constructor(ids: readonly string[]) {
    this.#waiting = new Set(ids);
    this.#count = this.#waiting.size;
    this.#show();
  }

  done(id: string): void {
    if (this.#waiting.delete(id)) this.#show();
  }

  end(): void {
    draw('');
  }

  #show(): void {
    const { stderr, env } = process;
    if (!stderr.isTTY || env['TERM'] === 'dumb' || this.#count < 2) return;
    const { size } = this.#waiting;
    const names = size > 0 && size <= MAX_NAMES ? `, waiting for ${printable([...this.#waiting].join(', '))}` : '';
    const line = `Signing in: ${this.#count - size} of ${this.#count} clusters${names}`;
    // Of a line that wraps, only the end would be cleared.
    draw(line.slice(0, (stderr.columns || 80) - 1));
  }
}

/** Prints a warning of `muster login`, above the progress if that is shown. */
export function warnOfLogin(message: string): void {
  const line = shown;
  draw('');
  warn('muster login', message);
  draw(line);
}

function draw(line: string): void {
  if (line !== shown) process.stderr.write(CLEAR_LINE + line);
  shown = line;
}
