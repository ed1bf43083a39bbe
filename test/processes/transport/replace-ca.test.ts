import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { type Issued, makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';

const MESH = 'acme';
const IDS = Array.from({ length: 10 }, (_, index) => `c${index}`);
/** Between two agents that get their new files. */
const PAUSE_MS = 300;

let nodes: readonly MusterNode[] = [];

afterEach(async () => {
  await Promise.all(nodes.map(async (node) => node.stop()));
});

async function filesOf(id: string, issuer: Issued, ...authorities: readonly Issued[]) {
  const { cert, key } = await makeNodeCertificate(MESH, id, issuer);
  return { cert, key, ca: authorities.map((authority) => authority.cert).join('') };
}

test('the CA of ten nodes is replaced, and no node is suspected or loses its proof', async () => {
  const [old, renewed] = [await makeCa(), await makeCa()];
  const log: string[] = [];
  const start = async (id: string, join: readonly string[]): Promise<MusterNode> => {
    const { cert, key, ca } = await filesOf(id, old, old);
    const flags = { gossipTlsCert: cert, gossipTlsKey: key, gossipTlsCa: ca };
    const node = localNode({ id, mesh: MESH, join, flags, log: (line) => log.push(line) });
    await node.start();
    return node;
  };
  const first = await start('c0', []);
  nodes = [first, ...(await Promise.all(IDS.slice(1).map(async (id) => start(id, [first.address]))))];
  const areWhole = async (what: string): Promise<void> => {
    await eventually({
      what,
      read: () =>
        nodes.flatMap((node) => node.members()).filter(({ state, verified }) => state === 'HEALTHY' && verified).length,
      until: (count) => count === IDS.length ** 2,
    });
    await eventually({
      what: 'all nodes hold the same records',
      read: () => new Set(nodes.flatMap((node) => node.members()).map(({ id, version }) => `${id} ${version}`)).size,
      until: (records) => records === IDS.length,
    });
  };
  await areWhole('the mesh has formed');

  for (const step of [
    { issuer: old, authorities: [old, renewed] },
    { issuer: renewed, authorities: [old, renewed] },
    { issuer: renewed, authorities: [renewed] },
  ]) {
    for (const node of nodes) {
      node.tls?.configure(await filesOf(node.id, step.issuer, ...step.authorities));
      await delay(PAUSE_MS);
    }
    await areWhole('all nodes are HEALTHY and verified');
  }
  // Longer than it takes to suspect a member.
  await delay(7_000);
  await areWhole('all nodes are still HEALTHY and verified');
  const codes = log.map((line) => JSON.parse(line) as { readonly code?: string; readonly to?: string });
  expect(codes.filter(({ code, to }) => code === 'ACCUSED' || (code === 'MEMBER_CHANGED' && to !== 'HEALTHY'))).toEqual(
    [],
  );
  expect(codes.filter(({ code }) => code === 'RECORD_REFUSED' || code === 'PROOF_CHANGED')).toEqual([]);
});
