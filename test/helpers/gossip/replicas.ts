import { expect, type TestContext } from 'vitest';
import { reservePorts } from '../general/ports.ts';
import { type AgentProcess, allHealthy, type MemberJson } from '../node/agent-process.ts';
import type { Agents } from '../node/agents.ts';
import { Balancer } from '../transport/balancer.ts';

/** More than the 30 s after which a replica publishes its settings again. */
export const SETTLED_MS = 60_000;

/** The replicas of the member `app` behind one address. */
export class Replicas {
  readonly address: string;
  readonly #agents: Agents;
  readonly #balancer: Balancer;
  readonly #ports = new Map<AgentProcess, number>();

  private constructor(agents: Agents, balancer: Balancer, address: string) {
    this.#agents = agents;
    this.#balancer = balancer;
    this.address = address;
  }

  static async open({ onTestFinished }: TestContext, agents: Agents): Promise<Replicas> {
    const balancer = new Balancer();
    onTestFinished(() => balancer.close());
    return new Replicas(agents, balancer, await balancer.listen());
  }

  /** Starts a replica. It gets connections when it is ready. */
  async start(...flags: readonly string[]): Promise<AgentProcess> {
    return this.startWith(async (own) => this.#agents.start('app', ...own, ...flags));
  }

  /** @param start starts the process, such as one of a release, with the flags of a replica */
  async startWith(start: (flags: readonly string[]) => Promise<AgentProcess>): Promise<AgentProcess> {
    const [port = 0] = await reservePorts(1);
    const place = ['--gossip-bind', `127.0.0.1:${port}`, '--gossip-advertise', this.address];
    const replica = await start(['--replicated', ...place]);
    this.#ports.set(replica, port);
    this.#balancer.backends.add(port);
    return replica;
  }

  async startThree(...flags: readonly string[]): Promise<[AgentProcess, AgentProcess, AgentProcess]> {
    return [await this.start(...flags), await this.start(...flags), await this.start(...flags)];
  }

  /** Leads all new connections to one replica. */
  routeTo(replica: AgentProcess): void {
    this.#balancer.backends.clear();
    this.#balancer.backends.add(this.#ports.get(replica) ?? 0);
  }

  /** The balancer learns of the end only afterwards. */
  async stop(replica: AgentProcess, signal: NodeJS.Signals): Promise<void> {
    replica.kill(signal);
    await replica.exited;
    this.#balancer.backends.delete(this.#ports.get(replica) ?? 0);
  }
}

export function appIn(members: readonly MemberJson[]): MemberJson | undefined {
  return members.find(({ id }) => id === 'app');
}

/** The log lines in which an agent shows `app` as dead or left. Unlike polling, they miss no state. */
export function deathsSeenBy(agent: AgentProcess): readonly unknown[] {
  return agent.logged('MEMBER_CHANGED').filter(({ member, to }) => member === 'app' && to === 'DEAD');
}

/**
 * Takes three replicas through a rollout with a new label, a scale-down, a kill and a scale to zero, and checks what
 * `peer` shows.
 */
export async function expectOneMember(replicas: Replicas, peer: AgentProcess): Promise<void> {
  const flags = (release: string): string[] => ['--join', peer.gossip, '--label', `release=${release}`];
  const old = await replicas.startThree(...flags('old'));
  for (const agent of [peer, ...old]) await agent.waitFor(allHealthy('app', 'peer'), SETTLED_MS, 'both members');
  const fresh: AgentProcess[] = [];
  for (const replica of old) {
    fresh.push(await replicas.start(...flags('new')));
    await replicas.stop(replica, 'SIGTERM');
  }
  const [first, second, last] = fresh as [AgentProcess, AgentProcess, AgentProcess];
  await replicas.stop(first, 'SIGTERM');
  await replicas.stop(second, 'SIGKILL');
  const isNew = (members: readonly MemberJson[]): boolean =>
    allHealthy('app', 'peer')(members) && appIn(members)?.state.labels['release'] === 'new';
  for (const agent of [peer, last]) await agent.waitFor(isNew, SETTLED_MS, 'the new label');
  expect(deathsSeenBy(peer)).toEqual([]);

  await replicas.stop(last, 'SIGTERM');
  await peer.waitFor((members) => appIn(members)?.peerState === 'DEAD', SETTLED_MS, 'the death');
  expect(appIn(await peer.memberlist())?.left).not.toBe(true);
  const codes = ['DUPLICATE_ID', 'RECORD_REFUSED', 'WRONG_PEER', 'LEFT'];
  expect([peer, ...old, ...fresh].flatMap((agent) => codes.flatMap((code) => agent.logged(code)))).toEqual([]);
}
