import { type DestinationStream, pino } from 'pino';
import { type NodeId, nodeId, type UnixMillis, unixMillis } from '../../../src/base/brands.ts';
import type { NodeMetadata } from '../../../src/base/metadata.ts';
import type { BootstrapTarget } from '../../../src/gossip/contract/input.ts';
import type { NodeStatus } from '../../../src/gossip/contract/view.ts';
import type { ControlPort } from '../../../src/http/api/control/control-port.ts';
import { createHttpApp, type HttpAppOptions } from '../../../src/http/app.ts';
import type { JournalEntry } from '../../../src/memberlist/events/journal.ts';
import type { MembershipPort } from '../../../src/memberlist/port/port.ts';
import { byPlace, preferredServices } from '../../../src/memberlist/services/usable-services.ts';
import { KeptVerdicts } from '../../../src/memberlist/verdict/kept-verdicts.ts';
import { factsOf, type JudgedMember, type MemberFacts } from '../../../src/memberlist/verdict/member-facts.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import {
  ADDRESS_REPORT,
  POLICY_REPORT,
  SIGN_IN_REPORT,
  TUNNEL_REPORT,
} from '../../../src/platform/security/reports.ts';
import { DirectiveSet } from '../../../src/store/directive-set.ts';
import { outboundAddress } from '../../../src/store/outbound-address.ts';
import { hasMarks, placed, rowOf } from '../../helpers/memberlist/placed.ts';
import { Rig } from '../memberlist/rig.ts';
import { member, NOON, nodeStatus } from './members.ts';

export const MEMBERLIST = '/api/v1alpha1/memberlist';
export { member, NOON, nodeStatus };

/** The members as views get them, without any verdict of an earlier read. */
export function judged(members: readonly SourceMember[], now: number): readonly JudgedMember[] {
  return new KeptVerdicts().judge(members.map(placed), now);
}

/** The list for `/services`, which follows the members of a port. */
export function rigOf(port: FakePort): Rig {
  const rig = new Rig([], {
    node: {
      members: () => port.list,
      member: (id) => port.list.find((each) => each.id === id),
      revision: () => port.revision(),
      status: () => port.status(),
      listening: () => port.listening(),
      isRevoked: () => port.isRevoked(),
      expiry: () => port.expiry?.(),
      get nodeId() {
        return port.nodeId;
      },
    },
  });
  const orderOf = rig.list.orderOf.bind(rig.list);
  rig.list.orderOf = (query) => {
    if (!port.list.some(hasMarks)) return orderOf(query);
    return byPlace(preferredServices(new Map(port.list.map((each) => [each.id, rowOf(each)])), port.nodeId, query));
  };
  port.onList = (ids) => {
    for (const id of ids) rig.list.memberChanged(id);
    rig.list.update();
  };
  port.onList(port.list.map(({ id }) => id));
  return rig;
}

/** A node whose state a test sets. */
export class FakePort implements MembershipPort {
  readonly nodeId = 'prod-eu';
  readonly mesh = 'fleet';
  at = 1;
  #list: readonly SourceMember[] = [member('prod-eu', { isLocal: true })];
  currentStatus = nodeStatus();
  #past: readonly JournalEntry[] = [];
  listens = true;
  problems: readonly string[] = [];
  readonly listeners = new Set<(id: NodeId, member: MemberFacts | undefined) => void>();
  readonly #statusListeners = new Set<() => void>();
  /** How often the members were asked for. */
  asked = 0;
  readonly clock = { wall: NOON };
  onList: ((ids: readonly NodeId[]) => void) | undefined;
  declare expiry?: () => string | undefined;
  readonly #verdicts = new KeptVerdicts();

  get list(): readonly SourceMember[] {
    return this.#list;
  }

  /** As with a real node, a changed list or history has a new revision. */
  set list(members: readonly SourceMember[]) {
    const ids = [...this.#list, ...members].map(({ id }) => id);
    this.#list = members;
    this.at += 1;
    this.onList?.(ids);
  }

  set past(entries: readonly JournalEntry[]) {
    this.#past = entries;
    this.at += 1;
  }

  members(): readonly JudgedMember[] {
    this.asked += 1;
    return this.#verdicts.judge(this.list.map(placed), this.clock.wall);
  }

  /** Reports the members that it has, as a node does at its start. */
  subscribe(listener: (id: NodeId, member: MemberFacts | undefined) => void): () => void {
    for (const present of this.#list) listener(present.id, factsOf(placed(present)));
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  subscribeToStatus(listener: () => void): () => void {
    this.#statusListeners.add(listener);
    return () => this.#statusListeners.delete(listener);
  }

  /** Replaces the status and notifies the listeners. */
  putStatus(changes: Partial<NodeStatus>): void {
    this.currentStatus = nodeStatus(changes);
    for (const listener of this.#statusListeners) listener();
  }

  /** Adds or replaces a member and notifies the listeners. */
  put(changed: SourceMember): void {
    const others = this.list.filter(({ id }) => id !== changed.id);
    this.list = [...others, changed].toSorted((a, b) => (a.id < b.id ? -1 : 1));
    this.#notify(changed.id, changed);
  }

  /** Replaces all members and notifies the listeners. */
  putAll(members: readonly SourceMember[]): void {
    for (const { id } of this.list) this.remove(id);
    this.list = members;
    for (const each of members) this.#notify(each.id, each);
  }

  /** Removes a member and notifies the listeners. */
  remove(id: string): void {
    this.list = this.list.filter((one) => one.id !== id);
    this.#notify(nodeId(id), undefined);
  }

  #notify(id: NodeId, changed: SourceMember | undefined): void {
    for (const listener of this.listeners) listener(id, changed && factsOf(placed(changed)));
  }

  isRevoked(): boolean {
    return false;
  }

  warnings(): readonly string[] {
    return this.problems;
  }

  revision(): number {
    return this.at;
  }

  status(): NodeStatus {
    return this.currentStatus;
  }

  history(): readonly JournalEntry[] {
    return this.#past;
  }

  listening(): boolean {
    return this.listens;
  }
}

/** A control port that records its calls. */
class FakeControl implements ControlPort {
  current: NodeMetadata = { apiEndpoint: '', apiPort: 443, labels: {} };
  readonly done: unknown[] = [];
  readonly members: Readonly<Record<string, 'forgotten' | 'alive'>> = { dead: 'forgotten', 'prod-eu': 'alive' };

  metadata(): NodeMetadata {
    return this.current;
  }

  setMetadata(metadata: NodeMetadata): void {
    this.current = metadata;
  }

  join(targets: readonly BootstrapTarget[]): void {
    this.done.push(targets);
  }

  async leave(): Promise<number> {
    this.done.push('leave');
    return 2;
  }

  forget(id: NodeId): 'forgotten' | 'alive' | 'unknown' {
    this.done.push(id);
    return this.members[id] ?? 'unknown';
  }

  async store(): Promise<undefined> {
    return undefined;
  }
}

/** An app with a fake node, a clock that the test moves, and the log lines. */
export function setUp(options: Partial<HttpAppOptions> = {}) {
  const { appOptions, ...fakes } = fakeSurroundings(options);
  return { app: createHttpApp(appOptions), ...fakes };
}

/** All of {@link setUp} but the app. */
export function fakeSurroundings(options: Partial<HttpAppOptions> = {}) {
  const port = new FakePort();
  const control = new FakeControl();
  const { clock } = port;
  const lines: Record<string, unknown>[] = [];
  const sink: DestinationStream = { write: (line) => lines.push(JSON.parse(line)) };
  const metrics = createMetrics({ version: '1.2.3', process: false });
  const appOptions: HttpAppOptions = {
    directives: {
      cluster: 'local',
      trust: () => ({ mesh: 'default', keys: [] }),
      held: () => new DirectiveSet(),
      add: async () => [],
      feed: { read: async () => ({}), end: () => undefined },
      state: () => ({ labels: {}, configuredLabels: {}, isRevoked: false }),
      checksum: () => new DirectiveSet().checksum,
    },
    port,
    services: options.services ?? rigOf(options.port instanceof FakePort ? options.port : port).list,
    control,
    reports: [TUNNEL_REPORT, SIGN_IN_REPORT, POLICY_REPORT, ADDRESS_REPORT].map((kind) => ({
      kind,
      take: async () => undefined,
    })),
    metrics,
    logger: pino({ level: 'debug', base: null }, sink),
    now: (): UnixMillis => unixMillis(clock.wall),
    version: '1.2.3',
    etagNonce: 'life1',
    generateRequestId: () => 'generated-id',
    allowWrites: true,
    ...options,
  };
  return { appOptions, port, control, clock, lines, metrics };
}

/** An outbound member that names these relays, for gossip and for tunnels. */
export function outboundMember(
  id: string,
  named: readonly string[],
  changes: Parameters<typeof member>[1] = {},
): SourceMember {
  const relays = named.map(nodeId);
  const decoded = {
    apiEndpoint: '',
    ...(relays.length > 0 ? { relays, tunnelRelays: relays } : {}),
    ...changes.decoded,
  };
  return member(id, { address: outboundAddress(nodeId(id)), outbound: true, ...changes, decoded });
}

/** A member that relays gossip and tunnels. */
export function relayMember(id: string, changes: Parameters<typeof member>[1] = {}): SourceMember {
  const authUrl = `https://muster.${id}.example.com:8443`;
  return member(id, { ...changes, decoded: { relaysGossip: true, relaysTunnels: true, authUrl, ...changes.decoded } });
}
