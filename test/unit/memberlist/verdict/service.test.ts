import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { messageBeyondCause } from '../../../../src/base/service-causes.ts';
import { descriptionLines } from '../../../../src/cli/describe/text.ts';
import { membersTable } from '../../../../src/cli/members/table.ts';
import { judgedJson } from '../../../../src/memberlist/json/memberlist-json.ts';
import { MEMBER } from '../../../../src/memberlist/json/response-shapes.ts';
import { listed, listOf } from '../../cli/fixture.ts';
import { judged, MEMBERLIST, member, NOON, setUp } from '../../http/fixture.ts';

const since = unixMillis(NOON - 60_000);
const SINCE = new Date(since).toISOString();
const url = 'https://shop.example/a?b=1&c=2';
const ready = { status: 'READY', since, message: '' } as const;

const MEMBERS = [
  member('checked', { decoded: { service: ready } }),
  member('dead', { state: 'DEAD', decoded: { serviceUrl: url, service: ready } }),
  member('failing', { decoded: { serviceUrl: url, service: { status: 'NOT_READY', since, message: '<b>503</b>' } } }),
  member('none', { isLocal: true }),
  member('ready', { decoded: { serviceUrl: url, service: ready } }),
  member('unchecked', { decoded: { serviceUrl: url } }),
];
const JSON_LIST = judged(MEMBERS, NOON).map((each) => MEMBER.parse(judgedJson(each)));

describe('the service of a member', () => {
  const { app, port } = setUp();
  port.list = MEMBERS;
  const fetched = async (query = '') => (await app.inject(`${MEMBERLIST}${query}`)).json<typeof JSON_LIST>();
  const page = async (path: string) => (await app.inject({ url: path, headers: { accept: 'text/html' } })).body;

  it('is a field of the JSON, and UNKNOWN if the member is dead or has no check', async () => {
    const members = await fetched();
    expect(members.map(({ service }) => service)).toEqual([
      { status: 'READY', since: SINCE },
      { url, status: 'UNKNOWN' },
      { url, status: 'NOT_READY', since: SINCE, message: '<b>503</b>' },
      undefined,
      { url, status: 'READY', since: SINCE },
      { url, status: 'UNKNOWN' },
    ]);
    expect(JSON.stringify(members.map(({ state }) => state))).not.toContain('service');
  });

  it.each([
    ['service=READY', ['checked', 'ready']],
    ['service=NOT_READY,UNREACHABLE', ['failing']],
    ['service=UNKNOWN', ['dead', 'unchecked']],
    ['service=NONE', ['none']],
    ['problem=service', ['failing']],
  ])('is selected by %s', async (query, ids) => {
    expect((await fetched(`?${query}`)).map(({ id }) => id)).toEqual(ids);
  });

  it('is a problem if it fails, and leaves peerState alone', async () => {
    const problem = { kind: 'service', severity: 'error', message: 'its service is not ready: <b>503</b>' };
    expect(await fetched('?id=failing&id=unchecked')).toMatchObject([
      { peerState: 'HEALTHY', health: 'DEGRADED', problems: [{ ...problem, since: SINCE }] },
      { health: 'HEALTHY' },
    ]);
  });

  it('survives the way through the JSON to the pages of muster ui', () => {
    const again = listOf(...JSON_LIST).all.map(judgedJson);
    expect(again.map(({ service }) => service)).toEqual(JSON_LIST.map(({ service }) => service));
  });

  const ready = member('a', {
    decoded: { serviceUrl: url, service: { status: 'READY', since: unixMillis(NOON), message: '' } },
  }).decoded;

  it.each([
    [{ lastCheckFailure: 'connection refused' }, '(connection refused)'],
    [{ unconfirmed: true }, 'no current result'],
    [{ state: 'DEAD', lastKnown: true, responds: false, decoded: ready }, 'listed last: its URL failed'],
    [{ cause: 'its URL returned 500' }, 'not usable: its URL returned 500'],
    [{ unconfirmed: true, cause: 'its agent did not respond' }, 'not usable: its agent did not respond'],
    [{ responds: false, cause: 'its URL returned 502', decoded: ready }, 'listed last: its URL returned 502'],
  ] as const)('has the same note at the agent, in commands and in muster ui: %j', (facts, words) => {
    const atAgent = judged([{ ...member('a', { decoded: { serviceUrl: url } }), ...facts }], NOON);
    const json = atAgent.map((each) => MEMBER.parse(judgedJson(each)));
    for (const [each] of [atAgent, listOf(...json).members])
      expect(each?.verdict.serviceNote?.message).toContain(words);
  });

  it.each([{ wide: false, width: 120 }, { wide: false }, { wide: true }])(
    'has a column in muster members only if a member has one: %o',
    (options) => {
      const lines = membersTable(listOf(...JSON_LIST), { ...options, color: false });
      const at = lines[0]?.indexOf('SERVICE');
      const cells = lines.slice(1).map((line) => line.slice(at).split(' ')[0]);
      expect(cells).toEqual(['READY', 'UNKNOWN', 'NOT_READY', '-', 'READY', 'UNKNOWN']);
      expect(lines.join().includes(url)).toBe(options.wide || options.width !== undefined);
      expect(membersTable(listOf(listed('a')), { ...options, color: false })[0]).not.toContain('SERVICE');
    },
  );

  it('has lines in muster describe', () => {
    const { members, relays } = listOf(...JSON_LIST);
    const [, , failing, none] = members.map((each) =>
      descriptionLines(each, [], { asOf: NOON, color: false, relays }).join('\n'),
    );
    expect(failing).toMatch(/^Health: +DEGRADED\nProblems: +its service is not ready/m);
    expect(failing).toMatch(/^Service: +NOT_READY, failing since .* \(<b>503<\/b>\)\nService URL: +https:\/\/shop/m);
    expect(none).not.toContain('Service');
  });

  it('is on the pages, as text, and the page of a member has its apiPort', async () => {
    const [list, own] = [await page(MEMBERLIST), await page('/members/failing')];
    expect(list).toMatch(/class="c-service"><bdi class="failing"[^>]*>not ready/);
    expect(own).toContain('href="https://shop.example/a?b=1&amp;c=2"');
    expect(own).toMatch(/Published port<\/dt><dd[^>]*>6443/);
    expect(list + own).not.toContain('<b>503');
    const without = await setUp().app.inject({ url: MEMBERLIST, headers: { accept: 'text/html' } });
    expect(without.body).not.toMatch(/c-service/);
  });

  it("is a label in Prometheus' discovery", async () => {
    expect((await app.inject('/api/v1alpha1/sd/prometheus?id=ready')).json()).toMatchObject([
      { labels: { __meta_muster_service_url: url, __meta_muster_service_status: 'READY' } },
    ]);
  });
});

it.each([
  ['the health check returned 500', 'its server returned 500', false],
  ['connection refused', 'its health check failed with "connection refused"', false],
  ['connection refused', 'its server returned 500', true],
  ['no response (slower than the check allows)', 'its server failed the health check: no response', true],
])('views add the message "%s" to the cause "%s": %s', (message, cause, isAdded) => {
  expect(messageBeyondCause({ message, cause })).toBe(isAdded ? message : undefined);
});
