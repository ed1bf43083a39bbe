import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { FakeHub, HUB_TOKEN } from '../../helpers/cli/fake-hub.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { startMuster } from '../../helpers/general/program.ts';
import { kubeconfigFor } from '../../helpers/general/server-process.ts';
import { mixedBuilds, programOf } from '../../helpers/released/release.ts';
import { releasedSurface } from '../../helpers/released/surface/surface.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';

const POLICY = 'rules: [{ when: { groups: ci }, grants: [{ role: view, period: 1h }] }]';

/** Each command exits with 0 only if both agents have confirmed. */
async function expectDirectivesToWork(run: (line: string) => Promise<string>, policy: string): Promise<void> {
  await run(`policy apply ${policy} --yes`);
  await run('renew --days 2000 --yes');
  for (const line of ['block bob', 'block carol', 'unblock carol', 'revoke ap --force', 'policy rotate']) {
    await run(`${line} --yes`);
  }
  expect(await run('policy status --show policy')).toContain(POLICY);
  expect(await run('policy status --show blocks')).toMatch(/\bbob\b/);
  expect(await run('policy status --show revocations')).toMatch(/\bap\b/);
  expect(await run('policy explain --claim groups=ci --label env=prod')).toContain('view');
}

test.for(mixedBuilds())('upgrade: each command of %s works with an agent of %s', async ([ofCommands, ofAgent]) => {
  const apiServer = `http://${await listen(createServer((_, response) => void response.end('ok')))}`;
  const agentBuild = await programOf(ofAgent);
  const mesh = await InvitedMesh.init(agentBuild);
  const dir = mesh.path('acme');
  await outputOf(['policy', 'init', '--next', '--dir', dir], agentBuild);
  const config = await mesh.invite('eu', agentBuild);
  await mesh.invite('us', agentBuild);
  const eu = await mesh.start('eu', agentBuild, '--api-endpoint', apiServer, '--label', 'env=prod');
  const us = await mesh.start('us', agentBuild);
  const program = { ...(await programOf(ofCommands)), env: { MUSTER_HTTP: eu.http } };
  const tried: string[] = [];
  const run = async (line: string): Promise<string> => {
    tried.push(`muster ${line}`);
    return outputOf(line.split(' '), program);
  };
  /** Starts a command that goes on, and returns a function that waits for a text in its output. */
  const follow = (line: string): ((text: RegExp) => Promise<unknown>) => {
    tried.push(`muster ${line}`);
    const child = startMuster(line.split(' '), program);
    onTestFinished(() => void child.kill('SIGKILL'));
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: string) => (output += text));
    return async (text) => eventually({ what: line, read: () => output, until: (all) => text.test(all) });
  };

  await run(`join ${eu.gossip} --http ${us.http}`);
  await run('wait --for ready');
  await run('wait --for healthy=2');
  expect(await run('members')).toMatch(/^eu \* +HEALTHY.*\nus +HEALTHY/m);
  expect(await run('members -o wide -l env=prod')).toContain(apiServer);
  expect(JSON.parse(await run('members -o json'))).toMatchObject([{ id: 'eu' }, { id: 'us', verified: true }]);
  await run('services -o json');
  expect(await run('__members')).toBe('eu\nus\n');
  expect(await run('describe us')).toContain(us.gossip);
  expect(await run('info')).toContain(eu.gossip);
  expect(JSON.parse(await run('info -o json'))).toMatchObject({ id: 'eu', mesh: 'acme', members: { healthy: 2 } });
  expect(await run('events')).toMatch(/us.*joined|joined.*us/);
  expect(await run('kubeconfig')).toContain(apiServer);
  expect(await run(`doctor --config ${config}`)).toContain('us');

  const hub = await FakeHub.start();
  const cluster = { server: hub.url, 'certificate-authority-data': Buffer.from(hub.ca).toString('base64') };
  const kubeconfig = await mesh.write('hub', kubeconfigFor(cluster, { token: HUB_TOKEN }));
  const sync = follow(`sync cluster-profiles --kubeconfig ${kubeconfig}`);
  const watch = follow('members --watch');
  const events = follow('events --follow');
  await Promise.all([sync(/created.* us/), watch(/\bus\b/), events(/\bus\b/)]);

  await run('label set tier=edge');
  await run('label unset env');
  expect(JSON.parse(await run('label list -o json'))).toEqual({ tier: 'edge' });
  await Promise.all([watch(/tier/), events(/tier/)]);

  const signed = async (line: string): Promise<string> => run(`${line} --dir ${dir} --http ${eu.http}`);
  await signed('maintenance start us --reason INC-42');
  expect(await run('members -o json')).toContain('INC-42');
  await signed('maintenance end us');
  expect(await run('members -o json')).not.toContain('INC-42');
  await expectDirectivesToWork(signed, await mesh.write('policy.yaml', POLICY));

  us.kill('SIGTERM');
  await run('wait --for member=us --state DEAD');
  await run('forget us');
  expect(await run('members -o name')).toBe('eu\n');
  await sync(/deleted us/);
  expect([...hub.profiles.keys()]).toEqual(['eu']);
  await signed('remove us --yes');
  await run('leave --yes');
  expect(await (await eu.get('/readyz')).json()).toMatchObject({ reason: 'leaving' });

  const commands = releasedSurface().flatMap((line) => /^flag (.*) --http$/.exec(line)?.[1] ?? []);
  expect(commands.filter((command) => !tried.some((line) => line.startsWith(command)))).toEqual([]);
});
