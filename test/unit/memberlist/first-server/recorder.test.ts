import { describe, expect, it, vi } from 'vitest';
import { behindText } from '../../../../src/http/ui/pages/first-servers.ts';
import { outageLines, outagesJson } from '../../../../src/memberlist/json/outage-text.ts';
import { causesOf, MAX_PERIODS } from '../../../../src/memberlist/outages/timeline.ts';
import { decodeHistory, encodeHistory } from '../../../../src/state/history/stored-history.ts';
import { NOON } from '../../http/members.ts';
import { NOT_READY, Rig } from '../rig.ts';

const PRIMARY = { labels: { role: 'primary' } };
const HELD = 'eu was held back after a repeated failure';

/** Returns a pod that nobody reads, and whose default order prefers `eu`. */
function pod(startsAt = 0, names = ['eu', 'own']): Rig {
  const sites = new Rig([], { startsAt });
  sites.list.defaultOrder = [{ key: 'role', value: 'primary' }];
  sites.status = { incomplete: true };
  for (const name of names) sites.publish(name, name === 'eu' ? PRIMARY : {});
  sites.status = {};
  sites.list.update();
  return sites;
}

function periodsOf(sites: Rig) {
  return sites.history.read().firstServers?.periods ?? [];
}

/** Each period as its start in seconds, its kind, its server and its causes. */
function story(sites: Rig): readonly string[] {
  return periodsOf(sites).map((period) => {
    const { start, kind, server = '-' } = period;
    return `${Math.round((start - NOON) / 1_000)} ${kind} ${server}: ${causesOf(period).join(' | ')}`;
  });
}

function fail(sites: Rig, outSeconds: number, backSeconds: number): void {
  sites.change('eu', NOT_READY);
  sites.wait(outSeconds);
  sites.publish('eu', PRIMARY);
  sites.wait(backSeconds);
}

function maintain(sites: Rig, outSeconds: number, backSeconds: number): void {
  sites.change('eu', { serviceMaintenance: 'upgrade', service: undefined });
  sites.wait(outSeconds, 5);
  sites.publish('eu', PRIMARY);
  sites.wait(backSeconds, 5);
}

describe('the history of first servers', () => {
  it('says that the URL of a fallback had never worked, also after it has begun to', () => {
    const sites = pod();
    sites.urls['own'] = 503;
    sites.wait(20);
    sites.change('eu', NOT_READY);
    sites.wait(10);
    sites.urls['own'] = 200;
    sites.wait(20);
    expect(story(sites).at(-1)).toMatch(
      /^20 fallback own: eu failed.*URL had never worked from here \| eu failed[^;]*$/,
    );
  });

  it('has a failure and the hold after it as one period, which is no outage', () => {
    const sites = pod();
    sites.wait(100);
    fail(sites, 15, 10);
    fail(sites, 15, 70);
    const failed = `eu failed: ${sites.history.read().members.get('eu')?.periods[0]?.cause}`;
    expect(story(sites)).toEqual([
      '0 preferred eu: it was first by the order role=primary',
      `100 fallback own: ${failed}`,
      '115 preferred eu: it worked again',
      `125 fallback own: ${failed} | ${HELD}`,
      '201 preferred eu: its hold ended',
    ]);
    const outages = sites.history.read().members.get('eu')?.periods ?? [];
    expect(outages.map(({ start, end = 0 }) => Math.round((end - start) / 1_000))).toEqual([15, 15]);
    expect(sites.firstServerReports.slice(2)).toEqual([
      { server: 'own', previous: 'eu', choice: 'fallback', cause: failed },
      { server: 'own', previous: 'own', choice: 'fallback', cause: HELD },
      {
        server: 'eu',
        previous: 'own',
        choice: 'preferred',
        cause: 'its hold ended',
      },
    ]);
  });

  it('has a maintenance, changed labels, a changed order and a removal', () => {
    const sites = pod();
    sites.wait(10);
    maintain(sites, 10, 10);
    sites.change('own', PRIMARY);
    sites.wait(10);
    sites.list.defaultOrder = [{ key: 'name', value: 'us' }];
    sites.publish('us');
    sites.wait(10);
    sites.list.defaultOrder = [];
    sites.wait(10);
    sites.list.defaultOrder = [{ key: 'name', value: 'us' }];
    sites.wait(10);
    sites.remove('us');
    expect(story(sites).slice(1)).toEqual([
      '10 fallback own: eu was in maintenance: upgrade',
      '20 preferred eu: its maintenance ended',
      '30 preferred own: the labels changed',
      '40 preferred us: its server was added',
      '50 preferred own: the order was removed',
      '60 preferred us: the order changed to name=us',
      '70 preferred own: the server of us was removed',
    ]);
  });

  it('has a first server that fails itself, no server, and the time without a list', () => {
    const sites = pod();
    sites.wait(10);
    sites.change('own', { serviceMaintenance: 'upgrade', service: undefined });
    sites.urls['eu'] = 502;
    sites.wait(60);
    sites.publish('eu', PRIMARY, 'left');
    sites.wait(10);
    sites.status = { leaving: true };
    sites.wait(1);
    expect(story(sites).slice(1)).toEqual([
      expect.stringMatching(/^\d+ failing eu: eu failed: its URL returned 502$/),
      '70 none -: eu was stopped; own was in maintenance: upgrade',
      '81 unobserved -: this agent gave clients no list',
    ]);
  });

  it('is empty in a mesh without servers', () => {
    const sites = new Rig([]);
    sites.publish('own', { service: undefined, serviceUrl: undefined });
    sites.wait(10);
    expect(sites.history.read().firstServers).toBeUndefined();
  });

  it('has a suspension as unobserved', () => {
    const sites = pod();
    sites.wait(10);
    sites.clockStepMs = 600_000;
    sites.wait(10);
    expect(periodsOf(sites).map(({ kind }) => kind)).toEqual(['preferred', 'unobserved', 'preferred']);
    sites.clockStepMs = 0;
    sites.wait(1);
    expect(periodsOf(sites).map(({ kind }) => kind)).toEqual(['preferred']);
  });

  it('keeps an earlier failover while a server flaps, and counts the flaps', () => {
    const sites = pod();
    sites.wait(100);
    fail(sites, 75, 600);
    const before = story(sites);
    for (let flap = 0; flap < 100; flap += 1) maintain(sites, 5, 5);
    const periods = periodsOf(sites);
    expect(periods.length).toBeLessThanOrEqual(MAX_PERIODS);
    expect(story(sites).slice(0, 3)).toEqual(before);
    const flaps = periods.slice(3).filter(({ kind }) => kind === 'fallback');
    expect(flaps.reduce((sum, { count }) => sum + count, 0)).toBe(100);
    expect(flaps.find(({ count }) => count > 1)).toMatchObject({ server: 'own', between: ['eu'] });

    sites.wait(40);
    const reports = sites.firstServerReports.slice(2);
    expect(reports.length).toBeLessThan(35);
    expect(reports.at(-1)).toMatchObject({ server: 'eu', end: expect.closeTo(periods.at(-1)?.start ?? 0, 0) });
    expect(reports.reduce((sum, { suppressed = 0 }) => sum + 1 + suppressed, 0)).toBe(200);
  });

  it('is stored, and a failover that spans a restart stays one period', async () => {
    const old = pod();
    old.wait(100);
    old.change('eu', NOT_READY);
    old.wait(20);
    const reading = await decodeHistory(await encodeHistory(old.history.toStore(), 'mesh', 65_536), 'mesh');
    const next = pod(130);
    next.change('eu', NOT_READY);
    if (reading.kind === 'found') next.history.adopt(reading.history);
    next.wait(10);
    expect(story(next)).toEqual(story(old));
    expect(periodsOf(next).at(-1)).toMatchObject({ server: 'own', end: undefined });
  });

  it('is adopted from a sibling after a history that had none', () => {
    const sibling = pod();
    sibling.wait(10);
    fail(sibling, 10, 10);
    const next = pod(30);
    next.history.adopt({ ...sibling.history.toStore(), firstServers: undefined });
    next.history.adopt(sibling.history.toStore());
    expect(story(next)).toEqual(story(sibling));
  });

  it('keeps a stored failover that a clock which is behind takes for the future', () => {
    const old = pod();
    old.wait(100);
    fail(old, 20, 100);
    const next = pod(50);
    next.history.keepFuture(old.history.toStore());
    next.history.adopt(old.history.toStore());
    next.wait(200);
    expect(story(next).map((line) => line.split(':')[0])).toEqual([
      '0 preferred eu',
      '100 fallback own',
      '120 preferred eu',
    ]);
  });

  it('sorts nothing in the steps of a large mesh in which nothing changes', () => {
    const sites = pod(0, ['eu', 'own', ...Array.from({ length: 30 }, (_, at) => `site${at}`)]);
    sites.wait(600);
    const orderOf = vi.spyOn(sites.list, 'orderOf');
    for (let step = 0; step < 100; step += 1) sites.list.update();
    expect(orderOf).not.toHaveBeenCalled();
  });
});

function textAbout({ list: { port }, wall }: Rig, name: string): readonly string[] {
  return port.members().flatMap((each) => (each.id === name && behindText(each, port, wall)) || []);
}

describe("a member's page", () => {
  it('names whom clients get during a hold, and when that ends', () => {
    const sites = pod();
    sites.wait(100);
    expect(textAbout(sites, 'eu')).toEqual([]);
    fail(sites, 15, 10);
    fail(sites, 15, 20);
    expect(textAbout(sites, 'eu')).toEqual([
      expect.stringMatching(/^From here, clients get own first\. If .* hold ends in 41 s, at 12:03:20 UTC\.$/),
    ]);
  });

  it('names whom clients get while its server is listed last', () => {
    const sites = pod();
    sites.wait(10);
    sites.urls['eu'] = 502;
    sites.wait(60);
    expect(textAbout(sites, 'eu')).toEqual(['From here, clients get own first.']);
    sites.change('own', NOT_READY);
    expect(textAbout(sites, 'eu')).toEqual([
      'From here, clients get this server first, because there is no better one.',
    ]);
  });

  it('has the present cause of a failure in the table, and programs still get the first as its cause', () => {
    const sites = pod();
    const outages = () => {
      const { members, until } = sites.history.read();
      return outagesJson('eu', members.get('eu') ?? { since: until, periods: [] }, until);
    };
    sites.wait(10);
    sites.urls['eu'] = 502;
    sites.wait(60);
    sites.urls['eu'] = 504;
    sites.wait(60);
    const [first, latest] = ['its URL returned 502', 'its URL returned 504'];
    expect(sites.serviceOf('eu')?.cause).toBe(latest);
    expect(outages().outages).toMatchObject([{ cause: first, latestCause: latest }]);
    expect(outageLines(outages())).toMatchObject([{ cause: `${latest} (earlier: ${first})` }]);
    sites.urls['eu'] = 200;
    sites.wait(60);
    expect(outageLines(outages())).toMatchObject([{ cause: `${first} (later: ${latest})` }]);
  });
});
