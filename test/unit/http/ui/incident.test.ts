import { describe, expect, test } from 'vitest';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { DAY_MS } from '../../../../src/base/duration.ts';
import type { FieldChange } from '../../../../src/memberlist/events/field-changes.ts';
import { FakePort, MEMBERLIST, member, NOON, nodeStatus, rigOf, setUp } from '../fixture.ts';
import { getPage, hrefs, names, rows, text, textOf } from '../html.ts';
import { historyOf, type Note } from '../outage-history.ts';
import { type Scene, showScene } from '../scenes.ts';

const MINUTE = 60_000;
const FAILURE = { kind: 'failure', cause: '<b>refused' } as const;

function showing(size: number, scene: Scene) {
  const { app, port } = setUp();
  showScene(port, size, scene);
  const page = async (path = MEMBERLIST): Promise<string> => (await getPage(app, path)).body;
  const remember = (...notes: readonly Note[]): void =>
    void Object.assign(port, { outages: (spanMs?: number) => historyOf(notes).read(spanMs) });
  return { app, port, page, remember };
}

/** The paragraph with this key, without the blanks that tags leave behind. */
const line = (html: string, key: string): string =>
  textOf(html, 'p', `data-key="${key}"`).replaceAll(/ (?=[,.)])|(?<=\() /g, '');

describe('the line that says what clients get', () => {
  test.each([
    [2, 'rest', '', 'clients get: us, then eu.'],
    [2, 'rest', '?prefer=role=primary', 'clients that prefer role=primary get: eu, then us.'],
    [
      2,
      'failure',
      '?prefer=role=primary',
      'clients that prefer role=primary get: us as a fallback. They do not get eu.',
    ],
    [2, 'siteDown', '?prefer=role=primary', 'clients that prefer role=primary get: us as a fallback. eu is last.'],
    [
      2,
      'failure',
      '?labelSelector=role=primary',
      'clients that select role=primary get: no server. They do not get eu.',
    ],
    [6, 'failure', '?labelSelector=region=ap&q=sa', 'clients that select region=ap get: ap.'],
    [40, 'rest', '?prefer=role=primary', 'clients that prefer role=primary get: eu, then us and 38 more.'],
  ] as const)('with %i clusters: %s %s', async (size, scene, query, wanted) => {
    expect(line(await showing(size, scene).page(MEMBERLIST + query), 'clients')).toBe(`From here, ${wanted}`);
  });

  test.each(['', '?prefer=region=sa,role', '?prefer=role=primary&labelSelector=region!=ap'])(
    'has the order of /services%s',
    async (query) => {
      const { app, page } = showing(6, 'rest');
      const ids = (await app.inject(`/api/v1alpha1/services${query}`)).json<{ id: string }[]>().map(({ id }) => id);
      expect(line(await page(MEMBERLIST + query), 'clients').split('get: ')[1]).toBe(
        `${ids[0]}, then ${ids.slice(1).join(', ')}.`,
      );
    },
  );

  test('names no server while /services refuses to', async () => {
    const { app, port, page } = showing(2, 'rest');
    port.currentStatus = nodeStatus({ leaving: true });
    expect((await app.inject('/api/v1alpha1/services')).statusCode).toBe(503);
    expect(line(await page(), 'clients')).toBe('From here, clients get: an error, and keep their last list.');
  });

  test('counts as a reader, so the agent requests the first entries', async () => {
    const port = new FakePort();
    showScene(port, 12, 'rest');
    const rig = rigOf(port);
    const { app } = setUp({ port, services: rig.list });
    rig.wait(1);
    const before = rig.requests.length;
    await getPage(app, `${MEMBERLIST}?prefer=role=primary`);
    rig.wait(1);
    expect(rig.requests.length).toBeGreaterThan(before);
  });

  test('keeps its preference in the links of the page, and refuses an invalid one', async () => {
    const { app, page } = showing(2, 'failure');
    const links = hrefs(await page(`${MEMBERLIST}?prefer=role`)).filter((href) => href.startsWith('?'));
    expect(links.length).toBeGreaterThan(5);
    // The link to the JSON leaves the page, and the memberlist has no preference.
    expect(links.filter((href) => !href.includes('prefer=role'))).toEqual(['?format=json']);
    const url = `${MEMBERLIST}?prefer=a%20b`;
    expect((await app.inject({ url, headers: { accept: 'text/html' } })).statusCode).toBe(400);
    expect((await app.inject(url)).statusCode).toBe(200);
  });
});

describe('the last outage', () => {
  const start: readonly Note[] = [
    ['eu', 2 * DAY_MS],
    ['ap', 2 * DAY_MS],
  ];

  test('is the failure that has ended last, with a link and the number of the others', async () => {
    const { page, remember } = showing(6, 'rest');
    const planned: Note = ['ap', 50_000, { kind: 'maintenance', cause: 'upgrade' }];
    remember(
      ...start,
      ['ap', 30 * MINUTE, FAILURE],
      ['ap', 21 * MINUTE],
      ['eu', 10 * MINUTE, FAILURE],
      ['eu', MINUTE],
      planned,
      ['ap', 9_000],
    );
    const html = await page();
    expect(line(html, 'last')).toBe(
      'Last outage: eu, for 9 min, until 11:59:00 UTC, 60 s ago (&lt;b&gt;refused). 1 more ended in the last 24 h.',
    );
    expect(hrefs(html)).toContain('/members/eu#outages');
  });

  test.each([
    [DAY_MS - MINUTE, true],
    [DAY_MS + MINUTE, false],
  ])('that ended %i ms ago is shown: %s', async (agoMs, isShown) => {
    const { page, remember } = showing(2, 'rest');
    remember(...start, ['eu', agoMs + MINUTE, FAILURE], ['eu', agoMs]);
    expect((await page()).includes('Last outage')).toBe(isShown);
  });

  test.each(['failure', 'siteDown', 'cutOff'] as const)(
    'is left out while something needs attention: %s',
    async (scene) => {
      const { page, remember } = showing(6, scene);
      remember(...start, ['ap', 30 * MINUTE, FAILURE], ['ap', 21 * MINUTE]);
      const html = await page();
      expect(html).toContain('Needs attention');
      expect(html).not.toContain('Last outage');
    },
  );

  test('is not an ongoing one, which says how long it has lasted, and has its runbook', async () => {
    const html = await showing(2, 'failure').page();
    expect(html).not.toContain('Last outage');
    expect(textOf(html, 'section', 'class="attention"')).toBe(
      'Needs attention eu : Degraded. for 9 min, since 11:51:00 UTC Its service is not ready: the health check returned 503. runbook',
    );
  });
});

describe('a cut-off agent', () => {
  test('is the subject of the headline and of one entry, and shows nothing in red', async () => {
    const html = await showing(6, 'cutOff').page();
    expect(textOf(html, 'h1')).toBe('This agent has lost contact');
    expect(textOf(html, 'section', 'class="attention"')).toMatch(
      /^Needs attention No contact with 5 clusters for 9 min, since 11:51:00 UTC Their servers still respond from here\. Gossip fails \(connection timed out.*muster doctor.*directions\.$/,
    );
    expect(rows(html).map((cells) => cells[1])).toEqual([
      ...Array.from({ length: 5 }, () => 'Unknown no contact'),
      'Healthy',
    ]);
    expect(html).not.toMatch(/class="(?:icon )?(?:dead|degraded|failing)"|DEAD/);
    expect(text(html).match(/is isolated/g)).toHaveLength(1);
  });

  test('does not claim that servers respond if they do not', async () => {
    const { port, page } = showing(6, 'cutOff');
    port.list = port.list.map((each) =>
      each.isLocal ? each : Object.assign({}, each, { lastKnown: true, responds: false }),
    );
    expect(text(await page())).toContain('Of their servers, 0 respond from here and 5 fail at their URL.');
  });
});

test.each([
  [12, '', [false, false]],
  [13, '', [true, true]],
  [2, '?labelSelector=role=primary', [false, true]],
])('%i clusters at "%s" have a grid and a search: %j', async (size, query, wanted) => {
  const html = await showing(size, 'rest').page(MEMBERLIST + query);
  expect([html.includes('class="grid'), html.includes('type="search"')]).toEqual(wanted);
  expect(names(html)).toHaveLength(query === '' ? size : 1);
});

test('a row counts the labels that it has no room for, and links to them', async () => {
  const { port, page } = showing(2, 'rest');
  const labels = Object.fromEntries(Array.from({ length: 8 }, (_, at) => [`k${at}`, 'v']));
  port.list = [member('eu', { decoded: { labels } })];
  expect(await page()).toMatch(
    /k5=<\/i><wbr>v<\/bdi><\/a><\/li><li><a class="chip" href="\/members\/eu#details">and 2 more/,
  );
  expect(text(await page('/members/eu'))).toContain('k7= v');
});

describe('the page of a member', () => {
  test('has the problem, then owner and links, outages, changes and details', async () => {
    expect(textOf(await showing(2, 'failure').page('/members/eu'), 'main')).toMatch(
      /returned 503\. Clients do not get this server now\. owner .* runbook \S+ Outages .* Latest changes .* Details .* Gossip certificate 300 d left .* Details for experts .* Metadata size .* Commands/,
    );
  });

  test('dates a URL that does not respond by its outage, or not at all', async () => {
    const { port, page, remember } = showing(2, 'rest');
    port.list = port.list.map((each) => Object.assign({}, each, { responds: false }));
    expect(text(await page('/members/eu'))).toMatch(/Unusable \. Last seen.* Service URL failed Service URL/);
    remember(['eu', DAY_MS], ['eu', 20_000, FAILURE]);
    port.at += 1;
    expect(text(await page('/members/eu'))).toContain('Unusable for 20 s, since 11:59:40 UTC.');
  });

  test('is healthy only since the end of its last outage', async () => {
    const { page, remember } = showing(2, 'rest');
    remember(['eu', DAY_MS], ['eu', 20_000, FAILURE], ['eu', 10_000]);
    expect(text(await page('/members/eu'))).toContain('Healthy for 10 s, since 11:59:50 UTC.');
  });
});

test.each([MEMBERLIST, '/members/eu'])('%s has one format for moments, and one for lengths', async (path) => {
  const shown = textOf(await showing(6, 'after').page(path), 'main');
  expect(shown).toContain('11:59:00 UTC');
  expect(shown.replaceAll(/\d\d:\d\d:\d\d UTC/g, '')).not.toMatch(/\b\d\d:\d\d\b|UTC|Nov|\b\d+[dhms]\b/);
});

/** The icon and the text of the lines for these changes, the oldest first. */
async function changeLines(...changes: readonly FieldChange[]): Promise<string[]> {
  const { port, page } = showing(2, 'rest');
  const entry = { at: unixMillis(NOON), kind: 'changed', id: nodeId('eu') } as const;
  port.past = changes.map((change, seq) => Object.assign({ seq, changes: [change] }, entry));
  return iconsAndTexts(await page('/api/v1alpha1/events'));
}

function iconsAndTexts(html: string): string[] {
  const lines = html.matchAll(/class="icon (\w+)".*?class="told">(.*?)<\/span>/g);
  return [...lines].map(([, icon, told = '']) => `${icon} ${text(told)}`).toReversed();
}

test('a change says what happened, with the icon of its result', async () => {
  expect(
    await changeLines(
      { field: 'service', from: 'READY', to: 'NOT_READY' },
      { field: 'service', from: 'NOT_READY', to: 'READY' },
      { field: 'serviceMaintenance', from: '', to: 'new disks' },
      { field: 'restartProblem', from: '', to: 'no key' },
    ),
  ).toEqual([
    'degraded eu is degraded',
    'healthy eu is back',
    'left eu is in maintenance',
    'suspected eu : a restart would fail (no key)',
  ]);
});

test('a change of the API server that degrades a member does not have the icon of Failed', async () => {
  expect(await changeLines({ field: 'apiServer', from: 'READY', to: 'UNREACHABLE' })).toEqual([
    'degraded eu : API server is UNREACHABLE',
  ]);
});

test.each([
  ['siteDown', ['degraded eu is unusable', 'dead eu has failed']],
  ['after', ['degraded eu is unusable', 'degraded eu is degraded', 'healthy eu was out for 9 min']],
] as const)('only a failed agent has the icon of Failed, and no change says "until now": %s', async (scene, wanted) => {
  expect(iconsAndTexts(await showing(6, scene).page('/api/v1alpha1/events'))).toEqual(wanted);
});

test.each([
  ['v1.33.5', []],
  ['v1.34.1', ['note eu : Kubernetes version is now v1.34.1 (was v1.33.5)']],
])('after a restart, the changes have the version of Kubernetes only if it is new: %s', async (to, wanted) => {
  const field = 'kubernetesVersion';
  expect(await changeLines({ field, from: 'v1.33.5', to: '' }, { field, from: '', to })).toEqual(wanted);
});
