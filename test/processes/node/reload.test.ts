import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { type AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

async function logged(agent: AgentProcess, code: string, count: number): Promise<void> {
  await eventually({
    what: `${count} ${code}`,
    read: () => agent.logged(code).length,
    until: (seen) => seen >= count,
  });
}

describe('reloading the configuration', () => {
  test('a changed file is applied, except for settings that need a restart; an invalid one is refused', async (context) => {
    const agents = agentsOf(context);
    const other = await agents.start('other');
    const file = join(await agents.directory(), 'muster.yaml');
    const write = async (text: string): Promise<void> => {
      await writeFile(`${file}.new`, text);
      await rename(`${file}.new`, file);
    };
    await write('cluster: { apiPort: 1, labels: { env: dev } }\n');
    const agent = await agents.start('agent', '--config', file, '--api-endpoint', 'https://flag.example.com');
    const state = async () => (await agent.memberlist()).find(({ isLocal }) => isLocal)?.state;
    const warnings = async () =>
      ((await (await agent.get('/readyz')).json()) as { readonly warnings?: readonly string[] }).warnings;
    expect(await state()).toMatchObject({
      apiEndpoint: 'https://flag.example.com',
      apiPort: 1,
      labels: { env: 'dev' },
    });

    await write(`
cluster: { apiPort: 2, apiEndpoint: 'https://file.example.com', labels: { env: prod } }
gossip: { bootstrapPeers: ['${other.gossip}'], interval: 2s }
log: { level: debug }
`);
    await logged(agent, 'RELOADED', 1);
    const after = { apiEndpoint: 'https://flag.example.com', apiPort: 2, labels: { env: 'prod' } };
    expect(await state()).toMatchObject(after);
    await expect
      .poll(() => agent.logged('RELOADED'), { timeout: HANG_MS })
      .toMatchObject([{ changed: ['gossip.bootstrapPeers', 'cluster.apiPort', 'cluster.labels', 'log.level'] }]);
    await expect
      .poll(() => agent.logged('RESTART_NEEDED'), { timeout: HANG_MS })
      .toMatchObject([{ settings: ['gossip.interval', 'gossip.rpcTimeout'] }]);
    await agent.waitFor(allHealthy('agent', 'other'), HANG_MS, 'it has met the new peer');
    await logged(agent, 'HTTP_REQUEST', 1);

    const failures = async () =>
      /^muster_http_reloads_total\{what="settings",result="failed"\} (\d+)$/m.exec(
        await (await agent.get('/metrics')).text(),
      )?.[1];
    // Prometheus sees no increase in a series that begins with the first failure.
    expect(await failures()).toBe('0');
    await write('cluster: { apiPort: 3, labels: { "-": x } }\n');
    await logged(agent, 'RELOAD_REFUSED', 1);
    expect(await failures()).toBe('1');
    expect(agent.logged('RELOAD_REFUSED')[0]?.['problems']).toEqual([expect.stringContaining(`${file}:1`)]);
    expect(await state()).toMatchObject(after);
    expect(await warnings()).toEqual([expect.stringMatching(/not in use: .*muster\.yaml:1/)]);
    await write('cluster: { apiPort: 3 }\n');
    await logged(agent, 'RELOADED', 2);
    expect(await warnings()).toBeUndefined();
  });

  test('SIGHUP reloads the file, and keeps metadata that were set over HTTP', async (context) => {
    const agents = agentsOf(context);
    const file = join(await agents.directory(), 'muster.yaml');
    await writeFile(file, 'cluster: { apiPort: 1, labels: { env: dev } }\n');
    const agent = await agents.start('agent', '--config', file);
    await agent.send('PATCH', '/api/v1alpha1/local/metadata', { labels: { env: 'prod' } });
    agent.kill('SIGHUP');
    await logged(agent, 'RELOADED', 1);
    await expect.poll(() => agent.logged('RELOADED'), { timeout: HANG_MS }).toMatchObject([{ changed: [] }]);
    const [local] = await agent.memberlist();
    expect(local?.state).toMatchObject({ apiEndpoint: '', apiPort: 1, labels: { env: 'prod' } });
  });

  test('an emptied file is refused, because a shell empties a file before it writes to it', async (context) => {
    const agents = agentsOf(context);
    const file = join(await agents.directory(), 'muster.yaml');
    await writeFile(file, 'cluster: { apiPort: 1 }\n');
    const agent = await agents.start('agent', '--config', file);
    await writeFile(file, '');
    agent.kill('SIGHUP');
    await logged(agent, 'RELOAD_REFUSED', 1);
    expect(agent.logged('RELOAD_REFUSED')[0]?.['problems']).toEqual([expect.stringContaining('it is empty')]);
    const [local] = await agent.memberlist();
    expect(local?.state).toMatchObject({ apiPort: 1 });
  });

  test('the other members learn whether the file is missing or invalid, until it is back', async (context) => {
    const agents = agentsOf(context);
    const other = await agents.start('other');
    const file = join(await agents.directory(), 'muster.yaml');
    const valid = 'cluster: { apiPort: 1 }\n';
    await writeFile(file, valid);
    await agents.start('agent', '--config', file, '--join', other.gossip);
    await other.waitFor(allHealthy('agent', 'other'), HANG_MS, 'the pair');
    const state = () => expect.poll(async () => (await other.memberlist())[0]?.state, { timeout: HANG_MS });

    await rm(file);
    await state().toMatchObject({ apiPort: 1, restartProblem: expect.stringContaining('file is missing') });
    await writeFile(file, 'cluster: { apiPort: many }\n');
    await state().toMatchObject({ apiPort: 1, restartProblem: expect.stringContaining('is invalid') });
    await writeFile(file, valid);
    await state().not.toHaveProperty('restartProblem');
  });
});
