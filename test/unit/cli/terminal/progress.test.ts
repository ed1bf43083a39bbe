import { afterEach, expect, it, vi } from 'vitest';
import { awaitClusters, withProgress } from '../../../../src/cli/terminal/progress.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

/** The lines that the work shows in turn. An empty one has cleared the progress. */
async function linesOf(work: () => Promise<unknown>, isTTY = true, term = 'xterm'): Promise<readonly string[]> {
  const lines: string[] = [];
  const stderr = { isTTY, write: (text: string) => lines.push(text.replace('\r\u001B[K', '')) };
  vi.spyOn(process, 'stderr', 'get').mockReturnValue(stderr as unknown as typeof process.stderr);
  vi.stubEnv('TERM', term);
  freeze('setTimeout', 'clearTimeout');
  await Promise.allSettled([work(), vi.advanceTimersByTimeAsync(10_000)]);
  return lines;
}

const lasting = async (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));
const askThree = async (abandoned?: AbortSignal) => awaitClusters('Asking', [10, 2_000, 3_000].map(lasting), abandoned);

it('progress: long work counts the clusters on a terminal, and clears its line', async () => {
  expect(await linesOf(askThree)).toEqual(['Asking: 1 of 3 clusters', 'Asking: 2 of 3 clusters', '']);
});

it.each([
  ['a pipe', false, 'xterm'],
  ['a dumb terminal', true, 'dumb'],
])('progress: %s gets none', async (_, isTTY, term) => {
  expect(await linesOf(askThree, isTTY, term)).toEqual([]);
});

it('progress: short work shows none', async () => {
  expect(await linesOf(async () => awaitClusters('Asking', [10, 900].map(lasting)))).toEqual([]);
});

it('progress: a part of the work leaves the line to the whole, and a failure clears it', async () => {
  const lines = await linesOf(async () =>
    withProgress(
      () => 'Waiting',
      async () => {
        await askThree();
        throw new Error('refused');
      },
    ),
  );
  expect(lines).toEqual(['Waiting', '']);
});

it('progress: abandoned work does not overwrite the question that follows it', async () => {
  const enough = new AbortController();
  const work = async () => Promise.all([askThree(enough.signal), lasting(1_500).then(() => enough.abort())]);
  expect(await linesOf(work)).toEqual(['Asking: 1 of 3 clusters', '']);
});
