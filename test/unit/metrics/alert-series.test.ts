import { describe, expect, test } from 'vitest';
import type { JudgedMember } from '../../../src/memberlist/verdict/member-facts.ts';
import { createMemberGauges } from '../../../src/metrics/member-gauges.ts';
import { memberFigures } from '../../../src/node/diagnostics/member-figures.ts';
import { createServerMetrics, declarerIn } from '../../../src/platform/observability/server-metrics.ts';
import { judged, member, NOON } from '../http/fixture.ts';
import { type Behaviour, Rig, watched } from '../memberlist/rig.ts';

/** Returns the members for which a gauge is 1. */
async function marked(gauge: string, members: readonly JudgedMember[]): Promise<readonly string[]> {
  const server = createServerMetrics({ version: '1.2.3', process: false });
  createMemberGauges(declarerIn(server.registry))(members.map(memberFigures));
  return (await server.scrape()).match(new RegExp(`(?<=^${gauge}\\{member=")\\w+(?="\\} 1$)`, 'gm')) ?? [];
}

const failing = async (sites: Rig) => marked('muster_cluster_service_gateway_error', sites.list.port.members());

describe('muster_cluster_service_gateway_error', () => {
  test.each<readonly [string, Behaviour, readonly string[]]>([
    ['eu', 502, ['eu']],
    ['eu', 503, ['eu']],
    ['own', 504, ['own']],
    ['eu', 500, []],
    ['eu', 404, []],
    ['eu', 'timeout', []],
  ])('after the URL of %s has worked, %j marks %j until it works again', async (name, behaviour, names) => {
    const sites = watched();
    sites.run(60, { [name]: behaviour });
    expect(sites.serviceOf(name)?.responds).toBe(false);
    expect(await failing(sites)).toEqual(names);
    sites.run(30, { [name]: 200 });
    expect(await failing(sites)).toEqual([]);
  });

  test('a URL that has never worked is not marked', async () => {
    const sites = new Rig();
    sites.run(60, { eu: 502 });
    expect(sites.serviceOf('eu')?.responds).toBe(false);
    expect(await failing(sites)).toEqual([]);
  });

  test('a member that is only last known is not marked', async () => {
    const sites = watched();
    sites.isIsolated = true;
    for (const name of ['eu', 'us']) sites.publish(name, {}, 'lost');
    sites.run(30, { eu: 502 });
    expect(sites.serviceOf('eu')).toMatchObject({ lastKnown: true, responds: false });
    expect(await failing(sites)).toEqual([]);
  });
});

test.each([
  ['no outbound member', {}, ['relay']],
  ['an outbound member', { outbound: true }, []],
  ['a lost outbound member', { outbound: true, state: 'DEAD' }, []],
  ['an outbound member that has left', { outbound: true, state: 'DEAD', left: true }, ['relay']],
] as const)('a relay dies in maintenance beside %s', async (_, other, excused) => {
  const relay = member('relay', { state: 'DEAD', decoded: { relaysGossip: true, serviceMaintenance: 'new disk' } });
  const members = judged([relay, member('other', other)], NOON);
  expect(await marked('muster_member_down_for_maintenance', members)).toEqual(excused);
});

test('muster_cluster_api_check_refused marks neither a host without Kubernetes nor a dead member', async () => {
  const decoded = { apiServerUnknown: 'the health check returned 401' };
  const members = [
    member('refused', { decoded }),
    member('dead', { decoded, state: 'DEAD' }),
    member('host', { decoded: { apiEndpoint: '' } }),
  ];
  expect(await marked('muster_cluster_api_check_refused', judged(members, NOON))).toEqual(['refused']);
});
