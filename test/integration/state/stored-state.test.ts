import { X509Certificate } from 'node:crypto';
import { chmod, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { nodeId, unixMillis, type Version } from '../../../src/base/brands.ts';
import { DAY_MS } from '../../../src/base/duration.ts';
import { REVOCATION, revocationContent } from '../../../src/directives/revocation.ts';
import { type Clock, systemClock } from '../../../src/driver/clock.ts';
import { keepCertificate } from '../../../src/state/renewed-certificate/kept.ts';
import { replaceSnapshot } from '../../../src/state/snapshot/replace-snapshot.ts';
import { writeSnapshot } from '../../../src/state/snapshot/snapshot.ts';
import type { Directive } from '../../../src/store/directive.ts';
import { namesAt, startNode, type TestNode, untilAllList } from '../../helpers/directives/directive-nodes.ts';
import { MESH, PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { asOrdinaryUser } from '../../helpers/general/ordinary-user.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { makeCa } from '../../helpers/platform/certificates.ts';

const author = new PolicyAuthor();
const keys = [author];
const EMPTY = { mesh: MESH, nodeId: nodeId('eu'), version: 1 as Version, records: [] };
const PATIENTLY = { timeout: HANG_MS };

async function newFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-stored-'));
  onTestFinished(async () => {
    await chmod(folder, 0o700);
    await rm(folder, { recursive: true });
  });
  return folder;
}

const revocationOf = (id: string) =>
  author.sign(id, { kind: REVOCATION, content: revocationContent({ revoked: true }) });

const shifted =
  (shift: { days: number }): Clock =>
  () => ({ ...systemClock(), wall: unixMillis(Date.now() + shift.days * DAY_MS) });
const listedAt = ({ node }: TestNode): readonly string[] => node.members().map(({ id }) => id);

async function storedIn(dataDir: string): Promise<readonly string[]> {
  const { records } = JSON.parse(await readFile(join(dataDir, 'snapshot.json'), 'utf8')) as {
    records: { id: string }[];
  };
  return records.map(({ id }) => id).toSorted();
}

/** Returns the folder of `eu`, which remembers a live member, one that has left and one that was forgotten. */
async function stoppedMesh(): Promise<string> {
  const dataDir = await newFolder();
  const eu = await startNode('eu', { keys, dataDir });
  const start = async (id: string) => startNode(id, { keys, join: eu.node.address });
  const [live, left, gone] = [await start('live'), await start('left'), await start('gone')];
  await untilAllList([eu, live, left, gone], 4);
  await Promise.all([left.node.leave(), gone.node.leave(true)]);
  await untilAllList([eu], 2);
  await Promise.all([eu, live, left, gone].map(async ({ node }) => node.stop()));
  return dataDir;
}

/** Waits until the core has listed or dropped the members of its snapshot. */
async function untilRecalled({ node }: TestNode): Promise<void> {
  await expect.poll(() => node.status().isolated || !node.status().incomplete, PATIENTLY).toBe(true);
}

describe('a start with a wrong clock', () => {
  test.each([9, 400, -3, -400])('erases no stored member: %i days', async (days) => {
    const dataDir = await stoppedMesh();
    const wrong = await startNode('eu', { keys, dataDir, clock: shifted({ days }) });
    await untilRecalled(wrong);
    await wrong.node.stop();
    expect(await storedIn(dataDir)).toEqual(['gone', 'left', 'live']);
    const right = await startNode('eu', { keys, dataDir });
    await expect.poll(() => listedAt(right), PATIENTLY).toEqual(['eu', 'left', 'live']);
  });

  test.each([9, -3])('lists the stored members once a peer confirms the corrected clock: %i days', async (days) => {
    const shift = { days };
    const eu = await startNode('eu', { keys, dataDir: await stoppedMesh(), clock: shifted(shift) });
    await untilRecalled(eu);
    shift.days = 0;
    await startNode('us', { keys, join: eu.node.address });
    await expect.poll(() => listedAt(eu), PATIENTLY).toEqual(['eu', 'left', 'live', 'us']);
  });

  test('is not confirmed by a peer whose clock differs', async () => {
    const dataDir = await stoppedMesh();
    const eu = await startNode('eu', { keys, dataDir, clock: shifted({ days: 9 }) });
    await startNode('us', { keys, join: eu.node.address });
    await expect.poll(() => eu.node.member(nodeId('us'))?.state, PATIENTLY).toBe('HEALTHY');
    await untilRecalled(eu);
    await eu.node.stop();
    expect(await storedIn(dataDir)).toEqual(['gone', 'left', 'live', 'us']);
  });

  test('keeps no member that is revoked meanwhile', async () => {
    const dataDir = await stoppedMesh();
    const eu = await startNode('eu', { keys, dataDir, clock: shifted({ days: 9 }) });
    await eu.node.addDirectives([revocationOf('live')]);
    expect(await storedIn(dataDir)).toEqual(['gone', 'left']);
  });

  test('lets old members expire if a peer has the same time', async () => {
    const [dataDir, clock] = [await stoppedMesh(), shifted({ days: 9 })];
    const eu = await startNode('eu', { keys, dataDir, clock });
    await untilAllList([eu, await startNode('us', { keys, clock, join: eu.node.address })], 2);
    await expect.poll(async () => storedIn(dataDir), PATIENTLY).toEqual(['gone', 'us']);
  });
});

async function namesIn(dataDir: string): Promise<readonly string[]> {
  const { directives = [] } = JSON.parse(await readFile(join(dataDir, 'snapshot.json'), 'utf8'));
  return (directives as Directive[]).map(({ name }) => name).toSorted();
}

describe('two nodes with one data folder', () => {
  test('a write keeps what the other has stored, and the writer obeys it', async () => {
    const dataDir = await newFolder();
    const [one, other] = [await startNode('eu', { keys, dataDir }), await startNode('eu', { keys, dataDir })];
    await one.node.addDirectives([revocationOf('us')]);
    await one.node.stop();
    await other.node.addDirectives([revocationOf('ap')]);
    expect([await namesIn(dataDir), namesAt(other)]).toEqual([
      ['ap', 'us'],
      ['ap', 'us'],
    ]);
  });

  test('the write at the stop keeps the newest directive of a name, and none that is forged or untrusted', async () => {
    const dataDir = await newFolder();
    const { node } = await startNode('eu', { keys, dataDir });
    await node.addDirectives([author.sign('older', { version: 1 }), author.sign('newer', { version: 2 })]);
    await node.storage.writeFile();
    const directives = [
      author.sign('older', { version: 2 }),
      author.sign('newer', { version: 1 }),
      { ...author.sign('signed'), name: 'forged' },
      { ...author.sign('newer'), version: 3 },
      author.sign('other-mesh', {}, 'other'),
      new PolicyAuthor().sign('untrusted'),
    ];
    await writeSnapshot(dataDir, { ...EMPTY, directives });
    await node.stop();
    expect(await namesIn(dataDir)).toEqual(['newer', 'older']);
    const restarted = await startNode('eu', { keys, dataDir });
    expect([...restarted.node.directives.current.values()].map(({ version }) => version)).toEqual([2, 2]);
  });

  test('a write starts over if the other has written since the file was read', async () => {
    const dataDir = await newFolder();
    const pending = [author.sign('meanwhile')];
    await replaceSnapshot(dataDir, async (stored) => {
      if (pending.length > 0) await writeSnapshot(dataDir, { ...EMPTY, directives: pending.splice(0) });
      return { ...EMPTY, directives: [...stored, author.sign('own')] };
    });
    expect([await namesIn(dataDir), await readdir(dataDir)]).toEqual([['meanwhile', 'own'], ['snapshot.json']]);
  });

  test('a file that cannot be read is not replaced', async () => {
    const { dataDir } = await withUnreadableSnapshot(0o777);
    await expect(asOrdinaryUser(async () => replaceSnapshot(dataDir, () => EMPTY))).rejects.toThrow('EACCES');
  });
});

/** Returns a folder with a snapshot that has a revocation, and that no ordinary user can read. */
async function withUnreadableSnapshot(folderMode: number) {
  const dataDir = await newFolder();
  const file = join(dataDir, 'snapshot.json');
  const { node } = await startNode('eu', { keys, dataDir });
  await node.addDirectives([revocationOf('us')]);
  await node.stop();
  const content = await readFile(file, 'utf8');
  await chmod(file, 0);
  await chmod(dataDir, folderMode);
  return { dataDir, file, content };
}

describe('a file that the agent may not read', () => {
  test('snapshot: it is set aside, with a warning until it is gone', async () => {
    const { dataDir, content } = await withUnreadableSnapshot(0o777);
    const { node } = await asOrdinaryUser(async () => startNode('eu', { keys, dataDir }));
    await node.stop();
    const aside = join(dataDir, (await readdir(dataDir)).find((name) => name.includes('.damaged-')) ?? 'none');
    await chmod(aside, 0o600);
    expect(await readFile(aside, 'utf8')).toBe(content);
    expect(node.warnings()).toEqual([expect.stringContaining(`could not read ${aside}: EACCES`)]);
    await rm(aside);
    expect(node.warnings()).toEqual([]);
  });

  test('snapshot: if it cannot be renamed either, it is there for the start after the repair', async () => {
    const { dataDir, file } = await withUnreadableSnapshot(0o555);
    const { node } = await asOrdinaryUser(async () => startNode('eu', { keys, dataDir }));
    expect(node.warnings()).toContainEqual(expect.stringContaining(`could not read ${file}: EACCES`));
    await chmod(dataDir, 0o700);
    await chmod(file, 0o600);
    await node.stop();
    expect(namesAt(await startNode('eu', { keys, dataDir }))).toEqual(['us']);
  });

  test('renewed certificate: it is set aside', async () => {
    const dataDir = await newFolder();
    await chmod(dataDir, 0o777);
    await writeFile(join(dataDir, 'extension.crt'), 'a later one', { mode: 0 });
    const certificate = new X509Certificate((await makeCa()).cert);
    await asOrdinaryUser(async () => keepCertificate(dataDir, certificate));
    expect((await readdir(dataDir)).toSorted()).toEqual(['extension.crt', expect.stringContaining('.crt.damaged-')]);
  });
});
