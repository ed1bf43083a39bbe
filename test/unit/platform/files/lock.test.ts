import { mkdtemp, readdir, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ok } from '../../../../src/base/result.ts';
import { whenFree } from '../../../../src/platform/files/in-use.ts';
import { whileLocked } from '../../../../src/platform/files/lock.ts';
import { eventually } from '../../../helpers/general/eventually.ts';
import { runTimersFor } from '../../../helpers/general/fake-time.ts';

let [folder, path, lock] = ['', '', ''];
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-lock-'));
  [path, lock] = [join(folder, 'config'), join(folder, 'config.lock')];
});
afterEach(async () => {
  vi.useRealTimers();
  await rm(folder, { recursive: true });
});

async function leave(file: string, secondsAgo: number): Promise<void> {
  await writeFile(file, '', { flag: 'a' });
  const time = new Date(Date.now() - secondsAgo * 1_000);
  await utimes(file, time, time);
}

describe('the lock of a file', () => {
  it('is not taken while another program holds it', async () => {
    await leave(lock, 0);
    expect(await whileLocked(path, async () => ok(1), 0)).toEqual({
      ok: false,
      error: `${path} is being changed by another program; if none runs, remove ${lock}`,
    });
    expect(await readdir(folder)).toEqual(['config.lock']);
  });

  it.each([16, -3_600])('is stale at an age of %d s, and then goes to one waiter at a time', async (age) => {
    await leave(lock, age);
    let holders = 0;
    const hold = async () => {
      holders += 1;
      await readdir(folder);
      return ok(holders--);
    };
    const results = await Promise.all([1, 2, 3, 4].map(async () => whileLocked(path, hold)));
    expect(results).toEqual([ok(1), ok(1), ok(1), ok(1)]);
    expect(await readdir(folder)).toEqual([]);
  });

  it('is taken after a process was killed while it removed a stale one', async () => {
    await Promise.all([leave(lock, 60), leave(`${lock}.lock`, 30)]);
    expect(await whileLocked(path, async () => ok(1), 0)).toEqual(ok(1));
  });

  it('does not become stale while its holder runs', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    await whileLocked(path, async () => {
      await leave(lock, 3_600);
      vi.advanceTimersByTime(1_000);
      const read = async () => Date.now() - (await stat(lock)).mtimeMs;
      await eventually({ what: 'the lock is renewed', read, until: (age) => age < 60_000 });
      return ok(undefined);
    });
  });

  it('is not removed by a holder that has lost it', async () => {
    await whileLocked(path, async () => ok(await rm(lock).then(async () => leave(lock, 0))));
    expect(await readdir(folder)).toEqual(['config.lock']);
  });
});

it.each([
  ['win32', 'EPERM', 2, 3],
  ['win32', 'EBUSY', 100, 40],
  ['win32', 'ENOENT', 2, 1],
  ['linux', 'EPERM', 2, 1],
] as const)(
  'a file that is in use: on %s, after %s for %d times, there are %d attempts',
  async (platform, code, failures, attempts) => {
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    let count = 0;
    const operation = async (): Promise<string> => {
      count += 1;
      if (count <= failures) throw Object.assign(new Error(code), { code });
      return 'done';
    };
    const result = whenFree(operation, platform).catch((error: Error) => error.message);
    expect([await runTimersFor(result), count]).toEqual([attempts > failures ? 'done' : code, attempts]);
  },
);
