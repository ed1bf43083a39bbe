/** Runs the queries of docs/failover.md and docs/use/find-a-server.md on real agents. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, type TestContext, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const SERVICES = '/api/v1alpha1/services';

interface Site {
  readonly agent: AgentProcess;
  /** Makes the server return 500, both to its check and at its URL. */
  fail(): void;
}

/** Returns a function that adds a server and its agent to one mesh. */
function meshOf(context: TestContext): (id: string, labels: string) => Promise<Site> {
  const agents = agentsOf(context);
  let first: AgentProcess | undefined;
  return async (id, labels) => {
    let status = 200;
    const server = createServer((_request, response) => response.writeHead(status).end()).listen(0, '127.0.0.1');
    context.onTestFinished(() => void server.close());
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const service = ['--service-url', url, '--service-check-url', url, '--service-tolerance=0s'];
    const agent = await agents.start(id, ...service, '--label', labels, ...(first ? ['--join', first.gossip] : []));
    first ??= agent;
    return { agent, fail: () => void (status = 500) };
  };
}

/** Polls the ids that a site's agent lists for a query. */
function listed({ agent }: Site, query: string) {
  const read = async () => (await agent.get(`${SERVICES}${query}`)).json() as Promise<readonly { id: string }[]>;
  return expect.poll(async () => (await read()).map(({ id }) => id), { timeout: START_MS });
}

test('failover.md: a selector keeps clients within a region whose servers all fail, and prefer does not', async (context) => {
  const [, url = ''] = /'(.+)'/.exec(codeBlock('failover.md', 'Choose before production', 'sh')) ?? [];
  const { pathname, search } = new URL(url);
  expect(pathname).toBe(SERVICES);
  const add = meshOf(context);
  const [paris, rome] = [await add('paris', 'region=eu'), await add('rome', 'region=eu')];
  await add('ohio', 'region=us');
  await listed(paris, '?prefer=region').toEqual(['paris', 'rome', 'ohio']);
  await listed(paris, search).toEqual(['paris', 'rome']);

  paris.fail();
  await listed(paris, search).toEqual(['rome']);
  rome.fail();
  await listed(paris, '?prefer=region').toEqual(['ohio']);
  await listed(paris, search).toEqual([]);
});

test('find-a-server.md: only the cluster with the label home prefers its own server to the primary', async (context) => {
  const [query = ''] = /\?prefer=home[^`]+/.exec(readFileSync('docs/use/find-a-server.md', 'utf8')) ?? [];
  const add = meshOf(context);
  await add('prod-eu', 'role=primary');
  const [ap, us] = [await add('prod-ap', 'home=true'), await add('prod-us', 'env=prod')];
  await listed(ap, query).toEqual(['prod-ap', 'prod-eu', 'prod-us']);
  await listed(us, query).toEqual(['prod-eu', 'prod-us', 'prod-ap']);
});
