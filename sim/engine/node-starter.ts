import { invariant } from '../../src/base/invariant.ts';
import { seededRandom } from '../../src/base/random.ts';
import type { GossipConfig } from '../../src/gossip/contract/config.ts';
import { GossipCore } from '../../src/gossip/core.ts';
import { rejoinAddresses } from '../../src/gossip/joining/reconnect.ts';
import { firstRecord } from '../../src/gossip/members/own-record.ts';
import { Roster } from '../../src/gossip/members/roster.ts';
import type { CoreSetup } from '../../src/gossip/parts.ts';
import { METADATA_RULES } from '../../src/wire/replica-metadata.ts';
import { type Host, NodeProcess, UNOBSERVED } from './host.ts';
import { identityOf } from './identity.ts';
import type { NodeRunner, NodeRunnerSetup } from './node-runner.ts';
import { VALIDITY } from './signatures.ts';

/** What {@link NodeStarter} needs from the world. */
interface NodeStarterSetup
  extends Pick<NodeRunnerSetup, 'time' | 'config' | 'sidecars' | 'ingress' | 'secrets' | 'signatures'> {
  readonly seed: number;
  readonly runner: NodeRunner;
  readonly hasFixedSchedule: ((host: Host) => boolean) | undefined;
}

/** Starts nodes as the agent does: it gives each a core, with the settings of its host and what it remembers. */
export class NodeStarter {
  readonly #setup: NodeStarterSetup;
  #lives = 0;

  constructor(setup: NodeStarterSetup) {
    this.#setup = setup;
  }

  /** Starts a node with what its disk and the state Secret remember. */
  start(host: Host): void {
    const { readsStateAfter } = host;
    const stored = readsStateAfter === 0 ? this.#setup.secrets.of(host).read(host.disk) : undefined;
    const remembered = stored?.remembered ?? host.disk?.records ?? [];
    const peers = rejoinAddresses(remembered);
    this.#begin(host, {
      bootstrap: [
        ...host.join.map((target) => ({ target, origin: 'configured' as const })),
        ...peers.filter((peer) => !host.join.includes(peer)).map((target) => ({ target, origin: 'snapshot' as const })),
      ],
      remembered,
      directives: host.disk?.directives ?? [],
      ...stored,
      ...(host.disk === undefined ? {} : { formerVersion: host.disk.version }),
    });
  }

  /** Starts nodes that all know each other, and have no bootstrap addresses. */
  startFormed(hosts: readonly Host[]): void {
    const { now } = this.#setup.time;
    const known = new Roster(hosts.map((host) => firstRecord(identityOf(host), host.clock.read(now).wall)));
    for (const host of hosts) this.#begin(host, { bootstrap: [], known });
  }

  #begin(host: Host, knowledge: Omit<CoreSetup, 'config' | 'identity' | 'random' | 'now'>): void {
    invariant(host.life === undefined, `a node runs on ${host.name} already`);
    const { seed, time, config: common, hasFixedSchedule, signatures, sidecars, ingress, runner } = this.#setup;
    this.#lives += 1;
    host.observed = UNOBSERVED;
    host.urlHint = undefined;
    const config = host.isReplica ? replicaConfig(host, common) : hostConfig(host, common);
    const isFixed = common.fixedSchedule === true || hasFixedSchedule?.(host) === true;
    const core = new GossipCore({
      ...knowledge,
      config: isFixed ? { ...config, fixedSchedule: true } : config,
      metadataRules: METADATA_RULES,
      policyKeys: host.policyKeys,
      identity: { ...identityOf(host), signable: signatures && VALIDITY },
      random: seededRandom(seed * 7_919 + this.#lives),
      now: host.clock.read(time.now),
    });
    const life = new NodeProcess(core, time.now, knowledge.known);
    life.hasFixedSchedule = isFixed;
    life.policyKeys = host.policyKeys;
    life.lacksRecord = host.isReplica && config.startsFollowing === true;
    host.life = life;
    host.paused = false;
    host.vanished = false;
    host.hasLeft = false;
    host.since = time.now;
    life.deliveries.addStored(knowledge.remembered ?? [], host.clock.read(time.now).wall, common);
    this.#planLateRead(host, life);
    if (host.sidecar !== undefined) {
      runner.hasServices = true;
      ingress.add(host);
    }
    sidecars.prepare(host, life);
    runner.input(host, life, { kind: 'start' });
    sidecars.start(life);
  }

  #planLateRead(host: Host, life: NodeProcess): void {
    const { readsStateAfter = 0 } = host;
    if (readsStateAfter === 0) return;
    const { time, secrets, runner } = this.#setup;
    life.awaitsState = true;
    time.later(readsStateAfter, () => {
      for (const input of secrets.of(host).readLate(life)) runner.input(host, life, input);
    });
  }
}

/** The rule of `cloneSettingsOf` in src/node/clone-settings.ts. */
function hostConfig({ role, address, advertised }: Host, config: GossipConfig): GossipConfig {
  if (role === 'outbound') return config;
  return { ...config, checksAddress: true, ...(advertised !== address && { startsFollowing: true }) };
}

function replicaConfig({ isRolling, callsSiblings, role }: Host, config: GossipConfig): GossipConfig {
  return {
    ...config,
    replicated: true,
    ...(isRolling && { rollingUpdate: true }),
    ...(callsSiblings && role !== 'outbound' && { startsFollowing: true }),
  };
}
