import { expect, test } from 'vitest';
import { createClient, listServices, watchServices } from '../../../src/client/index.ts';
import { idsAt, PATIENTLY, servingMesh } from '../../helpers/admin/serving-mesh.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { textOf } from '../../unit/http/html.ts';

test('cluster.prefer is reloaded, and orders every view unless a reader has a preference of their own', async () => {
  const { agent, override } = await servingMesh({ us: {}, eu: {} });
  const us = agent('us');
  const client = createClient({ server: `http://${us.http}` });
  const muster = async (...args: readonly string[]) => runMuster([...args, '--http', us.http]);
  const reading = new AbortController();
  const watch = watchServices(client, {}, { signal: reading.signal });
  const next = async () => (await watch.next()).value.map(({ id }) => id).join(' ');
  expect(await next()).toBe('us eu');
  expect(await muster('wait', '--for=first=eu', '--timeout=0s')).toMatchObject({ code: 3 });
  expect(await muster('wait', '--for=first=eu', '--prefer=role=primary')).toMatchObject({ code: 0 });

  await override('us', { prefer: 'role=primary' });
  expect(await next()).toBe('eu us');
  reading.abort();
  expect(await muster('wait', '--for=first=eu')).toMatchObject({ code: 0 });
  expect((await muster('services')).stdout).toMatch(/^eu [^]*^us /m);
  const page = await (await us.get(MEMBERLIST, { accept: 'text/html' })).text();
  expect(textOf(page, 'p', 'data-key="clients"')).toMatch(/prefer role=primary get: eu/);

  expect(await idsAt(us, '?prefer=role=standby')).toBe('us eu');
  expect(await idsAt(us, '?prefer=')).toBe('us eu');
  expect((await listServices(client, { prefer: [] }))[0]?.id).toBe('us');
  expect((await muster('services', '--prefer=')).stdout).toMatch(/^us [^]*^eu /m);
  expect(await (await agent('eu').get(MEMBERLIST)).text()).not.toContain('prefer');
  await expect
    .poll(async () => (await us.get('/metrics')).text(), PATIENTLY)
    .toContain('muster_member_label{member="eu",key="role",value="primary"} 1');
});

test('a mistyped order and a copied URL are reported by real agents, until they are corrected', async () => {
  const { agent, override } = await servingMesh({ us: {}, eu: {} });
  const us = agent('us');
  const muster = async (command: string) => runMuster([command, '--http', us.http]);
  const headline = async () => textOf(await (await us.get(MEMBERLIST, { accept: 'text/html' })).text(), 'h1');
  const [primary] = await listServices(createClient({ server: `http://${us.http}` }), { prefer: 'role=primary' });

  await override('us', { prefer: 'role=primray', serviceUrl: primary?.url });
  await expect.poll(headline, PATIENTLY).toBe('The order matches nobody');
  expect(await muster('services')).toMatchObject({ code: 0, stderr: expect.stringContaining('role=primray') });
  const { stdout } = await muster('doctor');
  expect(stdout).toMatch(/^warning +order +no cluster has the label role=primray/m);
  expect(stdout).toMatch(/^warning +shared URL +eu, us publish the same URL/m);

  await override('us', { prefer: 'role=primary' });
  await expect.poll(headline, PATIENTLY).toBe('All 2 clusters healthy');
  expect((await muster('doctor')).stdout).not.toMatch(/no cluster has|the same URL/);
});
