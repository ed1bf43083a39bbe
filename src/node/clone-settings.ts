import type { GossipConfig } from '../gossip/contract/config.ts';
import { type EffectiveConfig, isReplica } from '../platform/config/effective.ts';
import { ownAddressesOf } from '../transport/sibling-calls.ts';

/**
 * Returns the settings with which the core of a host finds out whether it is a clone (docs/internals/gossip.md, "Cloned
 * hosts"). A pod gets none, because the pod that it replaces may still respond at its address.
 */
export function cloneSettingsOf(config: EffectiveConfig): Pick<GossipConfig, 'checksAddress' | 'startsFollowing'> {
  if (config.outbound || isReplica(config) || config.isInPod === true) return {};
  const { bind, advertise } = config.gossip;
  const hasBoundPort = advertise.port === 'bound' || advertise.port === bind.port;
  const isLocal = hasBoundPort && ownAddressesOf(bind).includes(advertise.host);
  return isLocal ? { checksAddress: true } : { checksAddress: true, startsFollowing: true };
}
