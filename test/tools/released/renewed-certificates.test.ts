import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DIRECTIVES_PATH } from '../../../src/directives/api.ts';
import { directiveJson } from '../../../src/directives/json.ts';
import { MESH, PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { DAY_MS, endOf, renewal, TestAuthority } from '../../helpers/directives/renewed-certificates.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { type ProgramOptions, runMuster } from '../../helpers/general/program.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { type Issued, tlsSettings } from '../../helpers/platform/certificates.ts';
import { lastRelease, programOf, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';

const NODE_OPTIONS = `--import=${new URL('../../helpers/general/shift-clock.mjs', import.meta.url).href}`;
const FLAGS = ['--gossip-interval', '200ms', '--rpc-timeout', `${HANG_MS}ms`];
/**
 * The first certificates end after half of it. A step of the clocks must stay below the lead that a version may have.
 */
const STEP_MS = 50 * 60_000;

async function untilHealthy(observers: readonly AgentProcess[]): Promise<void> {
  for (const each of observers) await each.waitFor(allHealthy('eu', 'kiosk', 'old', 'shop'), HANG_MS, 'all four');
}

test('agents of the last release pass a renewal on and accept renewed peers, whose links outlast the first certificates', {
  timeout: RELEASE_BUILD_MS,
}, async (context) => {
  const [agents, release, ca] = [agentsOf(context), await programOf(lastRelease()), await TestAuthority.create()];
  const author = new PolicyAuthor();
  const CLOCK_FILE = join(await agents.directory(), 'clock');
  const envOf = (file: Issued) => ({
    ...tlsSettings(file, { cert: ca.cert, key: '' }),
    MUSTER_MESH: MESH,
    MUSTER_POLICY_KEYS: author.publicKey,
    MUSTER_HTTP_RATE: '1000000',
    NODE_OPTIONS,
    CLOCK_FILE,
  });
  const start = async (id: string, file: Issued, program: ProgramOptions, ...flags: readonly string[]) =>
    agents.add(new AgentProcess(id, [...FLAGS, ...flags], { ...program, env: envOf(file) })).ready();
  const files = { eu: await ca.issue('eu', STEP_MS / 2), shop: await ca.issue('shop', STEP_MS / 2) };
  const old = await start('old', await ca.issue('old', 90 * DAY_MS), release, '--no-relay');
  const eu = await start('eu', files.eu, {}, '--join', old.gossip);
  const outbound = ['--outbound', '--join', old.gossip, '--join', eu.gossip];
  const kioskFile = await ca.issue('kiosk', 90 * DAY_MS);
  const [shop, kiosk] = await Promise.all([
    start('shop', files.shop, {}, ...outbound),
    start('kiosk', kioskFile, release, ...outbound),
  ]);
  const all = [old, eu, shop, kiosk];
  await untilHealthy(all);

  const [ofEu, ofShop] = [await ca.renew(files.eu, 60 * DAY_MS), await ca.renew(files.shop, 60 * DAY_MS)];
  const directives = [renewal(author, 'eu', { agent: ofEu }), renewal(author, 'shop', { agent: ofShop })];
  expect((await old.send('POST', DIRECTIVES_PATH, { directives: directives.map(directiveJson) })).status).toBe(200);
  for (const each of all) {
    await eventually({
      what: `${each.id} shows the renewed certificates`,
      read: async () => JSON.stringify(await each.memberlist()),
      until: (list) => [ofEu, ofShop].every((renewed) => list.includes(new Date(endOf(renewed)).toISOString())),
    });
  }
  const expiry = (await eu.metrics()).value('muster_gossip_certificate_expiry_timestamp_seconds');
  expect(expiry).toBe(endOf(ofEu) / 1_000);

  const seen = all.map(({ log }) => log.length);
  await writeFile(`${CLOCK_FILE}.new`, String(STEP_MS));
  await rename(`${CLOCK_FILE}.new`, CLOCK_FILE);
  // Connections are checked once a second.
  await eu.handshakes(30);
  await untilHealthy(all);
  const later = all.flatMap(({ log }, at) => log.slice(seen[at]));
  const changes = later.filter((line) => line.code === 'MEMBER_CHANGED');
  expect(changes.filter((line) => line['to'] !== 'HEALTHY')).toEqual([]);
  expect(shop.log.slice(seen[2]).filter(({ code }) => code === 'LINK_LOST')).toEqual([]);

  shop.kill('SIGKILL');
  const again = await start('shop', files.shop, {}, ...outbound);
  await untilHealthy([again, old]);
  const env = { ...envOf(files.shop), MUSTER_NODE_ID: 'shop', MUSTER_HTTP: `http://${again.http}` };
  expect((await runMuster(['doctor'], { env })).stdout).toMatch(/^ok +certificate +valid until .* \(renewed\)$/m);
});

test('an agent exits with 1 if it starts with an expired certificate and gets no renewed one within a minute', async (context) => {
  const [agents, ca, author] = [agentsOf(context), await TestAuthority.create(), new PolicyAuthor()];
  const CLOCK_FILE = join(await agents.directory(), 'clock');
  const start = async (id: string, file: Issued, ...flags: readonly string[]) => {
    const mesh = { MUSTER_MESH: MESH, MUSTER_POLICY_KEYS: author.publicKey };
    const env = { ...tlsSettings(file, { cert: ca.cert, key: '' }), ...mesh, NODE_OPTIONS, CLOCK_FILE };
    return agents.add(new AgentProcess(id, [...FLAGS, ...flags], { env })).ready();
  };
  const hq = await start('hq', await ca.issue('hq', STEP_MS / 2));
  const shop = await start('shop', await ca.issue('shop', -DAY_MS), '--join', hq.gossip);
  await writeFile(`${CLOCK_FILE}.new`, String(STEP_MS));
  await rename(`${CLOCK_FILE}.new`, CLOCK_FILE);

  expect(await shop.exited).toMatchObject({ code: 1 });
  await expect
    .poll(() => shop.other, { timeout: HANG_MS })
    .toEqual([expect.stringMatching(/^muster agent: --gossip-tls-cert: the certificate expired on/)]);
  // A certificate that expires after the start does not end the agent.
  await expect.poll(() => hq.log.map(({ code }) => code), { timeout: HANG_MS }).toContain('GOSSIP_CERTIFICATE_EXPIRED');
  hq.kill('SIGTERM');
  expect(await hq.exited).toMatchObject({ code: 0 });
});
