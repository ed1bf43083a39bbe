import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ClusterError, watchServices } from '../../../src/client/index.ts';
import { freeze } from '../../helpers/general/fake-time.ts';

const entries = (ids: string) => ids.split(',').map((id) => ({ id, url: `https://${id}.example.com`, labels: {} }));
const listEvent = (ids: string, warning?: string) => ({ type: 'LIST', services: entries(ids), warning });
const refusal = (status: number, reason?: string) => (): never => {
  throw new ClusterError(`Status ${status}.`, { status, reason });
};

/** An agent whose responses a test sets, and a reader that notes its lists and its calls of `onStale` in `seen`. */
class Stage {
  readonly seen: string[] = [];
  readonly requests: string[] = [];
  openStreams = 0;
  poll = (): Response => Response.json(entries('polled'));
  watch = (): Response => this.stream(listEvent('a,b'));
  readonly #stop = new AbortController();
  #latest: ReadableStreamDefaultController<Uint8Array> | undefined;

  stream(...events: readonly object[]): Response {
    this.openStreams += 1;
    const body = new ReadableStream<Uint8Array>({
      start: (controller) => void (this.#latest = controller),
      cancel: () => void (this.openStreams -= 1),
    });
    this.send(...events);
    return new Response(body);
  }

  send(...events: readonly object[]): void {
    this.#latest?.enqueue(Buffer.from(events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join('')));
  }

  end(reason: string): Response {
    const response = this.#latest === undefined ? this.stream() : new Response();
    this.send({ type: 'ENDED', reason });
    this.#latest?.close();
    this.#latest = undefined;
    return response;
  }

  stop(): void {
    this.#stop.abort(new Error('stopped'));
  }

  /** Reads until the watch throws, and resolves with the error. */
  async read(): Promise<unknown> {
    onTestFinished(() => this.stop());
    const clusterFetch = async (path: string): Promise<Response> => {
      this.requests.push(path);
      return path.includes('watch=true') ? this.watch() : this.poll();
    };
    const options = { signal: this.#stop.signal, onStale: (cause = 'current') => this.seen.push(cause) };
    try {
      for await (const services of watchServices({ clusterFetch }, { prefer: ['role=primary', 'zone'] }, options)) {
        this.seen.push(services.map(({ id }) => id).join());
      }
      return undefined;
    } catch (error) {
      return error;
    }
  }

  async seenAfter(ms: number): Promise<readonly string[]> {
    await vi.advanceTimersByTimeAsync(ms);
    return this.seen;
  }
}

describe('watchServices', () => {
  beforeEach(() => freeze('setTimeout', 'clearTimeout'));

  it('yields each list, only the last of those that arrive together, and reports warnings', async () => {
    const stage = new Stage();
    void stage.read();
    expect(await stage.seenAfter(0)).toEqual(['a,b']);
    stage.send(listEvent('b'), listEvent('b,a', 'isolated'), { type: 'OF_A_LATER_RELEASE' });
    expect(await stage.seenAfter(0)).toEqual(['a,b', 'isolated', 'b,a']);
    stage.send({ type: 'BOOKMARK' });
    expect(await stage.seenAfter(10_000)).toEqual(['a,b', 'isolated', 'b,a', 'current']);
    expect(stage.requests).toEqual(['/api/v1alpha1/services?prefer=role%3Dprimary%2Czone&watch=true']);
  });

  it('reports the end of a watch and a 503, and reconnects', async () => {
    const stage = new Stage();
    void stage.read();
    await stage.seenAfter(0);
    Object.assign(stage, { watch: refusal(503), poll: refusal(503) }).end('unavailable');
    const outage = ['a,b', 'The agent has ended the watch: unavailable.', 'Status 503.'];
    expect(await stage.seenAfter(20_000)).toEqual(outage);
    stage.watch = () => stage.stream(listEvent('a,b'));
    expect(await stage.seenAfter(5_000)).toEqual([...outage, 'current', 'a,b']);
  });

  it('notices a silent agent by its missing heartbeats', async () => {
    const stage = new Stage();
    void stage.read();
    await stage.seenAfter(40_000);
    stage.send({ type: 'BOOKMARK' });
    expect(await stage.seenAfter(44_000)).toEqual(['a,b']);
    expect(await stage.seenAfter(2_000)).toEqual([
      'a,b',
      'The server has sent nothing for 45000 ms.',
      'current',
      'a,b',
    ]);
    expect(stage.openStreams).toBe(1);
  });

  it.each<[string, (stage: Stage) => Response]>([
    ['an agent returns 400', refusal(400)],
    ['an agent has too many watchers', (stage) => stage.end('too_many_watchers')],
    ['a proxy returns 403', refusal(403)],
    ['a proxy sends a page', () => new Response('<h1>Scanning</h1>\n')],
    ['a proxy holds the stream back', (stage) => stage.stream()],
  ])('polls for changes while %s, and then tries the watch again', async (_what, refuse) => {
    const stage = new Stage();
    stage.watch = () => refuse(stage);
    void stage.read();
    expect(await stage.seenAfter(5_000)).toEqual(['polled']);
    stage.poll = () => Response.json(entries('b'), { headers: { warning: '299 - "isolated"' } });
    expect(await stage.seenAfter(1_000)).toEqual(['polled', 'isolated', 'b']);
    expect(stage.requests.filter((path) => path.includes('watch'))).toHaveLength(1);

    stage.watch = () => stage.stream(listEvent('b'));
    expect(await stage.seenAfter(30_000)).toEqual(['polled', 'isolated', 'b', 'current']);
    stage.requests.length = 0;
    stage.send(listEvent('a'));
    expect((await stage.seenAfter(5_000)).at(-1)).toBe('a');
    expect(stage.requests).toEqual([]);
  });

  it.each([
    [400, 'BAD_LABEL_SELECTOR'],
    [401, 'UNAUTHENTICATED'],
  ])('throws the error %i if the poll gets it too', async (status, reason) => {
    const stage = Object.assign(new Stage(), { watch: refusal(status), poll: refusal(status, reason) });
    expect(await stage.read()).toMatchObject({ status, reason });
  });

  it.each<[string, (stage: Stage) => Response]>([
    ['watches', (stage) => stage.stream(listEvent('a'))],
    ['waits for the first list', (stage) => stage.stream()],
    ['polls', refusal(400)],
  ])('ends with the reason of the signal while it %s', async (_what, respond) => {
    const stage = new Stage();
    stage.watch = () => respond(stage);
    const reading = stage.read();
    await stage.seenAfter(500);
    stage.stop();
    expect(await reading).toEqual(new Error('stopped'));
    expect(stage.openStreams).toBe(0);
  });
});
