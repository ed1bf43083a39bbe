import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { BUILD_MS, CONSUMERS, Examples } from '../../helpers/docs/examples.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { runMuster, startMuster } from '../../helpers/general/program.ts';
import { bearer, startWithReaders, TOKENS } from '../../helpers/http/readers-port.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { startSupervised, untilMatch } from '../../helpers/node/supervised.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';

const order = async (origin: string) => {
  const response = await fetch(`${origin}/api/v1alpha1/services?prefer=role=primary`, {
    headers: bearer(TOKENS.apps),
  });
  return ((await response.json()) as { id: string }[]).map(({ id }) => id).join();
};

async function startServer() {
  const server = await listen(createServer((_, response) => response.end()));
  return { ...server, flags: ['--service-url', server.url, '--service-check-url', server.url, '--label=env=prod'] };
}

test("readers' port: a missing or short token fails no probe, and doctor names it", async (context) => {
  const [folder, address] = [join(await agentsOf(context).directory(), 'readers'), await closedAddress()];
  const pod = await startSupervised(context, {
    env: { MUSTER_HTTP_READERS_BIND: address, MUSTER_HTTP_READERS_DIR: folder },
  });
  const failedProbes = await pod.startKubelet();
  const doctor = async () => (await pod.exec('doctor')).stdout.replaceAll(/\s+/g, ' ');
  const read = async () => (await fetch(`http://${address}/readyz`, { headers: bearer(TOKENS.apps) })).statusText;
  await untilMatch(doctor, /readers' port is closed: there is no token/);
  await mkdir(folder);
  await writeFile(join(folder, 'token'), 'hunter2');
  await untilMatch(doctor, /is closed: "token": the token must be 32 .*openssl rand -hex 32/);
  await expect(read()).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
  await writeFile(join(folder, 'token'), `${TOKENS.apps}\n`);
  await untilMatch(read, /OK/);
  expect(await pod.memberlist()).toMatch(/^200.*HEALTHY/);
  expect(await failedProbes()).toEqual([]);
  expect(pod.output()).not.toMatch(/hunter2|a1a1a1/);
});

test("readers' port: a lost primary goes last on both ports, and the list outlasts the local server", async (context) => {
  const agents = agentsOf(context);
  const [first, second] = [await startServer(), await startServer()];
  const primary = await agents.start('eu', ...first.flags, '--label=role=primary');
  const { agent, url } = await startWithReaders(agents, 'us', ...second.flags, '--join', primary.gossip);
  const both = async () => `${await order(`http://${agent.http}`)} ${await order(url)}`;
  await untilMatch(both, /^eu,us eu,us$/);
  primary.kill('SIGKILL');
  first.stop();
  await untilMatch(both, /^us,eu us,eu$/);
  second.stop();
  await untilMatch(both, /^eu eu$/);
  expect(await order(url)).toBe('eu');
});

test("readers' port: examples and commands take a token with a newline, and outlast their pod", async (context) => {
  const agents = agentsOf(context);
  // The pods have different lists, which shows whose list a reader has.
  const [first, second] = [await startServer(), await startServer()];
  const [old, next] = await Promise.all([
    startWithReaders(agents, 'old-pod', ...first.flags),
    startWithReaders(agents, 'new-pod', ...second.flags),
  ]);
  const service = new Balancer();
  service.backends.add(old.port);
  const env = { MUSTER_HTTP: `http://${await service.listen()}`, MUSTER_TOKEN: `${TOKENS.apps}\n` };
  const examples = new Examples(await agents.directory(), { ...env, no_proxy: '*' });
  const watch = startMuster(['members', '--watch'], { env });
  let watched = '';
  watch.stdout.on('data', (text: string) => (watched += text));
  context.onTestFinished(async () => {
    watch.kill('SIGKILL');
    await examples.stop();
    service.close();
  });
  const readers = [...CONSUMERS, 'Watch', 'Try the servers in order'].map((name) => examples.start(name));
  const untilAllHave = async (url: string) =>
    eventually({
      what: `all examples print ${url}`,
      deadlineMs: BUILD_MS,
      read: () => readers.filter(({ lists }) => lists.at(-1)?.[0]?.startsWith(url) !== true),
      until: ({ length }) => length === 0,
      show: (late) => late.map(({ name, log }) => `${name}: ${log.slice(-300)}`).join('\n'),
    });
  await untilAllHave(first.url);
  await untilMatch(() => watched, /old-pod/);
  expect(await runMuster(['services'], { env })).toMatchObject({ code: 0, stdout: expect.stringContaining(first.url) });

  old.agent.kill('SIGTERM');
  expect(await old.agent.exited).toMatchObject({ code: 0 });
  expect(old.agent.logged('DRAIN_TIMEOUT')).toEqual([]);
  service.backends.add(next.port).delete(old.port);
  await untilAllHave(second.url);
  await untilMatch(() => watched, /new-pod/);
});
