import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { nodeId, unixMillis, type Version } from '../../../src/base/brands.ts';
import { systemClock } from '../../../src/driver/clock.ts';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import type { FlagValues } from '../../../src/platform/config/layer.ts';
import { writeSnapshot } from '../../../src/state/snapshot/snapshot.ts';
import { validMetadataOf } from '../../../src/wire/metadata.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { type Issued, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { MESH, sourcesOf } from '../../helpers/transport/linked-nodes.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

let ca: Issued;

beforeAll(async () => {
  ca = await makeCa();
});

async function certificateFor(id: string, leftMs: number, ageMs = 60 * MINUTE_MS): Promise<Issued> {
  const names = [{ type: 6 as const, value: `spiffe://${MESH}/node/${id}` }];
  return makeCertificate({ issuer: ca, names, from: new Date(Date.now() - ageMs), to: new Date(Date.now() + leftMs) });
}

/** @param leftMs how long its certificate is still valid */
async function start(id: string, leftMs: number, flags: FlagValues = {}) {
  const { cert, key } = await certificateFor(id, leftMs);
  const tls = { gossipTlsCert: cert, gossipTlsKey: key, gossipTlsCa: ca.cert };
  const clock = { aheadMs: 0 };
  const lines: string[] = [];
  const node = localNode({
    id,
    log: (line) => lines.push(line),
    mesh: MESH,
    clock: () => ({ ...systemClock(), wall: unixMillis(Date.now() + clock.aheadMs) }),
    flags: { gossipInterval: '200ms', rpcTimeout: `${HANG_MS}ms`, ...tls, ...flags },
  });
  onTestFinished(async () => node.stop());
  await node.start();
  return { node, clock, lines };
}

function relabel(node: MusterNode, step: string): void {
  node.setMetadata({ ...node.driver.metadata.current, labels: { step } });
}

async function shows(observer: MusterNode, { id }: MusterNode, step: string): Promise<void> {
  await eventually({
    what: `${observer.id} shows ${id} as HEALTHY with the label ${step}`,
    read: () => observer.member(id),
    until: (member) => member?.state === 'HEALTHY' && validMetadataOf(member.metadata)?.labels['step'] === step,
  });
}

describe('an agent whose clock jumps past the end of its certificate', () => {
  test.each([
    { kind: 'reachable', leftMs: DAY_MS, aheadMs: 400 * DAY_MS },
    { kind: 'outbound', leftMs: DAY_MS, aheadMs: 400 * DAY_MS },
    // Peers would accept a version that is so little ahead, and never report it as too far ahead.
    { kind: 'reachable', leftMs: 20 * MINUTE_MS, aheadMs: 30 * MINUTE_MS },
  ])('returns by itself when the clock is corrected: $kind, $aheadMs ms ahead', async ({ kind, leftMs, aheadMs }) => {
    const { node: hq } = await start('hq', leftMs);
    const outbound = kind === 'outbound' ? { outbound: true, gossipBind: undefined } : {};
    const { node, clock, lines } = await start('store', leftMs, { join: [hq.address], ...outbound });
    relabel(node, 'before');
    await shows(hq, node, 'before');

    clock.aheadMs = aheadMs;
    relabel(node, 'during');
    expect(node.warnings()).toContainEqual(expect.stringContaining('the clock of this host is ahead'));
    // A node whose cycles start late suspects nobody, so the state of hq would not show the refusal on a busy machine.
    await eventually({
      what: 'the store refuses the certificate of hq, which has expired by its clock',
      read: () => lines.join(''),
      until: (log) => log.includes('certificate_expired'),
    });
    clock.aheadMs = 0;
    await shows(hq, node, 'during');
    relabel(node, 'after');
    relabel(hq, 'after');
    await shows(hq, node, 'after');
    await shows(node, hq, 'after');
  });

  test('is accepted after a restart, although its snapshot has a version from that time', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'muster-clock-'));
    onTestFinished(async () => rm(dataDir, { recursive: true }));
    const version = (Date.now() + 30 * MINUTE_MS) as Version;
    await writeSnapshot(dataDir, { mesh: MESH, nodeId: nodeId('store'), version, records: [] });
    const { node: hq } = await start('hq', DAY_MS);
    const { node } = await start('store', 20 * MINUTE_MS, { join: [hq.address], dataDir });
    relabel(node, 'restarted');
    await shows(hq, node, 'restarted');
  });

  test('goes by the validity of a new certificate as soon as it uses one', async () => {
    const { node, clock } = await start('store', 20 * MINUTE_MS);
    clock.aheadMs = 30 * MINUTE_MS;
    node.tls?.configure(sourcesOf(await certificateFor('store', DAY_MS, -25 * MINUTE_MS), ca));
    await eventually({
      what: 'a version within the new certificate',
      read: () => node.member(node.id)?.version ?? 0,
      until: (version) => version > Date.now() + 25 * MINUTE_MS,
    });
  });
});
