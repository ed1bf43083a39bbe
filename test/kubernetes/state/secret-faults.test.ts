import { createPrivateKey, randomBytes } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { nodeId, unixMillis, type Version } from '../../../src/base/brands.ts';
import { DAY_MS, HOUR_MS } from '../../../src/base/duration.ts';
import { revocationContent, revocationsOf } from '../../../src/directives/revocation.ts';
import { systemClock } from '../../../src/driver/clock.ts';
import { encodeState, NO_STATE, type StoredState } from '../../../src/state/snapshot/stored-state.ts';
import { MemberRecord } from '../../../src/store/record.ts';
import { signRecord } from '../../../src/transport/signing/record-signature.ts';
import { encodeMetadata } from '../../../src/wire/metadata.ts';
import { PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import {
  type Issued,
  makeCa,
  makeCertificate,
  makeNodeCertificate,
  parsed,
} from '../../helpers/platform/certificates.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { NAME, StoredSecret, SYNC_MS } from './stored-secret.ts';

const PATIENTLY = { timeout: SYNC_MS };
const author = new PolicyAuthor();
const revocation = (id: string, by = author) =>
  by.sign(id, { kind: 'revocation', content: revocationContent({ revoked: true }) });

let api: ApiAdmin;
let ca: Issued;
let own: Issued;
/** Nothing listens there. */
let nowhere: string;
let secret: StoredSecret;
let clockAhead = 0;

const certify = async (id: string) =>
  makeCertificate({
    issuer: ca,
    names: [{ type: 6, value: `spiffe://acme/node/${id}` }],
    to: new Date(Date.now() + 300 * DAY_MS),
  });
const clock = () => ({ ...systemClock(), wall: unixMillis(Date.now() + clockAhead) });

beforeAll(async () => {
  [api, ca] = await Promise.all([sharedApiServer(), makeCa()]);
  own = await certify('us');
  nowhere = `127.0.0.1:${(await reservePorts(1))[0]}`;
});
beforeEach(async () => {
  clockAhead = 0;
  secret = await StoredSecret.create(api);
  for (const [name, value] of Object.entries(secret.env)) vi.stubEnv(name, value);
});
afterEach(() => void vi.unstubAllEnvs());

const tlsFlags = ({ cert, key }: Issued) => ({ gossipTlsCert: cert, gossipTlsKey: key, gossipTlsCa: ca.cert });

/** Replicas get no address of each other, so only the Secret connects them. */
async function startReplica(authors = [author]) {
  const log: string[] = [];
  const flags = {
    ...tlsFlags(own),
    replicated: true,
    policyKey: authors.map(({ publicKey }) => publicKey),
    stateSecret: NAME,
    stateTokenFile: secret.tokenFile,
  };
  const node = localNode({ id: 'us', mesh: 'acme', flags, clock, log: (line) => log.push(line) });
  onTestFinished(async () => node.stop());
  await node.start();
  return { node, log, held: () => [...node.directives.current.values()].map(({ name }) => name).toSorted() };
}

const store = async (state: Partial<StoredState>, mesh = 'acme') =>
  secret.put(await encodeState({ ...NO_STATE, ...state }, mesh, 0));

/** The record of a member as large as they come: with a CA of its own for its API server, which does not compress. */
async function signedRecord(id: string, issuer = ca): Promise<MemberRecord> {
  const issued = await makeNodeCertificate('acme', id, issuer);
  const metadata = encodeMetadata({
    apiEndpoint: `https://${randomBytes(16).toString('hex')}.eks.example.com`,
    apiPort: 8443,
    labels: { env: 'prod', region: `region-${id}`, team: randomBytes(8).toString('hex') },
    serviceUrl: `https://auth.${id}.example.com`,
    certificateAuthority: `-----BEGIN CERTIFICATE-----\n${randomBytes(816).toString('base64').replaceAll(/.{64}/g, '$&\n')}-----END CERTIFICATE-----\n`,
  });
  const record = new MemberRecord(
    nodeId(id),
    { version: Date.now() as Version, state: 'HEALTHY', left: false, address: nowhere },
    metadata,
  );
  return record.provenBy({
    certificate: parsed(issued).raw,
    signature: signRecord('acme', record, createPrivateKey(issued.key)),
  });
}

const withoutUpdate = async () =>
  secret.kubectl('patch', 'role', NAME, '--type=json', '--patch=[{"op":"remove","path":"/rules/0/verbs/1"}]');
const setWay = (way: StoredSecret['way']) => () => Object.assign(secret, { way });
const empty = async () => secret.put(undefined);
const apply = async () => secret.apply();

test.for<[string, RegExp, () => unknown, () => unknown]>([
  ['the API server is down', /cannot be reached/, setWay('down'), setWay('open')],
  ['the API server is slow', /not responded|cannot be reached/, setWay('silent'), setWay('open')],
  ['reading is forbidden', /403/, async () => secret.kubectl('delete', 'rolebinding', NAME), apply],
  ['writing is forbidden', /403/, withoutUpdate, apply],
  ['the Secret is of another mesh', /the mesh "other"/, async () => store({}, 'other'), empty],
  ['the Secret has a later format', /format 2/, async () => secret.put(gzipSync('{"format":2}')), empty],
  ['the Secret is deleted', /404/, async () => secret.kubectl('delete', 'secret', NAME), apply],
  [
    'other keys fill the Secret',
    /is full/,
    async () => secret.put(randomBytes(1 << 20), 'other'),
    async () => secret.put(undefined, 'other'),
  ],
])(
  'state: while %s, the node runs, says so and changes nothing, and then stores what it knows',
  async ([, cause, spoil, mend]) => {
    await spoil();
    const before = await secret.value();
    const { node, log } = await startReplica();
    expect(await node.addDirectives([revocation('eu')])).toEqual(['added']);
    await expect.poll(() => node.warnings().join(), PATIENTLY).toMatch(cause);
    expect(log.join()).toContain('STATE_NOT_STORED');
    expect(node.driver.metadata.observations).not.toHaveProperty('keepsState');
    expect(await secret.value()).toEqual(before);
    await mend();
    await expect.poll(() => node.warnings(), PATIENTLY).toEqual([]);
    expect(node.driver.metadata.observations.keepsState).toBe(true);
    expect((await startReplica()).held()).toEqual(['eu']);
  },
);

test('state: a damaged and an emptied Secret are written again, and get no private key', async () => {
  await secret.put(Buffer.from('damaged'));
  const { node, log } = await startReplica();
  await node.addDirectives([revocation('eu')]);
  await secret.untilItHas('revocation/eu');
  await empty();
  await node.addDirectives([revocation('ap')]);
  await secret.untilItHas('revocation/eu', 'revocation/ap');
  expect(log.filter((line) => line.includes('STATE_LOST'))).toEqual([
    expect.stringContaining('not gzip'),
    expect.stringContaining('emptied'),
  ]);
  expect(gunzipSync(await secret.value()).toString()).not.toContain('PRIVATE');
});

test('state: a revocation in a Secret that is read late takes effect, and the list is incomplete until then', async () => {
  await store({ directives: [revocation('eu')] });
  secret.way = 'down';
  const { node } = await startReplica();
  const eu = localNode({ id: 'eu', mesh: 'acme', join: [node.address], flags: tlsFlags(await certify('eu')) });
  onTestFinished(async () => eu.stop());
  await eu.start();
  await expect.poll(() => node.members().length, PATIENTLY).toBe(2);
  expect(node.status().incomplete).toBe(true);
  secret.way = 'open';
  await expect.poll(() => [node.members().length, node.status().incomplete], PATIENTLY).toEqual([1, undefined]);
});

test('state: a Secret that is nearly full keeps the revocations, the addresses and its other keys', async () => {
  await store({ records: [await signedRecord('ap')] });
  const other = randomBytes((1 << 20) - 5_000);
  await secret.put(other, 'other');
  const { node } = await startReplica();
  await node.addDirectives([revocation('eu'), author.sign('large', { content: randomBytes(9_000) })]);
  await expect.poll(() => node.warnings().join(), PATIENTLY).toContain('it is full');
  expect(await secret.state()).toMatchObject({ directives: [{ name: 'eu' }], peers: [nowhere] });
  expect((await secret.value('other')).equals(other)).toBe(true);
});

test('state: three replicas that write at once lose no directive, although one has outdated keys', async () => {
  const newer = new PolicyAuthor();
  const replicas = await Promise.all(
    [[author], [author, newer], [author, newer]].map(async (keys) => startReplica(keys)),
  );
  const names: string[] = [];
  for (let round = 0; round < 10; round += 1) {
    const added = replicas.map(async ({ node }, at) => {
      names.push(`c${round}-${at}`);
      return node.addDirectives([revocation(`c${round}-${at}`, at === 0 ? author : newer)]);
    });
    await Promise.all(added);
  }
  await secret.untilItHas(...names.map((name) => `revocation/${name}`));
  const [outdated, ...others] = replicas;
  for (const { node } of others) await node.stop();
  await outdated?.node.addDirectives([revocation('last')]);
  await secret.untilItHas('revocation/last');
  expect(outdated?.held()).toHaveLength(11);
  expect((await startReplica([author, newer])).held()).toEqual([...names, 'last'].toSorted());
  outdated?.node.setPolicyKeys([author.publicKey, newer.publicKey]);
  await expect.poll(() => outdated?.held().length, PATIENTLY).toBe(31);
});

test('state: forged records and directives have no effect, and do not displace real ones', async () => {
  const ap = await signedRecord('ap');
  const records = [
    ap.with({ version: (ap.version + 1) as Version }),
    ap,
    await signedRecord('stranger', await makeCa()),
  ];
  await store({
    records,
    directives: [{ ...revocation('eu'), name: 'ap' }],
    extension: (await certify('us')).cert,
  });
  const { node, held } = await startReplica();
  await expect.poll(() => node.members(), PATIENTLY).toMatchObject([{ id: 'ap', version: ap.version }, { id: 'us' }]);
  expect(held()).toEqual([]);
  expect(node.tls?.current.credentials.certificate.raw).toEqual(parsed(own).raw);
  await secret.untilItHas('us');
  expect(await secret.state()).toMatchObject({ records: { length: 2 }, directives: [] });
});

test.for(['before its start', 'while it runs'])(
  'state: a pod whose clock is three hours behind obeys a revocation and an undo that are stored %s',
  async (when) => {
    const version = Date.now() + 3 * HOUR_MS;
    const signed = (id: string, revoked: boolean) =>
      author.sign(id, {
        kind: 'revocation',
        version,
        content: revocationContent(revoked ? { revoked } : { revoked, from: version }),
      });
    const records = [await signedRecord('eu'), await signedRecord('ap'), await signedRecord('sa')];
    const directives = [signed('eu', true), signed('ap', false)];
    await store({ records, directives: [revocation('ap'), ...(when === 'before its start' ? directives : [])] });
    const { node } = await startReplica();
    const listed = (): readonly string[] => node.members().map(({ id }) => id);
    if (when === 'while it runs') {
      await eventually({
        what: 'all are listed',
        deadlineMs: SYNC_MS,
        read: listed,
        until: (ids) => ids.join() === 'eu,sa,us',
      });
      await secret.untilItHas('us');
      await store({ records, directives });
      await eventually({
        what: 'eu is dropped',
        deadlineMs: SYNC_MS,
        read: listed,
        until: (ids) => !ids.includes('eu'),
      });
    }
    expect(revocationsOf(node.directives.current)).toEqual({ revoked: ['eu'], readmitted: ['ap'] });
    await expect.poll(listed, PATIENTLY).toContain('sa');
    expect(listed()).not.toContain('eu');
    expect(await node.addDirectives([signed('sa', true)])).toEqual(['ahead']);
  },
);

test('state: 300 members and a renewal of each fit', async () => {
  const ids = Array.from({ length: 299 }, (_, at) => `cluster-${at}`);
  const records = await Promise.all(ids.map(async (id) => signedRecord(id)));
  await store({ records });
  const { node } = await startReplica();
  const renewals = records.map(async ({ id }) => {
    const [agent, authServer] = [await certify(id), await certify(id)].map((each) =>
      parsed(each).raw.toString('base64'),
    );
    return author.sign(id, { kind: 'certificate', content: Buffer.from(JSON.stringify({ agent, authServer })) });
  });
  await node.addDirectives(await Promise.all(renewals));
  await secret.untilItHas('us', ...ids, ...ids.map((id) => `certificate/${id}`));
  await expect.poll(() => node.members().length, PATIENTLY).toBe(300);
  expect((await secret.value()).length / (1 << 20)).toBeCloseTo(0.53, 1);
});

test('state: after 30 idle days, a member that does not return is DEAD', async () => {
  const { node } = await startReplica();
  const eu = localNode({ id: 'eu', mesh: 'acme', clock, join: [node.address], flags: tlsFlags(await certify('eu')) });
  onTestFinished(async () => eu.stop());
  await eu.start();
  await secret.untilItHas('eu');
  clockAhead = 30 * DAY_MS;
  const storedVersion = async () => (await secret.state()).records.find(({ id }) => id === 'eu')?.version;
  await expect.poll(storedVersion, { ...PATIENTLY, interval: 1_000 }).toBeGreaterThan(Date.now() + 29 * DAY_MS);
  await Promise.all([node.stop(), eu.stop()]);
  const next = await startReplica();
  await expect.poll(() => next.node.member(eu.id)?.state, PATIENTLY).toBe('DEAD');
});
