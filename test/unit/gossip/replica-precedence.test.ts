// @module-tag long
import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import type { ApiServerStatus, NodeMetadata } from '../../../src/base/metadata.ts';
import { PRECEDENCE_RULES } from '../../../src/wire/replica-precedence.ts';
import { labelsOf, Pods, type PodsKind } from '../../helpers/sim/sim-pods.ts';

const service = (status: ApiServerStatus, since = 1): Partial<NodeMetadata> => ({
  service: { status, since: unixMillis(since), message: '' },
});
const READY = service('READY');
const FAILING = service('UNREACHABLE');

const CASES = (['reachable', 'outbound', 'rolling'] as const).map((kind, index) => ({ kind, seed: index + 1 }));

function running(kind: PodsKind, seed: number, metadata: Partial<NodeMetadata> = {}): Pods {
  const pods = new Pods(kind, seed);
  for (const pod of ['a', 'b']) pods.start(pod, 'v1', metadata).run(3);
  return pods.run(5).watch();
}

describe.each(CASES)('the settings of $kind replicas, seed $seed', ({ kind, seed }) => {
  it('change once in a rollout of ten minutes in which old pods restart and are added, with few versions', () => {
    const pods = running(kind, seed).start('c', 'v2').run(3);
    expect(pods.releases).toEqual(['v1 v2']);
    pods.run(100).kill('a').start('a2', 'v1').run(100).start('old', 'v1').run(100).start('d', 'v2').run(100);
    pods.stop('a2').stop('old').run(200).stop('b').run(50);
    expect(pods.releases).toEqual(['v1 v2']);
    expect(pods.versions).toBeLessThan(kind === 'rolling' ? 150 : 55);
  });

  it('settle within a minute after a rollback while old pods still run, and then raise no version', () => {
    const pods = running(kind, seed)
      .stop('a')
      .start('c', 'v2')
      .run(70 + 17 * seed);
    expect(pods.releases).toEqual(['v1 v2']);
    pods.kill('c').run(50);
    expect(pods.releases).toEqual(['v1 v2 v1']);
    expect(pods.watch().run(100).versions).toBe(0);
  });

  it.each([
    ['a change', READY],
    ['a renewal', {}],
  ])('settle within 50 s after a rollback if the question loses to %s of the same moment', (_, change) => {
    const pods = running(kind, seed).start('c', 'v2').run(3).kill('c');
    let hasAsked = false;
    pods.world.listen(({ host }) => {
      const record = host.life?.core.record(host.id);
      if (hasAsked || record === undefined || PRECEDENCE_RULES.questionsIn(record.metadata).length === 0) return;
      hasAsked = true;
      // The sibling that overwrites the question stops before it can ask itself.
      const sibling = host.name === 'a' ? 'b' : 'a';
      pods.world.at(pods.world.now, () => pods.change(sibling, change));
      pods.world.at(pods.world.now + 100, () => pods.kill(sibling));
    });
    expect([pods.run(50).releases, hasAsked]).toEqual([['v1 v2 v1'], true]);
  });

  it('change once in a rollback after the old pods have gone', () => {
    const pods = running(kind, seed).start('c', 'v2').run(10).stop('a').stop('b').run(100);
    pods.start('d', 'v1').run(90).stop('c').run(50);
    expect(pods.releases).toEqual(['v1 v2 v1']);
  });

  it('change once for each of two rollouts that overlap, also with clocks that differ', () => {
    const pods = running(kind, seed).start('c', 'v2', {}, 20_000).run(50).stop('a');
    pods.start('d', 'v3', {}, -20_000).run(100).start('old', 'v1', {}, 20_000).run(100);
    pods.stop('b').stop('old').run(60).stop('c').run(60);
    expect(pods.releases).toEqual(['v1 v2 v3']);
  });

  it('change once in a reload that reaches the pods at different times, and at once when it is undone', () => {
    const pods = running(kind, seed).change('a', { labels: labelsOf('v2') });
    pods
      .run(90)
      .change('b', { labels: labelsOf('v2') })
      .run(60);
    pods.change('b', { labels: labelsOf('v1') }).run(3);
    expect(pods.releases).toEqual(['v1 v2 v1']);
    pods
      .run(90)
      .change('a', { labels: labelsOf('v1') })
      .run(60);
    expect(pods.releases).toEqual(['v1 v2 v1']);
  });

  it('stay those of the new pod when an old one reloads, or finds its API server down', () => {
    const pods = running(kind, seed).start('c', 'v2', { apiEndpoint: 'https://new.example.com' }).run(10);
    pods.change('a', { labels: labelsOf('v2') }).run(10);
    pods.change('b', { apiServer: { status: 'UNREACHABLE', since: unixMillis(1), message: '' } }).run(320);
    expect(pods.seen(({ apiEndpoint, apiServer }) => `${apiEndpoint},${apiServer?.status}`)).toEqual([
      'https://api.app.example.com:6443,undefined https://new.example.com,undefined',
    ]);
  });

  it('return within seconds if an old pod has published at the same moment', () => {
    const pods = running(kind, seed).change('a', { labels: labelsOf('v2') });
    pods.world.runUntil(pods.world.now + 0.1);
    pods.change('b', service('UNREACHABLE')).change('b', READY);
    pods.run(5).watch().run(100);
    expect(pods.releases).toEqual(['v2']);
  });

  it('are reported as disputed by both sides after two minutes', () => {
    const pods = running(kind, seed).start('c', 'v2').run(200);
    const disputed = () => ['a', 'c'].map((pod) => pods.world.host(pod).life?.core.status().disputedSettings);
    expect(disputed()).toEqual([['labels'], ['labels']]);
    pods.kill('a').kill('b').run(65);
    expect(disputed()).toEqual([undefined, []]);
  });
});

describe.each(CASES)('the service of $kind replicas, seed $seed', ({ kind, seed }) => {
  it('stays READY, with its time, through a rollout', () => {
    const pods = running(kind, seed, READY);
    for (const [old, pod] of [
      ['a', 'c'],
      ['b', 'd'],
    ] as const) {
      pods.start(pod, 'v2').run(100).change(pod, service('READY', 2)).run(5);
      pods.change(old, {}, 'service').run(22).change(old, FAILING).run(5).stop(old);
    }
    expect(pods.run(60).seen((metadata) => JSON.stringify(metadata.service))).toEqual([JSON.stringify(READY.service)]);
  });

  it('stays READY while one pod fails, and fails within 20 s when the other is killed', () => {
    const pods = running(kind, seed, READY)
      .change('a', FAILING)
      .run(600 + 17 * seed);
    expect(pods.statuses).toEqual(['READY']);
    // A question and its answer in every 5 s.
    expect(pods.versions).toBeLessThan((2 * (600 + 17 * seed)) / 5);
    expect(pods.kill('b').run(20).statuses).toEqual(['READY UNREACHABLE']);
    expect(pods.change('a', READY).run(2).statuses).toEqual(['READY UNREACHABLE READY']);
  });

  it.each([30, 55])('stays READY if a failing pod gets a new key %i s late, and still ends in time', (seconds) => {
    const pods = running(kind, seed, READY).change('a', FAILING).run(seconds).replaceKey('b');
    const shown = Array.from({ length: seconds }, () => pods.run(1).statusAt('a'));
    expect(new Set(shown)).toEqual(new Set(['READY']));
    expect(pods.replaceKey('a').run(15).statuses).toEqual(['READY']);
    expect(pods.kill('b').run(20).statuses).toEqual(['READY UNREACHABLE']);
  });

  function withLockedOutPod(): Pods {
    const pods = running(kind, seed, READY).change('a', FAILING).run(5);
    pods.world.changeNetwork((network) => network.partition([['a'], ['b', 'n0', 'n1', 'n2']]));
    return pods.replaceKey('b').run(5);
  }

  it('stays READY if a failing pod is locked out before any record with the new key reaches it', () => {
    const pods = withLockedOutPod().showKey('a').run(60);
    expect(pods.statusAt('a')).toBe('READY');
    pods.world.changeNetwork((network) => network.heal());
    expect(pods.replaceKey('a').run(60).statuses).toEqual(['READY']);
    expect(pods.kill('b').run(20).statuses).toEqual(['READY UNREACHABLE']);
  });

  it('ends in the list of a locked-out pod, however often it sees the new key', () => {
    const pods = withLockedOutPod();
    for (let round = 0; round < 16; round += 1) pods.showKey('a').run(10);
    expect(pods.statusAt('a')).toBe('UNREACHABLE');
  });

  it('ends in the list of a failing pod that never gets the new key', () => {
    const pods = running(kind, seed, READY).change('a', FAILING).run(5).replaceKey('b').run(5).kill('b');
    expect(pods.run(160).statusAt('a')).toBe('UNREACHABLE');
  });

  it('fails within 15 s when all pods fail, and keeps one status if they fail in different ways', () => {
    const pods = running(kind, seed, READY).change('a', FAILING).run(2).change('b', FAILING).run(15);
    expect(pods.statuses).toEqual(['READY UNREACHABLE']);
    expect(pods.change('b', service('NOT_READY')).run(200).statuses).toEqual(['READY UNREACHABLE']);
  });

  it.each([
    { what: 'asks', change: FAILING, wanted: [true, true] },
    { what: 'hints', change: { ...READY, urlHint: { id: 5, url: 'key', works: false } }, wanted: [true] },
  ])('$what with versions that other members take as routine', ({ change, wanted }) => {
    const pods = running(kind, seed, READY);
    const routine: (true | undefined)[] = [];
    pods.world.listen(({ host, effects }) => {
      for (const effect of host.name === 'n0' ? effects : []) {
        if (effect.kind === 'event' && effect.event.kind === 'memberChanged') routine.push(effect.event.isRoutine);
      }
    });
    pods.change('a', change).run(4);
    expect(routine).toEqual(wanted);
  });

  it('is withdrawn when no pod has a check any more', () => {
    const pods = running(kind, seed, READY).start('c', 'v1').run(10).stop('a').stop('b').run(20);
    expect(pods.statuses).toEqual(['READY none']);
  });
});
