import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { unixMillis } from '../../../../src/base/brands.ts';
import { FEED_PATH } from '../../../../src/directives/feed.ts';
import { SESSION_KEY_FILE, SESSION_LIFETIME_MS, Sessions } from '../../../../src/http/access/sessions.ts';
import { TOKEN_FILE } from '../../../../src/http/access/tokens.ts';
import { createHttpApp } from '../../../../src/http/app.ts';
import { ReadersServer } from '../../../../src/http/readers/server.ts';
import { type CredentialFileKind, openCredentialFile } from '../../../../src/platform/files/credential-file.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import { EventSourceClient } from '../../../helpers/http/event-source.ts';
import { fileWith } from '../../../helpers/platform/saved-as.ts';
import { fakeSurroundings, MEMBERLIST } from '../fixture.ts';
import { bearer } from '../secured.ts';

const [TOKEN, OTHER] = ['a1'.repeat(32), 'b2'.repeat(32)];
const patiently = { timeout: HANG_MS };

type Fields = Record<string, string>;

async function serve(app: FastifyInstance) {
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  const post = async (path: string, fields: Fields, headers: Fields = {}) =>
    fetch(url + path, { method: 'POST', body: new URLSearchParams(fields), headers, redirect: 'manual' });
  return {
    url,
    logIn: async () => ({
      cookie: (await post('/login', { token: TOKEN })).headers.getSetCookie()[0]?.split(';')[0] ?? '',
    }),
    logOut: async (session: Fields) => (await post('/logout', {}, { ...session, origin: url })).status,
    /** Opens a stream and a WebSocket, and returns a function that says which of them are open. */
    watch: async (headers: Fields) => {
      const stream = new EventSourceClient(`${url}${MEMBERLIST}?watch=true`, headers);
      const socket = new WebSocket(`${url}/ws`, { headers });
      onTestFinished(() => {
        stream.close();
        socket.terminate();
      });
      await once(socket, 'open');
      expect((await stream.response()).statusCode).toBe(200);
      return () => [!stream.ended, socket.readyState === socket.OPEN];
    },
  };
}

async function mainPort() {
  const { appOptions, clock } = fakeSurroundings();
  const { logger, metrics, now, directives } = appOptions;
  const paths = { tokens: fileWith(`read ${TOKEN}\nread ${OTHER}\n`), keys: fileWith('k'.repeat(43)) };
  const open = async <Value>(path: string, kind: CredentialFileKind<Value>) =>
    openCredentialFile(path, kind, logger, metrics, 0);
  const files = [await open(paths.tokens, TOKEN_FILE), await open(paths.keys, SESSION_KEY_FILE)] as const;
  const polls = Promise.withResolvers<object>();
  const feed = { read: vi.fn(async () => polls.promise), end: () => polls.resolve({}) };
  const app = createHttpApp({
    ...appOptions,
    directives: { ...directives, feed },
    authentication: { tokens: files[0], sessions: new Sessions(now, files[1]), files },
  });
  onTestFinished(async () => {
    for (const file of files) file.close();
    await app.close();
  });
  const reload = async () => Promise.all(files.map(async (file) => file.reload()));
  return { ...(await serve(app)), paths, reload, feed, clock };
}

async function readersPort() {
  const { appOptions, clock } = fakeSurroundings();
  const server = await ReadersServer.open({ host: '127.0.0.1', port: 0 }, dirname(fileWith(TOKEN)), appOptions);
  onTestFinished(async () => server.close());
  return { ...(await serve(server.app)), clock };
}

describe.for([
  ['main port', mainPort],
  ["readers' port", readersPort],
] as const)('a watch at the %s', ([, start]) => {
  test('ends with the logout of its session, and of no other', async () => {
    const { logIn, logOut, watch } = await start();
    const session = await logIn();
    const [own, ofOther, ofToken] = [await watch(session), await watch(await logIn()), await watch(bearer(TOKEN))];
    expect(await logOut(session)).toBe(303);
    await expect.poll(own, patiently).toEqual([false, false]);
    expect([...ofOther(), ...ofToken()]).toEqual([true, true, true, true]);
  });

  test('ends when its session expires', async () => {
    const { logIn, watch, clock } = await start();
    const session = await logIn();
    clock.wall = unixMillis(clock.wall + SESSION_LIFETIME_MS - 1_000);
    await expect.poll(await watch(session), patiently).toEqual([false, false]);
  });
});

test.for(['replaced', 'deleted'])('a watch ends when the key of its session is %s', async (change) => {
  const { logIn, watch, paths, reload } = await mainPort();
  const [ofSession, ofToken] = [await watch(await logIn()), await watch(bearer(TOKEN))];
  if (change === 'deleted') rmSync(paths.keys);
  else writeFileSync(paths.keys, 'n'.repeat(43));
  await reload();
  await expect.poll(ofSession, patiently).toEqual([false, false]);
  expect([...ofToken(), ...(await watch(await logIn()))()]).toEqual([true, true, true, true]);
});

test('a long poll and the watches of a session end with their token, and a new first key ends nothing', async () => {
  const { url, logIn, watch, paths, reload, feed } = await mainPort();
  const [ofSession, ofOther] = [await watch(await logIn()), await watch(bearer(OTHER))];
  const poll = fetch(url + FEED_PATH, { headers: bearer(TOKEN) }).catch(() => 'closed');
  await vi.waitUntil(() => feed.read.mock.calls.length > 0, HANG_MS);
  writeFileSync(paths.keys, `${'n'.repeat(43)}\n${'k'.repeat(43)}`);
  await reload();
  await fetch(`${url}/livez`);
  expect(ofSession()).toEqual([true, true]);
  writeFileSync(paths.tokens, `<<<<<<< HEAD\nread ${OTHER}\n=======\n>>>>>>> main\n`);
  await reload();
  expect(await poll).toBe('closed');
  await expect.poll(ofSession, patiently).toEqual([false, false]);
  expect(ofOther()).toEqual([true, true]);
});
