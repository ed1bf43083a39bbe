import { createHash, randomUUID } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { type Finished, type ProgramOptions, runMuster } from '../../helpers/general/program.ts';
import { kubeconfigFor } from '../../helpers/general/server-process.ts';
import { AgentProcess, type LogLine } from '../../helpers/node/agent-process.ts';
import { ApiServer } from './api-server.ts';
import { CompanyNetwork } from './company-network.ts';
import { HTTP_PORT, idsOf, Lab } from './lab.ts';
import type { Host } from './network.ts';
import { writtenAt } from './record.ts';

const ON_443 = ['--gossip-port=443', '--gossip-bind-port=7946', '--auth-port=443', '--auth-bind-port=8443'];
/** So long before and after a late cycle, a call may miss its deadline for lack of CPU. */
const BUSY_MS = 10_000;

const isMissedDeadline = ({ code = '', cause, reason = cause }: LogLine): boolean =>
  code === 'REACHABILITY_CHANGED' ||
  (code.endsWith('LINK_FAILED') && /^no answer (?:within|in time)|^[\w ,]*timed out/.test(String(reason)));

export interface Layout {
  readonly relays: number;
  /** Reachable members that do not relay. Default: none. */
  readonly bystanders?: number;
  readonly outbound: number;
  /** How many of the outbound members run an auth server. If any does, so do the relays. Default: none. */
  readonly authServers?: number;
  /** Adds the user of {@link OutboundMesh.login}. */
  readonly hasKeyUser?: boolean;
  /**
   * How the outbound members dial out: through a NAT that forgets idle connections, or through a
   * {@link CompanyNetwork}.
   */
  readonly exit: { readonly natIdleSeconds: number } | 'proxy';
}

/**
 * A mesh of `muster init`, `muster invite` and `muster up`, with default timing. Its outbound members are on the
 * private hosts of a lab.
 */
export class OutboundMesh {
  readonly lab: Lab;
  readonly relays: readonly Host[];
  readonly bystanders: readonly Host[];
  readonly outbound: readonly Host[];
  /** Of the user alice, at all auth servers. */
  readonly token = randomUUID();
  readonly #layout: Layout;
  readonly #company: CompanyNetwork | undefined;
  readonly #agents = new Map<Host, AgentProcess>();
  readonly #apiServers = new Map<Host, ApiServer>();
  readonly #settings = new Map<Host, Readonly<Record<string, string>>>();
  #folder = '';

  constructor(layout: Layout) {
    const { relays, bystanders = 0, outbound, exit } = layout;
    this.#layout = layout;
    // The last two hosts are the load balancer and the router.
    this.lab = new Lab(relays + bystanders + 2, outbound);
    this.relays = this.lab.hosts.slice(0, relays);
    this.bystanders = this.lab.hosts.slice(relays, -2);
    this.outbound = this.lab.network.privateHosts;
    this.#company = exit === 'proxy' ? new CompanyNetwork(this.lab) : undefined;
  }

  get members(): readonly Host[] {
    return [...this.relays, ...this.bystanders, ...this.outbound];
  }

  /** An outbound member. @throws {Error} when there is no such member */
  spoke(index: number): Host {
    const host = this.outbound[index];
    if (host === undefined) throw new Error(`the mesh has no outbound member ${index}`);
    return host;
  }

  /** Prints the last log lines of all members if this test fails. */
  shownIfFailed({ onTestFailed }: TestContext): this {
    onTestFailed(() => void process.stderr.write(`${this.lab.agents.describe()}\n`));
    return this;
  }

  /** Builds the way out, and invites all members. */
  async prepare(): Promise<void> {
    const { exit } = this.#layout;
    this.#folder = await this.lab.agents.directory();
    if (exit !== 'proxy') this.lab.network.routeWithNat(exit.natIdleSeconds);
    await this.#company?.start(this.lab.host(-2), [...this.relays, ...this.bystanders]);
    await outputOf(['init', 'acme', '--dir', this.#path('acme')]);
    // Any member may run a release, which refuses policy keys.
    await rm(this.#path('acme/policy.key'));
    const tokenSha256 = createHash('sha256').update(this.token).digest('hex');
    const grants = [{ role: 'view', period: '1h' }];
    const users = [
      { name: 'alice', tokenSha256, grants },
      ...(this.#layout.hasKeyUser === true ? [{ name: 'bob', publicKey: await this.#newKey(), grants }] : []),
    ];
    await writeFile(this.#path('users.yaml'), JSON.stringify({ users }));
    for (const host of this.members) await this.#invite(host);
    // Its first file lists only itself.
    await this.#invite(this.lab.host(0));
    for (const host of this.members) this.#settings.set(host, await this.#settingsOf(host));
  }

  /** Runs `muster up` on a host, and waits until its agent is ready. */
  async start(host: Host): Promise<AgentProcess> {
    const up = { file: this.#fileOf(host), http: `${host.management}:${HTTP_PORT}` };
    const agent = this.lab.agents.add(new AgentProcess(host.name, [], { ...this.#placeOf(host), up }));
    this.#agents.set(host, agent);
    await agent.ready(4 * HANG_MS);
    this.lab.record.watch(agent);
    return agent;
  }

  /** Starts the members that do not run, one by one, and waits until the mesh is whole. */
  async startAll(): Promise<void> {
    for (const host of this.members) if (this.#agents.get(host)?.isRunning !== true) await this.start(host);
    await this.linked();
  }

  /** Sends a signal to `muster up` on some hosts, and waits until their agents and auth servers have ended. */
  async stop(hosts: readonly Host[], signal: NodeJS.Signals): Promise<void> {
    for (const host of hosts) this.agent(host).kill(signal);
    await Promise.all(hosts.map(async (host) => this.agent(host).exited));
  }

  /** The latest process. @throws {Error} when there is none */
  agent(host: Host): AgentProcess {
    const agent = this.#agents.get(host);
    if (agent === undefined) throw new Error(`${host.name} was never started`);
    return agent;
  }

  hasAuthServer(host: Host): boolean {
    const { authServers = 0 } = this.#layout;
    return authServers > 0 && [...this.relays, ...this.outbound.slice(0, authServers)].includes(host);
  }

  /** `host:port` of the API server of a member. */
  apiServerOf(host: Host): string {
    return this.#apiServers.get(host)?.address ?? '';
  }

  async doctor(host: Host): Promise<Finished> {
    return runMuster(['doctor', '--config', this.#fileOf(host)], this.#placeOf(host));
  }

  /** Signs in to all clusters with `muster login`, on the host of a relay and at its auth server. */
  async login(relay: Host): Promise<Finished> {
    const server = this.#company === undefined ? `${relay.address}:8443` : `login.${relay.name}.test`;
    const flags = ['--ca', this.#path('acme/ca.crt'), '--key', this.#path('bob.key')];
    const env = { HOME: this.#folder, XDG_CONFIG_HOME: this.#folder, KUBECONFIG: this.#path('kubeconfig') };
    return runMuster(['login', `https://${server}`, ...flags], { ...this.#placeOf(relay), env });
  }

  /**
   * Waits until these members show each other HEALTHY, and the outbound ones with gossip links and control links to
   * these relays.
   */
  async linked(members = this.members, relays = this.relays): Promise<void> {
    const names = idsOf(relays).join();
    const wanted = members.map((host) => {
      const links = this.outbound.includes(host) ? [names, this.hasAuthServer(host) ? names : ''] : ['', ''];
      return [host.name, 'HEALTHY', ...links].join(' ');
    });
    const missingAt = async (viewer: Host): Promise<readonly string[]> => {
      const shown = (await this.agent(viewer).memberlist()).map(({ id, peerState, state }) => {
        const { relays: gossip = [], tunnelRelays = [] } = state;
        return [id, peerState, gossip.toSorted().join(), tunnelRelays.toSorted().join()].join(' ');
      });
      return wanted.every((line) => shown.includes(line)) ? [] : [`${viewer.name} shows ${shown.join('; ')}`];
    };
    await eventually({
      what: `all show ${wanted.join('; ')}`,
      deadlineMs: 4 * HANG_MS,
      read: async () => {
        for (const viewer of members) {
          const missing = await missingAt(viewer);
          if (missing.length > 0) return missing;
        }
        return [];
      },
      until: (missing) => missing.length === 0,
    });
  }

  /**
   * What agents and auth servers have logged since a moment, without the lines that only say that the machine is busy.
   */
  logSince(moment: number, hosts = this.members): readonly string[] {
    const lateAt = this.lab.record.lines('LATE_CYCLE', 0).map(writtenAt);
    const isLateCall = (line: LogLine): boolean =>
      isMissedDeadline(line) && lateAt.some((at) => Math.abs(at - writtenAt(line)) < BUSY_MS);
    return hosts.flatMap((host) => {
      const lines = this.agent(host).steadyLog.filter((line) => writtenAt(line) >= moment && !isLateCall(line));
      return lines.map((line) => `${host.name}: ${JSON.stringify(line)}`);
    });
  }

  async dispose(): Promise<void> {
    try {
      await this.#company?.stop();
      await this.lab.dispose();
    } finally {
      for (const server of this.#apiServers.values()) server.close();
    }
  }

  /** @returns the public key */
  async #newKey(): Promise<string | undefined> {
    return /publicKey: (\S+)/.exec(await outputOf(['key', 'new', this.#path('bob.key')]))?.[1];
  }

  async #invite(host: Host): Promise<void> {
    const { name, address } = host;
    const named = [`--host=${name}.test`, `--auth-host=login.${name}.test`, ...ON_443];
    const reachable = this.#company === undefined ? [`--host=${address}`] : named;
    const flags = this.outbound.includes(host) ? ['--outbound'] : reachable;
    await outputOf(['invite', name, ...flags, '--dir', this.#path('acme'), '--output', this.#fileOf(host)]);
  }

  /** What an operator adds to the file of the invitation. */
  async #settingsOf(host: Host): Promise<Readonly<Record<string, string>>> {
    const proxy = this.outbound.includes(host) ? this.#company?.proxy : undefined;
    const api = await ApiServer.listen(this.lab.network.observer);
    this.#apiServers.set(host, api);
    const server = `http://${api.address}`;
    const settings = {
      ...(this.outbound.includes(host) ? {} : { MUSTER_API_ENDPOINT: server }),
      MUSTER_HTTP_BIND: `0.0.0.0:${HTTP_PORT}`,
      MUSTER_HTTP_INSECURE: 'true',
      MUSTER_HTTP_RATE: '1000000',
      ...(this.bystanders.includes(host) ? { MUSTER_NO_RELAY: 'true' } : {}),
      ...(proxy === undefined ? {} : { MUSTER_GOSSIP_PROXY: proxy, HTTPS_PROXY: proxy }),
    };
    if (!this.hasAuthServer(host)) return settings;
    const kubeconfig = this.#path(`${host.name}.kubeconfig`);
    await writeFile(kubeconfig, kubeconfigFor({ server }));
    return { ...settings, MUSTER_AUTH_USERS_FILE: this.#path('users.yaml'), MUSTER_AUTH_KUBECONFIG: kubeconfig };
  }

  #placeOf(host: Host): ProgramOptions {
    const env = { ...this.#settings.get(host), HOME: this.#folder };
    return { env, inside: this.#company?.inside(host) ?? host.inside };
  }

  #fileOf({ name }: Host): string {
    return this.#path(`${name}.yaml`);
  }

  #path(name: string): string {
    return join(this.#folder, name);
  }
}
