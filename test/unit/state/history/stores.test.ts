import { chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { pino } from 'pino';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WatchMemory } from '../../../../src/memberlist/services/urls/watch-memory.ts';
import { HistoryKeeper } from '../../../../src/state/history/keeper.ts';
import { decodeHistory } from '../../../../src/state/history/stored-history.ts';
import { storeInFolder } from '../../../../src/state/history/stores.ts';
import { asOrdinaryUser } from '../../../helpers/general/ordinary-user.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import { historyOf } from '../../http/outage-history.ts';

const FILE = 'history.json.gz';

/** Lets a keeper sync twice with a folder, and returns what it has logged and left there. */
async function afterTwoSyncs(prepare: (path: string) => Promise<unknown>) {
  const folder = await mkdtemp(join(tmpdir(), 'muster-history-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const path = join(folder, FILE);
  await prepare(path);
  const log: { code: string; problem: string }[] = [];
  const logger = pino({}, { write: (line) => void log.push(JSON.parse(line)) });
  const history = historyOf([['eu', 60_000]]);
  const keeper = new HistoryKeeper({
    history,
    memory: new WatchMemory(),
    store: storeInFolder(folder),
    mesh: 'shop',
    trust: () => [],
    mayWrite: () => true,
    logger,
  });
  await chmod(folder, 0o777);
  for (let count = 0; count < 2; count += 1) await asOrdinaryUser(async () => keeper.close(HANG_MS));
  const others = (await readdir(folder)).filter((name) => name !== FILE);
  for (const name of others) await chmod(join(folder, name), 0o600);
  const kind = await readFile(path).then(
    async (bytes) => (await decodeHistory(bytes, 'shop')).kind,
    () => 'unreadable',
  );
  return { log, kind, setAside: await Promise.all(others.map(async (name) => readFile(join(folder, name)))), path };
}

describe('the file of the history', () => {
  it('is written without a warning if it is missing', async () => {
    expect(await afterTwoSyncs(async () => undefined)).toMatchObject({ log: [], kind: 'found', setAside: [] });
  });

  it.each([
    ['"trial"', gzipSync(JSON.stringify({ format: 1, mesh: 'trial', since: 1, until: 2, members: [] }))],
    ['not gzip', Buffer.from('cut short')],
    ['too large', Buffer.alloc((1 << 20) + 1)],
  ])('is set aside with one warning that says %s, and begun anew', async (words, content) => {
    const { log, kind, setAside } = await afterTwoSyncs(async (path) => writeFile(path, content));
    expect(log).toMatchObject([{ code: 'HISTORY_LOST', problem: expect.stringContaining(words) }]);
    expect([kind, setAside.map((bytes) => bytes.equals(content))]).toEqual(['found', [true]]);
  });

  it('is set aside if the agent may not read it', async () => {
    const { kind, setAside } = await afterTwoSyncs(async (path) => writeFile(path, 'of root', { mode: 0 }));
    expect([kind, setAside.map(String)]).toEqual(['found', ['of root']]);
  });

  it('stays if a later release has written it, with one warning that names the remedy', async () => {
    const { log, kind, path } = await afterTwoSyncs(async (file) => writeFile(file, gzipSync('{"format":2}')));
    expect(log).toMatchObject([{ code: 'HISTORY_NOT_STORED', problem: expect.stringContaining(`delete ${path}`) }]);
    expect(kind).toBe('later-format');
  });

  it('does not count as empty if it cannot be read', async () => {
    const { log, kind } = await afterTwoSyncs(async (path) => mkdir(path));
    expect(log).toMatchObject([{ code: 'HISTORY_NOT_STORED', problem: expect.stringContaining('read') }]);
    expect(kind).toBe('unreadable');
  });
});
