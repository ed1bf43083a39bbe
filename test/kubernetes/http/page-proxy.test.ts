import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { TOKENS, writeTokens } from '../../helpers/http/readers-port.ts';
import { startListener } from '../../helpers/http/web-proxies.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { ApiServer } from '../lab/api-server.ts';
import { Laptop } from '../lab/laptop.ts';

/** Does what controllers and a kubelet would, so that the readers' Service leads to this address. */
async function publish(api: ApiServer, folder: string, ip: string, port: number): Promise<void> {
  const kubectl = async (line: string) => api.run('kubectl', ...line.split(' '));
  await kubectl('create namespace muster');
  await kubectl('create serviceaccount default');
  await kubectl('run web --image=web');
  await kubectl(`patch pod web --subresource=status --patch={"status":{"podIP":"${ip}","podIPs":[{"ip":"${ip}"}]}}`);
  const addresses = [{ ip, targetRef: { kind: 'Pod', namespace: 'muster', name: 'web' } }];
  const subsets = [{ addresses, ports: [{ name: 'http', port }] }];
  const file = join(folder, 'endpoints.json');
  await writeFile(
    file,
    JSON.stringify({ apiVersion: 'v1', kind: 'Endpoints', metadata: { name: 'muster-readers' }, subsets }),
  );
  await kubectl(`apply -f deploy/sidecar/readers/service.yaml -f ${file}`);
}

test("kubectl proxy to the readers' Service: a person logs in, and every page is live", async (context) => {
  const agents = agentsOf(context);
  // The API server does not proxy to loopback, so the agent listens in the network of a laptop.
  const laptop = await Laptop.start();
  context.onTestFinished(() => laptop.remove());
  const api = await ApiServer.start();
  context.onTestFinished(async () => api.stop());
  const [tokens, folder, [port = 0, local = 0]] = await Promise.all([
    agents.directory(),
    agents.directory(),
    reservePorts(2),
  ]);
  await writeTokens(tokens);
  const eu = await agents.start('eu', `--http-readers-bind=${laptop.server}:${port}`, `--http-readers-dir=${tokens}`);
  await publish(api, folder, laptop.server, port);
  await writeFile(join(folder, 'kubeconfig'), (await api.run('kubectl', 'config', 'view', '--raw')).stdout);
  await startListener(local, 'kubectl', 'proxy', `--port=${local}`, `--kubeconfig=${folder}/kubeconfig`);
  const url = `http://127.0.0.1:${local}/api/v1/namespaces/muster/services/muster-readers:http/proxy/`;
  await eventually({ what: 'the Service responds', read: async () => (await fetch(url)).ok, until: Boolean });

  const browser = await TestBrowser.start();
  context.onTestFinished(async () => browser.close());
  const tab = await browser.open(url);
  const { page } = tab;
  await tab.logIn(TOKENS.people);
  const us = await agents.start('us', '--join', eu.gossip);
  await page.getByRole('heading', { name: 'All 2 clusters healthy' }).waitFor();
  // A small mesh shows its form only with a filter.
  await page.goto(`${url}api/v1alpha1/memberlist?q=eu`);
  await tab.live();
  await page.getByLabel('Search').fill('us');
  await page.waitForURL(`${url}api/v1alpha1/memberlist?q=us`);
  await page.locator('tbody').getByRole('link', { name: 'us', exact: true }).click();
  await page.waitForURL(`${url}members/us`);
  await tab.live();
  us.kill('SIGKILL');
  await page.locator('#history').getByText('us is out of contact').waitFor();
  await tab.keep('kubectl-proxy');
  expect(await page.locator('.command code').allTextContents()).toEqual(
    expect.arrayContaining([
      `kubectl port-forward --namespace muster services/muster-readers ${port}:http`,
      expect.stringContaining(`$MUSTER_TOKEN" 'http://127.0.0.1:${port}/api/v1alpha1/memberlist'`),
    ]),
  );

  await page.goto(`${url}api/v1alpha1/try`);
  const info = page.locator('section', { hasText: 'GET /api/v1alpha1/local/info' });
  await info.getByRole('button').click();
  await info.getByText(agents.mesh).waitFor();

  await page.goto(`${url}api/v1alpha1/events`);
  await tab.live();
  // The first page is the login, whose status the browser logs.
  expect(tab.complaints.splice(0)).toEqual([expect.stringContaining('401')]);
  await page.getByRole('button', { name: 'Log out' }).click();
  await page.waitForURL(`${url}login`);
  // The logout cuts the watch of the page, which the browser logs too.
  expect(tab.complaints.filter((text) => !text.includes('ERR_INCOMPLETE_CHUNKED_ENCODING'))).toEqual([]);
});
