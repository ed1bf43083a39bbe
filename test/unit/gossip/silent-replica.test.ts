import { expect, it } from 'vitest';
import { Pods } from '../../helpers/sim/sim-pods.ts';

it("a silent replica makes no call, and notes a peer's heartbeat, until its silence ends", () => {
  const pods = new Pods('reachable', 1).start('a', 'v1').run(10);
  const isCalled = () => pods.world.host('a').life?.core.sharedRecord?.isCalledInSilence;
  let calls = 0;
  pods.world.listen(({ host, effects }) => {
    if (host.name === 'a') calls += effects.filter((effect) => 'exchange' in effect).length;
  });
  pods.world.send('a', { kind: 'followingChanged', isFollowing: true, isSilent: true });
  expect(isCalled()).toBe(false);
  pods.run(20);
  expect([calls, isCalled()]).toEqual([0, true]);
  pods.world.send('a', { kind: 'followingChanged', isFollowing: true });
  pods.run(5);
  expect([calls > 0, isCalled()]).toEqual([true, false]);
});
