import type { Logger } from 'pino';
import type { Millis } from '../base/brands.ts';
import { forLog } from '../base/text.ts';
import type { Metrics } from '../metrics/metrics.ts';
import type { ProxyError } from '../platform/net/proxy.ts';
import { ProxyRefusal } from '../platform/net/proxy-handshake.ts';
import { LineLimiter, logAdmitted } from '../platform/observability/line-limiter.ts';
import type { Directive } from '../store/directive.ts';
import type { DroppedRecord } from '../wire/refusal.ts';
import type { ServerRefusal } from './grpc/gossip-server.ts';
import type { DirectiveRefusal } from './signing/directive-verifier.ts';
import type { UnprovenRecord } from './signing/record-verifier.ts';
import type { PeerRefusal } from './socket/peer-socket.ts';

/**
 * Why a message from a peer did not reach the core.
 *
 * - `unproven_probe`: the peer claims to reach a member, and has no signature of that member.
 */
type RuntimeRefusal = ServerRefusal | PeerRefusal | 'unproven_probe';

/**
 * Counts and logs messages, records and directives that are refused before they reach the core, with at most one line a
 * minute for each peer and reason (docs/internals/wire.md, "Limits").
 */
export interface RefusalReport {
  readonly message: (reason: RuntimeRefusal, remote: string, detail: string) => void;
  readonly records: (dropped: readonly (DroppedRecord | UnprovenRecord)[], remote: string) => void;
  readonly directive: (reason: DirectiveRefusal | 'ahead' | 'full', directive: Directive, remote: string) => void;
  /**
   * Logs that the gossip proxy has failed to open a tunnel. Nothing else would show this, because a peer that still
   * calls this node stays healthy.
   */
  readonly proxy: (server: string, error: ProxyError) => void;
}

export function createRefusalReport(logger: Logger, metrics: Metrics, monotonic: () => Millis): RefusalReport {
  const limiter = new LineLimiter(monotonic);

  function warn(code: string, reason: string, remote: string, fields: object, text: string): void {
    const peer = hostOf(remote);
    const suppressed = limiter.admit(`${code} ${reason}`, [peer]);
    logAdmitted(logger, 'warn', suppressed, { code, reason, peer, ...fields }, text);
  }

  return {
    message: (reason, remote, detail) => {
      metrics.messagesRefused.inc({ reason });
      warn('MESSAGE_REFUSED', reason, remote, { detail }, 'refused a message');
    },
    proxy: (server, error) => {
      // Do not log a status of 500 or above. It means that the peer is down, not that the proxy is at fault.
      if (error instanceof ProxyRefusal && error.status >= 500) return;
      if (limiter.admit('PROXY_FAILED', [hostOf(server)]) === undefined) return;
      logger.warn({ code: 'PROXY_FAILED', server, reason: error.message }, 'cannot connect through the gossip proxy');
    },
    directive: (reason, { kind, name }, remote) => {
      metrics.directivesRefused.inc({ reason });
      warn(
        'DIRECTIVE_REFUSED',
        reason,
        remote,
        { directive: forLog(`${kind}/${name}`) },
        'refused a signed change, such as a revocation or renewal',
      );
    },
    records: (dropped, remote) => {
      for (const { reason, id } of dropped) {
        metrics.recordsRefused.inc({ reason });
        warn('RECORD_REFUSED', reason, remote, { member: id }, 'refused an update about a member');
      }
    },
  };
}

/** Removes the port, which changes with every connection of a peer. */
function hostOf(remote: string): string {
  return remote.replace(/:\d+$/, '');
}
