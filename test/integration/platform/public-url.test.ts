import dns from 'node:dns';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { checkPublicUrl } from '../../../src/cli/doctor/service-url.ts';
import { requestPublicUrl } from '../../../src/platform/net/public-url.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { useProxyVariables } from '../../helpers/platform/proxy-variables.ts';
import { info, NOON } from '../../unit/cli/fixture.ts';

const byPath: RequestListener = (request, response) => response.writeHead(Number(request.url?.slice(1))).end();
const request = async (url: string) => requestPublicUrl(new URL(url));

/** No lookup leaves the process. A server cannot start to listen after this, because it looks up its address. */
function failLookups(code: string): void {
  const error = Object.assign(new Error(code), { code, syscall: 'getaddrinfo' });
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation(((...args: Function[]) => args.at(-1)?.(error)) as never);
  onTestFinished(() => lookup.mockRestore());
}

const useProxy = (url: string): void => useProxyVariables({ HTTPS_PROXY: url });

describe('the request to the public URL', () => {
  test.each([
    ['passed', [200, 204]],
    ['failed', [302, 400, 404, 500, 503]],
    ['inconclusive', [401, 403, 407, 429]],
  ])('has %s with the statuses %j', async (verdict, statuses) => {
    const { url } = await listen(createServer(byPath));
    for (const status of statuses) expect(await request(`${url}/${status}`)).toMatchObject({ verdict, status });
  });

  test.each([
    [202, { 'x-amzn-waf-action': 'challenge' }, 'inconclusive'],
    [405, { 'x-amzn-waf-action': 'captcha' }, 'inconclusive'],
    [503, { 'cf-mitigated': 'challenge' }, 'inconclusive'],
    [503, { 'x-vercel-mitigated': 'challenge' }, 'inconclusive'],
    [202, {}, 'passed'],
    [405, {}, 'failed'],
  ])('is inconclusive if it gets a challenge: %i with %j has %s', async (status, headers, verdict) => {
    const { url } = await listen(createServer((_request, response) => response.writeHead(status, headers).end()));
    expect(await request(url)).toMatchObject({ verdict, status });
  });

  test('asks caches to forward it, and notices if one has not', async () => {
    const seen: unknown[] = [];
    const { url } = await listen(
      createServer(({ headers, url: path = '' }, response) => {
        seen.push(headers['cache-control']);
        response.writeHead(200, { 'x-cache': path.slice(1) }).end();
      }),
    );
    expect(await request(`${url}/HIT`)).toMatchObject({ verdict: 'passed', isCached: true });
    expect(await request(`${url}/MISS`)).toMatchObject({ verdict: 'passed', isCached: false });
    expect(seen).toEqual(['no-cache', 'no-cache']);
  });

  test('fails if the connection is refused', async () => {
    const { url, stop } = await listen(createServer(byPath));
    stop();
    expect(await request(url)).toEqual({ verdict: 'failed', cause: 'failed: connection refused' });
  });

  test.each([
    ['ENOTFOUND', 'failed', 'failed: no such host'],
    [
      'EAI_AGAIN',
      'inconclusive',
      "cannot be checked, because this pod's name servers fail or the name's DNS zone is broken",
    ],
  ])('a lookup with %s has %s', async (code, verdict, cause) => {
    useProxy('');
    failLookups(code);
    expect(await request('https://shop.invalid/')).toEqual({ verdict, cause });
  });

  test('judges the dates and the name of the certificate, but not its issuer', async () => {
    const ca = await makeCa();
    const serve = async (name: { type: 2; value: string } | { type: 7; ip: string }) =>
      `${(await listen(createTlsServer(await makeCertificate({ issuer: ca, names: [name] }), byPath), 'https')).url}/200`;
    const [right, wrong] = [await serve({ type: 7, ip: '127.0.0.1' }), await serve({ type: 2, value: 'shop.example' })];
    expect(await request(wrong)).toMatchObject({ verdict: 'failed', cause: 'has a certificate for another host name' });
    const { verdict, validity = { from: 0, to: 0 } } = await request(right);
    expect(verdict).toBe('passed');
    vi.useFakeTimers({ toFake: ['Date'], now: validity.to + 1 });
    onTestFinished(() => void vi.useRealTimers());
    expect(await request(right)).toEqual({ verdict: 'failed', cause: 'has an expired certificate', validity });
    vi.setSystemTime(validity.from - 1);
    expect((await request(right)).cause).toBe('has a certificate that is not valid yet');
  });

  test.each([
    [403, 'inconclusive'],
    [407, 'inconclusive'],
    [502, 'failed'],
  ])('a proxy that responds with %i has %s, and is not named', async (status, verdict) => {
    const proxy = createServer().on('connect', (_, socket) =>
      socket.on('error', () => undefined).end(`HTTP/1.1 ${status} No\r\n\r\n`),
    );
    useProxy((await listen(proxy)).url);
    failLookups('ENOTFOUND');
    const found = await request('https://shop.invalid/');
    expect(found.verdict).toBe(verdict);
    expect(found.cause).not.toMatch(/127|shop/);
  });

  test('a proxy that is down says nothing about the server', async () => {
    const { url, stop } = await listen(createServer());
    stop();
    useProxy(url);
    failLookups('ENOTFOUND');
    expect((await request('https://shop.invalid/')).verdict).toBe('inconclusive');
  });
});

const off = async (url: string) => checkPublicUrl(info({ service: { url, status: 'READY' } }));
const day = (days: number) => new Date(NOON + days * DAY_MS).toISOString();

describe('doctor: the public check', () => {
  test('is recommended only if the URL responds', async () => {
    const { url, stop } = await listen(createServer(byPath));
    expect(await off(`${url}/302`)).toMatchObject([{ remedy: expect.stringContaining('set servicePublicCheck') }]);
    for (const status of [500, 503]) expect(await off(`${url}/${status}`)).toEqual([]);
    stop();
    expect(await off(url)).toEqual([]);
  });

  test.each([
    ['passed', undefined],
    ['failed', true],
    ['inconclusive', true],
  ])('if it has %s, the warning is %s', async (verdict, isWarning) => {
    const found = await checkPublicUrl(info({ publicCheck: { verdict, cause: 'returned 999' } }));
    expect(found.map((each) => [each.text, each.isWarning, each.isProblem])).toEqual([
      ['the URL returned 999', isWarning, undefined],
    ]);
  });

  test('names a broken zone as a possible cause of a failed lookup', async () => {
    useProxy('');
    failLookups('EAI_AGAIN');
    const { verdict, cause } = await request('https://shop.invalid/');
    expect(await checkPublicUrl(info({ publicCheck: { verdict, cause } }))).toMatchObject([
      { text: expect.stringContaining('zone is broken'), remedy: expect.stringContaining('outside the cluster') },
    ]);
  });

  test('warns of a response from a cache', async () => {
    const found = await checkPublicUrl(
      info({ publicCheck: { verdict: 'passed', cause: 'returned 200', cached: true } }),
    );
    expect(found).toMatchObject([
      { text: 'the URL returned 200' },
      { isWarning: true, text: expect.stringContaining('from a cache') },
    ]);
  });

  test('reports an expired certificate that fails the check only once', async () => {
    const times = { certificateIssuedAt: day(-90), certificateExpiresAt: day(-1) };
    const publicCheck = { verdict: 'failed', cause: 'has an expired certificate', ...times };
    expect(await checkPublicUrl(info({ publicCheck }), NOON)).toHaveLength(1);
  });

  test.each([
    [-77, 13, true],
    [-75, 15, false],
    [-3, 3, false],
    [-5, 1, true],
    [-90, -1, true],
  ])('a certificate from day %i to day %i gets a warning: %s', async (from, to, isWarned) => {
    const publicCheck = { verdict: 'passed', cause: '', certificateIssuedAt: day(from), certificateExpiresAt: day(to) };
    const found = await checkPublicUrl(info({ publicCheck }), NOON);
    expect(found.some(({ isWarning }) => isWarning)).toBe(isWarned);
  });
});
