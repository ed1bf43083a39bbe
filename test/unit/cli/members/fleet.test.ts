import { describe, expect, it } from 'vitest';
import { descriptionLines } from '../../../../src/cli/describe/text.ts';
import { memberChanges } from '../../../../src/cli/members/changes.ts';
import { parseMembersFlags } from '../../../../src/cli/members/flags.ts';
import { parseOrder, sortedMembers } from '../../../../src/cli/members/sort.ts';
import { countLine, detailLines } from '../../../../src/cli/members/summary.ts';
import { membersTable } from '../../../../src/cli/members/table.ts';
import { judgedJson } from '../../../../src/memberlist/json/memberlist-json.ts';
import { RECEIVED_MEMBER } from '../../../../src/remote/shapes.ts';
import { FakeAgent } from '../../../helpers/cli/fake-agent.ts';
import { runInProcess } from '../../../helpers/cli/in-process.ts';
import { judged } from '../../http/fixture.ts';
import { TROUBLED_FLEET } from '../../http/troubled-fleet.ts';
import { FORBIDDEN, HOSTILE, listed, listOf, NOON } from '../fixture.ts';

const AT_AGENT = judged(TROUBLED_FLEET, NOON);
const LIST = listOf(...AT_AGENT.map((member) => RECEIVED_MEMBER.parse(judgedJson(member))));

describe('muster members', () => {
  it('comes to the same verdicts as the agent', () => {
    expect(LIST.members.map(({ verdict }) => verdict)).toEqual(AT_AGENT.map(({ verdict }) => verdict));
  });

  it('shows maintenance with its reason, also in a watch', () => {
    const member = { ...listed('eu'), service: { status: 'UNKNOWN' } } as const;
    const list = listOf({ ...member, serviceMaintenance: 'new database' });
    expect(membersTable(list, { wide: false, width: 100, color: false })[1]).toMatch(/MAINTENANCE +HEALTHY +UNKNOWN /);
    expect(membersTable(list, { wide: false, color: false })[1]).toMatch(/ago +MAINTENANCE .* maintenance /);
    expect(detailLines(list.members).map(({ text }) => text)).toContain(
      'eu: its service is in maintenance: new database',
    );
    expect(memberChanges(listOf(member).members, list.members)).toEqual(['eu maintenance none -> new database']);
  });

  it('says on a terminal what is wrong', () => {
    const person = { names: new Map([['eu', 'bob']]), roles: new Map([['eu', 'admin']]) };
    expect(membersTable(LIST, { wide: false, width: 100, color: false, person })).toMatchInlineSnapshot(`
      [
        "NAME    HEALTH     AGENT     SIGN-IN   ROLE    ADDRESS         API SERVER   KUBERNETES",
        "ap      DEGRADED   HEALTHY   down      -       10.0.3.7:7946   READY        v1.30.2-eks-db838b0",
        "eu *    HEALTHY    HEALTHY   works     admin   10.0.3.7:7946   READY        v1.31.4",
        "lab     STOPPED    STOPPED   none      -       10.0.3.7:7946   -            -",
        "old     FAILED     DEAD      none      -       10.0.3.7:7946   -            -",
        "shop    DEGRADED   HEALTHY   down      -       outbound        READY        v1.31.4",
        "spoke   HEALTHY    HEALTHY   works     -       10.0.3.7:7946   READY        v1.31.4",
        "us      WARNING    HEALTHY   works     -       10.0.3.7:7946   READY        v1.30.10",
      ]
    `);
    expect([...detailLines(LIST.members), countLine(LIST)].map(({ text }) => text)).toMatchInlineSnapshot(`
      [
        "ap: its sign-in server is unreachable: connection refused",
        "old: its agent is not responding",
        "old: its gossip certificate expired on 2026-11-20",
        "shop has no control link to any relay",
        "lab: its agent was shut down",
        "us: its gossip certificate expires on 2026-12-03",
        "us: it holds other policies, blocks or revocations than eu",
        "eu reaches spoke only through us (connection refused)",
        "7 clusters: 2 healthy, 1 failed, 2 degraded, 1 with warnings, 1 stopped.",
      ]
    `);
  });

  it('does not say that all are healthy while one has stopped', () => {
    const list = listOf(listed('a'), listed('b'), listed('c', { peerState: 'DEAD', left: true }));
    expect(countLine({ ...list, members: list.members.slice(0, 2) }).text).toBe(
      '3 clusters: 2 healthy, 1 stopped. The table shows 2 of them.',
    );
  });

  it('does not count a cluster as healthy while its service is not usable', () => {
    const url = 'https://shop.example.com';
    const list = listOf(
      listed('a'),
      { ...listed('b'), service: { status: 'READY', url } },
      { ...listed('c'), service: { status: 'READY' } },
      { ...listed('d'), service: { status: 'UNKNOWN', url } },
      { ...listed('e'), service: { status: 'NOT_READY', url } },
      { ...listed('f'), service: { status: 'UNKNOWN', url }, serviceMaintenance: 'upgrade' },
    );
    expect(countLine(list).text).toBe('6 clusters: 2 healthy, 1 degraded, 2 unusable, 1 in maintenance.');
    expect(detailLines(list.members)[1]?.text).toMatch(/^c: its service is not usable: it has no URL/);
    expect(detailLines(list.members)[2]?.text).toMatch(/^d: its server is starting or failing its health check$/);
  });

  it('says that a service is not usable if invalid overrides have left it without a URL', () => {
    const member = listed('a');
    const state = { ...member.state, overridesRefused: true };
    const { members } = listOf({ ...member, state, service: { status: 'READY' } });
    expect(JSON.stringify(detailLines(members))).toMatch(/overrides are invalid.*not usable.*serviceUrl/);
  });

  it('does not vouch for an auth server that nobody checks', () => {
    const list = listOf(listed('a'), listed('b', { state: { authUrl: 'https://b.example.com' } }));
    expect([...detailLines(list.members), countLine(list)].map(({ text }) => text)).toEqual([
      'b: its sign-in status is unknown',
      'All 2 clusters are healthy, as far as this agent knows.',
    ]);
  });

  it('has no control or invisible characters below the table', () => {
    const { members } = listOf(listed(HOSTILE, { authServer: { status: 'NOT_READY', message: HOSTILE } }));
    expect(detailLines(members).map(({ text }) => FORBIDDEN.test(text))).toEqual([false]);
  });

  it.each([
    ['health', 'old ap shop us lab eu spoke'],
    ['kubernetes-version', 'ap us eu shop spoke lab old'],
    ['certificate-expiry', 'old us eu ap lab shop spoke'],
    ['path', 'lab old spoke shop ap us eu'],
  ])('sorts by %s', (by, ids) => {
    const order = parseOrder(by);
    expect(order.ok && sortedMembers(LIST, order.value).members.map(({ id }) => id)).toEqual(ids.split(' '));
  });

  it('refuses bad and empty filters', () => {
    expect(parseMembersFlags([], { kubernetesVersion: [''], certificateExpiresWithin: ['30'] }, {})).toEqual({
      ok: false,
      error: [
        '--kubernetes-version: must not be empty',
        '--certificate-expires-within: must be a duration with a unit (d, h, m or s), such as 30d or 12h, got "30"',
      ],
    });
  });

  it.each([
    ['--state=LEFT', 'c\n'],
    ['--state=DEAD', 'b\nc\n'],
    ['--sign-in=down', 'd\n'],
  ])('takes the words of its table: %s', async (flag, stdout) => {
    const { url } = await FakeAgent.start(
      listed('a'),
      listed('b', { peerState: 'DEAD' }),
      listed('c', { peerState: 'DEAD', left: true }),
      listed('d', { authServer: { status: 'NOT_READY' } }),
    );
    expect(await runInProcess(['members', '--http', url, '-o', 'name', flag])).toMatchObject({ code: 0, stdout });
  });

  it('filters the list of an agent that knows no filters, and keeps the summary out of a pipe', async () => {
    const { url } = await FakeAgent.start(listed('a'), listed('b', { peerState: 'DEAD' }));
    const { stdout, stderr } = await runInProcess(['members', '--http', url, '--problems']);
    expect(stdout).toMatch(/^NAME .*\nb +DEAD .* agent down\n$/);
    expect(stderr).toBe(
      'b: its agent is not responding\n2 clusters: 1 healthy, 1 failed. The table shows 1 of them.\n',
    );
  });
});

it.each([
  ['ap', /^Health: +DEGRADED\n.*\n.*\nKubernetes: +v1\.30\.2-[^]*^Sign-in server: +UNREACHABLE since .*refused\)$/m],
  ['shop', /^Tunnels: +no relay: its sign-in server has no control link$/m],
  ['spoke', /^Path: +via us\nBroken links: +eu reaches spoke only through us \(connection refused\)$/m],
  ['us', /^Policy: .*, but it holds other policies.* than eu\n.*\nCertificate: +valid until .* \(12d left\)$/m],
])('muster describe shows the facts of %s', (id, pattern) => {
  const found = LIST.members.filter((member) => member.id === id);
  expect(found.flatMap((member) => descriptionLines(member, [], { ...LIST, color: false })).join('\n')).toMatch(
    pattern,
  );
});
