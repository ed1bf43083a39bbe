import type { KnownAuthServer } from '../../remote/auth-server/auth-api.ts';
import { whyRevoked } from '../../remote/auth-server/revocations.ts';
import type { Profile } from '../profile/profile.ts';

/** The auth servers that a login may ask about the mesh or use as a gateway, the most likely one first. */
export function knownGateways({
  mesh,
  ca,
  revoked,
  url,
  clusters,
  gateways = [],
}: Omit<Profile, 'user'>): readonly KnownAuthServer[] {
  const direct = clusters.filter(({ proxy }) => proxy === undefined);
  const usable = [...direct, ...gateways].filter(({ id }) => whyRevoked(revoked, id) === undefined);
  const byUrl = new Map(usable.map(({ id, url: own }) => [own, { id, url: own, mesh, ca, revoked }]));
  return [...byUrl.values()].toSorted((one, other) => Number(other.url === url) - Number(one.url === url));
}
