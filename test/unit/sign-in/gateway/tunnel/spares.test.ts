import { Socket } from 'node:net';
import { describe, expect, it, vi } from 'vitest';
import { SpareConnections } from '../../../../../src/sign-in/gateway/tunnel/spares.ts';
import { freeze } from '../../../../helpers/general/fake-time.ts';

/** Takes so many connections to `store`, 100 ms apart. */
async function afterTunnels(count: number) {
  freeze('setTimeout', 'clearTimeout');
  const opened: Socket[] = [];
  const connect = vi.fn(async (): Promise<Socket> => opened[opened.push(new Socket()) - 1] as Socket);
  const spares = new SpareConnections(connect);
  for (let at = 0; at < count; at += 1) {
    await spares.take('store');
    await vi.advanceTimersByTimeAsync(100);
  }
  return { spares, opened, connect };
}

describe('a spare connection', () => {
  it('is not opened for a few tunnels', async () => {
    expect((await afterTunnels(9)).opened).toHaveLength(9);
  });

  it('serves one tunnel of a burst, and only to its cluster', async () => {
    const { spares, opened } = await afterTunnels(10);
    const spare = opened[10];
    const taken = await Promise.all(['us', 'store', 'store'].map(async (cluster) => spares.take(cluster)));
    expect(taken.map((socket) => socket === spare)).toEqual([false, true, false]);
  });

  it('is closed after a pause, and at a shutdown', async () => {
    const [paused, stopped] = [await afterTunnels(10), await afterTunnels(12)];
    stopped.spares.close();
    expect(stopped.opened.filter(({ destroyed }) => destroyed)).toEqual([stopped.opened[12]]);
    await paused.spares.take('store');
    await vi.advanceTimersByTimeAsync(3_000);
    expect(paused.opened.map(({ destroyed }) => destroyed).slice(10)).toEqual([false, true]);
  });

  it('is not used if it has closed or failed', async () => {
    const { spares, opened, connect } = await afterTunnels(10);
    opened[10]?.destroy();
    connect.mockResolvedValueOnce(new Socket()).mockRejectedValueOnce(new Error('down'));
    expect([(await spares.take('store')).destroyed, (await spares.take('store')).destroyed]).toEqual([false, false]);
  });
});
