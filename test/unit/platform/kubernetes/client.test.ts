import { describe, expect, it } from 'vitest';
import type { Credentials } from '../../../../src/platform/kubernetes/access.ts';
import { KubernetesClient } from '../../../../src/platform/kubernetes/client.ts';
import { withServer } from '../../../helpers/general/http-server.ts';

type Response = readonly [status: number, retryAfter?: string];

/** Sends one request to a server that gives the responses in turn, and the last one from then on. */
async function ask(responses: readonly Response[], credentials: () => Credentials = () => ({ token: 'a' })) {
  const stop = new AbortController();
  const sent: (string | undefined)[] = [];
  let outcome = '';
  await withServer(
    ({ headers }, response) => {
      const [status = 0, retryAfter] = responses[sent.length] ?? responses.at(-1) ?? [];
      sent.push(headers.authorization);
      response.writeHead(status, retryAfter === undefined ? {} : { 'retry-after': retryAfter });
      response.end(status === 200 ? '{}' : 'no JSON');
    },
    async (url) => {
      const access = { server: new URL(url), tls: {}, namespace: 'a', credentials: async () => credentials() };
      const answer = await new KubernetesClient(access, stop.signal).send({ method: 'POST', path: '/', body: {} });
      outcome = answer.ok ? 'ok' : answer.error.message.replace(`${url} `, '');
      stop.abort();
    },
  );
  return { outcome, sent };
}

describe('Retry-After of the API server', () => {
  it.each([429, 500, 503])('makes the client repeat a request after %d', async (status) => {
    expect(await ask([[status, '0'], [200]])).toEqual({ outcome: 'ok', sent: ['Bearer a', 'Bearer a'] });
  });

  it('is followed 10 times', async () => {
    const { outcome, sent } = await ask([[429, '0']]);
    expect([outcome, sent.length]).toEqual(['returned 429: too many requests', 11]);
  });

  it.each<[number, string]>([
    [429, ''],
    [503, ''],
    [403, '0'],
    [429, '6'],
    [429, '-1'],
    [429, 'Wed, 21 Oct 2015 07:28:00 GMT'],
  ])(
    'is not followed if it is absent, too long, no number or for another status: %d %s',
    async (status, retryAfter) => {
      expect((await ask([[status, retryAfter], [200]])).sent).toHaveLength(1);
    },
  );
});

describe('a 401 of the API server', () => {
  it.each([
    [{ token: 'a' }, 'the credentials were refused; they may have expired'],
    [{}, 'it needs credentials, and got none'],
  ])('says what is wrong with the credentials %j', async (credentials, reason) => {
    const { outcome, sent } = await ask([[401]], () => credentials);
    expect([outcome, sent.length]).toEqual([`returned 401: ${reason}`, 1]);
  });

  it.each([
    [200, 'ok'],
    [401, expect.stringContaining('refused')],
  ])('repeats the request once with new credentials of a plugin: %d', async (status, outcome) => {
    let runs = 1;
    const credentials = () => ({ token: `run-${runs}`, discard: () => void (runs += 1) });
    expect(await ask([[401], [status]], credentials)).toEqual({ outcome, sent: ['Bearer run-1', 'Bearer run-2'] });
  });
});
