import type { Logger } from 'pino';
import { shortKey } from '../base/metadata.ts';
import { forLog } from '../base/text.ts';
import { MAINTENANCE } from './maintenance.ts';

/**
 * The most new directives that are logged one by one. A larger batch, as after a sync or a restart, gets a single
 * summary line.
 */
const MAX_LINES = 20;

interface Logged {
  readonly kind: string;
  readonly name: string;
  readonly version: number;
  readonly signer: string;
}

type Holder = 'agent' | 'sign-in server';

/**
 * Logs the directives that a process has just received. The message names the `holder`, because `muster up` writes the
 * lines of the agent and the auth server to one log.
 */
export function logDirectives(
  logger: Pick<Logger, 'info'>,
  holder: Holder,
  added: readonly Logged[],
  checksum: string,
): void {
  if (logManyDirectives(logger, holder, added, checksum)) return;
  for (const directive of added) {
    // A maintenance has lines of its own, so this one only records which key has signed it.
    const what =
      directive.kind === MAINTENANCE
        ? 'verified the signature of a maintenance or its end'
        : 'received a change signed by an administrator';
    logger.info(directiveFields(directive, checksum), `the ${holder} ${what}`);
  }
}

/**
 * Logs one summary line for a batch of more than {@link MAX_LINES} directives.
 *
 * @returns false, without logging, if the batch is smaller
 */
export function logManyDirectives(
  logger: Pick<Logger, 'info'>,
  holder: Holder,
  { length: count }: readonly Logged[],
  checksum: string,
): boolean {
  if (count <= MAX_LINES) return false;
  logger.info(
    { code: 'DIRECTIVES_ADDED', count, checksum },
    `the ${holder} received changes signed by an administrator`,
  );
  return true;
}

export function directiveFields({ kind, name, version, signer }: Logged, checksum: string) {
  return { code: 'DIRECTIVE_ADDED', directive: forLog(`${kind}/${name}`), version, key: shortKey(signer), checksum };
}
