import { describe, expect, test } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import type { SourceMember } from '../../../../src/memberlist/verdict/source-member.ts';
import { member, NOON, nodeStatus, setUp } from '../fixture.ts';
import { getList, hrefs, names, rows, text, textOf } from '../html.ts';

const SELF = member('self', { isLocal: true });
const DOWN = { status: 'UNREACHABLE', since: unixMillis(NOON - 3_600_000), message: 'connection refused' } as const;
const FAILED = member('failed', { state: 'DEAD', since: NOON - 50 * 3_600_000, lastError: 'no route' });
const STOPPED = member('stopped', { state: 'DEAD', left: true });
const SUSPECTED = member('suspected', { state: 'SUSPECTED_DEAD' });
const NO_SIGN_IN = member('closed', { decoded: { authServer: DOWN } });
const EXPIRING = member('expiring', { certificateExpiresAt: unixMillis(NOON + 5 * 86_400_000) });

/** These make a mesh large enough for the grid and the versions. */
const CROWD = Array.from({ length: 12 }, (_, index) => member(`x${index}`));

const { app, port } = setUp();

async function pageOf(members: readonly SourceMember[], query = '', isolated = false): Promise<string> {
  port.currentStatus = nodeStatus({ isolated });
  port.list = members;
  return (await getList(app, query)).body;
}

describe('the headline', () => {
  test.for([
    [[SELF, member('b')], 'All 2 clusters healthy'],
    [[SELF, member('b'), STOPPED], '2 of 3 clusters healthy 1 stopped'],
    [[SELF, NO_SIGN_IN, STOPPED], '1 of 3 clusters healthy 1 degraded 1 stopped'],
    [[SELF, FAILED, SUSPECTED, EXPIRING], '1 of 4 clusters healthy 1 failed 1 suspected 1 with warnings'],
    [
      [SELF, FAILED, STOPPED],
      '1 of 3 clusters healthy 1 failed 1 stopped No other cluster responds. They may be down, or this agent is cut off.',
    ],
  ] as const)('counts each cluster once, also those that a filter hides: %$', async ([members, wanted]) => {
    expect(textOf(await pageOf(members, '?q=self'), 'section', 'id="summary"')).toBe(wanted);
  });

  test('does not vouch for the list of an isolated node', async () => {
    expect(textOf(await pageOf([SELF, member('b')], '', true), 'h1')).toBe('Last known: 2 of 2 healthy');
  });

  test('counts the only cluster if that has a problem', async () => {
    const alone = member('self', { isLocal: true, decoded: { apiServer: DOWN } });
    expect(textOf(await pageOf([alone]), 'h1')).toBe('0 of 1 cluster healthy');
  });
});

test('the problems come with cause and time, the worst first', async () => {
  expect(textOf(await pageOf([NO_SIGN_IN, EXPIRING, FAILED, SELF]), 'section', 'class="attention"')).toBe(
    'Needs attention failed : Failed. for 2 d 2 h, since 2026-11-19 10:00:00 UTC Its agent is not responding: no route. ' +
      'closed : Degraded. for 1 h, since 11:00:00 UTC Its sign-in server is unreachable: connection refused. ' +
      'expiring : Warning. Its gossip certificate expires on 2026-11-26.',
  );
});

test('a link that others bridge is named', async () => {
  const page = await pageOf([SELF, member('far', { reachability: 'indirect', lastError: 'no route' })]);
  expect(text(page)).toContain('Blocked connections self reaches far only through others (no route)');
});

/** The headings of the grid's groups. */
const groups = (page: string): string[] =>
  [...page.matchAll(/role="group"[^>]*>(<p>.*?<\/p>)/g)].map(([, heading = '']) => text(heading));

describe('the grid', () => {
  const many = Array.from({ length: 300 }, (_, index) => {
    const labels = { region: `r${index}`, tier: index < 200 ? 'core' : 'edge', same: 'x' };
    return member(`m${index}`, { decoded: { labels: index < 290 ? labels : {} } });
  });

  test('is grouped by a label that has a few values', async () => {
    expect(groups(await pageOf(many))).toEqual(['core 200', 'edge 90', 'without tier 10']);
  });

  test('merges the groups of a label that has hundreds of values', async () => {
    expect(groups(await pageOf(many, '?group=region&q=m299')).slice(11)).toEqual([
      'r108 1',
      '278 other values 278',
      'without region 10',
    ]);
  });

  test('has a symbol for each state', async () => {
    const page = await pageOf([NO_SIGN_IN, EXPIRING, FAILED, SELF, STOPPED, SUSPECTED, ...CROWD]);
    const symbols = [...page.matchAll(/<a class="cell[^>]*><svg[^>]*><use href="#([\w-]+)"/g)].map((match) => match[1]);
    // A healthy cell is plain.
    expect(new Set(symbols).size).toBe(5);
    for (const symbol of symbols) expect(page).toContain(`<symbol id="${symbol}"`);
  });
});

const running = (...versions: readonly string[]) => [
  SELF,
  ...versions.map((kubernetesVersion, index) => member(`m${index}`, { decoded: { kubernetesVersion } })),
];

describe('versions', () => {
  test('are counted by minor version, the newest first, and each links to its members', async () => {
    const members = running('v1.30.1-eks-1', 'v1.9.2', 'v1.30.7+k3s1', 'v1.3.0');
    const page = await pageOf([...members, ...CROWD]);
    expect(textOf(page, 'dl')).toBe('Kubernetes 1.30 × 2 1.9 × 1 1.3 × 1 unknown × 13');
    expect(hrefs(page)).toContain('?kubernetesVersion=1.3#members');
    expect(names(await pageOf(members, '?kubernetesVersion=1.3'))).toEqual(['m3']);
    const byVersion = await pageOf(members, '?sort=kubernetesVersion');
    expect(names(byVersion)).toEqual(['m3', 'm1', 'm0', 'm2', 'self this agent']);
  });

  test('add up although only eight are named', async () => {
    const page = await pageOf(running(...Array.from({ length: 12 }, (_, minor) => `v1.${minor}.0`)));
    expect(textOf(page, 'dl')).toMatch(/^Kubernetes (?:1\.\d+ × 1 ){8}other × 4 unknown × 1$/);
  });
});

test('the table has only the columns that some member has a value for', async () => {
  expect(textOf(await pageOf([SELF]), 'thead')).toBe('Cluster Health Path Your role Last seen');
  const page = await pageOf([NO_SIGN_IN, EXPIRING, SELF]);
  expect(textOf(page, 'thead')).toBe('Cluster Health Sign-in Gossip certificate Path Your role Last seen');
  expect(rows(page).map((cells) => cells.slice(2, 4))).toEqual([
    ['down', '–'],
    ['none', '5 d left 2026-11-26'],
    ['none', '–'],
  ]);
});

test('a refused certificate is named once as the cause, and is not shown as one that expires', async () => {
  const gone = member('store', {
    state: 'DEAD',
    certificateExpiresAt: unixMillis(NOON + 800 * 86_400_000),
    decoded: { restartProblem: 'its file is older' },
  });
  expect(text(await pageOf([SELF, gone]))).toMatch(/its file is older.*800 d left/);
  const shown = text(await pageOf([SELF, { ...gone, refusedCertificate: 'certificate_replaced' }]));
  expect(shown).toContain('a later invitation has replaced');
  expect(shown).not.toMatch(/its file is older|800 d left/);
  expect(shown).toContain('Failed agent DEAD refused');
});
