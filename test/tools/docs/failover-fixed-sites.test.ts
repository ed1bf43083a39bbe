import { text } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import { startFailoverProxy } from '../../helpers/docs/failover-proxy.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { haproxyVersions } from '../../network/lab/haproxy-versions.ts';

describe.each(haproxyVersions('docs/use/failover-proxy.md'))('examples/failover with haproxy %s', (version) => {
  test.each(['FIRST', 'SECOND'] as const)('%s_SITE gets requests on its own port, which Host names', async (place) => {
    const proxy = await startFailoverProxy(version, ({ headers }, response) => response.end(headers.host), place);
    const body = async () =>
      (await text(await proxy.open('GET / HTTP/1.0\r\nHost: shop\r\n\r\n'))).split('\r\n').at(-1);
    await expect.poll(body, { timeout: HANG_MS }).toBe(`127.0.0.1:${proxy.sitePort}`);
  });
});
