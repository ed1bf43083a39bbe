// @module-tag alone
import { expect, onTestFinished, test } from 'vitest';
import { keepBusy, lastCores } from '../../helpers/general/cores.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { localNode } from '../../helpers/node/local-node.ts';

const NODES = 50;
const DEADLINE_MS = 8 * HANG_MS;

test('50 nodes with all addresses, including their own, as bootstrap addresses form a mesh on a busy machine', async () => {
  const busy = Array.from({ length: 3 }, () => keepBusy(lastCores(2), DEADLINE_MS));
  onTestFinished(() => busy.forEach((child) => child.kill('SIGKILL')));
  const addresses = (await reservePorts(NODES)).map((port) => `127.0.0.1:${port}`);
  const nodes = addresses.map((bind, index) => localNode({ id: `node-${index}`, bind, join: addresses }));
  onTestFinished(async () => {
    await Promise.all(nodes.map(async (node) => node.stop()));
  });
  const startedAt = performance.now();
  await Promise.all(nodes.map(async (node) => node.start()));
  await eventually({
    what: 'every node shows fifty HEALTHY',
    deadlineMs: DEADLINE_MS,
    read: () => nodes.map((node) => node.members().filter(({ state }) => state === 'HEALTHY').length),
    until: (healthy) => healthy.every((count) => count === NODES),
  });
  measured('fifty nodes know each other', performance.now() - startedAt);
  for (const node of nodes) expect(node.status()).toMatchObject({ isolated: false, duplicateIds: [] });
});
