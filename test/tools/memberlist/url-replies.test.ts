import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, type TestContext, test } from 'vitest';
import { MEMBERS_PATH, OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { PATIENT, START_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { LEAF, LOOPBACK, ROOT_CA, startIngress } from '../../helpers/memberlist/changing-ingress.ts';
import { type AgentProcess, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';

// What the replies of a real nginx mean to a real agent. Nobody reads its list of services.

const PATIENTLY = { timeout: START_MS, interval: 250 };
/** An agent requests its own URL at least once in this time, and judges a failure. */
const ROUND_MS = 14_000;
const CACHE = 'proxy_cache pages; proxy_cache_valid 200 1h; add_header X-Cache-Status $upstream_cache_status;';

async function causeAt(agent: AgentProcess): Promise<string> {
  const [eu] = (await (await agent.get(MEMBERLIST)).json()) as readonly MemberJson[];
  return eu?.service?.cause ?? eu?.service?.status ?? '';
}

/** Starts the site `eu`, whose agent trusts the root of its chain, and waits until that agent has seen the URL work. */
async function workingSite(context: TestContext, rules = '') {
  const agents = agentsOf(context);
  const folder = await agents.directory();
  writeFileSync(join(folder, 'root.crt'), ROOT_CA);
  const ingress = await startIngress(folder, rules);
  const trusting = ['env', `SSL_CERT_FILE=${join(folder, 'root.crt')}`];
  const agent = await agents.launchInside(trusting, 'eu', ...PATIENT, ...ingress.flags).ready();
  await expect.poll(() => ingress.origin.tests, PATIENTLY).toBeGreaterThan(0);
  const until = async (cause: string) => expect.poll(async () => causeAt(agent), PATIENTLY).toBe(cause);
  return { ...ingress, agents, agent, until };
}

test('a firewall that begins to refuse the agent does not end the fault of a 502', async (context) => {
  const { fail, until, agent } = await workingSite(context);
  fail('badGateway');
  await until('its URL returned 502');
  fail('firewall');
  await delay(ROUND_MS / 2);
  expect(await causeAt(agent)).toBe('its URL returned 502');
  fail('loop');
  await until('its URL redirected to itself');
  fail(undefined);
  await until('READY');
});

test('a chain that has verified fails if it is cut or self-signed, or the handshake breaks, but not with a private CA', async (context) => {
  const { useCertificate, until, agent } = await workingSite(context);
  useCertificate(LEAF);
  await until('its URL had a certificate chain that no longer verified');
  useCertificate(await makeCertificate({ names: LOOPBACK }));
  await until('its URL had a self-signed certificate');
  useCertificate(undefined);
  await until('its URL broke off the TLS handshake');
  const { stdout } = await runMuster(['doctor'], { env: { MUSTER_HTTP: `http://${agent.http}` } });
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('it broke off the TLS handshake with an internal error');
  useCertificate(await makeCertificate({ issuer: await makeCa(), names: LOOPBACK }));
  await until('READY');
});

test('a cache does not hide a server that is gone', async (context) => {
  const { origin, until } = await workingSite(context, CACHE);
  origin.status = 502;
  await until('its URL returned 502');
});

test('a server returns behind a limit of one request a second', async (context) => {
  const { fail, until } = await workingSite(context, 'limit_req zone=second;');
  fail('badGateway');
  await until('its URL returned 502');
  fail(undefined);
  await until('READY');
});

test("after a server's 500 the views name its proxy's 502, and the history keeps the 500", async (context) => {
  const { origin, fail, until, agent } = await workingSite(context);
  Object.assign(origin, { status: 500, healthStatus: 500 });
  await until('its server returned 500');
  fail('badGateway');
  Object.assign(origin, { status: 200, healthStatus: 200 });
  await until('its URL returned 502');
  expect(await (await agent.get(OUTAGES_PATH)).json()).toMatchObject({
    members: [{ outages: [{ cause: 'its server returned 500' }] }],
  });
});

test('the page and doctor say that a URL has never worked', async (context) => {
  const { agents, agent } = await workingSite(context);
  const other = await startIngress(await agents.directory());
  other.origin.status = 503;
  await agents.start('us', ...PATIENT, '--join', agent.gossip, ...other.flags);
  const page = async () => (await agent.get(`${MEMBERS_PATH}us`, { accept: 'text/html' })).text();
  await expect.poll(page, PATIENTLY).toContain('has never worked from here, because its URL returned 503');
  expect((await page()).match(/never worked/g)).toHaveLength(1);
  const { stdout } = await runMuster(['doctor'], { env: { MUSTER_HTTP: `http://${agent.http}` } });
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('fails: it returned 503; it has never worked from here');
  other.origin.status = 200;
  await expect.poll(page, PATIENTLY).not.toContain('never worked');
});

test('a mistyped URL that reaches the default backend of an ingress fails, and so it does after a restart', async (context) => {
  const agents = agentsOf(context);
  const [folder, otherFolder] = [await agents.directory(), await agents.directory()];
  const [ingress, unrouted] = [await startIngress(folder), await startIngress(otherFolder, 'return 404;')];
  unrouted.useCertificate(await makeCertificate({ names: [{ type: 7, ip: '127.0.0.2' }] }));
  const overrides = join(folder, 'overrides.yaml');
  const publish = (url: string): void => writeFileSync(overrides, `cluster: { serviceUrl: "${url}" }\n`);
  const flags = [...PATIENT, ...ingress.flags.slice(2), `--overrides-file=${overrides}`, `--data-dir=${folder}/data`];
  const untilFailed = async (agent: AgentProcess) =>
    expect.poll(async () => causeAt(agent), PATIENTLY).toMatch(/^its URL had a certificate for another .*serviceUrl/);
  publish(ingress.url);
  const first = await agents.start('eu', ...flags);
  await expect.poll(() => ingress.origin.tests, PATIENTLY).toBeGreaterThan(1);

  publish(unrouted.url);
  await untilFailed(first);
  first.kill('SIGTERM');
  await first.exited;
  const second = await agents.start('eu', ...flags);
  await delay(ROUND_MS / 2);
  await untilFailed(second);
  publish(ingress.url);
  await expect.poll(async () => causeAt(second), PATIENTLY).toBe('READY');
});

test('a cluster whose own name does not exist shows itself as a warning, with that cause', async (context) => {
  const { agents, agent, flags } = await workingSite(context);
  const us = await agents.start(
    'us',
    ...PATIENT,
    `--join=${agent.gossip}`,
    ...flags.with(1, 'https://shpo.example.com'),
  );
  const own = async () => (await us.memberlist()).find(({ isLocal }) => isLocal);
  await expect.poll(own, PATIENTLY).toMatchObject({
    category: 'WARNING',
    service: { neverWorked: true, neverWorkedCause: 'the host name of its URL did not exist' },
  });
});
