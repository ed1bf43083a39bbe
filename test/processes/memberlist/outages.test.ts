import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, type TestContext, test } from 'vitest';
import type { MemberOutages } from '../../../src/memberlist/json/outage-text.ts';
import { EVENTS_PATH, OUTAGES_PATH, SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { OUTAGES, USABLE_SERVICES } from '../../../src/memberlist/json/response-shapes.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { type Pod, SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';

/** A member publishes the cause of a failure only after this time. */
const CAUSE_MS = 32_000;
/** This is long enough for the other site to declare the suspended one dead. */
const SUSPENDED_MS = 20_000;

async function historyAt({ agent }: Pod, id: string): Promise<MemberOutages | undefined> {
  return OUTAGES.parse(await (await agent.get(`${OUTAGES_PATH}?id=${id}`)).json()).members[0];
}

async function described({ agent }: Pod): Promise<string> {
  return (await runMuster(['describe', 'eu', '--http', agent.http])).stdout;
}

async function untilBothWork(...pods: readonly Pod[]): Promise<void> {
  for (const { agent } of pods) {
    await eventually({
      what: `${agent.id} lists both services as working`,
      read: async () => USABLE_SERVICES.parse(await (await agent.get(SERVICES_PATH)).json()),
      until: (services) => services.filter(({ responds, lastKnown }) => responds !== false && !lastKnown).length === 2,
    });
  }
}

async function untilOngoing(observer: Pod, text: string): Promise<void> {
  await eventually({
    what: `an ongoing outage with the cause "${text}"`,
    deadlineMs: HANG_MS + CAUSE_MS,
    read: async () => historyAt(observer, 'eu'),
    until: (history) => history?.outages.some(({ cause, end }) => end === undefined && cause.includes(text)) === true,
  });
}

/**
 * Starts the site `eu` with two pods, and `us` with one. Each service URL leads to the servers of its site, and the
 * agents test it.
 */
async function twoSites(context: TestContext, flagsOfEu: readonly string[] = [], flagsOfUs: readonly string[] = []) {
  const mesh = new SidecarMesh(context);
  const site = async (id: string, flags: readonly string[]) => {
    const ingress = new Balancer();
    context.onTestFinished(() => ingress.close());
    const more = ['--service-url', `http://${await ingress.listen()}`, '--check-last-known=true', ...flags];
    return {
      start: async (release = 'old', works = true): Promise<Pod> => {
        const pod = await mesh.start(id, { more, release, works });
        if (works) ingress.backends.add(pod.serverPort);
        return pod;
      },
      finishStart: (pod: Pod): void => {
        pod.passes = () => true;
        ingress.backends.add(pod.serverPort);
      },
      stop: async (pod: Pod, signal?: NodeJS.Signals): Promise<void> => {
        ingress.backends.delete(pod.serverPort);
        pod.passes = () => false;
        await pod.stop(signal);
      },
    };
  };
  const eu = await site('eu', flagsOfEu);
  const first = await eu.start();
  const { start: startUs } = await site('us', flagsOfUs);
  const us = await startUs();
  const pods = [first, await eu.start()];
  await untilBothWork(us, ...pods);
  await us.agent.handshakes(6);
  return { eu, us, pods, startUs };
}

/** Returns the outages of both sites, once both work and late gossip has had its chance to add one. */
async function settledOutages(observer: Pod) {
  await untilBothWork(observer);
  await observer.agent.handshakes(8);
  return { eu: (await historyAt(observer, 'eu'))?.outages, us: (await historyAt(observer, 'us'))?.outages };
}

async function expectOneOutage(observer: Pod, kind: string, cause: string): Promise<void> {
  const outages = await settledOutages(observer);
  const entry = { kind, count: 1, cause: expect.stringContaining(cause), end: expect.any(String) };
  expect(outages, JSON.stringify(outages)).toMatchObject({ eu: [entry], us: [] });
  expect(await described(observer)).toMatch(new RegExp(`^Outages: +1 seen [^]* ${kind} \\(.*\\): .*${cause}`, 'im'));
}

describe.concurrent('outages of real sidecars at two sites', { timeout: 300_000 }, () => {
  test('failed servers give one entry with the published cause, at both sites', async (context) => {
    const { us, pods } = await twoSites(context);
    for (const pod of pods) pod.passes = () => false;
    await Promise.all([us, ...pods].map(async (pod) => untilOngoing(pod, 'its server returned 503')));
    for (const pod of pods) pod.passes = () => true;
    await Promise.all([us, ...pods].map(async (pod) => expectOneOutage(pod, 'failure', 'its server returned 503')));
  });

  test('a lost site that returns with new pods gives one entry', async (context) => {
    const cause = 'neither its agent nor its URL responded';
    const { eu, us, pods } = await twoSites(context);
    await Promise.all(pods.map(async (pod) => eu.stop(pod, 'SIGKILL')));
    await untilOngoing(us, cause);
    await us.agent.waitFor(([first]) => first?.peerState === 'DEAD', HANG_MS, 'eu is dead');
    const fresh = [await eu.start('new', false), await eu.start('new', false)];
    await us.agent.handshakes(6);
    for (const pod of fresh) eu.finishStart(pod);
    await expectOneOutage(us, 'failure', cause);
  });

  test('maintenance gives one entry with its reason', async (context) => {
    const file = join(await agentsOf(context).directory(), 'overrides');
    const announce = async (reason: string): Promise<void> => {
      await writeFile(`${file}.new`, `cluster:\n  serviceMaintenance: "${reason}"\n`);
      await rename(`${file}.new`, file);
    };
    const { us } = await twoSites(context, ['--overrides-file', file]);
    await announce('database upgrade');
    await untilOngoing(us, 'database upgrade');
    await us.agent.handshakes(6);
    await announce('');
    await expectOneOutage(us, 'maintenance', 'database upgrade');
  });

  test('a rollout that keeps a working pod gives none, also at the new pods', async (context) => {
    const { eu, us, pods } = await twoSites(context);
    const observers = [us];
    for (const old of pods) {
      const fresh = await eu.start('new', false);
      await fresh.agent.handshakes(4);
      eu.finishStart(fresh);
      await fresh.agent.handshakes(4);
      await eu.stop(old);
      observers.push(fresh);
    }
    expect(await Promise.all(observers.map(settledOutages))).toEqual(observers.map(() => ({ eu: [], us: [] })));
    expect(await described(us)).toMatch(/^Outages: +none seen/m);
  });

  test('a failure of a few seconds is in the events and the log, and in the history after a restart', async (context) => {
    const more = ['--data-dir', await agentsOf(context).directory()];
    const { us, pods, startUs } = await twoSites(context, [], more);
    for (const pod of pods) pod.passes = () => false;
    await untilOngoing(us, '');
    for (const pod of pods) pod.passes = () => true;
    const before = await settledOutages(us);
    const events = (await (await us.agent.get(EVENTS_PATH)).json()) as { kind: string }[];
    const ended = { id: 'eu', outage: 'failure', cause: before.eu?.[0]?.cause, seconds: before.eu?.[0]?.seconds };
    expect(events.filter(({ kind }) => kind.startsWith('outage'))).toMatchObject([{ kind: 'outageBegan' }, ended]);
    expect(us.agent.logged('OUTAGE_ENDED')).toMatchObject([{ member: 'eu', seconds: ended.seconds }]);
    await us.stop();
    expect(await settledOutages(await startUs())).toEqual(before);
  });

  test('an agent that loses three sites and their URLs at once takes itself for cut off', async (context) => {
    const mesh = new SidecarMesh(context);
    const sites = [];
    for (const id of ['us', 'eu', 'ap', 'sa']) {
      const ingress = new Balancer();
      context.onTestFinished(() => ingress.close());
      const more = ['--service-url', `http://${await ingress.listen()}`, '--check-last-known=true'];
      const pod = await mesh.start(id, { more });
      ingress.backends.add(pod.serverPort);
      sites.push({ pod, ingress });
    }
    const [{ pod: us }, ...others] = sites as [(typeof sites)[number], ...typeof sites];
    await us.agent.waitFor(
      (members) => members.filter(({ service }) => service?.status === 'READY').length === 4,
      HANG_MS,
      'all work',
    );
    await us.agent.handshakes(8);
    for (const { pod, ingress } of others) {
      pod.agent.kill('SIGSTOP');
      ingress.backends.clear();
    }
    await us.agent.waitFor(
      (members) => members.filter(({ category }) => category === 'UNKNOWN').length === 3,
      HANG_MS,
      'all others are unknown',
    );
    await context.expect.poll(async () => (await historyAt(us, 'us'))?.outages, { timeout: HANG_MS }).toHaveLength(1);
    const unknown = await (await us.agent.get(`${MEMBERLIST}?category=UNKNOWN`)).json();
    expect(unknown).toMatchObject([{ id: 'ap' }, { id: 'eu' }, { id: 'sa' }]);
    for (const { pod, ingress } of others) {
      pod.agent.kill('SIGCONT');
      ingress.backends.add(pod.serverPort);
    }
    await us.agent.waitFor(
      (members) => members.every(({ category }) => category === 'HEALTHY'),
      HANG_MS,
      'all are back',
    );
    const histories = await Promise.all(['us', 'eu', 'ap', 'sa'].map(async (id) => (await historyAt(us, id))?.outages));
    expect(histories).toMatchObject([[{ cause: 'its agent was cut off from all other clusters' }], [], [], []]);
  });

  test('a suspended agent marks that time as not observed, and invents no outage', async (context) => {
    const { us } = await twoSites(context);
    us.agent.kill('SIGSTOP');
    const meanwhile = new Date(Date.now() + SUSPENDED_MS / 2).toISOString();
    await delay(SUSPENDED_MS);
    us.agent.kill('SIGCONT');
    expect(await settledOutages(us)).toEqual({ eu: [], us: [] });
    const gaps = (await historyAt(us, 'eu'))?.notObserved;
    expect(gaps?.filter(({ start, end = '' }) => start < meanwhile && meanwhile < end)).toHaveLength(1);
    expect(await described(us)).toMatch(/^Outages: +none seen [^]* Not observed \(.*\): this agent was suspended/m);
  });
});
