import type { Logger } from 'pino';
import type { Millis, NodeId } from '../../base/brands.ts';
import { shortMessage } from '../../base/text.ts';
import { LineLimiter, logAdmitted } from '../../platform/observability/line-limiter.ts';

/** Logs the failures of links, once a minute for each peer. */
export interface LinkLog {
  readonly lost: (peer: NodeId, cause: string) => void;
  readonly failed: (peer: NodeId, address: string, cause: string) => void;
}

/**
 * Creates the log of link failures.
 *
 * @param level the level of its lines; a relay uses `info`, because every restart of a member ends a link
 */
export function createLinkLog(logger: Logger, monotonic: () => Millis, level: 'info' | 'warn'): LinkLog {
  const limiter = new LineLimiter(monotonic);

  function write(line: { code: string; peer: NodeId; address?: string }, cause: string, message: string): void {
    const suppressed = limiter.admit(line.code, [line.peer]);
    logAdmitted(logger, level, suppressed, { ...line, cause: shortMessage(cause) }, message);
  }

  return {
    lost: (peer, cause) =>
      write({ code: 'LINK_LOST', peer }, cause, 'lost the link between an outbound cluster and its relay'),
    failed: (peer, address, cause) => write({ code: 'LINK_FAILED', peer, address }, cause, 'cannot connect to a relay'),
  };
}
