import { isOutboundAddress } from '../../store/outbound-address.ts';
import type { ClientPool } from '../grpc/client-pool.ts';
import { type MemberLinks, NO_LINK } from './member-links.ts';
import type { RelayLinks } from './relay-links.ts';

/** Sends the calls between a relay and its outbound members over their links, and all others through the pool. */
export function routeCalls(
  pool: ClientPool,
  members: MemberLinks | undefined,
  relays: RelayLinks | undefined,
): Pick<ClientPool, 'call' | 'isConnected'> {
  return {
    isConnected: (address) =>
      isOutboundAddress(address) || relays?.callsTo(address) !== undefined || pool.isConnected(address),
    call: async (method, address, connection, request, options) => {
      if (isOutboundAddress(address)) {
        return (
          members?.call(method, address, request, options?.late) ?? {
            ok: false,
            reason: 'unreachable',
            detail: NO_LINK,
          }
        );
      }
      const overPool = async () => pool.call(method, address, connection, request, options);
      const link = connection === 'pooled' ? relays?.callsTo(address) : undefined;
      if (link === undefined) return overPool();
      const outcome = await link.call(method, request, overPool, options?.late);
      if (outcome.ok || method.waits !== true) pool.lastErrors.noteCall(address, outcome);
      return outcome;
    },
  };
}
