import type { ConnectionLimits } from '../../platform/net/connections.ts';
import { connectionShare } from '../../platform/net/descriptors.ts';
import { GOSSIP_KEEP_ALIVE_MS } from '../../platform/net/keep-alive.ts';

/** An open call takes about this much memory, without its messages. */
export const CALL_BYTES = 8_192;

/**
 * Maximum number of open connections, if the descriptor limit allows so many. In a mesh of 10,000 a node has a few
 * hundred incoming ones at a time.
 */
export const MAX_CONNECTIONS = 2_048;
/**
 * How many connections of one client network may be open without having sent a complete message. A relay allows two
 * more per outbound member. The limit keeps a flood short: reading 60 KB from each of 2,000 connections takes 200 ms.
 */
const MAX_UNPROVEN = 256;
/**
 * The most memory that the calls of all connections may hold together. A relay allows one more call per link. In a mesh
 * of 10,000, messages have about 1 MB, and a node hardly ever receives two at a time. One open call on each of 2,048
 * connections counts as 16 MiB.
 */
const MAX_HELD_BYTES = 32 << 20;

/** The outbound members that a relay must have room for. */
export interface RelayLoad {
  /** The number of outbound members that have a link. */
  readonly linked: () => number;
  /** The number of outbound members in the memberlist. */
  readonly expected: () => number;
}

/**
 * Returns the limits of the gossip port, which at a relay grow with its outbound members. Links do not count as
 * connections, so none is closed to make room. Each linked member adds room for its ordinary connection. Each outbound
 * member adds room for two new connections from one client network, because all may be behind one NAT address and
 * connect at the same moment.
 *
 * @param descriptors how many file descriptors the port may use
 */
export function portLimits(
  load: RelayLoad | undefined,
  descriptors = connectionShare(Number.POSITIVE_INFINITY),
): Required<Omit<ConnectionLimits, 'spared'>> {
  const linked = (): number => load?.linked() ?? 0;
  return {
    get connections() {
      return Math.min(MAX_CONNECTIONS + linked(), descriptors - linked());
    },
    get unproven() {
      return MAX_UNPROVEN + 2 * (load?.expected() ?? 0);
    },
    get heldBytes() {
      return MAX_HELD_BYTES + linked() * CALL_BYTES;
    },
    keepAliveMs: GOSSIP_KEEP_ALIVE_MS,
  };
}
