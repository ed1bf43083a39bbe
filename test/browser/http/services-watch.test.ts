import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { startWithReaders, TOKENS } from '../../helpers/http/readers-port.ts';
import { startNginx } from '../../helpers/http/web-proxies.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { startSupervised, untilMatch } from '../../helpers/node/supervised.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';

const WATCH = '/api/v1alpha1/services?watch=true&prefer=role=primary';

/** Starts a server, and returns the flags of its agent and a function that makes it fail. */
async function startSite(role: string) {
  let status = 200;
  const url = `http://${await listen(createServer((_, response) => void response.writeHead(status).end()))}`;
  const flags = ['--label', `role=${role}`, '--service-url', url, '--service-check-url', url];
  return { flags, fail: () => (status = 503) };
}

test('a watch of /services shows a failover to an EventSource and to curl, through nginx with its default buffering', async (context) => {
  const agents = agentsOf(context);
  const [primary, standby, browser] = await Promise.all([
    startSite('primary'),
    startSite('standby'),
    TestBrowser.start(),
  ]);
  onTestFinished(async () => browser.close());
  const eu = await agents.start('eu', ...primary.flags);
  const { agent: us, url: readers } = await startWithReaders(agents, 'us', '--join', eu.gossip, ...standby.flags);
  const [mainProxy, readersProxy] = [
    await startNginx(await agents.directory(), `http://${us.http}`),
    await startNginx(await agents.directory(), readers),
  ];
  const isListed = async () => (await (await fetch(`http://${us.http}/api/v1alpha1/services`)).text()).match(/"id"/g);
  await eventually({ what: 'both are listed', read: isListed, until: (ids) => ids?.length === 2 });

  const tab = await browser.open(mainProxy);
  await tab.page.evaluate(`{
    const source = new EventSource('${WATCH}');
    source.addEventListener('LIST', ({ data }) => (globalThis.first = JSON.parse(data).services[0].id));
    source.addEventListener('ENDED', ({ data }) => (globalThis.reason = JSON.parse(data).reason));
  }`);
  const options = ['-q', '-sNk', '--compressed', '--noproxy', '*', '--oauth2-bearer', TOKENS.apps];
  const curl = spawn('curl', [...options, readersProxy + WATCH], { stdio: ['ignore', 'pipe', 'ignore'] });
  onTestFinished(() => void curl.kill());
  const closed = once(curl, 'close');
  let output = '';
  curl.stdout.on('data', (chunk: Buffer) => (output += String(chunk)));
  const untilFirst = async (id: string): Promise<void> => {
    await tab.until(`globalThis.first === '${id}'`);
    await eventually({ what: `${id} leads`, read: () => output, until: (text) => text.includes(`[{"id":"${id}"`) });
  };

  await untilFirst('eu');
  primary.fail();
  await untilFirst('us');
  us.kill('SIGTERM');
  await tab.until(`['unavailable', 'shutdown'].includes(globalThis.reason)`);
  expect(await closed).toEqual([0, null]);
  expect(output).toMatch(/event: ENDED\ndata: .*\n\n$/);
});

test("an EventSource of either list outlasts a supervised agent's crash, also from another origin", async (context) => {
  const [folder, browser] = await Promise.all([agentsOf(context).directory(), TestBrowser.start()]);
  onTestFinished(async () => browser.close());
  const origin = `http://${await listen(createServer((_, response) => response.end('a page')))}`;
  const file = join(folder, 'muster.yaml');
  const configure = async () => writeFile(file, JSON.stringify({ http: { corsOrigins: [origin] } }));
  await configure();
  const pod = await startSupervised(context, { env: { MUSTER_CONFIG: file } });
  await untilMatch(pod.memberlist, /^200/);

  const agent = `http://127.0.0.1:${pod.httpPort}`;
  const tabs = [await browser.open(`${agent}/livez`), await browser.open(origin)];
  for (const { page } of tabs) {
    await page.evaluate(`globalThis.told = ['memberlist', 'services'].map((list) => {
      const told = [];
      const source = new EventSource('${agent}/api/v1alpha1/' + list + '?watch=true');
      for (const name of ['SYNCED', 'LIST']) source.addEventListener(name, () => told.push('list'));
      source.addEventListener('ENDED', ({ data }) => told.push(JSON.parse(data).reason));
      return told;
    })`);
  }
  const untilLast = async (word: string) =>
    Promise.all(tabs.map(async (tab) => tab.until(`told.every((each) => each.at(-1) === '${word}')`, 60_000)));
  await untilLast('list');
  await rm(file);
  process.kill(pod.agentPid(), 'SIGKILL');
  await untilLast('unavailable');
  expect(await pod.memberlist()).toMatch(/^503/);
  await configure();
  await untilLast('list');
});
