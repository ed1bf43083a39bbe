/** Whole nodes in this process, with real TLS on loopback and real time. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, type TestContext, test } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import { memberFigures } from '../../../src/node/diagnostics/member-figures.ts';
import type { FlagValues } from '../../../src/platform/config/layer.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { judgedPortOf } from '../../helpers/memberlist/judged-port.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { type Issued, makeCa } from '../../helpers/platform/certificates.ts';
import { certificateOf, MESH, sourcesOf } from '../../helpers/transport/linked-nodes.ts';

let ca: Issued;

beforeAll(async () => {
  ca = await makeCa();
});

async function start({ onTestFinished, onTestFailed }: TestContext, id: string, flags: FlagValues = {}) {
  const { cert, key } = await certificateOf(id, ca);
  const log: Record<string, unknown>[] = [];
  const metrics = createMetrics({ version: 'test', process: false });
  const node = localNode({
    id,
    mesh: MESH,
    metrics,
    flags: { gossipTlsCert: cert, gossipTlsKey: key, gossipTlsCa: ca.cert, ...flags },
    log: (line) => log.push(JSON.parse(line) as Record<string, unknown>),
  });
  onTestFailed(() => void process.stderr.write(`${id}: ${log.map((line) => JSON.stringify(line)).join('\n')}\n`));
  onTestFinished(async () => node.stop());
  const port = judgedPortOf(node);
  await node.start(() => port.members().map(memberFigures));
  const logged = (code: string) => log.filter((line) => line['code'] === code);
  const read = async () =>
    (await metrics.scrape()).split('\n').filter((line) => /^muster_(?:relay|linked|outbound)/.test(line));
  /** Waits for lines of `/metrics`. */
  const shows = async (...lines: readonly string[]): Promise<void> => {
    await eventually({
      what: `${id} shows ${lines.join()}`,
      read,
      until: (all) => lines.every((line) => all.includes(line)),
    });
  };
  const warns = async (text: string): Promise<void> => {
    const until = (all: readonly string[]) => all.some((warning) => warning.includes(text));
    await eventually({ what: `${id} warns: ${text}`, read: () => node.warnings(), until });
  };
  return { node, log, logged, metrics, shows, warns };
}

describe.concurrent('outbound node', () => {
  test('opens no port, links to two relays, and stays quiet, also through renewals', async (context) => {
    const { expect } = context;
    const hub = await start(context, 'hub');
    const hub2 = await start(context, 'hub2', { join: [hub.node.address] });
    const direct = await start(context, 'direct', { join: [hub.node.address], noRelay: true });
    // The bind address is taken, and ignored.
    const edge = await start(context, 'edge', {
      outbound: true,
      join: [hub.node.address],
      gossipBind: hub.node.address,
    });
    const all = [hub, hub2, direct, edge];
    expect(edge.node.address).toBe('edge.outbound.invalid:7946');
    await edge.shows('muster_relay_links 2');
    for (const relay of [hub, hub2]) await relay.shows('muster_linked_members 1');
    for (const each of all) {
      await each.shows(
        'muster_relays_available 2',
        'muster_outbound_members{relays="2"} 1',
        'muster_outbound_member_relays{member="edge"} 2',
      );
    }
    expect(await direct.metrics.scrape()).not.toMatch(/^muster_(?:relay_links|linked_members) /m);
    // It is never connected to the outbound member, and takes the date from its record.
    expect(await direct.metrics.scrape()).toMatch(
      /^muster_peer_certificate_expiry_timestamp_seconds{member="edge"} \d{10}$/m,
    );

    for (const { node } of [edge, hub]) node.tls?.configure(sourcesOf(await certificateOf(node.id, ca, 60_000), ca));
    // Longer than a link may be silent, and than a renewal takes.
    const cycles = async () =>
      Number(/^muster_handshakes_total{side="server",result="ok"} (\d+)/m.exec(await edge.metrics.scrape())?.[1]);
    const before = await cycles();
    await eventually({ what: 'the relays call for 12 s', read: cycles, until: (count) => count >= before + 14 });
    for (const { node, log, logged } of all) {
      expect(node.members().map(({ state }) => state)).toEqual(Array(4).fill('HEALTHY'));
      expect([node.warnings(), logged('LINK_LOST'), logged('LINK_FAILED'), logged('MESSAGE_REFUSED')]).toEqual([
        [],
        [],
        [],
        [],
      ]);
      expect(log.filter(({ to }) => to === 'SUSPECTED_DEAD')).toEqual([]);
    }

    await hub2.node.stop();
    await edge.shows('muster_relay_links 1', 'muster_relays_available 2');
    expect(edge.logged('LINK_LOST')).toMatchObject([{ level: 'warn', peer: 'hub2', cause: expect.any(String) }]);
  });

  test('says why it has no link, and finds its relay again after restarts of both from their snapshots', async (context) => {
    const { expect } = context;
    const folder = await mkdtemp(join(tmpdir(), 'muster-links-'));
    context.onTestFinished(async () => rm(folder, { recursive: true, force: true }));
    const address = await closedAddress();
    const hubFlags = { gossipBind: address, dataDir: join(folder, 'hub') };
    const edgeFlags = { outbound: true, join: [address], dataDir: join(folder, 'edge') };
    const edge = await start(context, 'edge', edgeFlags);
    await edge.warns('no link to a relay: it has not reached any member yet');
    const hub = await start(context, 'hub', hubFlags);
    await hub.shows('muster_outbound_members{relays="1"} 1');
    await hub.node.stop();
    await edge.warns('the last one, to "hub", failed');
    await edge.node.stop();
    expect(await readFile(join(folder, 'hub', 'snapshot.json'), 'utf8')).toContain('edge.outbound.invalid');

    const [hubAgain, edgeAgain] = [await start(context, 'hub', hubFlags), await start(context, 'edge', edgeFlags)];
    await edgeAgain.shows('muster_relay_links 1');
    await hubAgain.shows('muster_linked_members 1');
    expect([hubAgain.logged('JOIN_FAILED'), edgeAgain.node.warnings()]).toEqual([[], []]);

    await edgeAgain.node.stop();
    await eventually({
      what: 'the relay has the cause',
      read: () => hubAgain.node.peers.lastErrorOf(hubAgain.node.member(nodeId('edge'))),
      until: (error) => error?.startsWith('its link has ended') === true,
    });
  });

  test('warns of a --relay that is unknown or does not relay', async (context) => {
    const direct = await start(context, 'direct', { noRelay: true });
    const edge = await start(context, 'edge', {
      outbound: true,
      join: [direct.node.address],
      relay: ['direct', 'typo'],
    });
    await edge.warns('--relay names "typo", which is not in the memberlist');
    await edge.warns('--relay names "direct", which does not relay');
    context.expect(edge.node.warnings()).toHaveLength(3);
  });
});
