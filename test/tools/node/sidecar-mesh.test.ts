import { beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { appIn, deathsSeenBy } from '../../helpers/gossip/replicas.ts';
import { allHealthy, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import { type Pod, SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';
import { buildRelease, lastRelease, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';

// test/unit/sim/run/sidecars.test.ts has the time limits. Here the times are only annotated.

beforeAll(async () => void (await buildRelease(lastRelease())), RELEASE_BUILD_MS);

/** @returns how long it took, as text */
async function untilReady({ agent }: Pod, isReady: boolean): Promise<string> {
  const shows = (members: readonly MemberJson[]): boolean => (appIn(members)?.service?.status === 'READY') === isReady;
  return `${((await agent.waitFor(shows, START_MS, `READY is ${isReady}`)) / 1_000).toFixed(1)} s`;
}

async function untilVersions(seen: readonly MemberJson[], more: number): Promise<void> {
  const read = (): number => new Set(seen.map(({ version }) => version)).size;
  const wanted = read() + more;
  await eventually({ what: 'questions and answers', deadlineMs: START_MS, read, until: (count) => count >= wanted });
}

const inTurn = (values: readonly unknown[]): readonly unknown[] =>
  values.filter((value, at) => at === 0 || value !== values[at - 1]);

describe.each(['today', lastRelease()])('sidecars beside agents of %s', (build) => {
  test('READY ends when the only pod is replaced by a bad one, and when a server passes every ninth check', async (context) => {
    const mesh = new SidecarMesh(context);
    const peer = await mesh.start('peer', { build });
    const old = await mesh.start('app', { build });
    await untilReady(peer, true);
    const pod = await mesh.start('app', { works: false });
    await old.stop();
    await context.annotate(`bad replacement: ${await untilReady(peer, false)}`);
    pod.passes = () => true;
    await untilReady(peer, true);
    pod.passes = (check) => check % 9 === 0;
    await context.annotate(`every ninth check: ${await untilReady(peer, false)}`);
    expect(deathsSeenBy(peer.agent)).toEqual([]);
  });

  test('READY has no gap beside a bad pod or in a rollout, labels change once, and READY ends with the last working server', async (context) => {
    const mesh = new SidecarMesh(context);
    const peer = await mesh.start('peer', { build });
    const old = [await mesh.start('app', { build }), await mesh.start('app', { build })];
    await untilReady(peer, true);
    const seen = await mesh.watch(peer, 'app');
    await mesh.start('app', { works: false });
    await untilVersions(seen, 6);
    const fresh: Pod[] = [];
    for (const pod of old) {
      fresh.push(await mesh.start('app', { release: 'new' }));
      await untilVersions(seen, 2);
      await pod.stop();
    }
    const [first, last] = fresh as [Pod, Pod];
    first.passes = () => false;
    await untilVersions(seen, 6);
    expect(inTurn(seen.map(({ service }) => service?.status))).toEqual(['READY']);
    expect(inTurn(seen.map(({ state }) => state.labels['release']))).toEqual(['old', 'new']);

    last.passes = () => false;
    await context.annotate(`last server fails: ${await untilReady(peer, false)}`);
    last.passes = () => true;
    await untilReady(peer, true);
    await untilVersions(seen, 2);
    await last.stop('SIGKILL');
    await context.annotate(`last working pod is killed: ${await untilReady(peer, false)}`);
  });

  test.for(['SIGSTOP', 'SIGKILL'] as const)(
    'a cluster stays alive while a pod stays in its balancer after %s',
    async (signal, context) => {
      const mesh = new SidecarMesh(context);
      const lost = await mesh.start('app', { build });
      // Their connections lead to the pod that is lost.
      const peers = [await mesh.start('peer'), await mesh.start('peer')];
      const left = await mesh.start('app');
      const { version = 0 } = appIn(await left.agent.memberlist()) ?? {};
      for (const { agent } of peers)
        await agent.waitFor((members) => (appIn(members)?.version ?? 0) >= version, START_MS, 'the second pod');
      lost.agent.kill(signal);
      await Promise.all(peers.map(async ({ agent }) => agent.handshakes(10)));
      expect(peers.flatMap(({ agent }) => deathsSeenBy(agent))).toEqual([]);
      await lost.stop('SIGKILL');
    },
  );

  test('the second pod of a cluster that is cut off marks its list until it has all members', async (context) => {
    const mesh = new SidecarMesh(context);
    const others = [await mesh.start('eu', { build }), await mesh.start('us')];
    const dead = await mesh.start('gone');
    const { agent: first } = await mesh.start('app', { build });
    const untilDead = async (count: number): Promise<number> =>
      first.waitFor(
        (members) => members.filter(({ peerState }) => peerState === 'DEAD').length === count,
        START_MS,
        `${count} deaths`,
      );
    await first.waitFor(allHealthy('app', 'eu', 'gone', 'us'), START_MS, 'all four');
    await dead.stop('SIGKILL');
    await untilDead(1);
    for (const { agent } of others) agent.kill('SIGSTOP');
    await untilDead(3);

    const { agent: second } = await mesh.start('app');
    const read = async (): Promise<{ count: number; isMarked: boolean }> => {
      const response = await second.get(MEMBERLIST);
      const { length: count } = (await response.json()) as unknown[];
      return { count, isMarked: response.headers.get('x-warning-code') === 'INCOMPLETE' };
    };
    await second.waitFor(
      (members) => members.some(({ peerState }) => peerState === 'DEAD'),
      START_MS,
      'the dead member',
    );
    expect(await read()).toEqual({ count: 2, isMarked: true });
    for (const { agent } of others) agent.kill('SIGCONT');
    await eventually({ what: 'a whole list', read, until: ({ count, isMarked }) => count === 4 && !isMarked });
  });
});
