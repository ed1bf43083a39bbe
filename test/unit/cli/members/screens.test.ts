import { expect, it } from 'vitest';
import { descriptionLines } from '../../../../src/cli/describe/text.ts';
import { infoLines } from '../../../../src/cli/info/info.ts';
import { countLine, noteLines } from '../../../../src/cli/members/summary.ts';
import { membersTable } from '../../../../src/cli/members/table.ts';
import { asLines, wrapped } from '../../../../src/cli/terminal/text.ts';
import type { ListedMember } from '../../../../src/remote/agent-api.ts';
import { fetchJudged, type JudgedList } from '../../../../src/remote/judged-list.ts';
import { FakeAgent } from '../../../helpers/cli/fake-agent.ts';
import { runInProcess } from '../../../helpers/cli/in-process.ts';
import { info, listed, listOf } from '../fixture.ts';

type Changes = Parameters<typeof listed>[1];

/** The screens show local times, so these are the same in every time zone. */
const NOW = new Date(2026, 10, 21, 12).getTime();
const since = new Date(NOW - 240_000).toISOString();
const UNKNOWN = { status: 'UNKNOWN' } as const;
const DEAD: Changes = { peerState: 'DEAD', service: UNKNOWN, lastSeen: since, lastError: 'connection refused' };

/** A member of a mesh that only discovers services, after a renewal. */
function cluster(id: string, changes: Changes = {}): ListedMember {
  const policy = { keys: ['1Nu+Th2d'], held: 'a8d2f844d7bf8118' };
  return listed(id, {
    since,
    lastSeen: new Date(NOW).toISOString(),
    apiServer: UNKNOWN,
    ...changes,
    service: { url: `https://login.${id}.example.com`, status: 'READY', ...changes.service },
    state: { apiEndpoint: '', apiPort: 8443, musterVersion: '1.2.3', policy, ...changes.state },
  });
}

const THREE = [cluster('ap', DEAD), cluster('eu', { isLocal: true }), cluster('us', { service: UNKNOWN })];
const TROUBLES: Readonly<Record<number, Changes>> = {
  0: { isLocal: true },
  3: DEAD,
  4: DEAD,
  9: { peerState: 'SUSPECTED_DEAD', since: new Date(NOW).toISOString() },
  14: { ...DEAD, left: true },
  20: { service: { status: 'UNREACHABLE', message: 'connection refused' } },
  27: { service: UNKNOWN, serviceMaintenance: 'database upgrade' },
  33: { service: UNKNOWN, state: { lacksServiceCheck: true } },
};
const FORTY = Array.from({ length: 40 }, (_, at) => cluster(`prod-eu-${at + 10}`, TROUBLES[at]));

function withoutService(member: ListedMember): ListedMember {
  return { ...member, service: undefined };
}

function screenOf(list: JudgedList, width: number): string {
  const notes = [...noteLines({ ...list, asOf: NOW }), countLine(list)].map(({ text }) => wrapped(text, width));
  return asLines([...membersTable(list, { wide: false, width, color: false }), '', ...notes]);
}

it.each([
  ['3', 80, THREE],
  ['3', 160, THREE],
  ['40', 80, FORTY],
  ['40', 160, FORTY],
  ['no-services', 80, THREE.map(withoutService)],
])('muster members on a terminal: %s at %i columns', async (name, width, members) => {
  await expect(screenOf(listOf(...members), width)).toMatchFileSnapshot(`../screens/members-${name}-${width}.txt`);
});

it('muster describe and info leave out Kubernetes, sign-in and the policy if the mesh uses none', async () => {
  const { members, relays } = listOf(...THREE);
  const options = { asOf: NOW, color: false, relays };
  const described = members.map((member) => asLines(descriptionLines(member, [], options)));
  await expect(described.join('\n')).toMatchFileSnapshot('../screens/describe.txt');
  const { state, service } = cluster('eu');
  const own = info({ id: 'eu', mesh: 'acme', state, service, apiServer: UNKNOWN, startedAt: since });
  await expect(asLines(infoLines(own, options))).toMatchFileSnapshot('../screens/info.txt');
});

it('--problems names a service without a check on a terminal, but does not select it', async () => {
  const za = cluster('za', { service: UNKNOWN });
  const { url } = await FakeAgent.start(...THREE, { ...za, state: { ...za.state, lacksServiceCheck: true } });
  const list = await fetchJudged({ url: new URL(url) }, { ids: ['eu', 'za'], filters: { problem: ['any'] } });
  expect(list.ok && noteLines(list.value)).toMatchObject([
    { text: expect.stringMatching(/^za: .*it has no health check/) },
    { text: expect.stringContaining('does not select') },
  ]);
  const piped = await runInProcess(['members', 'za', '--http', url, '--problems', '--exit-code', '-o', 'name']);
  expect(piped).toMatchObject({ code: 3, stdout: '', stderr: '' });
});
