import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { REVOCATION, type Revocation, revocationContent } from '../../../../src/directives/revocation.ts';
import type { MemberView } from '../../../../src/gossip/contract/view.ts';
import { joinKnownAddresses } from '../../../../src/node/sign-in/known-addresses.ts';
import { ADDRESS_REPORT, type AddressReport } from '../../../../src/platform/security/reports.ts';
import { KnownAddresses } from '../../../../src/sign-in/server/known-addresses.ts';
import { DirectiveSet } from '../../../../src/store/directive-set.ts';
import { MESH, PolicyAuthor } from '../../../helpers/directives/policy-author.ts';
import { DAY_MS, TestAuthority } from '../../../helpers/directives/renewed-certificates.ts';
import { FakeCluster } from '../../../helpers/sign-in/fake-cluster.ts';

const ISSUED = Date.UTC(2026, 0, 1);
const MINUTE = 60_000;

function member(id: string, changes: object = {}, state: object = {}) {
  const certificateIssuedAt = new Date(ISSUED).toISOString();
  const signed = { verified: true, certificateIssuedAt, state: { apiPort: 8443, relaysGossip: true, ...state } };
  return { id, address: `${id}:7946`, peerState: 'HEALTHY', ...signed, ...changes };
}

const [STORE, HQ, EU] = [member('store', { outbound: true }), member('hq'), member('eu')];
const BOTH = { addresses: ['eu:7946', 'hq:7946'], isStored: true };

/** The auth server in a new pod of `store`. */
function podOf(api: FakeCluster, { relays = [] as readonly string[], mesh = 'acme' } = {}) {
  const state = { now: 0, listed: [] as readonly object[], report: undefined as AddressReport | undefined };
  const [codes, directives] = [[] as string[], new DirectiveSet()];
  const addresses = new KnownAddresses({
    api,
    config: { mesh, nodeId: nodeId('store'), relays: relays.map(nodeId) },
    held: { current: directives },
    fetchMemberlist: async () => state.listed,
    report: (report) => void Object.assign(state, { report }),
    logger: pino({}, { write: (line) => codes.push(JSON.parse(line).code) }),
    ended: new AbortController().signal,
    now: () => state.now,
  });
  /** @returns the report after a look at this memberlist */
  const sees = async (listed: readonly object[], laterMs = 0) => {
    Object.assign(state, { listed, now: state.now + laterMs });
    await addresses.look();
    return state.report;
  };
  return { sees, codes, directives };
}

async function clusterThatKnowsBoth(): Promise<FakeCluster> {
  const cluster = new FakeCluster();
  const others = [member('other-store', { outbound: true }), member('forged', { verified: false })];
  expect(await podOf(cluster).sees([STORE, HQ, EU, ...others])).toEqual(BOTH);
  return cluster;
}

test('known addresses: a new pod gets them, and neither its ignorance nor a failure changes them', async () => {
  const cluster = await clusterThatKnowsBoth();
  const before = [...cluster.objects];
  const { sees } = podOf(cluster);
  const deadHq = member('hq', { peerState: 'DEAD' });
  expect(await sees([])).toEqual(BOTH);
  expect(await sees([STORE], 10 * MINUTE)).toEqual(BOTH);
  expect(await sees([STORE, EU])).toEqual(BOTH);
  expect(await sees([STORE, EU, deadHq], 10 * MINUTE)).toEqual(BOTH);
  expect(await podOf(cluster, { relays: ['typo'] }).sees([STORE])).toBeUndefined();
  expect(await podOf(cluster, { mesh: 'other' }).sees([STORE])).toBeUndefined();
  expect([...cluster.objects]).toEqual(before);
});

test('known addresses: they follow a member that moves, and drop one that the mesh has forgotten', async () => {
  const cluster = await clusterThatKnowsBoth();
  const { sees } = podOf(cluster);
  const listed = [STORE, member('eu', { address: 'new:443' })];
  expect((await sees(listed))?.addresses).toEqual(['new:443', 'hq:7946']);
  await sees(listed, MINUTE);
  expect((await podOf(cluster).sees([]))?.addresses).toEqual(['new:443']);
});

test.for<[string, Revocation, string[]]>([
  ['revoked', { revoked: true }, ['eu:7946']],
  ['removed', { revoked: false, from: ISSUED + 1 }, ['eu:7946']],
  ['readmitted', { revoked: false, from: ISSUED }, BOTH.addresses],
])('known addresses: those of a pod without peers, if hq is %s', async ([, revocation, wanted]) => {
  const cluster = await clusterThatKnowsBoth();
  const { sees, directives } = podOf(cluster);
  directives.add(new PolicyAuthor().sign('hq', { kind: REVOCATION, content: revocationContent(revocation) }));
  await sees([STORE]);
  expect((await podOf(cluster).sees([]))?.addresses).toEqual(wanted);
});

test('known addresses: at most 16, the own relays and other live relays first, and only those of --relay', async () => {
  const some = (name: string, count: number, changes = {}, state = {}) =>
    Array.from({ length: count }, (_, index) => member(`${name}${index}`, changes, state));
  const listed = [
    member('store', { outbound: true }, { relays: ['dead0'] }),
    ...some('dead', 20, { peerState: 'DEAD' }),
    ...some('plain', 20, {}, { relaysGossip: false }),
    ...some('relay', 15),
  ];
  const wanted = ['dead0:7946', ...some('relay', 15).map(({ address }) => address)];
  expect(new Set((await podOf(new FakeCluster()).sees(listed))?.addresses)).toEqual(new Set(wanted));
  const restricted = podOf(new FakeCluster(), { relays: ['dead7', 'relay3'] });
  expect((await restricted.sees(listed))?.addresses).toEqual(['dead7:7946', 'relay3:7946']);
});

test('known addresses: without the right to store there is one warning, and they are stored once it is granted', async () => {
  const cluster = Object.assign(new FakeCluster(), { lacksDirectiveSets: true });
  const { sees, codes } = podOf(cluster);
  await sees([STORE]);
  expect(codes).toEqual([]);
  for (const laterMs of [0, MINUTE]) expect(await sees([STORE, HQ, EU], laterMs)).toEqual({ ...BOTH, isStored: false });
  expect(codes).toEqual(['ADDRESSES_NOT_STORED']);
  cluster.lacksDirectiveSets = false;
  await sees([STORE, HQ, EU], MINUTE);
  expect(await podOf(cluster).sees([])).toEqual(BOTH);
});

test('known addresses: a damaged value is ignored and replaced', async () => {
  const cluster = await clusterThatKnowsBoth();
  for (const [path, object] of cluster.objects) {
    cluster.objects.set(path, { ...object, directives: String(object.directives).replace('hq:', 'http://hq:') });
  }
  const { sees } = podOf(cluster);
  expect(await sees([])).toBeUndefined();
  await sees([STORE, HQ, EU]);
  expect(await podOf(cluster).sees([])).toEqual(BOTH);
});

/** The agent `eu`, which lists itself, and the targets that it dials. */
function agentOf(meshCa: string | undefined, expiresInMs = DAY_MS) {
  const joined: unknown[] = [];
  const leases = joinKnownAddresses({
    node: {
      listening: true,
      members: () => [{ address: 'eu:7946' } as MemberView],
      join: (targets) => void joined.push(...targets),
    },
    verifier: { validityOf: () => ({ from: unixMillis(0), to: unixMillis(Date.now() + expiresInMs) }) },
    config: { mesh: MESH, nodeId: nodeId('eu') },
    meshCa: () => meshCa,
    now: () => unixMillis(Date.now()),
  });
  onTestFinished(() => leases.stop());
  return { leases, joined };
}

const ca = await TestAuthority.create();
const authServer = async (id: string, endMs: number) => ca.issue(id, endMs, { isAuthServer: true });
const reportOf = (changes = {}) => ({ ...BOTH, startedAt: 1, sequence: 1, until: Date.now() + DAY_MS, ...changes });

test('known addresses: an agent dials the unlisted ones of the first report that its own auth server has signed', async () => {
  const { leases, joined } = agentOf(ca.cert);
  const unsigned = JSON.stringify(reportOf());
  expect(await agentOf(undefined).leases.take(unsigned)).toMatch(/no certificates/);
  for (const forged of [unsigned, ADDRESS_REPORT.sign(reportOf(), await authServer('us', DAY_MS))]) {
    expect(await leases.take(forged)).toMatch(/not signed/);
  }
  expect(joined).toEqual([]);
  const own = await authServer('eu', DAY_MS);
  await leases.take(ADDRESS_REPORT.sign(reportOf(), own));
  await leases.take(ADDRESS_REPORT.sign(reportOf({ sequence: 2, addresses: ['later:7946'] }), own));
  expect(joined).toEqual([{ target: 'hq:7946', origin: 'snapshot' }]);
});

test('known addresses: only an agent whose own certificate has expired takes them with an expired signature', async () => {
  const report = ADDRESS_REPORT.sign(reportOf(), await authServer('eu', -DAY_MS));
  const { leases, joined } = agentOf(ca.cert, -DAY_MS);
  expect(await leases.take(report)).toBeUndefined();
  expect(joined).toHaveLength(1);
  expect(await agentOf(ca.cert).leases.take(report)).toMatch(/not signed/);
});
