import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { REVOCATION, type Revocation, revocationContent } from '../../../src/directives/revocation.ts';
import { DirectiveSet } from '../../../src/store/directive-set.ts';
import { startNode, type TestNode, untilAllList } from '../../helpers/directives/directive-nodes.ts';
import { PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { makeCa } from '../../helpers/platform/certificates.ts';

const author = new PolicyAuthor();
const keys = [author];

async function publish({ node }: TestNode, id: string, revocation: Revocation): Promise<void> {
  const directive = author.sign(id, { kind: REVOCATION, content: revocationContent(revocation) });
  expect(await node.addDirectives([directive])).toEqual(['added']);
}

function idsAt({ node }: TestNode): string {
  return node
    .members()
    .map(({ id }) => id)
    .join();
}

async function untilListing(nodes: readonly TestNode[], ids: string): Promise<void> {
  await eventually({
    what: `all list ${ids}`,
    read: () => nodes.map(idsAt),
    until: (lists) => lists.every((list) => list === ids),
  });
}

async function untilRefusing({ logged }: TestNode, code = 'MESSAGE_REFUSED'): Promise<void> {
  await eventually({
    what: `it logs ${code} for a revoked certificate`,
    read: () => logged(code),
    until: (lines) => lines.some((line) => line['reason'] === 'certificate_revoked'),
  });
}

async function untilWarning({ node }: TestNode, warning: RegExp): Promise<void> {
  await eventually({ what: 'it warns', read: () => node.warnings(), until: (all) => warning.test(all.join()) });
}

it('revocation: a cluster cannot rejoin, also after a restart from the snapshot and through a member invited later', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'muster-revoked-'));
  onTestFinished(async () => rm(dataDir, { recursive: true, force: true }));
  const ca = await makeCa();
  const first = await startNode('eu', { keys, ca, dataDir });
  // A thief does not obey the policy key.
  const thief = await startNode('stolen', { keys: [], ca, join: first.node.address });
  await untilAllList([first, thief], 2);
  await publish(first, 'stolen', { revoked: true });
  expect(idsAt(first)).toBe('eu');
  await untilRefusing(first);
  await untilWarning(
    thief,
    /refuses the certificate of this node, because it is revoked, or was removed: .*--undo stolen/,
  );
  expect([thief.node.tls?.revocationNotices.isRevoked, first.node.tls?.revocationNotices.isRevoked]).toEqual([
    true,
    false,
  ]);

  await first.node.stop();
  const eu = await startNode('eu', { keys, ca, dataDir });
  thief.node.join([{ target: eu.node.address, origin: 'configured' }]);
  await untilRefusing(eu);
  expect(idsAt(eu)).toBe('eu');

  const late = await startNode('late', { keys, ca, join: thief.node.address });
  await eventually({ what: 'late takes it in', read: () => idsAt(late), until: (ids) => ids.includes('stolen') });
  late.node.join([{ target: eu.node.address, origin: 'configured' }]);
  await untilListing([eu, late], 'eu,late');
  await untilRefusing(late);
  expect([idsAt(eu), idsAt(late)]).toEqual(['eu,late', 'eu,late']);
});

it('revocation: the link of an outbound member closes, and the member says that it is revoked', async () => {
  const ca = await makeCa();
  const eu = await startNode('eu', { keys, ca });
  const store = await startNode('store', { keys, ca, outbound: true, join: eu.node.address });
  await eventually({ what: 'a link', read: () => store.node.status().linkedRelays, until: (ids) => ids?.length === 1 });
  await publish(store, 'store', { revoked: true });
  expect(store.logged('CLUSTER_REVOKED')).toHaveLength(1);
  await untilWarning(store, /no link to a relay.*The certificate of this cluster is revoked/);
  await untilRefusing(eu);
  expect(idsAt(eu)).toBe('eu');
});

it.each([false, true])(
  'revocation: a node knows it from its peers until they accept it again; outbound: %s',
  async (outbound) => {
    const ca = await makeCa();
    const eu = await startNode('eu', { keys, ca });
    await publish(eu, 'store', { revoked: true });
    const { node } = await startNode('store', { keys: [], ca, ...(outbound && { outbound }), join: eu.node.address });
    await eventually({ what: 'it knows', read: () => node.tls?.revocationNotices.isRevoked, until: Boolean });
    await publish(eu, 'store', { revoked: false, from: 0 });
    await eventually({
      what: 'it is accepted',
      read: () => node.tls?.revocationNotices.isRevoked,
      until: (isRevoked) => !isRevoked,
    });
  },
);

it('revocation: a node that gets only the readmission drops the record with the old certificate, and refuses it from others', async () => {
  const ca = await makeCa();
  const eu = await startNode('eu', { keys, ca });
  const disobedient = await startNode('other', { keys: [], ca, join: eu.node.address });
  const thief = await startNode('stolen', { keys: [], ca, join: eu.node.address });
  await untilAllList([eu, disobedient, thief], 3);
  await publish(eu, 'other', { revoked: false, from: 0 });
  await publish(eu, 'stolen', { revoked: false, from: Date.now() + 1_000 });
  expect(idsAt(eu)).toBe('eu,other');
  thief.node.setMetadata({ ...thief.node.driver.metadata.current, labels: { changed: 'yes' } });
  await untilRefusing(eu, 'RECORD_REFUSED');
  expect(idsAt(eu)).toBe('eu,other');
});

it('directives: a node warns when it holds 8,000 of its 10,000', async () => {
  const { node } = await startNode('eu', { keys });
  const size = vi.spyOn(DirectiveSet.prototype, 'size', 'get');
  onTestFinished(() => size.mockRestore());
  const warnings = [7_999, 8_000].map((count) => size.mockReturnValue(count) && node.warnings());
  expect(warnings).toEqual([[], [expect.stringContaining('8000 of at most 10000 signed entries')]]);
});
