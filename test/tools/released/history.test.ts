import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { OUTAGES_PATH, SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { OUTAGES, USABLE_SERVICES } from '../../../src/memberlist/json/response-shapes.ts';
import { MIN_RECOVERY_MS, type Timeline } from '../../../src/memberlist/outages/timeline.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { startIngress } from '../../helpers/memberlist/changing-ingress.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { historyOf } from '../../helpers/node/history-restarts.ts';
import { type Pod, SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';
import { lastRelease, programOf } from '../../helpers/released/release.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';

/** On a busy machine an outage may last until the member publishes this cause, which rightly replaces any other. */
const PUBLISHED = 'its server returned 503';

async function outagesAt({ agent }: Pod) {
  return (await historyOf(agent, 'eu'))?.outages ?? [];
}

/** Matches an outage that was ongoing, once it has ended as a single outage with the same start and words. */
function ended(outage: { start: string; cause: string } | undefined) {
  const cause = expect.toBeOneOf([outage?.cause, PUBLISHED]);
  return { start: outage?.start, cause, count: 1, end: expect.any(String) };
}

/** Waits until `eu` has been out, or has worked, for so long from now on that the history cannot dismiss it. */
async function untilLasting(observer: Pod, isOut: boolean): Promise<void> {
  let since = Number.POSITIVE_INFINITY;
  await eventually({
    what: isOut ? 'eu is out' : 'eu works',
    read: async () => {
      const services = USABLE_SERVICES.parse(await (await observer.agent.get(SERVICES_PATH)).json());
      const works = services.some(({ id, responds }) => id === 'eu' && responds !== false);
      const hasOutage = (await outagesAt(observer)).some(({ end }) => end === undefined);
      since = (isOut ? hasOutage : works && !hasOutage) ? Math.min(since, Date.now()) : Number.POSITIVE_INFINITY;
      return Date.now() - since;
    },
    until: (ms) => ms > MIN_RECOVERY_MS,
  });
}

/** Two agents request the URL at different times, so they agree on an outage only once `eu` is not `READY`. */
async function untilWithdrawn({ agent }: Pod): Promise<void> {
  await agent.waitFor(([eu]) => eu?.service?.status !== 'READY', HANG_MS, 'eu has withdrawn');
}

/** The commands of one build must show the outages that an agent of the other has. */
async function expectReadable({ agent }: Pod, build: string): Promise<void> {
  const program = await programOf(build);
  const run = async (...args: readonly string[]) => runMuster([...args, '--http', `http://${agent.http}`], program);
  expect(await run('describe', 'eu')).toMatchObject({
    code: 0,
    stderr: '',
    stdout: expect.stringContaining('Failure ('),
  });
  expect(await run('events')).toMatchObject({ code: 0, stderr: '', stdout: expect.stringContaining('eu is out') });
}

test('a history goes to the last release and back, each time inside an outage', { tags: 'full' }, async (context) => {
  const mesh = new SidecarMesh(context);
  const folder = await agentsOf(context).directory();
  const ingress = new Balancer();
  context.onTestFinished(() => ingress.close());
  const eu = await mesh.start('eu', { more: ['--service-url', `http://${await ingress.listen()}`] });
  ingress.backends.add(eu.serverPort);
  const more = ['--data-dir', folder, '--check-last-known=true', '--service-url', `http://127.0.0.1:${eu.serverPort}`];
  const setOut = async (observer: Pod, isOut: boolean): Promise<void> => {
    eu.passes = () => !isOut;
    await untilLasting(observer, isOut);
  };
  const stop = async (observer: Pod) => {
    await observer.stop();
    expect([...observer.agent.logged('HISTORY_LOST'), ...observer.agent.logged('HISTORY_NOT_STORED')]).toEqual([]);
    const text = gunzipSync(await readFile(join(folder, 'history.json.gz'))).toString();
    const stored = JSON.parse(text) as { members: [string, Timeline][] };
    return { ...stored, periods: new Map(stored.members).get('eu')?.periods ?? [] };
  };

  // Today's agent records an outage that ends, a gap, and an outage that lasts.
  let us = await mesh.start('us', { more });
  for (const isOut of [false, true, false]) await setOut(us, isOut);
  await stop(us);
  us = await mesh.start('us', { more });
  for (const isOut of [false, true]) await setOut(us, isOut);
  await untilWithdrawn(us);
  const [first, second] = await outagesAt(us);
  const gaps = (await historyOf(us.agent, 'eu'))?.notObserved ?? [];
  await expectReadable(us, lastRelease());
  const ofToday = await stop(us);
  expect(ofToday).toHaveProperty('firstServers.periods.0.kind');
  expect(ofToday).toMatchObject({ isFinal: true, watch: { urls: expect.any(Array) } });
  expect(ofToday.periods[0]).toMatchObject({ kind: 'failure', cause: first?.cause, vagueness: 1 });
  expect(gaps.map(({ cause }) => cause)).toContain('no record was saved after an agent here was shut down');

  us = await mesh.start('us', { more, build: lastRelease() });
  for (const isOut of [true, false, true]) await setOut(us, isOut);
  await untilWithdrawn(us);
  const inRelease = await outagesAt(us);
  expect(inRelease, JSON.stringify(await historyOf(us.agent, 'eu'))).toMatchObject([
    first,
    ended(second),
    { kind: 'failure' },
  ]);
  await expectReadable(us, 'today');
  const ofRelease = Date.now();
  expect(await stop(us)).toMatchObject({ isFinal: true, watch: { urls: expect.any(Array) } });

  us = await mesh.start('us', { more });
  for (const isOut of [true, false]) await setOut(us, isOut);
  const history = await historyOf(us.agent, 'eu');
  expect(history?.outages, JSON.stringify(history)).toMatchObject([first, inRelease[1], ended(inRelease[2])]);
  expect(history?.notObserved[0]).toMatchObject({ start: gaps[0]?.start });
  // The release has dropped the first servers, so they begin anew, and claim nothing of its time.
  const { firstServers } = OUTAGES.parse(await (await us.agent.get(OUTAGES_PATH)).json());
  expect(Date.parse(firstServers?.since ?? '')).toBeGreaterThan(ofRelease);
  expect(await stop(us)).toHaveProperty('watch');
});

async function untilFailed({ agent }: Pod): Promise<void> {
  const read = async () => (await agent.get(SERVICES_PATH)).json();
  await expect.poll(read, { timeout: 2 * HANG_MS }).toMatchObject([{ id: 'eu', responds: false }]);
}

test('the fault of a URL goes to the last release and back', { tags: 'full' }, async (context) => {
  const mesh = new SidecarMesh(context);
  const agents = agentsOf(context);
  const ingress = await startIngress(await agents.directory());
  const more = ['--data-dir', await agents.directory(), '--check-last-known=true', '--service-url', ingress.url];
  const first = await mesh.start('eu', { more });
  await expect.poll(() => ingress.origin.tests, { timeout: HANG_MS }).toBeGreaterThan(0);
  ingress.fail('loop');
  await untilFailed(first);
  // A rate limit says nothing, so the next agents can know of the fault only from the history.
  ingress.origin.status = 429;
  ingress.fail(undefined);
  await first.stop();
  for (const build of [lastRelease(), 'today']) {
    const next = await mesh.start('eu', { more, build });
    await untilFailed(next);
    await next.stop();
  }
});
