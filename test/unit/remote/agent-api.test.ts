import { createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { gzipSync } from 'node:zlib';
import { beforeEach, describe, expect, it } from 'vitest';
import { isPermanent, type RequestError } from '../../../src/platform/net/json-client.ts';
import { fetchMemberlist } from '../../../src/remote/agent-api.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';
import { listed, NOON } from '../cli/fixture.ts';

interface Head {
  readonly status?: number;
  readonly headers?: OutgoingHttpHeaders;
}

let base: URL;
let requests: IncomingMessage[];
let respond: (response: ServerResponse) => void;

beforeEach(async () => {
  requests = [];
  const server = createServer((request, response) => {
    requests.push(request);
    respond(response);
  });
  base = new URL(`http://${await listen(server)}`);
});

/** Answers every request with this body. */
function answering(body: string | Buffer, { status = 200, headers = {} }: Head = {}): void {
  respond = (response) => response.writeHead(status, '', headers).end(body);
}

function summaryOf(error: RequestError) {
  return { isPermanent: isPermanent(error), message: error.message.replace(base.origin, 'NODE') };
}

async function problemWith(body: string | Buffer, head?: Head) {
  answering(body, head);
  const fetched = await fetchMemberlist({ url: base });
  return fetched.ok ? undefined : summaryOf(fetched.error);
}

describe('fetching a memberlist', () => {
  it('sends the selector and all states, below the path of the address', async () => {
    answering('[]');
    await fetchMemberlist({ url: new URL('/muster/', base) }, { selector: 'a in (b, c)', states: ['DEAD', 'HEALTHY'] });
    expect(requests[0]?.url).toBe(
      '/muster/api/v1alpha1/memberlist?labelSelector=a+in+%28b%2C+c%29&peerState=DEAD&peerState=HEALTHY',
    );
    expect(requests[0]?.headers.accept).toBe('application/json');
  });

  it('sends the token when there is one', async () => {
    answering('[]');
    await fetchMemberlist({ url: base, token: 'abc' });
    await fetchMemberlist({ url: base });
    expect(requests.map(({ headers }) => headers.authorization)).toEqual(['Bearer abc', undefined]);
  });

  it('asks for a compressed answer, and reads it', async () => {
    answering(gzipSync(JSON.stringify([listed('a')])), { headers: { 'content-encoding': 'gzip' } });
    expect(await fetchMemberlist({ url: base })).toMatchObject({ value: { members: [listed('a')] } });
    expect(requests[0]?.headers['accept-encoding']).toBe('gzip');
  });

  it('returns the members, the raw answer and the time of the node', async () => {
    const raw = [{ ...listed('a'), rack: 7 }];
    answering(JSON.stringify(raw), { headers: { date: new Date(NOON).toUTCString() } });
    const fetched = await fetchMemberlist({ url: base });
    expect(fetched).toEqual({ ok: true, value: { members: [listed('a')], raw, asOf: NOON } });
  });

  it.each([
    ['299 - "it is\u009B2J outdated"', 'it is\\u{9b}2J outdated'],
    ['110 - "Response is Stale"', undefined],
  ])('returns the warning of a node, safe to print: %j', async (warning, expected) => {
    answering('[]', { headers: { warning } });
    const fetched = await fetchMemberlist({ url: base });
    expect(fetched.ok && fetched.value.warning).toBe(expected);
  });

  it.each<[string, string, string]>([
    ['invalid JSON', '<html>', 'not JSON'],
    ['an answer that is not a list', '{}', 'expected array'],
    ['a member without an id', JSON.stringify([listed('a'), { ...listed('b'), id: undefined }]), 'member 2: id: '],
    ['an unknown state', JSON.stringify([{ ...listed('a'), peerState: 'FINE' }]), 'member 1: peerState: '],
    ['an invalid time', JSON.stringify([{ ...listed('a'), lastSeen: 'yesterday' }]), 'member 1: lastSeen: '],
    ['an id that is too long', JSON.stringify([listed('x'.repeat(254))]), 'member 1: id: '],
    [
      'too many labels',
      JSON.stringify([
        listed('a', { state: { labels: Object.fromEntries(Array.from({ length: 65 }, (_, at) => [`k${at}`, ''])) } }),
      ]),
      'member 1: state.labels: more than 64 labels',
    ],
  ])('refuses %s', async (_what, body, message) => {
    const problem = await problemWith(body);
    expect(problem?.isPermanent).toBe(true);
    expect(problem?.message).toContain('NODE did not return a memberlist: ');
    expect(problem?.message).toContain(message);
  });

  it('stops reading after 16 MiB', async () => {
    respond = (response) => response.write(Buffer.alloc((16 << 20) + 1, ' '));
    const message = expect.stringContaining('more than 16 MiB');
    expect(await fetchMemberlist({ url: base }, {}, { timeout: HANG_MS })).toMatchObject({ error: { message } });
  });

  it('repeats the error message of the node without control characters', async () => {
    const body = JSON.stringify({ message: 'labelSelector: at character 3:\u001B[31m no\nline' });
    expect(await problemWith(body, { status: 400 })).toEqual({
      isPermanent: true,
      message: 'labelSelector: at character 3:[31m noline',
    });
  });

  it.each([
    [404, 'NO_SUCH_MEMBER', 'No member has this id.'],
    [404, 'NOT_FOUND', 'NODE returned 404: No member has this id.'],
    [409, 'LEAVING', 'No member has this id.'],
  ])(
    'adds the address and the status to an error message unless its code explains it: %d %s',
    async (status, code, message) => {
      const body = JSON.stringify({ message: 'No member has this id.', code });
      expect(await problemWith(body, { status })).toEqual({ isPermanent: true, message });
    },
  );

  it.each<[number, boolean, string]>([
    [302, true, 'NODE returned 302'],
    [400, true, 'NODE returned 400'],
    [404, true, 'NODE returned 404'],
    [429, false, 'NODE returned 429'],
    [503, false, 'NODE returned 503'],
  ])('reports the status %d', async (status, permanent, message) => {
    expect(await problemWith('<html>', { status })).toEqual({ isPermanent: permanent, message });
  });

  it('says how to name an agent if none is at the default address', async () => {
    const url = new URL(`http://${await closedAddress()}`);
    expect(await fetchMemberlist({ url, isDefault: true })).toMatchObject({
      error: {
        message: expect.stringMatching(/connection refused; name an agent with --http URL .*#query-an-agent$/),
      },
    });
  });

  it('gives the reason when the connection fails', async () => {
    const closed = `http://${await closedAddress()}`;
    expect(await fetchMemberlist({ url: new URL(closed) })).toEqual({
      ok: false,
      error: { detail: 'connection refused', message: `${closed} cannot be reached: connection refused` },
    });
  });
});
