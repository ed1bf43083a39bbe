import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { START_MS } from '../../helpers/general/patience.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { releasesWith } from '../../helpers/released/saved-files.ts';

async function watchIn(folder: string) {
  const { watch } = JSON.parse(gunzipSync(await readFile(join(folder, 'history.json.gz'))).toString());
  return { ...watch, urls: Object.fromEntries(watch.urls) };
}

describe.for(releasesWith('watch'))('the data folder of $release', ({ path }) => {
  test('restores the overrides if their file is invalid, and keeps the fault of a URL', async (context) => {
    const agents = agentsOf(context);
    const data = await agents.directory();
    await copyFile(join(path, 'snapshot.txt'), join(data, 'snapshot.json'));
    await copyFile(join(path, 'history.json.gz'), join(data, 'history.json.gz'));
    // The stored ports may belong to another program by now, so the agent must not know them.
    const snapshot = JSON.parse(await readFile(join(data, 'snapshot.json'), 'utf8'));
    await writeFile(join(data, 'snapshot.json'), JSON.stringify({ ...snapshot, records: [], peers: [] }));
    await writeFile(join(data, 'overrides'), 'cluster: { labels: { site: not valid } }');

    const flags = ['--mesh=acme', `--data-dir=${data}`, `--overrides-file=${join(data, 'overrides')}`];
    const agent = await agents.add(new AgentProcess('eu', flags)).ready();
    await expect
      .poll(async () => agent.memberlist(), { timeout: START_MS })
      .toMatchObject([{ serviceMaintenance: 'Umzug: #7', state: { labels: { site: 'zrh' } } }]);

    agent.kill('SIGTERM');
    await agent.exited;
    expect(await readFile(join(data, 'history.json.gz'))).not.toEqual(await readFile(join(path, 'history.json.gz')));
    const released = await watchIn(path);
    const fault = { reply: { outcome: 'gatewayError', status: 502 }, isFirm: true };
    expect(Object.values(released.urls)).toContainEqual(expect.objectContaining({ fault }));
    expect(await watchIn(data)).toEqual({ urls: released.urls });
  });
});
