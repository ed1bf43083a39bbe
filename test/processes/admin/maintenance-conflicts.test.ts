/** `muster maintenance` beside other people and pipelines, and when a command or a server fails. */
import { createServer, request as forward } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import { pipeline } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { idsAt, PATIENTLY, servingMesh } from '../../helpers/admin/serving-mesh.ts';
import { onTerminal } from '../../helpers/cli/terminal.ts';
import { exitOf, runMuster, startMuster } from '../../helpers/general/program.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

type Admin = Awaited<ReturnType<typeof servingMesh>>['admin'];

async function maintenances(admin: Admin): Promise<unknown> {
  return (JSON.parse((await admin('policy', 'status', '-o', 'json')).stdout) as { maintenances: unknown }).maintenances;
}

/** Starts a proxy for an agent that holds each signed change until `gate` resolves, and returns its URL. */
async function gated(agent: AgentProcess, gate: () => Promise<void>): Promise<string> {
  const proxy = createServer((request, response) => {
    const { method, url, headers } = request;
    const pass = (): void => {
      const onward = forward(`http://${agent.http}${url}`, { method, headers }, (answer) => {
        pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), () => undefined);
      });
      pipeline(request, onward, (error) => error && response.destroy());
    };
    if (method === 'POST') void gate().then(pass);
    else pass();
  });
  return (await listen(proxy)).url;
}

test('only a person replaces a maintenance that has another reason, and the end names the reason', async () => {
  const { mesh, agent, admin } = await servingMesh({ us: {}, eu: {} });
  const deploy = ['maintenance', 'start', 'eu', '--reason=deploy'];
  const typed = async (answer: string, ...flags: readonly string[]) =>
    onTerminal([...deploy, ...flags, '--dir', mesh.path('acme'), '--http', agent('us').http], { answer });
  expect(await admin('maintenance', 'start', 'eu', '--reason=INC-7')).toMatchObject({ code: 0 });
  const incident = await maintenances(admin);

  const named = expect.stringContaining('eu is already in maintenance ("INC-7")');
  expect(await admin(...deploy)).toMatchObject({ code: 3, stderr: named });
  expect(await admin(...deploy, '--yes')).toMatchObject({ code: 3, stderr: named });
  expect(await typed('y\n', '--yes')).toMatchObject({ code: 3, screen: named });
  expect(await typed('n\n')).toMatchObject({ code: 1, screen: named });
  expect(await maintenances(admin)).toEqual(incident);

  expect(await typed('y\n')).toMatchObject({ code: 0, screen: named });
  expect(await maintenances(admin)).toMatchObject([{ id: 'eu', reason: 'deploy' }]);
  expect(await admin(...deploy), 'a repeated pipeline').toMatchObject({ code: 0, stderr: '' });
  expect(await idsAt(agent('us'))).toBe('us');

  const ended = await admin('maintenance', 'end', 'eu');
  expect(ended).toMatchObject({ code: 0, stderr: '' });
  expect(ended.stdout).toContain('The maintenance of eu ("deploy") has ended.\nThe server of eu is back in /services.');
  expect(await idsAt(agent('us'))).toBe('eu us');
});

test('two clusters that start at the same moment are told that no server is left, and how to undo it', async () => {
  const { mesh, agent, admin } = await servingMesh({ us: {}, eu: {} });
  const bothSend = Promise.withResolvers<void>();
  let sending = 0;
  const gate = async (): Promise<void> => {
    sending += 1;
    if (sending === 2) bothSend.resolve();
    return bothSend.promise;
  };
  const start = async (id: string, ...flags: readonly string[]) => {
    const route = ['--dir', mesh.path('acme'), '--http', await gated(agent(id), gate)];
    return runMuster(['maintenance', 'start', id, '--reason=patch day', ...flags, ...route]);
  };
  const results = await Promise.all([start('eu', '--yes'), start('us', '--yes')]);
  for (const id of ['eu', 'us']) expect(await idsAt(agent(id))).toBe('');

  for (const id of ['eu', 'us']) {
    const stderr = expect.stringMatching(`no usable server is left.*\n {2}muster maintenance end ${id} `);
    expect(await start(id, '--yes'), 'a retry').toMatchObject({ code: 3, stderr });
  }

  // The faster command may have ended before the other change arrived.
  const told = results.find(({ code }) => code === 3);
  const [, undo = '', id] =
    /no usable server is left.*\n {2}muster (maintenance end (\w+) .*)/.exec(told?.stderr ?? '') ?? [];
  await outputOf(undo.replaceAll("'", '').split(' '));
  await expect.poll(async () => idsAt(agent('us')), PATIENTLY).toBe(id);

  const confirmed = await admin('maintenance', 'start', id ?? '', '--reason=all down', '--yes');
  expect(confirmed).toMatchObject({ code: 0, stderr: expect.stringContaining('has the last usable server') });
  expect(await idsAt(agent('us'))).toBe('');
  expect(await admin('maintenance', 'start', id ?? '', '--reason=all down', '--yes'), 'its retry').toMatchObject({
    code: 3,
    stderr: expect.stringContaining('no usable server is left'),
  });
});

test('a start that loses to a simultaneous one ends like one that finds its reason standing', async () => {
  const { mesh, agent, admin } = await servingMesh({ us: {}, eu: {} });
  // The rival signs later, and so wins, while the first start is on its way to the agent.
  const url = await gated(
    agent('us'),
    async () => void (await admin('maintenance', 'start', 'eu', '--reason=B', '-y')),
  );
  const lost = await runMuster([
    'maintenance',
    'start',
    'eu',
    '--reason=A',
    '-y',
    '--dir',
    mesh.path('acme'),
    '--http',
    url,
  ]);
  expect(lost).toMatchObject({ code: 3, stderr: expect.stringContaining('eu is already in maintenance ("B")') });
  expect(lost.stderr).toContain('has won: to replace it, run this on a terminal');
  expect(lost.stderr).not.toContain('Run this again');
  expect(await maintenances(admin)).toMatchObject([{ id: 'eu', reason: 'B' }]);
});

test('the end says why a server is not back, which does not change its exit code', async () => {
  const { agent, admin, override } = await servingMesh({ us: {}, eu: {} });
  const { url } = await listen(createServer((_request, response) => response.writeHead(503).end()));
  await override('eu', { serviceUrl: url, serviceCheckUrl: url });
  await agent('us').waitFor(([eu]) => eu?.service?.status === 'NOT_READY', PATIENTLY.timeout, 'eu fails');
  await admin('maintenance', 'start', 'eu', '--reason=restore');
  expect(await admin('maintenance', 'end', 'eu')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/\("restore"\) has ended\.\nThe server of eu is not back: .*503/),
  });
  expect(await idsAt(agent('us'))).toBe('us');

  agent('eu').kill('SIGTERM');
  await agent('eu').exited;
  const { stdout } = await admin('maintenance', 'end', 'eu');
  expect(stdout).toContain('The server of eu is not back: its agent has stopped');
  expect(stdout).not.toContain('has ended');
});

test('a remove that is killed after the removal ends the maintenance when it is repeated', async () => {
  const { mesh, agent, admin } = await servingMesh({ us: {}, eu: {} });
  await admin('maintenance', 'start', 'eu', '--reason=closing');
  agent('eu').kill('SIGTERM');
  await agent('eu').exited;
  let changes = 0;
  const url = await gated(agent('us'), async () => {
    changes += 1;
    if (changes === 1) return;
    command.kill('SIGKILL');
    await Promise.withResolvers<void>().promise;
  });
  const command = startMuster(['remove', 'eu', '--yes', '--dir', mesh.path('acme'), '--http', url]);
  onTestFinished(() => void command.kill('SIGKILL'));
  await exitOf(command);
  expect(await maintenances(admin)).toMatchObject([{ id: 'eu' }]);

  expect(await admin('remove', 'eu', '--yes')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('eu was already removed'),
  });
  expect(await maintenances(admin)).toEqual([]);
});

test('the agent of MUSTER_HTTP is asked before any sign-in server, and a reason is told its own limit', async () => {
  const { mesh, agent, admin } = await servingMesh({ us: {}, eu: {} });
  let searches = 0;
  const { port } = await listen(
    createTcpServer((socket) => {
      searches += 1;
      socket.destroy();
    }),
  );
  const dir = ['--dir', mesh.path('acme')];
  await outputOf(['invite', 'ap', '--host=127.0.0.1', `--auth-port=${port}`, ...dir]);
  const run = async (...args: readonly string[]) =>
    runMuster(['maintenance', ...args, ...dir], { env: { MUSTER_HTTP: agent('us').http } });

  for (const reason of ['x'.repeat(201), 'x'.repeat(257), '🔧'.repeat(101), ' ']) {
    const stderr = expect.stringContaining('1 to 200 printable characters');
    expect(await run('start', 'eu', '--reason', reason)).toMatchObject({ code: 2, stderr });
  }
  await run('start', 'eu', '--reason', 'x'.repeat(200));
  expect(await maintenances(admin)).toMatchObject([{ id: 'eu', reason: 'x'.repeat(200) }]);
  await run('end', 'eu');
  expect(await maintenances(admin)).toEqual([]);
  expect(searches).toBe(0);
});
