import { describe, expect, onTestFinished, test } from 'vitest';
import { parsePreferences } from '../../../src/base/preference.ts';
import type { Result } from '../../../src/base/result.ts';
import { checkOrder, checkSharedUrls } from '../../../src/cli/doctor/order.ts';
import { createHttpApp } from '../../../src/http/app.ts';
import { LOCAL_INFO_PATH } from '../../../src/memberlist/json/paths.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';
import { fetchInfo, fetchMemberlist } from '../../../src/remote/agent-api.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { READY } from '../../helpers/memberlist/sites.ts';
import { fakeSurroundings, MEMBERLIST, member } from '../http/fixture.ts';
import { getList, textOf } from '../http/html.ts';

const HEADLINE = 'The order matches nobody';

function site(id: string, role: string, more: Partial<SourceMember> = {}, serviceUrl = `https://${id}.example.com`) {
  return member(id, { ...more, decoded: { ...READY, apiEndpoint: '', labels: { role, site: id }, serviceUrl } });
}

const OWN = site('prod-eu', 'standby', { isLocal: true });

function succeeded<Value>(result: Result<Value, unknown>): Value {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

const order = (text: string) => succeeded(parsePreferences([text]));

async function agent(prefer: string, others: readonly SourceMember[] = [site('us', 'primary')]) {
  const { appOptions, port } = fakeSurroundings({ rateLimit: { rate: 10_000, burst: 10_000 } });
  port.list = [OWN, ...others];
  appOptions.services.defaultOrder = order(prefer);
  const app = createHttpApp(appOptions);
  const refused = new Set<string>();
  app.addHook('onRequest', async ({ url }, reply) => (refused.has(url) ? reply.code(503).send() : undefined));
  onTestFinished(async () => app.close());
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  const members = async () => succeeded(await fetchMemberlist({ url: new URL(url) })).members;
  return {
    port,
    refused,
    members,
    page: async (query = '') => {
      const { body } = await getList(app, query);
      return { headline: textOf(body, 'h1'), notice: textOf(body, 'p', 'data-key="order"') };
    },
    services: async (...flags: readonly string[]) => runInProcess(['services', ...flags], { MUSTER_HTTP: url }),
    doctor: async () => checkOrder(succeeded(await fetchInfo({ url: new URL(url) })).value, await members()),
  };
}

describe('an order that matches nobody', () => {
  test.each([
    ['role=primray', 'role=primray'],
    ['rol=primary,role=standby', 'rol=primary'],
    ['home,role=primray', 'role=primray'],
    ['site,role=primray', 'role=primray'],
    ['constructor=x', 'constructor=x'],
  ])('%s is named by the page, doctor and muster services', async (prefer, term) => {
    const { page, doctor, services } = await agent(prefer);
    const text = `no cluster has the label ${term}, which cluster.prefer asks for`;
    expect(await page()).toEqual({ headline: HEADLINE, notice: expect.stringContaining(text) });
    expect(await doctor()).toMatchObject([{ what: 'order', text, isWarning: true }]);
    const { code, stdout, stderr } = await services('-o', 'json');
    expect([code, JSON.parse(stdout).length, stderr]).toEqual([0, 2, `muster services: ${text}\n`]);
  });

  test.each<[string, string, Partial<SourceMember>]>([
    ['no order', '', {}],
    ['keys alone', 'home,region', {}],
    ['a later term that matches nobody', 'home,role=primary,role=second', {}],
    ['a primary that is dead', 'role=primary', { state: 'DEAD' }],
  ])('is not reported for %s', async (_what, prefer, more) => {
    const { page, doctor, services } = await agent(prefer, [site('us', 'primary', more), site('za', 'standby')]);
    expect(await page()).toEqual({ headline: expect.stringContaining('clusters healthy'), notice: '' });
    expect([await doctor(), (await services()).stderr]).toEqual([[], '']);
  });

  test('is not reported while the list may lack members', async () => {
    const { port, page, doctor, services } = await agent('role=primary', [site('za', 'standby')]);
    port.currentStatus = { ...port.currentStatus, incomplete: true };
    expect([(await page()).notice, await doctor()]).toEqual(['', []]);
    expect((await services()).stderr).not.toContain('label');
  });

  test('does not depend on filters', async () => {
    const right = await agent('role=primary');
    expect((await right.page('?labelSelector=role=standby&q=eu')).notice).toBe('');
    expect((await right.services('-l', 'role=standby')).stderr).toBe('');
    const wrong = await agent('role=primray');
    for (const query of ['?labelSelector=role=standby', '?prefer=', '?prefer=role=primary'])
      expect((await wrong.page(query)).headline).toBe(HEADLINE);
  });

  test("is also found in a reader's own order, which replaces the agent's in muster services", async () => {
    const right = await agent('role=primary');
    expect((await right.page('?prefer=role=x')).notice).toContain('role=x, which the URL of this page asks for');
    expect((await right.services('--prefer=home', '--prefer=role=x')).stderr).toContain('role=x, which --prefer asks');
    const wrong = await agent('role=primray');
    for (const flag of ['--prefer=', '--prefer=role=primary']) expect((await wrong.services(flag)).stderr).toBe('');
  });

  test('leaves the headline to an outage of all servers', async () => {
    const { port, page } = await agent('role=primray');
    port.list = [{ ...OWN, decoded: { ...OWN.decoded, serviceMaintenance: 'upgrade' } }];
    expect(await page()).toEqual({ headline: 'No server is usable', notice: expect.stringContaining('primray') });
  });

  test.each([LOCAL_INFO_PATH, MEMBERLIST])('does not fail muster services if %s does', async (path) => {
    const { refused, services } = await agent('role=primray');
    refused.add(path);
    expect(await services()).toMatchObject({ code: 0, stderr: '', stdout: expect.stringContaining('us.example.com') });
  });

  test('is taken from the settings by doctor only if the agent reports no order', async () => {
    const members = await (await agent('')).members();
    expect(checkOrder({ incomplete: false }, members, order('role=primray'))).toHaveLength(1);
    expect(checkOrder({ incomplete: false, prefer: '' }, members, order('role=primray'))).toEqual([]);
  });
});

test.each<[string, Partial<SourceMember>, number]>([
  ['https://prod-eu.example.com', {}, 1],
  ['https://PROD-EU.example.com:443/', {}, 1],
  ['https://prod-eu.example.com', { state: 'SUSPECTED_DEAD' }, 1],
  ['https://prod-eu.example.com', { state: 'DEAD' }, 0],
  ['https://prod-eu.example.com/us', {}, 0],
])('doctor: another member at %s with %j causes %i warnings of a shared URL', async (url, more, count) => {
  const { members } = await agent('', [member('plain'), member('simple'), site('us', 'primary', more, url)]);
  const text = expect.stringContaining('prod-eu, us publish the same URL, https://prod-eu.example.com,');
  expect(checkSharedUrls(await members())).toMatchObject(
    Array.from({ length: count }, () => ({ text, isWarning: true })),
  );
});
