import { createPrivateKey } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { millis, nodeId, unixMillis, type Version } from '../../../src/base/brands.ts';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import { writeSnapshot } from '../../../src/state/snapshot/snapshot.ts';
import type { Delta } from '../../../src/store/delta.ts';
import { MemberRecord } from '../../../src/store/record.ts';
import { ClientPool } from '../../../src/transport/grpc/client-pool.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { signRecord } from '../../../src/transport/signing/record-signature.ts';
import { encodeMetadata } from '../../../src/wire/metadata.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { type Issued, makeCa, makeNodeCertificate, parsed } from '../../helpers/platform/certificates.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';

const MESH = 'acme';
const FORGED = encodeMetadata({ apiEndpoint: 'https://evil.example.com', apiPort: 443, labels: { env: 'evil' } });

let ca: Issued;
let nodes: readonly MusterNode[] = [];

beforeAll(async () => {
  ca = await makeCa();
});

beforeEach(async () => {
  const first = await start('a');
  nodes = [first, ...(await Promise.all(['b', 'c'].map(async (id) => start(id, { first }))))];
  await showAll(3);
});

afterEach(async () => {
  await Promise.all(nodes.map(async (node) => node.stop()));
});

async function certificateOf(id: string): Promise<Issued> {
  return makeNodeCertificate(MESH, id, ca);
}

async function start(
  id: string,
  { first, dataDir }: { first?: MusterNode; dataDir?: string } = {},
): Promise<MusterNode> {
  const { cert, key } = await certificateOf(id);
  const node = localNode({
    id,
    mesh: MESH,
    join: first === undefined ? [] : [first.address],
    flags: {
      gossipInterval: '200ms',
      rpcTimeout: `${HANG_MS}ms`,
      gossipTlsCert: cert,
      gossipTlsKey: key,
      gossipTlsCa: ca.cert,
    },
    log: () => undefined,
    ...(dataDir === undefined ? {} : { dataDir }),
  });
  await node.start();
  return node;
}

async function showAll(count: number): Promise<void> {
  for (const node of nodes) {
    await eventually({
      what: `${node.id} shows ${count} HEALTHY members`,
      read: () => node.members().filter(({ state }) => state === 'HEALTHY').length,
      until: (seen) => seen === count,
    });
  }
}

/**
 * What the nodes show of each other and only the members may change. Their versions also change when they refute a
 * suspicion.
 */
function shown() {
  return nodes.map((node) =>
    node.members().map(({ id, address, left, metadata }) => ({ id, address, left, metadata })),
  );
}

/** A member with a valid certificate of its own, which sends records to all nodes. */
async function compromised() {
  const credentials = await certificateOf('liar');
  const tls = await openMeshTls({ id: 'liar', credentials, ca });
  const pool = new ClientPool(millis(HANG_MS), { tls });
  onTestFinished(() => {
    pool.close();
    tls.close();
  });
  const service = gossipService({ bytes: () => undefined, delta: () => undefined });
  return {
    /** Signs a record with the key of the compromised member. */
    sign: (record: MemberRecord): MemberRecord => {
      const signature = signRecord(MESH, record, createPrivateKey(credentials.key));
      return record.provenBy({ certificate: parsed(credentials).raw, signature });
    },
    /** A node answers after it has merged or dropped the records. */
    send: async (delta: Delta): Promise<void> => {
      const message = { source: nodeId('liar'), mesh: MESH, delta, digest: new Map(), pushOnly: true };
      for (const { address } of nodes) {
        expect(await pool.call(service.sendDiff, address, 'pooled', message)).toMatchObject({ ok: true });
      }
    },
    /** The record of a member with its proof, as any peer gets it. */
    recordOf: async (id: string): Promise<MemberRecord> => {
      const message = { source: nodeId('liar'), mesh: MESH, sentAt: unixMillis(0), digest: new Map() };
      const reply = await pool.call(service.sendHeartbeat, nodes[0]?.address ?? '', 'pooled', message);
      const record =
        reply.ok && reply.answer.ok ? reply.answer.value.message.delta.find((each) => each.id === id) : undefined;
      if (record?.proof === undefined) throw new Error(`no signed record of ${id}`);
      return record;
    },
  };
}

describe('signed records', () => {
  test('are shown as verified, and changes of their members reach all nodes', async () => {
    expect(nodes.flatMap((node) => node.members().map(({ verified }) => verified))).toEqual(Array(9).fill(true));
    nodes[1]?.setMetadata({ apiEndpoint: '', apiPort: 443, labels: { env: 'prod' } });
    await eventually({
      what: 'all nodes hold the same records again',
      read: () => new Set(shown().map((members) => JSON.stringify(members))).size,
      until: (different) => different === 1,
    });
  });

  test('of others can not be changed, taken over or invented by a compromised member', async () => {
    const liar = await compromised();
    const real = await liar.recordOf('b');
    const before = shown();
    const higher = { ...claimOf(real), version: (real.version + 1_234_567) as Version };
    for (const [claim, metadata] of [
      [{ ...higher, address: await closedAddress() }, real.metadata],
      [higher, FORGED],
      [claimOf(real), FORGED],
      [{ ...higher, state: 'DEAD', left: true }, real.metadata],
    ] as const) {
      const forged = new MemberRecord(real.id, claim, metadata, real.proof);
      await liar.send([forged]);
      await liar.send([liar.sign(forged)]);
    }
    await liar.send([liar.sign(new MemberRecord(nodeId('invented'), higher, FORGED))]);
    expect(shown()).toEqual(before);
    for (const node of nodes) expect(node.member(real.id)?.version).toBeLessThan(higher.version);
    await showAll(3);
  });

  test('of an old version change nothing when they are sent again', async () => {
    const liar = await compromised();
    const old = await liar.recordOf('b');
    nodes[1]?.setMetadata({ apiEndpoint: '', apiPort: 443, labels: { env: 'prod' } });
    await eventually({
      what: 'a new version of b at all nodes',
      read: () => nodes.every((node) => (node.member(old.id)?.version ?? 0) > old.version),
      until: (isNew) => isNew,
    });
    const before = shown();
    await liar.send([old]);
    expect(shown()).toEqual(before);
  });

  test('have the new certificate after a renewal', async () => {
    const before = nodes[0]?.member(nodeId('b'))?.version ?? 0;
    const renewed = await certificateOf('b');
    nodes[1]?.tls?.configure({ ...renewed, ca: ca.cert });
    await eventually({
      what: 'a new version of b at all nodes',
      read: () => nodes.every((node) => (node.member(nodeId('b'))?.version ?? 0) > before),
      until: (isNew) => isNew,
    });
    const { proof } = await (await compromised()).recordOf('b');
    expect(Buffer.from(proof?.certificate ?? []).equals(parsed(renewed).raw)).toBe(true);
  });

  test('are verified when they come from the snapshot', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'muster-'));
    onTestFinished(async () => rm(directory, { recursive: true }));
    const real = (await (await compromised()).recordOf('b')).died(unixMillis(Date.now()));
    const unsigned = new MemberRecord(nodeId('unsigned'), real, real.metadata);
    await writeSnapshot(directory, {
      mesh: MESH,
      nodeId: nodeId('d'),
      version: real.version,
      records: [real, unsigned],
    });
    const restarted = await start('d', { dataDir: directory });
    onTestFinished(async () => restarted.stop());
    expect(restarted.members().map(({ id, state }) => [id, state])).toEqual([
      ['b', 'DEAD'],
      ['d', 'HEALTHY'],
    ]);
  });
});

function claimOf({ version, state, left, address }: MemberRecord) {
  return { version, state, left, address };
}
