import type { Logger } from 'pino';
import { shortKey } from '../base/metadata.ts';
import { forLog } from '../base/text.ts';

/** More at once are a sync or a restart, and get one line together. */
const MAX_LINES = 20;

interface Logged {
  readonly kind: string;
  readonly name: string;
  readonly version: number;
  readonly signer: string;
}

/** Logs directives that are new to a process. `muster up` writes the lines of both processes to one log. */
export function logDirectives(
  logger: Pick<Logger, 'info'>,
  holder: 'agent' | 'auth server',
  added: readonly Logged[],
  checksum: string,
): void {
  if (added.length > MAX_LINES) {
    logger.info({ code: 'DIRECTIVES_ADDED', count: added.length, checksum }, `the ${holder} has new directives`);
    return;
  }
  for (const { kind, name, version, signer } of added) {
    const fields = { directive: forLog(`${kind}/${name}`), version, key: shortKey(signer), checksum };
    logger.info({ code: 'DIRECTIVE_ADDED', ...fields }, `the ${holder} has a new directive`);
  }
}
