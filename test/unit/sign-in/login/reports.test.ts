import { expect, it, onTestFinished, vi } from 'vitest';
import { LoginRoutes } from '../../../../src/sign-in/login/routes/login-routes.ts';
import { askForRevocations } from '../../../../src/sign-in/login/trust/learn-revocations.ts';
import { freeze, runTimersFor } from '../../../helpers/general/fake-time.ts';

const SILENT = 60_000;

it.each<[string, Record<string, number>, number, string[]]>([
  ['all are near', { eu: 10, us: 20, asia: 30 }, 30, ['eu', 'us', 'asia']],
  ['one other is near', { eu: 10, us: 20, asia: SILENT }, 1_020, ['eu', 'us']],
  ['the others are far', { eu: 10, us: 4_500, asia: 4_600 }, 4_600, ['eu', 'us', 'asia']],
  ['the others are silent', { eu: 10, us: SILENT }, 5_000, ['eu']],
  ['only the gateway is silent', { eu: SILENT, us: 20 }, 1_020, ['us']],
  ['only its replacement is near', { eu: SILENT, us: 20, asia: 1_500 }, 2_500, ['us', 'asia']],
  ['the gateway has a second address', { eu: 10, 'eu.public': 10, us: 1_500 }, 1_500, ['eu', 'eu', 'us']],
])('the wait for reports of revocations, if %s', async (_case, delays, expectedMs, expected) => {
  freeze('setTimeout', 'clearTimeout', 'performance');
  const identify = vi.spyOn(LoginRoutes.prototype, 'identify').mockImplementation(async (url, signal) => {
    const { hostname } = new URL(url);
    const info = { mesh: 'acme', cluster: hostname.split('.')[0] ?? '', revoked: [], sources: [] };
    return new Promise((resolve) => {
      setTimeout(() => resolve(info), delays[hostname]);
      signal.addEventListener('abort', () => resolve(undefined));
    });
  });
  onTestFinished(() => identify.mockRestore());
  const gateways = Object.keys(delays).map((id) => ({ id, url: `https://${id}` }));
  const known = { mesh: 'acme', url: 'https://eu', revoked: [], gateways, clusters: [] };
  const since = performance.now();
  const asked = askForRevocations(known, known.url, new AbortController().signal);
  const outcome = asked.then(({ reporters }) => [performance.now() - since, reporters]);
  expect(await runTimersFor(outcome)).toEqual([expectedMs, expected]);
});
