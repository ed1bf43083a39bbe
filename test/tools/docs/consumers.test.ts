/**
 * Runs the consumers of examples/README.md against an agent that misbehaves, and their released versions against a real
 * one.
 */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { BUILD_MS, CONSUMERS, Example, Examples } from '../../helpers/docs/examples.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { closedAddress, reservePorts } from '../../helpers/general/ports.ts';
import { asPairs } from '../../helpers/memberlist/annotations.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { lastRelease } from '../../helpers/released/release.ts';

const URLS = ['https://z.example.com/a?b=*&c=%20', 'http://[::1]:8080'];
const NOTES = { id: 'wiki', url: 'https://wiki.example.com', labels: '{' };
const LIST = JSON.stringify(
  URLS.map((url) => ({ id: '"url":"http://id', url, labels: { url: 'label' }, annotations: NOTES })),
);
const begin = (response: ServerResponse) => response.writeHead(200, { 'content-length': LIST.length });

const TURNS: readonly ((response: ServerResponse) => unknown)[] = [
  (response) => response.end(LIST),
  (response) => response.writeHead(503).end('[]'),
  (response) => response.writeHead(401).end('{}'),
  () => undefined,
  (response) => begin(response).write(LIST.slice(0, 90)),
  (response) => begin(response).write(LIST.slice(0, 90), () => response.destroy()),
];

test.concurrent.for(CONSUMERS)(
  'consumer in %s: ignores proxies, and outlasts an agent that starts late, refuses, hangs or is cut off',
  async (name, context) => {
    const [port] = await reservePorts(1);
    const proxy = new URL(`http://${await closedAddress()}`);
    const examples = new Examples(await agentsOf(context).directory(), {
      MUSTER_HTTP: `http://127.0.0.1:${port}`,
      ...Object.fromEntries(['HTTP_PROXY', 'http_proxy', 'ALL_PROXY'].map((variable) => [variable, proxy.origin])),
      NO_PROXY: '',
      no_proxy: '',
      NODE_USE_ENV_PROXY: '1',
      JAVA_TOOL_OPTIONS: `-Dhttp.proxyHost=${proxy.hostname} -Dhttp.proxyPort=${proxy.port} -Dhttp.nonProxyHosts=`,
    });
    const turns = [...TURNS];
    const agent = createServer((_, response) => void (turns.shift() ?? (() => response.end('[]')))(response));
    context.onTestFinished(async () => {
      await examples.stop();
      agent.close().closeAllConnections();
    });
    const consumer = examples.start(name);
    const read = () => consumer.lists.map((urls) => `[${urls.join(' ')}]`).join('');
    const show = (lists: string) => `${lists} ${consumer.log}`;
    await eventually({ what: 'it runs without an agent', deadlineMs: BUILD_MS, read, until: Boolean, show });
    await once(agent.listen(port, '127.0.0.1'), 'listening');
    await eventually({ what: 'it takes the empty list', read, until: (lists) => /\w\]\[\]/.test(lists), show });
    expect(consumer.lists.filter((urls) => urls.length > 0)).toEqual(TURNS.map(() => URLS));
  },
);

test.for([
  ['sh', 'examples/consumers/shell/consumer.sh'],
  ['java', 'examples/consumers/java/Consumer.java'],
] as const)(
  'the %s consumers of the last release and of today take no annotation for a server',
  async ([program, path], context) => {
    const agents = agentsOf(context);
    const [peer, folder] = await Promise.all([agents.start('peer', '--check-last-known=false'), agents.directory()]);
    const [url, wiki] = ['https://eu.example.com', 'https://wiki.example.com'];
    const annotations = { 'a/url': wiki, id: `"url":"${wiki}`, url: `${wiki}/\\/?to=${wiki}"${wiki}` };
    const flags = [`--service-url=${url}`, `--service-check-url=tcp://${peer.gossip}`, '--label=env=prod,url=a'];
    await agents.start(
      'eu',
      '--join',
      peer.gossip,
      '--check-last-known=false',
      ...flags,
      ...asPairs(annotations).map((pair) => `--annotation=${pair}`),
    );
    await expect
      .poll(async () => (await peer.get('/api/v1alpha1/services')).json(), { timeout: START_MS })
      .toMatchObject([{ url, annotations }]);
    const released = execFileSync('git', ['show', `${lastRelease()}:${path}`], { encoding: 'utf8' });
    const env = { ...process.env, MUSTER_HTTP: `http://${peer.http}` };
    for (const source of new Set([released, await readFile(path, 'utf8')])) {
      await writeFile(join(folder, basename(path)), source);
      const consumer = new Example(program, `${program} ${basename(path)}`, folder, env);
      context.onTestFinished(() => consumer.kill());
      await expect.poll(() => consumer.lists.flat(), { timeout: START_MS }).toContain(url);
      consumer.kill();
      await consumer.exited;
      expect(consumer.lists.find((urls) => urls.length > 0)).toEqual([url]);
    }
  },
);
