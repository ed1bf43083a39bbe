import { expect, test } from 'vitest';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { startWithReaders, TOKENS } from '../../helpers/http/readers-port.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { selfSigned } from '../../helpers/platform/certificates.ts';
import { startHaproxy } from '../../helpers/transport/haproxy.ts';

test("readers' port: one login through a TLS proxy holds at two pods, and the page outlasts its pod", {
  tags: 'full',
}, async (context) => {
  const agents = agentsOf(context);
  const [one, two] = await Promise.all([startWithReaders(agents, 'eu'), startWithReaders(agents, 'eu')]);
  const rules = `mode http
    balance roundrobin
    retries 3
    option redispatch 1
    http-request set-header X-Forwarded-Proto https
    http-response set-header X-Pod %s
    server one 127.0.0.1:${one.port}
    server two 127.0.0.1:${two.port}`;
  const proxy = await startHaproxy({ ingress: { rules, tls: await selfSigned('ingress') } });
  context.onTestFinished(proxy.stop);
  const browser = await TestBrowser.start();
  context.onTestFinished(async () => browser.close());
  const tab = await browser.open(`https://${proxy.addresses.ingress.replace('127.0.0.1', 'muster.test')}/`);
  const { page } = tab;
  await tab.logIn(TOKENS.people);
  expect(await page.context().cookies()).toMatchObject([{ secure: true }, { secure: true }]);

  const responses = new Set<string>();
  let watchedPod: string | undefined;
  page.on('response', (response) => {
    const pod = response.headers()['x-pod'];
    if (response.url().includes('/memberlist')) responses.add(`${pod} ${response.status() < 400}`);
    if (response.url().includes('watch=true')) watchedPod = pod;
  });
  for (let load = 0; load < 20; load += 1) {
    await page.reload();
    expect(await tab.members()).toEqual(['eu']);
  }
  await tab.live();
  expect([...responses].toSorted()).toEqual(['one true', 'two true']);

  const [stopped, remaining] = watchedPod === 'one' ? [one, two] : [two, one];
  stopped.agent.kill('SIGTERM');
  await stopped.agent.exited;
  await agents.start('us', '--join', remaining.agent.gossip);
  await page.locator('.who .name', { hasText: 'us' }).waitFor();
  await tab.live();
  await tab.keep('readers-port');
  await page.getByRole('button', { name: 'Log out' }).click();
  await page.getByRole('heading', { level: 1, name: 'Log in' }).waitFor();
});
