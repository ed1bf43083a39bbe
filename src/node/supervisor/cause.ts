import { withoutSecrets } from '../../base/secrets.ts';
import { printable } from '../../base/text.ts';

const MAX_CAUSE_CHARACTERS = 1_000;
/**
 * Matches the lines of standard error that do not explain an exit: empty lines, stack frames, and warnings of Node.js.
 */
const NOISE = /^(?:\s*$|\s+at |\(node:|\(Use `)/;

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/**
 * Says why an agent has ended, in one line without secrets.
 *
 * @param stderr the beginning of its standard error
 */
export function causeOfExit({ code, signal }: Exit, stderr: string): string {
  if (signal !== null) return stderr.includes('out of memory') ? 'it ran out of memory' : `it was ended by ${signal}`;
  // Drop an incomplete last line, because the filter would not recognise a truncated secret.
  const lines = withoutSecrets(stderr.slice(0, stderr.lastIndexOf('\n') + 1)).split('\n');
  const said = lines.filter((line) => !NOISE.test(line)).map((line) => line.replace(/^muster(?: agent)?: /, ''));
  return printable(said.join('; ').slice(0, MAX_CAUSE_CHARACTERS)) || `it exited with code ${code}: see its log`;
}
