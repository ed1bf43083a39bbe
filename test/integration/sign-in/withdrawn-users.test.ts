import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { pino } from 'pino';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { HttpError } from '../../../src/http/middleware/errors.ts';
import { openCredentialFile } from '../../../src/platform/files/credential-file.ts';
import { usersFileFor } from '../../../src/sign-in/auth/identity/users-file.ts';
import { HeldDirectives } from '../../../src/sign-in/auth/policy/held.ts';
import type { ServerContext } from '../../../src/sign-in/server/context.ts';
import { openSignIn } from '../../../src/sign-in/server/sign-in.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { freeze } from '../../helpers/general/fake-time.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { EventSourceClient } from '../../helpers/http/event-source.ts';
import { fileWith } from '../../helpers/platform/saved-as.ts';
import { startAuthApp } from '../../helpers/sign-in/auth-app.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';
import { MEMBERLIST } from '../../unit/http/fixture.ts';
import { bearer, READ_TOKEN, setUpSecured } from '../../unit/http/secured.ts';

const [ALICE, BOB] = ['alice-0123456789abcdef', 'bob-0123456789abcdef'];
const entry = (name: string, token: string): string =>
  `  - { name: ${name}, token: ${token}, grants: [{ role: view, period: 1h }] }\n`;
const BOTH = `users:\n${entry('alice', ALICE)}${entry('bob', BOB)}`;
const ONLY_BOB_WITH_TYPO = `users:\n${entry('bob', BOB)}rulse: []\n`;
const patiently = { timeout: HANG_MS };

/** A sign-in server with a real users file. Its agent does not listen until `startAgent` is called. */
async function setUp({ api = new FakeCluster(), path = fileWith(BOTH) } = {}) {
  const logger = pino({ level: 'silent' });
  const file = await openCredentialFile(path, usersFileFor(), logger, { httpReloads: { inc: Object } }, 0);
  const held = new HeldDirectives({ mesh: 'acme', keys: [] });
  held.markLoaded();
  const end = new AbortController();
  const config = { mesh: 'acme', nodeId: 'prod-eu', labels: {} };
  const parts = await openSignIn({ config, held, api, logger, ended: end.signal } as unknown as ServerContext, file);
  const { sources, sessions, operator } = parts;
  onTestFinished(async () => {
    file.close();
    end.abort();
    await operator.stop();
  });
  const [port = 0] = await reservePorts(1);
  const tokenFile = fileWith(`read ${READ_TOKEN}`);
  const agent = setUpSecured().app;
  onTestFinished(async () => agent.close());
  const app = startAuthApp({
    sources,
    sessions,
    secret: () => 'shared',
    agent: { url: `http://127.0.0.1:${port}`, tokenFile },
  });
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  return {
    ...parts,
    api,
    path,
    app,
    agent,
    url,
    tokenFile,
    startAgent: async () => agent.listen({ host: '127.0.0.1', port }),
    edit: async (text: string | undefined) => {
      if (text === undefined) rmSync(path);
      else writeFileSync(path, text);
      await file.reload();
    },
    post: async (route: string, token: string) =>
      (await app.inject({ method: 'POST', url: `/api/v1alpha1${route}`, headers: bearer(token) })).statusCode,
    cookieOf: async (token: string) => {
      const { cookies } = await app.inject({ method: 'POST', url: '/login', payload: { token } });
      return { cookie: `muster-page=${cookies.find(({ name }) => name === 'muster-page')?.value}` };
    },
    signedIn: async () => {
      await operator.pass();
      expect(operator.isReady).toBe(true);
      return (await sessions.all()).present.map(({ spec }) => spec.username).toSorted();
    },
  };
}

/** Opens a stream and a WebSocket, and returns a function that says which of them are open. */
async function watchAt(url: string, headers: Record<string, string>) {
  const stream = new EventSourceClient(`${url}${MEMBERLIST}?watch=true`, headers);
  const socket = new WebSocket(`${url}/ws`, { headers });
  onTestFinished(() => {
    stream.close();
    socket.terminate();
  });
  await once(socket, 'open');
  await expect.poll(() => stream.told(), patiently).toContain('SYNCED 1');
  return () => [!stream.ended, socket.readyState === socket.OPEN];
}

describe('a users file', () => {
  test('with a typing error takes everything from a deleted user, and nothing from the others', async () => {
    const { url, edit, post, cookieOf, signedIn, startAgent } = await setUp();
    await startAgent();
    expect([await post('/login', ALICE), await post('/login', BOB), await signedIn()]).toEqual([
      202,
      202,
      ['alice', 'bob'],
    ]);
    const cookie = await cookieOf(ALICE);
    // The regular check of logins must not be what ends the watches.
    freeze('setInterval', 'clearInterval');
    const [ofCookie, ofToken] = [await watchAt(url, cookie), await watchAt(url, bearer(ALICE))];
    const ofBob = await watchAt(url, await cookieOf(BOB));
    await edit(ONLY_BOB_WITH_TYPO);
    await Promise.all([ofCookie, ofToken].map(async (watch) => untilClosed(watch)));
    expect([await post('/login', ALICE), await post('/ticket', ALICE), await post('/login', BOB)]).toEqual([
      401, 401, 202,
    ]);
    expect((await fetch(url + MEMBERLIST, { headers: cookie })).status).toBe(401);
    expect([await signedIn(), ofBob()]).toEqual([['bob'], [true, true]]);
  });

  test.for([
    ['missing', undefined],
    ['empty', ''],
  ] as const)('that is %s admits nobody and closes tunnels, but deletes no session', async ([, text]) => {
    const { url, edit, post, cookieOf, signedIn, sessions, watch, effective, startAgent } = await setUp();
    await startAgent();
    for (const token of [ALICE, BOB]) await post('/login', token);
    const name = (await sessions.all()).present[0]?.metadata.name ?? '';
    const [tunnel, cookie] = [new AbortController(), await cookieOf(BOB)];
    const openTunnel = async () => watch.followTicket({ name }, tunnel.signal, () => tunnel.abort());
    expect(await openTunnel()).toBe(true);
    const ofBob = await watchAt(url, cookie);
    await edit(text);
    await untilClosed(ofBob);
    await expect.poll(() => tunnel.signal.aborted, patiently).toBe(true);
    expect([await post('/login', BOB), await post('/credential', BOB), await openTunnel()]).toEqual([401, 401, false]);
    expect((await fetch(url + MEMBERLIST, { headers: cookie })).status).toBe(401);
    expect(effective.loginProblem).toContain('users file is missing');
    expect(await signedIn()).toEqual(['alice', 'bob']);
    await edit(ONLY_BOB_WITH_TYPO);
    expect([await signedIn(), (await fetch(url + MEMBERLIST, { headers: cookie })).status]).toEqual([['bob'], 200]);
  });
});

async function untilClosed(watch: () => readonly boolean[]): Promise<void> {
  await eventually({ what: 'the watches end', read: watch, until: (open) => !open.includes(true) });
}

test('a logout ends the watches of that login at once, and no others', async () => {
  const { url, app, cookieOf, startAgent } = await setUp();
  await startAgent();
  const cookie = await cookieOf(ALICE);
  freeze('setInterval', 'clearInterval');
  const [own, other] = [await watchAt(url, cookie), await watchAt(url, await cookieOf(ALICE))];
  await app.inject({ method: 'POST', url: '/logout', headers: cookie });
  await untilClosed(own);
  expect(other()).toEqual([true, true]);
});

describe('an EventSource', () => {
  const CLIENT = `
    const source = new EventSource(process.argv[1]);
    const alive = setInterval(() => undefined, 1000);
    for (const name of ['SYNCED', 'BOOKMARK', 'ENDED']) source.addEventListener(name, () => console.log(name));
    source.onerror = () => {
      if (source.readyState !== EventSource.CLOSED) return;
      console.log('gave up');
      clearInterval(alive);
    };`;

  test('outlasts every passing condition behind the sign-in server, and ends with its credential', async () => {
    const { url, app, agent, tokenFile, edit, cookieOf, startAgent } = await setUp();
    let failure: Error | undefined;
    agent.addHook('onRequest', (_request, _reply, done) => done(failure));
    // The EventSource of Node.js has no cookie jar.
    const { cookie } = await cookieOf(ALICE);
    app.server.prependListener('request', ({ headers }: IncomingMessage) => Object.assign(headers, { cookie }));
    const flags = ['--experimental-eventsource', '--no-warnings', '--eval', CLIENT];
    const client = spawn(process.execPath, [...flags, `${url}${MEMBERLIST}?watch=true`]);
    onTestFinished(() => void client.kill());
    const lines = createInterface(client.stdout)[Symbol.asyncIterator]();
    const next = async (): Promise<unknown> => (await lines.next()).value;

    expect(await next(), 'the agent is down').toBe('ENDED');
    failure = new HttpError('TOO_MANY_REQUESTS', 'This address is sending too many requests.');
    await startAgent();
    expect(await next(), 'the agent limits the rate').toBe('ENDED');
    failure = undefined;
    rmSync(tokenFile);
    expect(await next(), "the agent's token file is missing").toBe('ENDED');
    writeFileSync(tokenFile, `read ${READ_TOKEN}`);
    expect(await next()).toBe('SYNCED');
    agent.server.closeAllConnections();
    expect(await next(), 'it resumes after a broken connection to the agent').toBe('BOOKMARK');
    await edit(ONLY_BOB_WITH_TYPO);
    expect(await next()).toBe('gave up');
  });

  test('is not refused by a restarted server that cannot read the logouts yet', async () => {
    const { api, path, cookieOf } = await setUp();
    const headers = { ...(await cookieOf(ALICE)), accept: 'text/event-stream' };
    const { app } = await setUp({ api, path });
    api.isDown = true;
    const { statusCode, body } = await app.inject({ url: `${MEMBERLIST}?watch=true`, headers });
    expect([statusCode, body]).toEqual([200, expect.stringContaining('"reason":"unavailable"')]);
  });
});
