import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { createClient, watchServices } from '../../../src/client/index.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { lastRelease, programOf } from '../../helpers/released/release.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';

test('watchServices follows an agent of the last release, through its upgrade and back', async (context) => {
  const agents = agentsOf(context);
  let status = 200;
  const url = `http://${await listen(createServer((_, response) => void response.writeHead(status).end()))}`;
  const address = await closedAddress();
  const client = createClient({ server: `http://${address}` });
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  let latest: string | undefined;
  const follow = async (): Promise<void> => {
    for await (const services of watchServices(client, {}, { signal: stop.signal })) {
      latest = services.map(({ labels }) => labels['build']).join();
    }
  };
  follow().catch((error: unknown) => (latest = String(error)));
  const untilListed = async (list: string) =>
    eventually({ what: `the list is "${list}"`, read: () => latest, until: (seen) => seen === list });

  for (const build of [lastRelease(), 'today', lastRelease()]) {
    status = 200;
    const flags = [
      '--http-bind',
      address,
      '--label',
      `build=${build}`,
      '--service-url',
      url,
      '--service-check-url',
      url,
    ];
    const agent = await agents.add(new AgentProcess('eu', flags, await programOf(build))).ready();
    await untilListed(build);
    status = 503;
    await untilListed('');
    await expect(watchServices(client, { labelSelector: '=' }).next()).rejects.toMatchObject({
      status: 400,
      reason: 'BAD_LABEL_SELECTOR',
    });
    agent.kill('SIGTERM');
    await agent.exited;
  }
});
