import { expect, test } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import type { KnownMember } from '../../../src/cli/doctor/relays.ts';
import { checkWaysIn, outlivesPod } from '../../../src/cli/doctor/ways-in.ts';
import { configOf } from '../platform/config/inputs.ts';

const NAMES: Readonly<Record<string, readonly string[]>> = {
  'hq.example.com': ['192.0.2.1', '192.0.2.2'],
  'all.example.com': ['192.0.2.1', '192.0.2.3'],
  'dual.example.com': ['192.0.2.1', '2001:db8::1'],
};
const [HQ, EU, OWN] = ['hq.example.com:7946', 'eu.example.com:7946', 'own.example.com:7946'];
const dns = { lookup: async (name: string) => NAMES[name] ?? [], srv: async () => [] };

interface Case {
  readonly join?: readonly string[];
  readonly members?: readonly string[];
  readonly outbound?: boolean;
  readonly relays?: readonly string[];
  readonly stored?: readonly string[];
  readonly hasAuthServer?: boolean;
  readonly hasLastingSnapshot?: boolean;
  readonly keepsState?: boolean;
}

async function findings({ join = [HQ], members = [HQ, EU], outbound = true, relays = [], ...kept }: Case) {
  const config = configOf({ flags: { nodeId: 'own', gossipAdvertise: OWN, join } });
  const gossip = { ...config.gossip, tls: { ...config.gossip.tls, ca: 'ca.crt' } };
  const listed = members.map(
    (address): KnownMember => ({
      id: address.slice(0, 2),
      address,
      isLocal: false,
      peerState: 'HEALTHY',
      state: { apiPort: 8443 },
    }),
  );
  const defaults = { dns, stored: [], hasAuthServer: false, hasLastingSnapshot: false };
  return checkWaysIn({ ...config, gossip, outbound, relays: relays.map(nodeId) }, listed, { ...defaults, ...kept });
}

test.for<[string, Case, RegExp]>([
  ['no sign-in server', {}, /only through hq.example.com:7946.*add eu.example.com:7946 to .*a state Secret also works/],
  ['a sign-in server that stores nothing', { hasAuthServer: true }, /add eu.*see ADDRESSES_NOT_STORED/],
  ['one reachable member', { members: [HQ], stored: [HQ] }, /invite a second reachable cluster$/],
  ['a state Secret with one reachable member', { members: [HQ], keepsState: true }, /invite a second reachable/],
  ['one allowed relay', { relays: ['hq'], stored: [HQ] }, /name a second relay in --relay/],
  ['a name with one address of each family', { join: ['dual.example.com:7946'] }, /only through 192.0.2.1:7946/],
  ['a second name that does not exist', { join: [HQ, 'gone.example.com:7946'] }, /only through hq/],
  ['the first cluster, which lists itself', { outbound: false, join: [OWN] }, /knows no address.*add hq/],
  ['the second cluster', { outbound: false, join: [OWN, HQ] }, /only through hq.*add eu/],
])('muster doctor warns of one way in: %s', async ([, given, text]) => {
  expect(await findings(given)).toEqual([{ what: 'joining', text: expect.stringMatching(text), isWarning: true }]);
});

test.for<[string, Case]>([
  ['two bootstrap addresses', { join: [HQ, EU] }],
  ['a stored second address', { stored: [EU], hasAuthServer: true }],
  ['a name for several nodes', { join: ['dns://all.example.com:7946'] }],
  ['a state Secret with a second member', { keepsState: true }],
  ['a lasting data directory', { hasLastingSnapshot: true }],
  ['a reachable member with one reachable peer', { outbound: false, members: [HQ] }],
  ['an agent that does not run', { members: [] }],
])('muster doctor does not warn of one way in: %s', async ([, given]) => {
  expect(await findings(given)).toEqual([]);
});

test.for([
  ['/var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/data /var/lib/muster rw - ext4 /dev/sda1 rw', false],
  ['/ /var/lib/muster rw - tmpfs tmpfs rw', false],
  ['/ /var/lib/must rw - ext4 /dev/sdb rw', false],
  ['/ /var/lib/muster rw - ext4 /dev/sdb rw', true],
  ['/ /var/lib rw - nfs4 server:/muster rw', true],
] as const)('the data directory of a pod with the mount %s lasts: %s', ([mount, lasts]) => {
  expect(outlivesPod('/var/lib/muster', `1 0 0:1 / / rw - overlay overlay rw\n2 1 8:1 ${mount}\n`)).toBe(lasts);
});
