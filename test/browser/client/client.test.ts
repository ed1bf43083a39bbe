import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { closedAddress } from '../../helpers/general/ports.ts';
import { TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';
import { PASSWORD, startMesh } from '../../helpers/sign-in/cluster-mesh.ts';

const TOKEN = 'read-token-of-the-page';

let browser: TestBrowser;

beforeAll(async () => {
  browser = await TestBrowser.start();
});
afterEach(async () => browser.closePages());
afterAll(async () => browser.close());

/**
 * Opens a page with the built library as the global `client`, and keeps the ids of the latest list of a watch in `ids`.
 */
async function openWatch(url: string, options: object): Promise<TestPage> {
  const page = await browser.open(url);
  // The policy of an auth server's page allows no import.
  const library = readFileSync('dist/src/client/index.js', 'utf8').replace(/^export \{[^}]*\};/m, '');
  await page.page.evaluate(`(() => {
    ${library}
    Object.assign(globalThis, { createClient, client: createClient(${JSON.stringify(options)}), ids: '', stale: '' });
    const onStale = (cause) => { globalThis.stale = cause ?? ''; };
    void (async () => {
      for await (const members of client.watchMembers({ labelSelector: 'env=prod' }, { onStale })) {
        globalThis.ids = members.map(({ id }) => id).join();
      }
    })();
  })()`);
  return page;
}

test('client library: a page of another origin reads an agent with a base path and a token', async (context) => {
  const agents = agentsOf(context);
  const origin = `http://${await listen(createServer((_, response) => void response.end('a page')))}`;
  const tokens = join(await agents.directory(), 'tokens');
  await writeFile(tokens, `read ${TOKEN}\n`, { mode: 0o600 });
  const seed = await closedAddress();
  const http = ['--http-base-path', '/muster', '--http-cors-origin', origin, '--http-token-file', tokens];
  const agent = await agents.start('a', '--label', 'env=prod', '--join', seed, ...http);
  const server = `http://${agent.http}/muster`;
  const page = await openWatch(origin, { server, token: TOKEN });
  const outcome = async (request: string) => page.page.evaluate(`${request}.catch(({ reason }) => reason)`);

  await page.until(`stale.includes('may lack members')`);
  expect(await page.page.evaluate('ids')).toBe('');
  expect(await outcome('client.members()')).toBe('MEMBERLIST_UNRELIABLE');

  await agents.start('b', '--label', 'env=prod', '--gossip-bind', seed, '--join', agent.gossip);
  await page.until(`ids === 'a,b' && stale === ''`);
  expect(await outcome(`client.members({ id: 'b' })`)).toMatchObject([{ id: 'b', address: seed }]);
  expect(await outcome(`client.watchMembers({ labelSelector: '=' }).next()`)).toBe('BAD_LABEL_SELECTOR');
  expect(await outcome(`createClient({ server: '${server}' }).watchMembers().next()`)).toBe('UNAUTHENTICATED');
});

test('client library: a watch through an auth server follows a change, and reports the end of the agent', async (context) => {
  const agent = await agentsOf(context).start('a', '--label', 'env=prod');
  const { eu } = await startMesh({ agent: `http://${agent.http}` });
  const page = await openWatch(`https://127.0.0.1:${eu.port}/login`, { token: PASSWORD });
  await page.until(`ids === 'a'`);
  await agent.send('PATCH', '/api/v1alpha1/local/metadata', { labels: { env: 'dev' } });
  await page.until(`ids === ''`);
  agent.kill('SIGKILL');
  await page.until(`stale === 'The agent of this cluster does not answer.'`);
});
