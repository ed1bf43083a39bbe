import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { AuthServerHealth } from '../../../src/base/metadata.ts';
import { member, NOON, outboundMember, relayMember } from './fixture.ts';

export const DAY_MS = 86_400_000;

export const expiring = (days: number) => ({ certificateExpiresAt: unixMillis(NOON + days * DAY_MS) });

/** The metadata of a member that enforces the directives whose checksum consists of this digit. */
export const holding = (digit: string) => ({
  policy: { keys: ['abcdefgh'], held: digit.repeat(16), enforced: digit.repeat(16) },
});

const server = (status: AuthServerHealth['status'], message = '') => ({ status, since: unixMillis(NOON), message });
const WELL = {
  apiServer: server('READY'),
  authServer: server('READY'),
  kubernetesVersion: 'v1.31.4',
  musterVersion: '0.1.0',
  ...holding('a'),
};

/** One member for each kind of problem, as `eu` sees them. */
export const TROUBLED_FLEET = [
  member('ap', {
    decoded: {
      ...WELL,
      kubernetesVersion: 'v1.30.2-eks-db838b0',
      authServer: server('UNREACHABLE', 'connection refused'),
    },
  }),
  relayMember('eu', { isLocal: true, ...expiring(300), decoded: WELL }),
  member('lab', { state: 'DEAD', left: true }),
  member('old', { state: 'DEAD', ...expiring(-1) }),
  outboundMember('shop', [], { decoded: { ...WELL, hasAuthServer: true, relays: [nodeId('eu'), nodeId('us')] } }),
  member('spoke', { reachability: 'indirect', via: nodeId('us'), lastError: 'connection refused', decoded: WELL }),
  relayMember('us', { ...expiring(12), decoded: { ...WELL, kubernetesVersion: 'v1.30.10', ...holding('b') } }),
];
