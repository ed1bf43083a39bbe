import { describe, expect, test } from 'vitest';
import { memberFigures } from '../../../src/node/diagnostics/member-figures.ts';
import { outageOf } from '../../helpers/memberlist/placed.ts';
import { READY, type Site, site } from '../../helpers/memberlist/sites.ts';
import { FakePort, judged, MEMBERLIST, member, NOON, rigOf, setUp } from './fixture.ts';
import { getPage, text, textOf } from './html.ts';

function showing(...kinds: readonly Site[]) {
  const { app, port } = setUp();
  port.list = kinds.map(site);
  const services = async (query = ''): Promise<string> => {
    const response = await app.inject(`/api/v1alpha1/services?prefer=site=a,site=b${query}`);
    return response
      .json<{ id: string; responds?: boolean }[]>()
      .map(({ id, responds }) => (responds === false ? `(${id})` : id))
      .join(' ');
  };
  return { app, services };
}

describe('the last resort of /services, here in brackets,', () => {
  test.each<[Site, Site, string]>([
    ['public', 'public', '(a) (b)'],
    ['marked', 'public', '(a) (b)'],
    ['unrouted', 'public', '(b) (a)'],
    ['unrouted', 'unrouted', '(a) (b)'],
    ['lost', 'unrouted', '(b) (a)'],
    ['slow', 'stuck', '(a) (b)'],
    ['slow', 'marked', '(b) (a)'],
    ['stuck', 'unrouted', '(b) (a)'],
    ['crashed', 'stuck', '(b)'],
    ['slow', 'ready', 'b'],
    ['slow', 'serviceless', ''],
    ['public', 'ready', 'b'],
    ['public', 'behindFirewall', 'b'],
    ['lost', 'public', '(b) (a)'],
    ['crashed', 'public', '(b)'],
    ['starting', 'marked', '(b)'],
    ['maintenance', 'public', '(b)'],
    ['dead', 'public', '(b)'],
    ['remembered', 'public', '(b)'],
    ['crashed', 'crashed', ''],
    ['public', 'serviceless', ''],
  ])('with %s and %s is "%s"', async (first, second, wanted) => {
    expect(await showing(first, second).services()).toBe(wanted);
  });

  test('depends on what a query selects, which must be at least two services', async () => {
    const { services } = showing('public', 'public', 'ready');
    expect(await services()).toBe('c');
    expect(await services('&labelSelector=env=prod')).toBe('(a) (b)');
    expect(await services('&labelSelector=site=a')).toBe('');
  });

  test('still counts as out in the history', () => {
    expect(outageOf(site('public', 0))).toMatchObject({ kind: 'failure' });
    expect(outageOf(site('marked', 0))).toMatchObject({ kind: 'failure' });
  });

  test('is watched like any other entry', () => {
    const port = new FakePort();
    port.list = [site('public', 0), site('public', 1)];
    const { list, open } = rigOf(port);
    expect(list.services({ selector: [], prefer: [] }).services).toHaveLength(2);
    list.update();
    expect(open.size).toBe(2);
  });
});

describe('the pages say who gets a last resort:', () => {
  test.each<[Site[], string]>([
    [['public', 'marked'], 'a, then b, as a last resort, because no other works.'],
    [['slow', 'public'], 'b, then a, as a last resort, because no other works.'],
    [['crashed', 'public'], 'b as a last resort, because no other works. They do not get a.'],
    [['public', 'ready'], 'b as a fallback. They do not get a.'],
  ])('the overview with %j', async (kinds, wanted) => {
    const { body } = await getPage(showing(...kinds).app, `${MEMBERLIST}?prefer=site=a`);
    const line = textOf(body, 'p', 'data-key="clients"').replaceAll(/ (?=[,.])/g, '');
    expect(line).toBe(`From here, clients that prefer site=a get: ${wanted}`);
  });

  test.each<[Site[], string]>([
    [['crashed', 'public'], 'Only last resorts are left'],
    [['crashed', 'crashed'], 'No server is usable'],
    [['public'], 'No server is usable'],
  ])('the headline with %j', async (kinds, wanted) => {
    expect(textOf((await getPage(showing(...kinds).app, MEMBERLIST)).body, 'h1')).toBe(wanted);
  });

  test.each<[Site[], string]>([
    [['public', 'public'], 'Clients get this server as a last resort'],
    [
      ['marked', 'public'],
      'Its server is starting or failing its public check. Clients get this server as a last resort',
    ],
    [['public', 'ready'], 'Clients do not get this server while they have one that works.'],
    [['public'], 'Clients do not get this server now.'],
    [['crashed', 'public'], 'Clients do not get this server now.'],
  ])("the first member's page with %j", async (kinds, wanted) => {
    expect(text((await getPage(showing(...kinds).app, '/members/a')).body)).toContain(wanted);
  });
});

describe('a public certificate that expires soon', () => {
  const expiry = '2026-11-22T12:00:00.000Z';
  const decoded = { apiEndpoint: '', serviceUrl: 'https://a.example.com', serviceCertificateExpiresAt: expiry };

  test('is a warning of its member in the list and the metrics, and the service stays usable', async () => {
    const { app, port } = setUp();
    port.list = [member('a', { decoded: { ...decoded, ...READY } })];
    expect((await app.inject(MEMBERLIST)).json()).toMatchObject([
      { category: 'WARNING', problems: [{ severity: 'warning', message: expect.stringContaining('2026-11-22') }] },
    ]);
    expect((await app.inject('/api/v1alpha1/services')).json()).toMatchObject([{ id: 'a' }]);
    expect(port.members().map(memberFigures)).toMatchObject([{ serviceCertificateExpiry: Date.parse(expiry) }]);
  });

  test('is not reported of a dead member, which could not announce a renewal', () => {
    const members = judged([member('a', { state: 'DEAD', decoded })], NOON);
    expect(members[0]?.verdict.problems.map(({ kind }) => kind)).toEqual(['failed']);
    expect(members.map(memberFigures)).toMatchObject([{ serviceCertificateExpiry: undefined }]);
  });
});
