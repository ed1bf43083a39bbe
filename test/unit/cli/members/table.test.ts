import { describe, expect, it } from 'vitest';
import { age } from '../../../../src/base/duration.ts';
import { membersTable } from '../../../../src/cli/members/table.ts';
import { FORBIDDEN, HOSTILE, listed, listOf } from '../fixture.ts';

const OPTIONS = { wide: false, color: false };

describe('the table of members', () => {
  it('keeps its columns for a pipe: name, state, endpoint, labels and age, and marks the local member', () => {
    const members = [
      listed('a', { isLocal: true, state: { labels: { env: 'prod', tier: 'core' } } }),
      listed('b', {
        peerState: 'SUSPECTED_DEAD',
        apiServer: { status: 'UNREACHABLE' },
        state: { labels: {}, apiEndpoint: '' },
      }),
    ];
    expect(membersTable(listOf(...members), OPTIONS)).toEqual([
      'NAME   STATE            API SERVER    API ENDPOINT                     LABELS               LAST SEEN   HEALTH      SIGN-IN   KUBERNETES   PROBLEM',
      'a *    HEALTHY          READY         https://api.a.example.com:6443   env=prod,tier=core   3s ago      HEALTHY     none      -            -',
      'b      SUSPECTED_DEAD   UNREACHABLE                                                         3s ago      SUSPECTED   none      -            no response, API server down',
    ]);
  });

  it.each([
    [{ status: 'UNKNOWN', message: 'the health check returned 401' }, 'UNKNOWN'],
    [{ status: 'UNKNOWN' }, '-'],
  ] as const)('tells an API server that refuses the check from one that nobody checks: %j', (apiServer, cell) => {
    const [, row] = membersTable(listOf(listed('a', { apiServer })), OPTIONS);
    expect(row?.split(/ +/).slice(0, 3)).toEqual(['a', 'HEALTHY', cell]);
  });

  it('adds address, port, version, reachability and verification in the wide format', () => {
    const members = [
      listed('a', { reachability: 'direct', verified: true }),
      listed('b', { reachability: 'indirect' }),
      listed('c', { reachability: 'direct', isLocal: true }),
      listed('d', { reachability: 'indirect', peerState: 'DEAD', left: true }),
      listed('e'),
    ];
    const [head, first, ...others] = membersTable(listOf(...members), { ...OPTIONS, wide: true });
    expect(head).toMatch(
      /LAST SEEN {3}ADDRESS {9}AUTH PORT {3}VERSION {3}REACHED {4}VERIFIED {3}HEALTH +SIGN-IN +KUBERNETES +MUSTER +EXPIRES +POLICY +PATH +PROBLEM$/,
    );
    expect(first).toMatch(/3s ago {6}10\.0\.3\.7:7946 {3}443 {9}7 {9}direct {5}yes /);
    expect(others.map((row) => row.split(/ {2,}/).slice(9, 11))).toEqual([
      ['indirect', 'no'],
      ['-', 'no'],
      ['-', 'no'],
      ['-', 'no'],
    ]);
    expect(others[2]).toContain(' LEFT ');
  });

  it('leads with the health in the wide format on a terminal, and has it later in a pipe', () => {
    const list = listOf(listed('a', { authServer: { status: 'UNREACHABLE' } }));
    const [terminal, pipe] = [80, undefined].map((width) => membersTable(list, { ...OPTIONS, wide: true, width })[1]);
    expect(terminal).toMatch(/^a +DEGRADED +HEALTHY +READY .* no +down /);
    expect(pipe).toMatch(/^a +HEALTHY +READY .* no +DEGRADED +down /);
  });

  it('shows LEFT for members that left gracefully, and DEAD for others', () => {
    const lines = membersTable(
      listOf(listed('a', { peerState: 'DEAD', left: true }), listed('b', { peerState: 'DEAD' })),
      OPTIONS,
    );
    expect(lines[1]).toMatch(/^a {6}LEFT /);
    expect(lines[2]).toMatch(/^b {6}DEAD /);
  });

  it('has no control or invisible characters', () => {
    const state = { apiEndpoint: HOSTILE, labels: { [HOSTILE]: HOSTILE } };
    const lines = membersTable(listOf(listed(HOSTILE, { address: HOSTILE, state })), { ...OPTIONS, wide: true });
    expect(lines).toHaveLength(2);
    expect(lines.join('')).not.toMatch(FORBIDDEN);
  });

  it('has only the header when there are no members', () => {
    expect(membersTable(listOf(), OPTIONS)).toHaveLength(1);
  });
});

describe('an age', () => {
  it.each([
    [-5_000, 'now'],
    [999, 'now'],
    [1_000, '1s ago'],
    [119_999, '119s ago'],
    [120_000, '2m ago'],
    [7_199_000, '119m ago'],
    [7_200_000, '2h ago'],
    [172_800_000, '2d ago'],
  ])('of %d ms is %s', (span, text) => {
    expect(age(span)).toBe(text);
  });
});
