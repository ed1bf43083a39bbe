import { readdir } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../../general/eventually.ts';
import { measured } from '../../general/measured.ts';
import { HANG_MS } from '../../general/patience.ts';
import { type AgentProcess, allHealthy } from '../../node/agent-process.ts';
import { expectSurvival } from '../../node/survival.ts';
import { PREFACE } from '../guard/frames.ts';
import { Stranger } from '../guard/stranger.ts';
import type { Attack } from './attack.ts';
import type { AttackedMesh, FalseRecord } from './attacked-mesh.ts';

/** Starts a server that accepts connections and sends nothing. It closes when the test ends. */
async function silentServer(mesh: AttackedMesh, host?: string) {
  const stranger = new Stranger(mesh.all[0]);
  onTestFinished(() => stranger.hangUp());
  let accepted = 0;
  let open = 0;
  let most = 0;
  const { address } = await stranger.serve((socket) => {
    accepted += 1;
    open += 1;
    most = Math.max(most, open);
    socket.once('close', () => {
      open -= 1;
    });
    socket.resume();
  }, host);
  return { address, most: () => most, accepted: () => accepted };
}

function inventedAt(address: string, count: number): readonly FalseRecord[] {
  return Array.from({ length: count }, (_, index) => ({ id: `invented-${index}`, address }));
}

async function descriptorsOf({ pid }: AgentProcess): Promise<number> {
  return (await readdir(`/proc/${pid}/fd`)).length;
}

/** Excessive numbers of connections, members or probes. */
export const FLOODS: readonly Attack[] = [
  {
    what: '2,300 connections that send only an HTTP/2 preface: a new member can still join',
    play: async (mesh) => {
      const [target] = mesh.all;
      const stranger = new Stranger(target);
      for (let count = 0; count < 2_300; count += 1) {
        const line = await stranger.connect('gossip', { reads: false });
        await line.write(PREFACE);
      }
      const newcomer = mesh.agents.launch('newcomer', '--join', target.gossip);
      await newcomer.ready();
      await newcomer.waitFor(allHealthy('a', 'b', 'c', 'newcomer'), HANG_MS, 'it has joined');
      stranger.hangUp();
      newcomer.kill('SIGTERM');
      await newcomer.exited;
      await mesh.forget('newcomer');
    },
  },
  {
    what: 'a bootstrap address that accepts connections and never answers: the number of descriptors stays constant',
    play: async (mesh) => {
      const server = await silentServer(mesh);
      const agent = await mesh.agents.start(
        'alone',
        '--mesh',
        'elsewhere',
        '--join',
        server.address,
        '--rpc-timeout',
        '200ms',
      );
      const afterAttempts = async (count: number): Promise<number> => {
        await eventually({
          what: `${count} connections`,
          deadlineMs: 4 * HANG_MS,
          read: server.accepted,
          until: (accepted) => accepted >= count,
        });
        return descriptorsOf(agent);
      };
      const before = await afterAttempts(1);
      expect((await afterAttempts(6)) - before, 'descriptors gained in five attempts').toBeLessThan(4);
      agent.kill('SIGTERM');
      expect(await agent.exited).toMatchObject({ code: 0 });
    },
  },
  {
    what: 'more connections than file descriptors: the agent survives, and serves after they have closed',
    play: async (mesh) => {
      const limited = ['bash', '-c', 'ulimit -n 64; exec "$@"', 'limited'];
      const agent = await mesh.agents.launchInside(limited, 'limited', '--mesh', 'elsewhere').ready();
      const stranger = new Stranger(agent);
      for (const port of ['gossip', 'http'] as const) {
        await Promise.all(Array.from({ length: 150 }, async () => stranger.connect(port)));
        await delay(1_000);
        stranger.hangUp();
        await eventually({
          what: 'it serves again',
          read: async () => (await agent.get('/livez')).status,
          until: (status) => status === 200,
        });
      }
      agent.kill('SIGTERM');
      expect(await agent.exited).toMatchObject({ code: 0 });
    },
  },
  {
    what: '300 false members with the address of a victim: the victim gets few connections',
    certificatesPrevent: true,
    spoilsMesh: true,
    play: async (mesh) => {
      const server = await silentServer(mesh);
      await mesh.sendRecords(inventedAt(server.address, 300));
      // With certificates the agents refuse the records. Without, they contact the members in every cycle.
      await delay((await mesh.shown('invented-0')) === undefined ? 2_000 : 15_000);
      expect(measured('connections at the victim at once', server.most(), 'connections')).toBeLessThan(100);
      await expectSurvival(mesh.all);
    },
  },
  {
    what: "probes of many silent members: the agent's own changes still reach the others",
    spoilsMesh: true,
    play: async (mesh) => {
      const [target] = mesh.all;
      const server = await silentServer(mesh, '0.0.0.0');
      const port = server.address.split(':')[1];
      // All of 127.0.0.0/8 is loopback. Each address needs a separate connection.
      const silent = Array.from({ length: 2_000 }, (_, index) => ({
        id: `silent-${index}`,
        address: `127.9.${Math.floor(index / 250)}.${1 + (index % 250)}:${port}`,
      }));
      await mesh.sendRecords(silent);
      let asked = 0;
      const ended = new AbortController();
      const asking = Promise.all(
        Array.from({ length: 32 }, async () => {
          while (!ended.signal.aborted) {
            asked += 1;
            await mesh.probe(`silent-${asked % silent.length}`, 150);
          }
        }),
      );
      try {
        await eventually({
          what: 'many probes',
          read: () => asked,
          until: (count) => count > 800,
        });
        expect((await target.send('PATCH', '/api/v1alpha1/local/metadata', { apiPort: 1 })).status).toBe(200);
        await mesh.allShow('a', (member) => member?.state.apiPort === 1);
      } finally {
        ended.abort();
        await asking;
      }
      await expectSurvival(mesh.all);
    },
  },
  {
    what: '9,000 false members: no agent is shown DEAD, and answers to heartbeats stay small',
    certificatesPrevent: true,
    spoilsMesh: true,
    play: async (mesh) => {
      const [target] = mesh.all;
      await mesh.sendRecords(inventedAt('127.0.0.1:9', 9_000));
      await delay(3_000);
      const sentBytes = async (): Promise<number> => (await target.metrics()).value('muster_grpc_sent_bytes_total', {});
      const sizes: number[] = [];
      for (let count = 0; count < 20; count += 1) {
        const before = await sentBytes();
        await mesh.sendHeartbeat('liar');
        sizes.push((await sentBytes()) - before);
      }
      // The smallest has the least other gossip in it. All records would be 680 KB.
      expect(measured('an answer to 23 bytes', Math.min(...sizes), 'bytes')).toBeLessThan(200_000);
      await expectSurvival(mesh.all);
    },
  },
];
