import { join } from 'node:path';
import { stringify } from 'yaml';
import { version } from '../../../src/platform/process/version.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { AgentProcess, type MemberJson } from '../../helpers/node/agent-process.ts';
import { LAPTOP_ADDRESS, Node } from './node.ts';
import { DEADLINE_MS, Terminal } from './terminal.ts';
import { HELM_PAGE, WebServer } from './web-server.ts';

const ID = 'prod-sa';
export const FOLDER = `sites/${ID}`;

/** All test files share the node and the laptop, so each needs values of its own. */
interface Place {
  readonly namespace: string;
  readonly loadBalancer: string;
  readonly peerPort: number;
}

/** A Helm release of the real oauth2-proxy, and the agent of another cluster that watches it. */
export class ProxyRelease {
  readonly node = new Node('us');
  readonly admin: Terminal;
  readonly web: WebServer;
  readonly #place: Place;
  #peer: AgentProcess | undefined;

  constructor(place: Place) {
    const { namespace } = place;
    this.#place = place;
    this.admin = Terminal.open(namespace).with({ KUBECONFIG: this.node.kubeconfig });
    this.web = new WebServer(this.admin, this.node, { id: ID, namespace, workload: 'deployment/web' });
  }

  /** Installs the server without the agent, and starts the other cluster. */
  async install(): Promise<void> {
    const { namespace, loadBalancer, peerPort } = this.#place;
    const host = `muster.${namespace}.example.com`;
    this.node.addAddress(host, loadBalancer);
    const program = `${process.env['LAB_TOOLS']}/conda/bin/oauth2-proxy`;
    // Of the lab's images, only Muster's has glibc.
    this.admin.write('values.yaml', stringify({ program, image: `registry.example.com/muster:${version}` }));
    await this.web.prepareChart('proxy-chart', '--values values.yaml');
    this.web.change({ host, cluster: { serviceCheckUrl: 'http://127.0.0.1:4180/ready' } });
    await this.admin.run(`muster invite peer --host ${LAPTOP_ADDRESS} --gossip-port ${peerPort} --output peer.yaml`);
    const flags = ['--config', join(this.admin.folder, 'peer.yaml'), '--gossip-bind', `${LAPTOP_ADDRESS}:${peerPort}`];
    this.#peer = await new AgentProcess('peer', flags).ready(DEADLINE_MS);
  }

  /** Runs a block of the section "Plain Helm" in docs/install/helm-flux-argo.md. */
  async follow(containing: string): Promise<string> {
    return this.web.follow('Plain Helm', containing, HELM_PAGE);
  }

  async addAgent(): Promise<void> {
    await this.web.followAgreeing('Plain Helm', 'muster deploy', HELM_PAGE);
    for (const command of ['preflight', 'plugin install', 'helm upgrade']) await this.follow(command);
    this.node.assignLoadBalancer(this.#place.namespace, 'muster-agent', this.#place.loadBalancer);
    await this.expectListed();
  }

  async peerShows(what: string, until: (member: MemberJson) => boolean): Promise<void> {
    await eventually({
      what: `the other cluster shows ${what}`,
      deadlineMs: DEADLINE_MS,
      read: async () => (await this.#peer?.memberlist())?.find(({ id }) => id === ID),
      until: (member) => member !== undefined && until(member),
    });
  }

  async expectListed(): Promise<void> {
    await this.web.kubectl('rollout status deployment/web');
    await this.web.settledAt(2);
    await this.peerShows('READY', ({ peerState, service }) => peerState === 'HEALTHY' && service?.status === 'READY');
    await this.web.expectUnharmed();
  }

  /** Its pods and the other cluster, for a failed test. */
  describe(): string {
    return `${this.node.describe(this.#place.namespace)}\n${this.#peer?.describe()}\n`;
  }

  async remove(): Promise<void> {
    this.#peer?.kill('SIGKILL');
    await this.admin.run(`kubectl delete namespace ${this.#place.namespace} --wait=false`);
  }
}
