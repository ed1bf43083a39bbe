import { expect, onTestFinished, test } from 'vitest';
import { versionIn } from '../../../src/agent/api-server/version.ts';
import { demoClusters, startApiServers } from '../../../src/demo/clusters.ts';

test('the stand-in API servers are ready and report differing versions that an agent accepts', async () => {
  const servers = await startApiServers();
  onTestFinished(() => servers.close());
  const get = async (path: string) => (await fetch(`${servers.url}/${path}`)).text();
  const bodies = await Promise.all(demoClusters(13).map(async ({ name }) => get(`${name}/version`)));
  const versions = bodies.map((body) => versionIn(Buffer.from(body)));
  expect(versions).not.toContain(undefined);
  expect(new Set(versions.slice(0, 3)).size).toBe(2);
  expect(await get('prod-eu-west/readyz')).toBe('ok');
});
