import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { type Client, ClusterError, createClient, type WatchEvent } from '../../../src/client/index.ts';
import { withServer } from '../../helpers/general/http-server.ts';

const PODS = '/api/v1/pods';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

type Answer = (response: ServerResponse, request: IncomingMessage) => void;

const accepted: Answer = (response) => response.writeHead(202, { 'retry-after': '1' }).end('{}');

const json =
  (status: number, body: unknown): Answer =>
  (response) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));

interface Sent {
  readonly line: string;
  readonly authorization: string | undefined;
  readonly type: string | undefined;
  readonly body: string;
}

/** Runs a server with these answers, one after the other; the last one is repeated. */
async function withAnswers(
  answers: readonly Answer[],
  use: (client: Client, sent: readonly Sent[], base: string) => Promise<void>,
  inBrowser = false,
): Promise<void> {
  const sent: Sent[] = [];
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method, url, headers } = request;
    const { authorization, 'content-type': type } = headers;
    const turn = sent.push({ line: `${method} ${url}`, authorization, type, body: '' }) - 1;
    sent[turn] = { line: `${method} ${url}`, authorization, type, body: await text(request) };
    answers[Math.min(turn, answers.length - 1)]?.(response, request);
  };
  await withServer(
    (request, response) => void answer(request, response),
    async (base) => {
      if (inBrowser) vi.stubGlobal('location', { href: `${base}/members/a`, origin: base });
      await use(createClient(inBrowser ? {} : { server: base }), sent, base);
    },
  );
}

const failure = async (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    () => expect.unreachable('the request succeeds'),
    (error: unknown) => error,
  );

describe('a request to a cluster', () => {
  it('has the path and the query, and resolves with the JSON of the answer', async () => {
    await withAnswers([json(200, { items: [] })], async ({ get }, sent) => {
      const query = { limit: 2, labelSelector: 'app=a,b!=c', continue: undefined };
      expect(await get(PODS, { cluster: 'prod eu' }, query)).toEqual({ items: [] });
      await get(`${PODS}?watch=0`, { cluster: 'b' }, { limit: 2 });
      await get('/api/v1alpha1/memberlist');
      expect(sent.map(({ line }) => line)).toEqual([
        'GET /clusters/prod%20eu/api/v1/pods?limit=2&labelSelector=app%3Da%2Cb%21%3Dc',
        'GET /clusters/b/api/v1/pods?watch=0&limit=2',
        'GET /api/v1alpha1/memberlist',
      ]);
    });
  });

  it('has the method, the body and its media type', async () => {
    await withAnswers([json(200, {})], async ({ post, put, patch, remove }, sent) => {
      const options = { cluster: 'a' };
      await post(PODS, { a: 1 }, options);
      await put(PODS, { a: 1 }, options);
      await patch(PODS, { a: 1 }, options);
      await patch(PODS, [], { ...options, headers: { 'Content-Type': 'application/json-patch+json' } });
      await remove(PODS, options);
      expect(sent.map(({ line, type, body }) => [line.split(' ')[0], type, body])).toEqual([
        ['POST', 'application/json', '{"a":1}'],
        ['PUT', 'application/json', '{"a":1}'],
        ['PATCH', 'application/merge-patch+json', '{"a":1}'],
        ['PATCH', 'application/json-patch+json', '[]'],
        ['DELETE', undefined, ''],
      ]);
    });
  });

  it.each([
    ['a', '/../b/api'],
    ['a', 'api/%2e%2E/../../b'],
    ['a', '/..\\b'],
    ['..', PODS],
    ['.', PODS],
  ])('is never sent to another cluster: %s %s', async (cluster, path) => {
    await withAnswers([json(200, {})], async ({ get }, sent) => {
      expect(await failure(get(path, { cluster }))).toBeInstanceOf(TypeError);
      expect(sent).toEqual([]);
    });
  });

  it('resolves with the response if the answer is no JSON', async () => {
    await withAnswers([(response) => response.end('a log')], async ({ clusterRequest }) => {
      const response = await clusterRequest(`${PODS}/x/log`, { cluster: 'a', isJSON: false });
      expect(await response.text()).toBe('a log');
    });
  });

  it('calls the hook if the server asks for a reload', async () => {
    await withAnswers(
      [(response) => response.setHeader('x-reload', 'reload').end('{}')],
      async (_client, _sent, server) => {
        const onReload = vi.fn<() => void>();
        await createClient({ server, onReload }).get('/version', { cluster: 'a' });
        expect(onReload).toHaveBeenCalledOnce();
      },
    );
  });

  it('needs the URL of a server outside of a browser', () => {
    expect(() => createClient()).toThrow('createClient({ server })');
  });
});

describe('an error', () => {
  it.each(['127.0.0.1:8080', 'localhost:8080', ''])('names the missing scheme of the server "%s"', (server) => {
    expect(() => createClient({ server })).toThrow('begins with http:// or https://');
  });

  it.each([
    [
      { kind: 'Status', message: 'pods "x" not found', reason: 'NotFound', code: 404 },
      'pods "x" not found',
      'NotFound',
    ],
    [{ statusCode: 404, message: 'You may not.', code: 'NO_GRANT' }, 'You may not.', 'NO_GRANT'],
    ['<html>', 'The server answered 404 Not Found.', undefined],
  ])('has the status, the cluster and the message of the server: %j', async (body, message, reason) => {
    await withAnswers([json(404, body)], async ({ clusterFetch }) => {
      const error = await failure(clusterFetch(PODS, { cluster: 'a' }));
      expect(error).toBeInstanceOf(ClusterError);
      expect(error).toMatchObject({ status: 404, cluster: 'a', message, reason });
    });
  });

  it('has status 408 if there is no answer in time', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    await withAnswers([() => vi.advanceTimersByTime(5_000)], async ({ get }) => {
      const error = await failure(get(PODS, { cluster: 'a', timeout: 5_000 }));
      expect(error).toMatchObject({ status: 408, cluster: 'a', message: 'No answer after 5000 ms.' });
    });
  });

  it('has status 408 if the answer does not end in time', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    await withAnswers([(response) => response.write('{', () => vi.advanceTimersByTime(5_000))], async ({ get }) => {
      expect(await failure(get(PODS, { cluster: 'a', timeout: 5_000 }))).toMatchObject({ status: 408 });
    });
  });

  it('has status 502 if the server can not be reached, or its answer is cut off', async () => {
    const answers: Answer[] = [
      (response) => response.destroy(),
      (response) => response.write('{', () => response.destroy()),
    ];
    await withAnswers(answers, async ({ get }) => {
      for (let turn = 0; turn < 2; turn += 1) {
        expect(await failure(get(PODS, { cluster: 'a' }))).toMatchObject({ status: 502, cluster: 'a' });
      }
    });
  });

  it('is the reason of the signal if the caller aborts the request', async () => {
    const aborting = new AbortController();
    await withAnswers([() => aborting.abort('enough')], async ({ get }) => {
      expect(await failure(get(PODS, { cluster: 'a', signal: aborting.signal }))).toBe('enough');
    });
  });
});

describe('the token of a cluster', () => {
  it('is sent to this cluster alone until its API server refuses it', async () => {
    const answers = [json(200, {}), json(200, {}), json(401, {}), json(200, {})];
    await withAnswers(answers, async ({ get, setToken }, sent) => {
      await setToken('a', 'token-a');
      await setToken('b', 'token-b');
      await get(PODS, { cluster: 'a' });
      await get(PODS, { cluster: 'c' });
      expect(await failure(get(PODS, { cluster: 'a' }))).toMatchObject({ status: 401 });
      await get(PODS, { cluster: 'a' });
      await get(PODS, { cluster: 'b' });
      const tokens = ['Bearer token-a', undefined, 'Bearer token-a', undefined, 'Bearer token-b'];
      expect(sent.map(({ authorization }) => authorization)).toEqual(tokens);
    });
  });

  it('stays after a 401 if the caller wants it', async () => {
    await withAnswers([json(401, {})], async ({ get, setToken }, sent) => {
      await setToken('a', 'token-a');
      const options = { cluster: 'a', autoLogoutOnAuthError: false };
      await failure(get(PODS, options));
      await failure(get(PODS, options));
      expect(sent.at(-1)?.authorization).toBe('Bearer token-a');
    });
  });

  it('is a cookie in a browser, which the server deletes after a 401', async () => {
    const answers = [json(200, {}), json(401, {}), json(401, {}), json(200, {})];
    await withAnswers(
      answers,
      async ({ get, setToken }, sent) => {
        await setToken('a', 'token-a');
        // Only the first of these answers is about the present token.
        await Promise.all([failure(get(PODS, { cluster: 'a' })), failure(get(PODS, { cluster: 'a' }))]);
        expect(sent.map(({ line, body }) => line + body)).toEqual([
          'POST /clusters/a/set-token{"token":"token-a"}',
          'GET /clusters/a/api/v1/pods',
          'GET /clusters/a/api/v1/pods',
          'POST /clusters/a/set-token{"token":null}',
        ]);
        expect(sent.every(({ authorization }) => authorization === undefined)).toBe(true);
      },
      true,
    );
  });
});

describe('a sign-in', () => {
  it('waits until the account is ready', async () => {
    const waits = skipWaits();
    const person = { username: 'alice', role: 'view', until: '2026-11-21T20:00:00Z' };
    await withAnswers(
      [accepted, accepted, json(200, person)],
      async ({ signIn }, sent) => {
        expect(await signIn('a')).toEqual(person);
        expect(sent.map(({ line }) => line)).toEqual(Array(3).fill('POST /clusters/a/sign-in'));
        expect(waits).toEqual([1_000, 1_000]);
      },
      true,
    );
  });

  it('needs a browser', async () => {
    await withAnswers([json(200, {})], async ({ signIn }) => {
      expect(await failure(signIn('a'))).toMatchObject({ message: expect.stringContaining('setToken') });
    });
  });
});

/** Makes the waits of the client end at once. Node.js itself uses the same function, with a third argument. */
function skipWaits(): readonly number[] {
  const waits: number[] = [];
  const real = setTimeout;
  vi.stubGlobal('setTimeout', (run: () => void, ms: number, ...rest: []) => {
    const isWait = rest.length === 0 && ms < 60_000;
    if (isWait) waits.push(ms);
    return real(run, isWait ? 0 : ms, ...rest);
  });
  return waits;
}

const pod = (name: string, resourceVersion: string) => ({ metadata: { name, resourceVersion } });
const list = (resourceVersion: string, ...items: readonly unknown[]): Answer =>
  json(200, { metadata: { resourceVersion }, items });
const line = (type: string, object: unknown): string => `${JSON.stringify({ type, object })}\n`;
/** Sends the chunks one by one and ends the answer, or breaks the connection. */
const stream =
  (chunks: readonly (string | Uint8Array)[], end: 'ends' | 'breaks' = 'ends'): Answer =>
  (response) => {
    const [chunk, ...rest] = chunks;
    if (chunk !== undefined) response.write(chunk, () => setImmediate(() => stream(rest, end)(response, response.req)));
    else if (end === 'ends') response.end();
    else response.destroy();
  };

/** The names of the next pods, each after the kind of the event. */
async function read(watch: AsyncGenerator<WatchEvent<ReturnType<typeof pod>>>, count: number): Promise<string[]> {
  const events: string[] = [];
  while (events.length < count) {
    const { value } = await watch.next();
    const pods = value.type === 'LIST' ? value.items : [value.object];
    events.push([value.type, ...pods.map(({ metadata }: ReturnType<typeof pod>) => metadata.name)].join(' '));
  }
  await watch.return(undefined);
  return events;
}

describe('a watch', () => {
  it('yields the list and then every change, however the lines arrive', async () => {
    const bytes = Buffer.from(line('ADDED', pod('b-ü', '8')) + line('MODIFIED', pod('a', '9')));
    const middle = bytes.indexOf('ü') + 1;
    const chunks = [bytes.subarray(0, middle), bytes.subarray(middle)];
    await withAnswers([list('7', pod('a', '3')), stream(chunks)], async ({ watch }, sent) => {
      const options = { cluster: 'c' };
      expect(await read(watch(PODS, options, { limit: 9 }), 3)).toEqual(['LIST a', 'ADDED b-ü', 'MODIFIED a']);
      expect(sent.map(({ line }) => line)).toEqual([
        'GET /clusters/c/api/v1/pods?limit=9',
        'GET /clusters/c/api/v1/pods?watch=true&allowWatchBookmarks=true&resourceVersion=7',
      ]);
    });
  });

  it('goes on after the last complete line if the connection breaks, and waits longer while it stays broken', async () => {
    const waits = skipWaits();
    vi.spyOn(Math, 'random').mockReturnValue(1);
    const answers = [
      list('7'),
      stream([line('ADDED', pod('a', '8')), line('BOOKMARK', pod('', '9')), '{"type":"ADD'], 'breaks'),
      json(503, {}),
      json(503, {}),
      stream([line('ADDED', pod('b', '10'))]),
    ];
    await withAnswers(answers, async ({ watch }, sent) => {
      expect(await read(watch(PODS, { cluster: 'c' }), 3)).toEqual(['LIST', 'ADDED a', 'ADDED b']);
      expect(sent.slice(2).every(({ line }) => line.endsWith('&resourceVersion=9'))).toBe(true);
      expect(waits).toEqual([1_000, 2_000, 4_000]);
    });
  });

  it('goes on after a line that is not JSON', async () => {
    skipWaits();
    const answers = [list('7'), stream(['{/*x*/}\n']), stream([line('ADDED', pod('a', '8'))])];
    await withAnswers(answers, async ({ watch }) => {
      expect(await read(watch(PODS, { cluster: 'c' }), 2)).toEqual(['LIST', 'ADDED a']);
    });
  });

  it.each([
    ['an event', stream([line('ERROR', { code: 410, message: 'too old', reason: 'Expired' })])],
    ['the status', json(410, { message: 'too old' })],
  ])('begins with a new list if the API server has forgotten the changes, and says so by %s', async (_how, gone) => {
    skipWaits();
    const answers = [list('7', pod('a', '3')), gone, list('900', pod('b', '800'))];
    await withAnswers(answers, async ({ watch }) => {
      expect(await read(watch(PODS, { cluster: 'c' }), 2)).toEqual(['LIST a', 'LIST b']);
    });
  });

  it('ends if the API server refuses the request', async () => {
    await withAnswers([json(403, { message: 'You may not.' })], async ({ watch }) => {
      expect(await failure(watch(PODS, { cluster: 'c' }).next())).toMatchObject({
        status: 403,
        message: 'You may not.',
      });
    });
  });

  it.each(['silent', 'broken'])('ends when its signal is aborted, while the connection is %s', async (how) => {
    const aborting = new AbortController();
    const last: Answer = (response) => {
      if (how === 'broken') response.destroy();
      else response.flushHeaders();
      setImmediate(() => aborting.abort('enough'));
    };
    await withAnswers([list('7'), last], async ({ watch }) => {
      const events = watch(PODS, { cluster: 'c', signal: aborting.signal });
      await events.next();
      expect(await failure(events.next())).toBe('enough');
    });
  });
});
