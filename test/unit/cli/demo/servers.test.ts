import { expect, onTestFinished, test } from 'vitest';
import { versionIn } from '../../../../src/checks/probes/api-server/version.ts';
import { demoClusters } from '../../../../src/cli/demo/clusters.ts';
import { startServers } from '../../../../src/cli/demo/servers.ts';

test('the stand-in API servers are ready and report differing versions that an agent accepts', async () => {
  const servers = await startServers();
  onTestFinished(() => servers.close());
  const get = async (path: string) => (await fetch(`${servers.url}/${path}`)).text();
  const bodies = await Promise.all(demoClusters(50).map(async ({ name }) => get(`${name}/version`)));
  const versions = bodies.map((body) => versionIn(Buffer.from(body)));
  expect(versions).not.toContain(undefined);
  expect(new Set(versions.slice(0, 3)).size).toBe(2);
  expect(await get('prod-eu-west/readyz')).toBe('ok');
});

test('a login server fails alone, until it is mended', async () => {
  const servers = await startServers();
  onTestFinished(() => servers.close());
  const paths = ['prod-eu-west/login', 'prod-eu-west/readyz', 'prod-eu-west-2/login', 'mars/login'];
  const statuses = async () => Promise.all(paths.map(async (path) => (await fetch(`${servers.url}/${path}`)).status));
  const toggles: unknown[] = [];
  servers.onToggle((...toggle) => toggles.push(toggle));
  servers.toggle('prod-eu-west');
  expect(await statuses()).toEqual([500, 200, 200, 404]);
  await fetch(`${servers.url}/prod-eu-west/login`, { method: 'POST' });
  expect(await statuses()).toEqual([200, 200, 200, 404]);
  expect(toggles).toEqual([
    ['prod-eu-west', true],
    ['prod-eu-west', false],
  ]);
});
