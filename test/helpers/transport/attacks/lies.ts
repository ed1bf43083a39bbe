import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { systemClock } from '../../../../src/driver/clock.ts';
import { HANG_MS } from '../../general/patience.ts';
import { localNode } from '../../node/local-node.ts';
import type { Attack } from './attack.ts';
import { FALSE_ENDPOINT } from './attacked-mesh.ts';

const DAY_MS = 24 * 3_600_000;

/** False records and heartbeats of members. */
export const LIES: readonly Attack[] = [
  {
    what: "a false endpoint with a member's own version",
    certificatesPrevent: true,
    play: async (mesh) => {
      await mesh.sendRecords([{ id: 'b', endpoint: FALSE_ENDPOINT }]);
      await mesh.expectUnharmed();
    },
  },
  {
    what: 'a false endpoint with a newer version',
    certificatesPrevent: true,
    play: async (mesh) => {
      for (const lead of [1, DAY_MS - 60_000]) {
        const { version = 0 } = (await mesh.shown('b')) ?? {};
        await mesh.sendRecords([{ id: 'b', endpoint: FALSE_ENDPOINT, version: Math.max(version, Date.now()) + lead }]);
        await mesh.expectUnharmed();
      }
    },
  },
  {
    what: 'a false death, leave and removal of a live member',
    certificatesPrevent: true,
    play: async (mesh) => {
      for (const how of [{}, { left: true }, { forgotten: true }, { left: true, forgotten: true }]) {
        await mesh.sendRecords([{ id: 'b', state: 'DEAD', ...how }]);
        await mesh.expectUnharmed();
      }
    },
  },
  {
    what: 'false heartbeats of a dead member',
    spoilsMesh: true,
    play: async (mesh) => {
      const [a, b, c] = mesh.all;
      c.kill('SIGKILL');
      await mesh.repeat(8_000, 300, async () => {
        for (const agent of [a, b]) await mesh.sendHeartbeat('c', agent);
      });
      for (const agent of [a, b]) {
        await agent.waitFor(
          (members) => members.find(({ id }) => id === 'c')?.peerState !== 'HEALTHY',
          HANG_MS,
          'the death is noticed when the false heartbeats end',
        );
      }
    },
  },
  {
    what: 'a member whose clock is a year ahead for some seconds',
    play: async (mesh) => {
      let ahead = 0;
      const clock = () => {
        const { monotonic, wall } = systemClock();
        return { monotonic, wall: unixMillis(wall + ahead) };
      };
      const node = localNode({ id: 'd', mesh: mesh.agents.mesh, join: [mesh.all[0].gossip], clock });
      const publish = (apiPort: number): void => node.setMetadata({ ...node.driver.metadata.current, apiPort });
      try {
        await node.start();
        await mesh.allShow('d', (member) => member?.peerState === 'HEALTHY');
        ahead = 365 * DAY_MS;
        publish(1);
        await delay(2_000);
        ahead = 0;
        publish(2);
        await mesh.allShow('d', (member) => member?.state.apiPort === 2);
        await node.leave();
      } finally {
        await node.stop();
      }
      await mesh.forget('d');
    },
  },
  {
    what: 'endless new versions of many members',
    spoilsMesh: true,
    play: async (mesh) => {
      const members = Array.from({ length: 100 }, (_, index) => `renewed-${index}`);
      const before = mesh.all.map(({ log }) => log.length);
      for (let round = 0; round < 20; round += 1) {
        await mesh.sendRecords(
          members.map((id) => ({ id, version: Date.now(), endpoint: `https://${round}.example.com` })),
        );
        await delay(100);
      }
      // How often the members are suspected meanwhile depends on the speed of the machine, so changes of state do not
      // count.
      const lines = mesh.all.map(({ log }, index) => log.slice(before[index]).filter(({ from, to }) => from === to));
      for (const { length } of lines) expect(length, 'log lines').toBeLessThan(members.length + 50);
    },
  },
];
