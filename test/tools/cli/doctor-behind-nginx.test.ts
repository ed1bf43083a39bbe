import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkPeerUrls, checkServiceUrl } from '../../../src/cli/doctor/service-url.ts';
import { probeUrl } from '../../../src/platform/net/url-probe.ts';
import { startNginx } from '../../helpers/http/web-proxies.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

const address = '127.0.0.1:7946';
const MARK = 'add_header X-Cache-Status $upstream_cache_status;';
const CACHE = `proxy_cache pages; proxy_cache_valid 1h; ${MARK}`;

test.each([
  ['passes requests on', MARK, undefined],
  ['has a cache that passes a new query on', CACHE, undefined],
  ['has a cache that ignores queries, and is still empty', `${CACHE} proxy_cache_key $uri;`, 'from a cache'],
  ['challenges as AWS WAF does', 'add_header x-amzn-waf-action challenge always; return 202;', 'challenge'],
  ['challenges as Cloudflare does', 'add_header cf-mitigated challenge always; return 403;', 'challenge'],
])('doctor: warns only if a lost server would go unnoticed behind an nginx that %s', async (_what, rules, text) => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-nginx-'));
  onTestFinished(async () => rm(folder, { recursive: true, force: true }));
  const server = await listen(createServer((_request, response) => response.end()));
  const url = await startNginx(folder, server.url, rules);
  const service = (path: string) => ({ url: url + path, status: 'READY' }) as const;
  const members = [
    { isLocal: true, address },
    { peerState: 'HEALTHY', service: service('/peer') },
  ];

  const findings = [
    ...(await checkServiceUrl({ address, service: service('/own') })),
    ...(await checkPeerUrls(members as never)),
  ];
  const warnings = findings.filter((each) => each.isWarning && each.text.includes('can stay first'));
  const wanted = text === undefined ? [] : ['/own', '/peer'].map((path) => `${path} .*${text}`);
  expect(warnings.map((each) => each.text)).toEqual(wanted.map((pattern) => expect.stringMatching(pattern)));
  expect(findings.filter(({ isProblem }) => isProblem)).toEqual([]);

  server.stop();
  const hidden = text === 'challenge' ? 'refusal' : 'response';
  expect((await probeUrl(`${url}/peer`, address, 5_000, true)).outcome).toBe(
    text === undefined ? 'gatewayError' : hidden,
  );
});
