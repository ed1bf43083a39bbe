import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { FastifyRequest } from 'fastify';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { IdentitySources } from '../../../../../src/sign-in/auth/identity/identity.ts';
import { chooseGrants } from '../../../../../src/sign-in/auth/identity/requested-access.ts';
import { TailscaleSource } from '../../../../../src/sign-in/auth/identity/tailscale.ts';
import { FakeCluster } from '../../../../helpers/sign-in/fake-cluster.ts';
import { Replica, user } from '../../../../helpers/sign-in/session-cases.ts';

const CAPABILITY = 'muster.internal/cap/grants';
const ALICE = {
  Node: { ID: 1, Name: 'laptop.example.ts.net.' },
  UserProfile: { ID: 17, LoginName: 'alice@example.com', DisplayName: 'Alice' },
  CapMap: { [CAPABILITY]: [{ role: 'view', period: '4h', priority: 10 }] },
};

let folder: string;
let ended: AbortController;
let source: TailscaleSource;
let asked: string[];
/** The answer of tailscaled, which knows one peer. */
let answer: object;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-tailscale-'));
  ended = new AbortController();
  asked = [];
  answer = ALICE;
  const daemon = createServer(({ url = '', headers }, response) => {
    asked.push(`${headers.host} ${decodeURIComponent(url)}`);
    const isKnown = url.includes('100.64.0.7');
    response.writeHead(isKnown ? 200 : 404).end(isKnown ? JSON.stringify(answer) : 'no match for IP:port');
  });
  const socket = join(folder, 'tailscaled.sock');
  daemon.listen(socket);
  await once(daemon, 'listening');
  ended.signal.addEventListener('abort', () => daemon.close());
  source = new TailscaleSource({ socket, capability: CAPABILITY }, ended.signal);
});
afterEach(async () => {
  ended.abort();
  await rm(folder, { recursive: true });
});

const identify = async (headers: object = {}, remoteAddress = '::ffff:100.64.0.7') =>
  source.identify({ headers, socket: { remoteAddress, remotePort: 4711 } } as FastifyRequest);

describe('sign-in with Tailscale', () => {
  it('identifies the user at the other end of the connection, whatever the headers say', async () => {
    const forged = { 'x-forwarded-for': '100.64.0.8', 'tailscale-user-login': 'bob@example.com' };
    expect(await identify(forged)).toMatchObject({
      source: 'tailscale',
      subject: 'alice@example.com',
      username: 'alice@example.com',
      grants: [{ role: 'view', priority: 10 }],
    });
    expect(asked).toEqual(['local-tailscaled.sock /localapi/v0/whois?addr=100.64.0.7:4711']);
  });

  it('asks again whether the machine of a session has its grant, and ends nothing without a response', async () => {
    const session = await new Replica(new FakeCluster()).sessions.signIn((await identify()) ?? user('nobody'), {});
    const sources = new IdentitySources({ current: [source] });
    expect(await sources.isGrantedNow(session)).toBe(true);
    answer = { ...ALICE, CapMap: null };
    expect(await sources.isGrantedNow(session)).toBe(false);
    expect(asked.at(-1)).toMatch(/addr=100\.64\.0\.7$/);
    ended.abort();
    expect(await sources.isGrantedNow(session)).toBe(true);
  });

  it('refuses different capabilities of the same priority, unless the user chooses their roles', async () => {
    const [view, edit] = [
      { role: 'view', period: '1h' },
      { role: 'edit', period: '1h', namespaces: ['shop'] },
    ];
    answer = { ...ALICE, CapMap: { [CAPABILITY]: [view, view, edit] } };
    const { grants = [], person } = (await identify()) ?? {};
    expect(() => chooseGrants(grants, {})).toThrow(
      expect.objectContaining({ code: 'AMBIGUOUS_GRANT', statusCode: 400 }),
    );
    expect(() => chooseGrants(grants, {})).toThrow('priority, 0: view; edit in shop. Choose one with --role, or ask');
    expect(chooseGrants(grants, { roles: ['view', 'edit'] }).grants).toHaveLength(2);
    expect(person).toEqual({ name: 'alice@example.com', groups: [] });
  });

  it('leaves requests with other credentials or from elsewhere to other sources', async () => {
    expect(await identify({ authorization: 'Bearer x' })).toBeUndefined();
    expect(await identify({}, 'fd00::1')).toBeUndefined();
    expect(asked).toEqual(['local-tailscaled.sock /localapi/v0/whois?addr=[fd00::1]:4711']);
  });

  it.each([
    ['FUNNEL', { 'tailscale-funnel-request': '?1' }, ALICE],
    ['TAGGED_NODE', {}, { ...ALICE, Node: { Tags: ['tag:muster'] } }],
    ['BAD_GRANT', {}, { ...ALICE, CapMap: { [CAPABILITY]: [{ role: 'view', period: 'long' }] } }],
    ['BAD_GRANT', {}, { ...ALICE, CapMap: { [CAPABILITY]: [{ role: 'edit', period: '1h' }] } }],
  ])('refuses with %s', async (code, headers, given) => {
    answer = given;
    await expect(identify(headers)).rejects.toMatchObject({ code });
  });

  it('gives nothing without the capability, and answers 503 while tailscaled is down', async () => {
    answer = { ...ALICE, CapMap: null };
    expect(await identify()).toMatchObject({ grants: [] });
    const missing = new TailscaleSource({ socket: join(folder, 'none'), capability: CAPABILITY }, ended.signal);
    const request = { headers: {}, socket: { remoteAddress: '100.64.0.7', remotePort: 1 } } as FastifyRequest;
    await expect(missing.identify(request)).rejects.toMatchObject({ code: 'ISSUER_UNREACHABLE', statusCode: 503 });
  });
});
