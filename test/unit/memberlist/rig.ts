import { millis, type NodeId, nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { NodeMetadata, UrlHint } from '../../../src/base/metadata.ts';
import type { NodeStatus } from '../../../src/gossip/contract/view.ts';
import type { FirstServerChange, OutageEntry } from '../../../src/memberlist/events/journal.ts';
import { FirstServerRecorder } from '../../../src/memberlist/first-server/recorder.ts';
import { JudgedMemberlist } from '../../../src/memberlist/judged-list.ts';
import { OutageRecorder } from '../../../src/memberlist/outages/outage-recorder.ts';
import { OutageHistory } from '../../../src/memberlist/outages/outages.ts';
import type { MemberSource } from '../../../src/memberlist/port/port.ts';
import { keyOf } from '../../../src/memberlist/services/urls/watch-memory.ts';
import type { ServiceQuery } from '../../../src/memberlist/services/usable-services.ts';
import type { MemberFacts } from '../../../src/memberlist/verdict/member-facts.ts';
import type { LocalFindings, SourceMember } from '../../../src/memberlist/verdict/source-member.ts';
import { outcomeOfStatus, type UrlReply } from '../../../src/platform/net/url-probe.ts';
import { member, NOON, nodeStatus } from '../http/members.ts';

export const DAY = 86_400;
export const NOT_READY = { service: { status: 'NOT_READY', since: unixMillis(NOON), message: 'it failed' } } as const;
export const READY = { status: 'READY', since: unixMillis(NOON), message: '' } as const;
const RESPONSE_MS = 20;
/** What gossip can say of a member. */
export const STATES = {
  healthy: {},
  asking: { isQuestioned: true },
  suspected: { state: 'SUSPECTED_DEAD' },
  fromSnapshot: { state: 'SUSPECTED_DEAD', gossipedState: 'HEALTHY', unconfirmed: true },
  lost: { state: 'DEAD', gossipedState: 'HEALTHY' },
  dead: { state: 'DEAD' },
  left: { state: 'DEAD', left: true },
} as const;

/** The fields in which a record differs from that of a working site. A `service` of undefined withdraws `READY`. */
type Changes = { readonly [Key in keyof NodeMetadata]?: NodeMetadata[Key] | undefined };

/** What a URL does: it returns a status, perhaps with more details, or fails without one. */
export type Behaviour =
  | number
  | 'timeout'
  | 'noConnection'
  | 'unknown'
  | 'tlsAlert'
  | 'unknownName'
  | 'defaultBackend'
  | (Omit<UrlReply, 'outcome'> & { readonly status: number; readonly tookMs?: number });

/** A query that prefers these sites, in this order. */
export const preferring = (...names: string[]): ServiceQuery => ({
  selector: [],
  prefer: names.map((value) => ({ key: 'name', value })),
});

/** A query that selects only these sites, and prefers them in this order. */
export const only = (...names: string[]): ServiceQuery => ({
  ...preferring(...names),
  selector: [{ operator: 'in', key: 'name', values: names }],
});

interface RigOptions {
  /** The second at which the pod starts. */
  readonly startsAt?: number;
  /** Replaces parts of the node, which by default has the members that the test publishes. */
  readonly node?: Partial<MemberSource>;
  /** Whether the listeners of changes wait in {@link Rig.waitingTurns}. */
  readonly delaysListeners?: boolean;
}

/**
 * The judged list of one pod of the site `own`, in virtual time. The test decides what the pod hears of each site, and
 * what their URLs do. By default, its reader prefers the sites in the order of their names in the constructor.
 */
export class Rig {
  readonly list: JudgedMemberlist;
  readonly history = new OutageHistory(1_000);
  readonly reports: OutageEntry[] = [];
  readonly firstServerReports: FirstServerChange[] = [];
  /** The requests that the agent has sent, with their times in seconds. */
  readonly requests: { readonly name: string; readonly at: number; readonly avoidsCache: boolean }[] = [];
  /** The requests that have no reply yet. */
  readonly open = new Set<{ readonly name: string; readonly end: (behaviour: Behaviour) => void }>();
  /** What each URL does. By default it returns 200. */
  readonly urls: Record<string, Behaviour | ((avoidsCache: boolean) => Behaviour)> = {};
  readonly members = new Map<string, SourceMember>();
  readonly findings = new Map<NodeId, LocalFindings>();
  /** What a listener has got last of each member. */
  readonly heard = new Map<string, MemberFacts | undefined>();
  /** The hints that the pod has put into the record of its site. */
  readonly hints: UrlHint[] = [];
  readonly waitingTurns: (() => void)[] = [];
  /** The query that the reader polls while the test calls {@link run}. */
  query: ServiceQuery;
  /** The signed maintenances that the agent holds, and the checksum of its directives. */
  maintenances: ReadonlyMap<NodeId, string> = new Map();
  checksum: string | undefined;
  status: Partial<NodeStatus> = {};
  /** Whether gossip reaches no other site, and whether the agent does not know that yet. */
  isIsolated = false;
  isSilent = false;
  reliesOnCalls = false;
  /** How far the wall clock is ahead. */
  clockStepMs = 0;
  /** How many members the list has taken from the node. */
  reads = 0;
  readonly #records = new Map<string, { readonly changes: Changes; readonly state: keyof typeof STATES }>();
  #timers: { readonly at: number; readonly run: () => void }[] = [];
  #now: number;
  #heardAt = unixMillis(NOON);
  #revision = 0;

  constructor(
    names: readonly string[] = ['eu', 'us', 'own'],
    { startsAt = 0, node, delaysListeners }: RigOptions = {},
  ) {
    this.#now = startsAt * 1_000;
    this.query = preferring(...names.slice(0, 8));
    this.list = new JudgedMemberlist(
      Object.defineProperties(this.#source(), Object.getOwnPropertyDescriptors(node ?? {})),
      {
        clock: () => ({ monotonic: millis(this.#now), wall: this.wall }),
        outages: new OutageRecorder(this.history, (entry) => this.reports.push(entry)),
        firstServers: new FirstServerRecorder(this.history, (report) => this.firstServerReports.push(report)),
        requester: { probe: (...request) => this.#probe(...request), after: (ms, run) => this.#after(ms, run) },
        reliesOnCalls: () => this.reliesOnCalls,
        publishHint: (urlHint) => {
          this.hints.push(urlHint);
          this.change('own', { urlHint });
        },
        ...(delaysListeners === true && { inTurn: (notify) => this.waitingTurns.push(notify) }),
      },
    );
    this.list.port.subscribe((id, shown) => this.heard.set(id, shown));
    for (const name of names) this.#put(name, {}, 'healthy');
    if (names.length > 0) this.list.update();
  }

  get seconds(): number {
    return this.#now / 1_000;
  }

  get wall() {
    return unixMillis(NOON + this.#now + this.clockStepMs);
  }

  /** Replaces the record of a site. By default it is `READY`. */
  publish(name: string, changes: Changes = {}, state: keyof typeof STATES = 'healthy'): void {
    this.#put(name, changes, state);
    this.list.update();
  }

  /** Changes a part of a site's record. */
  change(name: string, changes: Changes, state?: keyof typeof STATES): void {
    const before = this.#records.get(name);
    this.publish(name, { ...before?.changes, ...changes }, state ?? before?.state);
  }

  /** Lets a site say that its present URL fails, or works again. */
  hint(name: string, works: boolean): void {
    const url = keyOf(this.members.get(name)?.decoded.serviceUrl ?? '');
    this.change(name, { urlHint: { id: this.wall, url, works } });
  }

  remove(name: string): void {
    this.members.delete(name);
    this.#revision += 1;
    this.list.memberChanged(nodeId(name));
    this.list.update();
  }

  /** Stops the node, which then has no members, and lets the open requests end. */
  stop(): void {
    this.members.clear();
    for (const { run } of this.#timers.splice(0)) run();
  }

  /** Moves the clock, and lets no timer fire. */
  skip(ms: number): void {
    this.#now += ms;
  }

  /** Lets time pass without a reader. The node takes a step every `stepSeconds`. */
  wait(seconds: number, stepSeconds = 1): void {
    for (const end = this.#now + seconds * 1_000; this.#now < end;) {
      const until = Math.min(end, this.#now + stepSeconds * 1_000);
      for (let next = this.#timers[0]; next !== undefined && next.at <= until; next = this.#timers[0]) {
        this.#timers.shift();
        this.#now = Math.max(this.#now, next.at);
        next.run();
      }
      this.#now = until;
      this.list.update();
    }
  }

  /** Changes some URLs, lets the reader poll, and returns the sites that have led its list one after the other. */
  run(seconds: number, urls: Rig['urls'] = {}, pollSeconds = 0.25): string {
    Object.assign(this.urls, urls);
    const leaders = [this.order()[0]];
    for (let passed = 0; passed < seconds; passed += pollSeconds) {
      this.wait(pollSeconds, pollSeconds);
      const [leader] = this.order();
      if (leader !== leaders.at(-1)) leaders.push(leader);
    }
    return leaders.join(' ');
  }

  /** Polls until a site leads, and returns how many seconds that took. It gives up after two minutes. */
  secondsUntil(leader: string, urls: Rig['urls'] = {}): number {
    Object.assign(this.urls, urls);
    const start = this.#now;
    while (this.order()[0] !== leader) {
      if (this.#now - start > 120_000) return Number.POSITIVE_INFINITY;
      this.wait(0.05);
    }
    return (this.#now - start) / 1_000;
  }

  /** Reads a list. An entry with `responds: false` has an exclamation mark. */
  order(query = this.query): readonly string[] {
    return this.list.services(query).services.map(({ id, responds }) => (responds === false ? `${id}!` : id));
  }

  /** What the JSON of the memberlist says of a site's service. This is no read of a list. */
  serviceOf(name: string) {
    return this.list.port.members().find(({ id }) => id === name)?.service;
  }

  /** The sites whose category is not `HEALTHY`, as the page and the metrics have them. This is no read of a list. */
  get unhealthy(): readonly string[] {
    return this.list.port.members().flatMap(({ id, verdict }) => (verdict.category === 'HEALTHY' ? [] : id));
  }

  /** The cause of a site's open outage. */
  outage(name: string): string | undefined {
    return this.history.outageOf(name)?.cause;
  }

  /** Returns how many requests each URL has got since the last call. */
  takeRequests(): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const { name } of this.requests.splice(0)) counts[name] = (counts[name] ?? 0) + 1;
    return counts;
  }

  #put(name: string, changes: Changes, state: keyof typeof STATES): void {
    this.#records.set(name, { changes, state });
    const { service, ...others } = {
      service: READY,
      serviceUrl: `https://${name}.example`,
      labels: { name },
      ...changes,
    };
    const decoded = { ...others, ...(service && { service }) } as NodeMetadata;
    this.#revision += 1;
    this.members.set(
      name,
      member(name, { isLocal: name === 'own', version: this.#revision, decoded, ...STATES[state] }),
    );
    this.list.memberChanged(nodeId(name));
  }

  #source(): MemberSource {
    const read = (id: string): SourceMember | undefined => {
      this.reads += 1;
      return this.members.get(id);
    };
    return {
      nodeId: 'own',
      mesh: 'default',
      members: () => [...this.members.keys()].toSorted().flatMap((id) => read(id) ?? []),
      member: read,
      findings: () => new Map(this.findings),
      maintenances: () => this.maintenances,
      directivesChecksum: () => this.checksum,
      revision: () => this.#revision,
      status: () => nodeStatus({ isolated: this.isIsolated, ...this.status }),
      lastContact: () => (this.isIsolated || this.isSilent ? this.#heardAt : (this.#heardAt = this.wall)),
      history: () => [],
      listening: () => this.members.size > 0,
      warnings: () => [],
      isRevoked: () => false,
    };
  }

  #after(ms: number, run: () => void): void {
    this.#timers = [...this.#timers, { at: this.#now + ms, run }].toSorted((a, b) => a.at - b.at);
  }

  #probe(url: string, timeoutMs: number, done: (reply: UrlReply) => void, avoidsCache: boolean): void {
    const [name = ''] = new URL(url).hostname.split('.');
    const end = (behaviour: Behaviour): void => {
      const { tookMs, ...reply } = replyOf(behaviour);
      if (this.open.delete(request)) done(tookMs < timeoutMs ? reply : { outcome: 'timeout' });
    };
    const request = { name, end };
    this.open.add(request);
    // The first requests begin in the constructor, before a test can say what the URLs do.
    this.#after(0, () => {
      this.requests.push({ name, at: this.seconds, avoidsCache });
      const given = this.urls[name] ?? 200;
      const behaviour = typeof given === 'function' ? given(avoidsCache) : given;
      this.#after(Math.min(replyOf(behaviour).tookMs, timeoutMs), () => end(behaviour));
    });
  }
}

export function replyOf(behaviour: Behaviour): UrlReply & { readonly tookMs: number } {
  if (typeof behaviour === 'number') return replyOf({ status: behaviour });
  if (behaviour === 'defaultBackend') return replyOf({ status: 404, certificate: 'otherName' });
  if (behaviour === 'unknownName') return { outcome: 'noConnection', lacksName: true, tookMs: RESPONSE_MS };
  if (behaviour === 'tlsAlert') return { outcome: 'refusal', breaksHandshake: true, tookMs: RESPONSE_MS };
  if (typeof behaviour === 'object')
    return { outcome: outcomeOfStatus(behaviour.status), certificate: 'good', tookMs: RESPONSE_MS, ...behaviour };
  return { outcome: behaviour, tookMs: behaviour === 'timeout' ? Number.POSITIVE_INFINITY : RESPONSE_MS };
}

/** Returns sites whose list has been read for half a minute, while the URLs did this. */
export function watched(urls: Rig['urls'] = {}, names?: readonly string[]): Rig {
  const sites = new Rig(names);
  sites.run(30, urls);
  sites.takeRequests();
  return sites;
}

export const total = (counts: Record<string, number>): number =>
  Object.values(counts).reduce((sum, count) => sum + count, 0);
