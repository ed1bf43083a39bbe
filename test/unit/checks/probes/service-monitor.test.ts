import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { createServer as createTcpServer } from 'node:net';
import { describe, expect, test, vi } from 'vitest';
import { millis } from '../../../../src/base/brands.ts';
import { probeService } from '../../../../src/checks/probes/service/probe.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import { listen } from '../../../helpers/node/api-monitor.ts';
import { makeCa, makeNodeCertificate } from '../../../helpers/platform/certificates.ts';
import { agent, BUSY, CHECKED, READY, REFUSED } from './monitored-service.ts';

describe('the health of the service', () => {
  test('a slow start is no failure, and the first pass counts within a second', async () => {
    const { published, pass } = agent(REFUSED);
    await pass(60, REFUSED);
    await pass(55, BUSY);
    await pass(1, READY);
    expect(published).toEqual(['READY']);
  });

  test('a check that was lost with invalid overrides fails, until they are valid', async () => {
    const serviceUrl = 'https://shop.example';
    const { own, monitor, pass, probe } = agent(READY, {});
    monitor.configure({ serviceUrl }, 'neverValid');
    await pass(125, READY);
    expect(own.observations.service).toMatchObject({
      status: 'NOT_READY',
      message: expect.stringContaining('serviceCheckUrl'),
    });
    expect(probe).not.toHaveBeenCalled();
    monitor.configure({ serviceUrl, ...CHECKED }, 'valid');
    await pass(6, READY);
    expect(own.observations).toEqual({ serviceUrl, service: expect.objectContaining(READY) });
  });

  test.each(['valid', 'refused'] as const)(
    'a service that never had a check does not fail with %s overrides',
    async (state) => {
      const { own, monitor, pass } = agent(READY, {});
      monitor.configure({ serviceUrl: 'https://shop.example' }, state);
      await pass(300, READY);
      expect([own.observations.service, own.observations.lacksServiceCheck]).toEqual([undefined, true]);
    },
  );

  test('the log has each cause of a slow start at once, and only once', async () => {
    const { log, pass } = agent(REFUSED);
    await pass(5, REFUSED);
    await pass(5, BUSY);
    await pass(5, REFUSED);
    expect(log).toMatchObject([REFUSED, BUSY].map(({ message }) => ({ code: 'SERVICE_UNKNOWN', problem: message })));
  });

  test('the log has the cause as soon as a server no longer passes', async () => {
    const { log, pass } = agent(READY);
    await pass(1, READY);
    await pass(13, REFUSED);
    expect(log).toMatchObject([{ code: 'SERVICE_READY' }, { code: 'SERVICE_UNKNOWN', problem: REFUSED.message }]);
  });

  test('a server that never comes up fails after two minutes', async () => {
    const { own, pass } = agent(REFUSED);
    const since = Date.now();
    await pass(121, REFUSED);
    expect(own.observations.service).toEqual({ ...REFUSED, since });
  });

  test('an idle service costs one request a second, and no version', async () => {
    const { published, probe, pass } = agent(READY);
    await pass(599, READY);
    expect(probe).toHaveBeenCalledTimes(600);
    expect(published).toEqual(['READY']);
  });

  test('lost requests only raise a doubt, which leaves no line in the log', async () => {
    const { published, doubts, log, pass } = agent(READY);
    await pass(9, READY);
    for (let round = 0; round < 20; round += 1) {
      await pass(2, REFUSED);
      await pass(10, READY);
    }
    expect(published).toEqual(['READY']);
    expect(doubts).toEqual(Array.from({ length: 20 }, () => [REFUSED.message, '']).flat());
    expect(log).toMatchObject([{ code: 'SERVICE_READY' }]);
  });

  test.each([false, true])(
    'two overdue checks raise a doubt each, and the next slow ones do not; replica: %s',
    async (isReplica) => {
      const { published, doubts, log, probe, pass } = agent(READY, CHECKED, 25, isReplica);
      await pass(1, READY);
      probe.mockImplementation(async () => new Promise((resolve) => void setTimeout(resolve, 3_000, READY)));
      await vi.advanceTimersByTimeAsync(600_000);
      expect(published).toEqual(isReplica ? ['READY', undefined, 'READY', undefined, 'READY'] : ['READY']);
      const doubt = ['the health check is not responding', ''];
      expect(doubts).toEqual(isReplica ? [] : [...doubt, ...doubt]);
      expect(log).toMatchObject([{ code: 'SERVICE_READY' }]);
    },
  );

  test('a raised tolerance rides out an overdue check, and the first seconds of a failure', async () => {
    const { doubts, probe, pass } = agent(READY, { ...CHECKED, serviceTolerance: millis(14_000) });
    await pass(1, READY);
    probe.mockImplementationOnce(async () => new Promise((resolve) => void setTimeout(resolve, 4_000, READY)));
    await pass(6, READY);
    await pass(4, BUSY);
    expect(doubts).toEqual([]);
    await pass(2, BUSY);
    expect(doubts).toEqual([BUSY.message]);
  });

  test('the question of a replica begins anew when its overdue check fails, since the tolerance begins only then', async () => {
    const { published, probe, log, pass } = agent(READY, CHECKED, 25, true);
    await pass(1, READY);
    probe.mockImplementation(
      async (_, ms) => new Promise((resolve) => void setTimeout(resolve, ms, { ...REFUSED, isTimeout: true })),
    );
    await vi.advanceTimersByTimeAsync(1_500);
    expect(published).toEqual(['READY', undefined]);
    await vi.advanceTimersByTimeAsync(20_000);
    expect(published).toEqual(['READY', undefined, 'READY', undefined]);
    expect(log).toMatchObject([{ code: 'SERVICE_READY' }, { code: 'SERVICE_UNKNOWN', problem: REFUSED.message }]);
  });

  test.each([25, 115])(
    'a server that drains for the grace period is no failure: --drain-timeout %is',
    async (drain) => {
      const { published, monitor, pass } = agent(READY, CHECKED, drain);
      await pass(9.9, READY);
      await pass(drain + 5 + 1, BUSY);
      monitor.stop();
      await pass(600, REFUSED);
      expect(published).toEqual(['READY', undefined]);
    },
  );

  test('a server that dies is not READY after 11 s, and has failed after 33 s, since the first failed check', async () => {
    const { own, pass } = agent(READY);
    const since = Date.now() + 1_000;
    await pass(11, REFUSED);
    expect(own.observations.service).toBeUndefined();
    await pass(22, REFUSED);
    expect(own.observations.service).toEqual({ ...REFUSED, since });
  });

  test('a failure does not flap with its cause or a single pass, and ends with three passes', async () => {
    const { published, probe, pass } = agent(READY);
    await pass(34, REFUSED);
    for (let round = 0; round < 5; round += 1) {
      await pass(10, BUSY);
      await pass(10, REFUSED);
    }
    probe.mockResolvedValueOnce(READY);
    await pass(11, REFUSED);
    expect(published).toEqual(['READY', undefined, 'UNREACHABLE']);
    await pass(2, READY);
    expect(published).toHaveLength(3);
    await pass(1, READY);
    expect(published.slice(3)).toEqual(['READY']);
  });

  test.each([false, true])(
    'a recovery is confirmed within a moment of its first pass; replica: %s',
    async (isReplica) => {
      const { own, pass } = agent(READY, CHECKED, 25, isReplica);
      await pass(15, REFUSED);
      await pass(1.2, READY);
      expect(own.observations.service?.status).toBe('READY');
    },
  );

  test('a server in a crash loop gets no new tolerance, and only one quick recovery', async () => {
    const { own, published, pass } = agent(READY);
    await pass(34, REFUSED);
    for (let round = 0; round < 5; round += 1) {
      await pass(1.5, READY);
      await pass(1.5, REFUSED);
      expect(own.observations.service?.status).toBe('UNREACHABLE');
      await pass(10, REFUSED);
    }
    expect(published).toEqual(['READY', undefined, 'UNREACHABLE', 'READY', 'UNREACHABLE']);
  });

  test.each([false, true])('a server that passes every ninth check is not READY; replica: %s', async (isReplica) => {
    const { published, probe } = agent(READY, CHECKED, 25, isReplica);
    probe.mockImplementation(async () => (probe.mock.calls.length % 9 === 0 ? READY : BUSY));
    await vi.advanceTimersByTimeAsync(600_000);
    // One pass falls within the tolerance, and answers the question of a replica.
    expect(published).toEqual(['READY', undefined, ...(isReplica ? ['READY', undefined] : []), 'NOT_READY']);
  });

  test('a replica has no result from the first failed check until the next pass, so that it asks its siblings', async () => {
    const { published, pass } = agent(READY, CHECKED, 25, true);
    await pass(2, BUSY);
    expect(published).toEqual(['READY', undefined]);
    await pass(1, READY);
    expect(published).toEqual(['READY', undefined, 'READY']);
  });

  test.each([
    [3_500, 1],
    [3_500, 2],
    [4_900, 1],
  ])('a replica whose checks take %i ms is READY before its question ends, if %i time out', async (ms, timeouts) => {
    const { published, probe } = agent(READY, CHECKED, 25, true);
    probe.mockImplementation(async (_, timeoutMs) => {
      const isTimeout = probe.mock.calls.length <= 1 + timeouts;
      return new Promise((resolve) => {
        setTimeout(resolve, isTimeout ? timeoutMs : ms, isTimeout ? { ...REFUSED, isTimeout } : READY);
      });
    });
    await vi.advanceTimersByTimeAsync(7_000);
    // The first question was about the overdue check.
    expect(published).toEqual(['READY', undefined, 'READY', undefined]);
    await vi.advanceTimersByTimeAsync(9_000);
    expect(published[4]).toBe('READY');
    await vi.advanceTimersByTimeAsync(60_000);
    // The second slow check that passes is overdue too, and no later one is.
    expect(published.slice(4)).toEqual(['READY', undefined, 'READY']);
  });

  test('the cause of a failed check is forgotten once the server is READY again', async () => {
    const { monitor, pass } = agent(READY);
    await pass(15, BUSY);
    expect(monitor.pod.findings?.lastCheckFailure).toBe(BUSY.message);
    await pass(5, READY);
    expect(monitor.pod.findings?.lastCheckFailure).toBeUndefined();
  });

  test('parting ends the checks, and does not hold up the shutdown', async () => {
    const { monitor, probe, pass } = agent(READY);
    await pass(1, READY);
    probe.mockClear();
    const parted = vi.fn<() => void>();
    void monitor.part().then(parted);
    await pass(5, READY);
    expect(parted).toHaveBeenCalledOnce();
    expect(probe).not.toHaveBeenCalled();
  });

  test('a new Host and new headers apply to the next check', async () => {
    const { monitor, probe, pass } = agent(READY);
    monitor.configure({ ...CHECKED, serviceCheckHost: 'shop.example' });
    await pass(2, READY);
    expect(probe).toHaveBeenLastCalledWith(CHECKED.serviceCheckUrl, 5_000, { host: 'shop.example' });
    const headers = { authorization: 'Basic new' };
    monitor.configure({ ...CHECKED, serviceCheckHost: 'shop.example', serviceCheckHeaders: headers });
    await pass(2, READY);
    expect(probe.mock.lastCall?.[2]).toMatchObject({ headers });
  });

  test('a check that ends after its setting was removed publishes nothing', async () => {
    const { own, monitor, probe, pass } = agent(READY);
    await pass(1, READY);
    probe.mockImplementationOnce(async () => new Promise((resolve) => void setTimeout(resolve, 3_000, READY)));
    await pass(2, READY);
    monitor.configure({});
    await pass(10, READY);
    expect(own.observations.service).toBeUndefined();
  });

  test('--service-url alone is published, and never requested', async () => {
    const { own, monitor, probe, pass } = agent(READY, { serviceUrl: 'https://shop.example' });
    await pass(600, READY);
    expect(own.observations).toEqual({ serviceUrl: 'https://shop.example', lacksServiceCheck: true });
    expect(probe).not.toHaveBeenCalled();
    expect(monitor.isFirstCheckOpen).toBe(false);
  });

  test('the first check is open until it has a result, also a failure', async () => {
    const { monitor, pass } = agent(REFUSED);
    expect(monitor.isFirstCheckOpen).toBe(true);
    await pass(0, REFUSED);
    expect(monitor.isFirstCheckOpen).toBe(false);
  });
});

const messageAt = async (origin: string) => (await probeService(`${origin}/secret`, HANG_MS)).message;

describe('the check of the service', () => {
  test.each([
    [200, READY],
    [204, READY],
    [299, READY],
    [302, { status: 'NOT_READY', message: 'the health check returned 302, and redirects are not followed' }],
    [401, { status: 'NOT_READY', message: 'the health check returned 401' }],
    [503, BUSY],
  ])('judges the status %i after one request without a token', async (status, finding) => {
    const requests: unknown[] = [];
    const { url } = await listen(
      createServer((request, response) => {
        requests.push([request.url, request.headers.authorization]);
        response.writeHead(status, 'secret', { location: '/other' }).end('secret');
      }),
    );
    expect(await probeService(`${url}/healthz?key=secret`, HANG_MS)).toEqual(finding);
    expect(requests).toEqual([['/healthz?key=secret', undefined]]);
  });

  test('does not wait for a body without an end', async () => {
    const { url } = await listen(createServer((_request, response) => response.write('x')));
    expect(await probeService(url, HANG_MS)).toEqual(READY);
  });

  test('ends if the server does not respond', async () => {
    const { url } = await listen(createServer(() => undefined));
    expect(await probeService(url, 50)).toMatchObject({
      status: 'UNREACHABLE',
      message: expect.stringMatching(/^[\w ,]*timed out(?: \(|$)/),
    });
  });

  test('accepts a certificate for another name from an unknown authority', async () => {
    const credentials = await makeNodeCertificate('acme', 'shop', await makeCa());
    const { url } = await listen(
      createSecureServer(credentials, (_request, response) => response.end()),
      'https',
    );
    expect(await probeService(url, HANG_MS)).toEqual(READY);
  });

  test('names no part of the URL or of the response if the server speaks another protocol, or is gone', async () => {
    const { url, stop } = await listen(
      createTcpServer((socket) => socket.on('error', () => undefined).end('SSH-2.0-secret\r\n')),
    );
    expect(await messageAt(url)).toBe('its response is not valid HTTP; if the port has TLS, use https://');
    expect(await messageAt(url.replace('http', 'https'))).toBe('the TLS handshake failed; it may serve plain HTTP');
    stop();
    expect(await messageAt(url)).toBe('connection refused');
  });
});
