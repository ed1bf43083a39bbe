/** A server that is held back, or whose URL has never worked, in every view. It is a warning, and stays usable. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { serverState } from '../../../src/admin/directives/maintenance.ts';
import { checkAgent } from '../../../src/cli/doctor/agent.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';
import type { ListedMember } from '../../../src/remote/agent-api.ts';
import { runInProcess, runOnTerminal } from '../../helpers/cli/in-process.ts';
import { site } from '../../helpers/memberlist/sites.ts';
import { MEMBERLIST, setUp } from '../http/fixture.ts';
import { getList, getPage, rows, text } from '../http/html.ts';

const HOLD = 'held back until it has worked for a minute, because it failed again soon after its return';
const NEVER_WORKED = 'has never worked from here; check its serviceUrl';

/** Starts an agent that lists the working sites `a` and `b`, the latter with marks. */
async function agent(marks: Partial<SourceMember>) {
  const { app, port } = setUp({ rateLimit: { rate: 10_000, burst: 10_000 } });
  port.list = [
    { ...site('ready', 0), isLocal: true },
    { ...site('ready', 1), ...marks },
  ];
  onTestFinished(async () => app.close());
  const env = { MUSTER_HTTP: await app.listen({ host: '127.0.0.1', port: 0 }) };
  const json = async (url: string) => (await app.inject(url)).json<{ id: string }[]>();
  const ids = async (url: string) => (await json(url)).map(({ id }) => id).toSorted();
  const printed = async (...args: string[]) => (await runOnTerminal(args, env)).stdout.replaceAll(/\s+/g, ' ');
  return { app, port, env, json, ids, printed };
}

describe.each([
  { marks: { heldBack: true }, summary: 'held back', reasons: [HOLD] },
  { marks: { neverWorked: true }, summary: 'URL never worked', reasons: [NEVER_WORKED] },
  {
    marks: { heldBack: true, neverWorked: true },
    summary: 'held back, URL never worked',
    reasons: [HOLD, NEVER_WORKED],
  },
])('a service with $marks', ({ marks, summary, reasons }) => {
  const found = { neverWorked: marks.neverWorked, listing: marks.heldBack ? ('heldBack' as const) : undefined };

  test('is a warning in the JSON, and stays in /services and among the ready ones', async () => {
    const { json, ids } = await agent(found);
    expect(await json(`${MEMBERLIST}?category=WARNING`)).toMatchObject([
      { id: 'b', health: 'HEALTHY', problems: [], service: { status: 'READY', ...marks } },
    ]);
    for (const url of ['/api/v1alpha1/services', `${MEMBERLIST}?service=READY`, `${MEMBERLIST}?peerState=HEALTHY`])
      expect(await ids(url)).toEqual(['a', 'b']);
  });

  test('is not healthy on the pages, which give each reason once', async () => {
    const { app } = await agent(found);
    const { body } = await getList(app, '?sort=name');
    expect(text(body)).toContain('1 of 2 clusters healthy');
    expect(rows(body)[1]?.join(' ')).toContain(`Warning ${summary}`);
    for (const page of [text(body), text((await getPage(app, '/members/b')).body)])
      for (const reason of reasons) expect(page.split(reason)).toHaveLength(2);
  });

  test('is a warning for the commands, which give the reasons', async () => {
    const { printed } = await agent(found);
    const description = await printed('describe', 'b');
    expect(description).toContain('Health: WARNING');
    const table = await printed('members', '--category', 'WARNING');
    expect(table).toMatch(/ b WARNING .*READY/);
    for (const reason of reasons) expect([description, table]).toEqual(Array(2).fill(expect.stringContaining(reason)));
  });

  test('is back after a maintenance, with the reasons in a sentence of their own', async () => {
    const { app } = await agent(found);
    const [member] = (await app.inject(`${MEMBERLIST}?category=WARNING`)).json<ListedMember[]>();
    const state = serverState(member);
    expect(state).toMatch(/^back in \/services\. It is (?:held back|listed)/);
    for (const reason of reasons) expect(state).toContain(reason);
  });

  test('stays usable for scripts', async () => {
    const { env } = await agent(found);
    const selected = await runInProcess(['members', '--state', 'HEALTHY', '--service', 'READY', '-o', 'name'], env);
    expect(selected.stdout).toBe('a\nb\n');
    expect((await runInProcess(['members', '--problems', '-o', 'name'], env)).stdout).toBe('');
    const conditions = ['services=2', 'service=b', 'healthy=2'].flatMap((condition) => ['--for', condition]);
    expect(await runInProcess(['wait', ...conditions, '--timeout', '0s'], env)).toMatchObject({ code: 0, stderr: '' });
  });
});

test.each([
  [{ listing: 'heldBack' as const }, 'held back'],
  [{ listing: 'heldBack' as const, lastKnown: true, responds: true }, 'last known, responds, held back'],
])('/services and muster services show the hold of a service with %j', async (marks, status) => {
  const { json, printed } = await agent(marks);
  expect(await json('/api/v1alpha1/services')).toContainEqual(expect.objectContaining({ id: 'b', heldBack: true }));
  expect(await printed('services')).toMatch(new RegExp(` b \\S+ \\S+ ${status} `));
});

test('describe gives the warnings of a last known service too', async () => {
  const { printed } = await agent({ state: 'DEAD', isUnjudged: true, lastKnown: true, neverWorked: true });
  const description = await printed('describe', 'b');
  expect(description).toContain('still in /services');
  expect(description).toContain(NEVER_WORKED);
});

test.each([
  [true, HOLD],
  [false, 'the server in this pod does not pass its check'],
])("doctor warns of the own server's hold, unless its pod fails now (passes: %s)", async (passes, reason) => {
  const { port, env } = await agent({});
  port.list = [{ ...site('ready', 0), isLocal: true, listing: 'heldBack' as const }];
  Object.assign(port, { passesServiceCheck: () => passes });
  const { findings } = await checkAgent({ url: new URL(env.MUSTER_HTTP) }, undefined);
  expect(findings.filter(({ what }) => what === 'service')).toMatchObject([
    { text: expect.stringContaining(reason), isWarning: true },
  ]);
});
