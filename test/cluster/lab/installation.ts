import { eventually } from '../../helpers/general/eventually.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';
import { codeBlock } from './manual.ts';
import { Node } from './node.ts';
import { DEADLINE_MS, type Terminal } from './terminal.ts';

export const INSTALL_PAGE = 'install/chart.md';
export const SIGN_IN_PAGE = 'sign-in/set-up.md';
const CHART = 'deploy/helm/muster';
/** Prints the memberlist in the agent's container, whether or not it demands a token. */
const MEMBERS = `token=$(cut -d" " -f2 /etc/muster-tokens/tokens 2>/dev/null)
  wget -qO- \${token:+--header "Authorization: Bearer $token"} http://127.0.0.1:8080/api/v1alpha1/memberlist`;

/** The cluster prod-eu of docs/install/chart.md. It adapts the commands of the page to another namespace. */
export class Installation {
  readonly node = new Node('eu');
  readonly namespace = 'platform';
  readonly loadBalancer = '10.77.0.101';
  readonly admin: Terminal;

  /** @param terminal the one that has the mesh folder */
  constructor(terminal: Terminal) {
    this.admin = terminal.at(this.node).with({ KUBECONFIG: this.node.kubeconfig });
    this.node.addAddress('muster.eu.example.com', this.loadBalancer);
    this.node.addAddress('api.prod-eu.example.com', '10.77.0.102');
  }

  /** A code block of the page, for this cluster. */
  documented(heading: string, language: 'sh' | 'yaml', containing = ''): string {
    const page = heading === 'Let people sign in' ? SIGN_IN_PAGE : INSTALL_PAGE;
    return codeBlock(page, heading, language, containing).replaceAll(/(?<=namespace )muster/g, this.namespace);
  }

  async follow(heading: string, containing = ''): Promise<string> {
    return this.admin.run(this.documented(heading, 'sh', containing));
  }

  /** Runs the command of the installation, with further values as a person would add them to the settings. */
  async install(values: readonly string[], chart = CHART): Promise<void> {
    const settings = this.documented('Install the chart', 'yaml', 'repository');
    await this.admin.run(this.#command([settings, ...values]).replace(CHART, chart));
    this.node.assignLoadBalancer(this.namespace, 'muster-gossip', this.loadBalancer);
  }

  #command(values: readonly string[]): string {
    const heading = 'Install the chart';
    const files = values.map((text, index) => {
      const name = `values-${index}.yaml`;
      this.admin.write(name, text);
      return `--values ${name}`;
    });
    return this.documented(heading, 'sh', 'helm upgrade').replace(/--values \S+-settings\.yaml/, files.join(' '));
  }

  async kubectl(args: string): Promise<string> {
    return this.admin.run(`kubectl --namespace ${this.namespace} ${args}`);
  }

  /** Waits until the pods of the newest revision are ready, and all others have ended. */
  async rolledOut(): Promise<void> {
    await this.kubectl('rollout status deployment/muster');
    await this.admin.until(`kubectl --namespace ${this.namespace} get pods`, /^(?![^]*(?:Terminating|Completed))/);
  }

  /** Waits until its agent shows a member in some way. */
  async shows(id: string, what: string, until: (member: MemberJson) => boolean): Promise<void> {
    const list = `exec deployment/muster -c agent -- sh -c '${MEMBERS}'`;
    await eventually({
      what: `${this.node.name} shows ${id} ${what}`,
      deadlineMs: DEADLINE_MS,
      read: async () => (JSON.parse(await this.kubectl(list)) as MemberJson[]).find((member) => member.id === id),
      until: (member) => member !== undefined && until(member),
    });
  }

  /** The names of all objects that have to do with Muster, but for those of sidecar-guide.test.ts on the same node. */
  async objects(): Promise<readonly string[]> {
    const table = await this.admin.run(`
      kinds=$(kubectl api-resources --verbs list --output name | grep -vE '^(events|componentstatuses|endpoints)($|\\.)' | paste -sd,)
      kubectl get "$kinds" --all-namespaces --no-headers --output custom-columns=:kind,:metadata.namespace,:metadata.name`);
    const rows = table.split('\n').map((row) => row.trim().replaceAll(/ +/g, ' '));
    return rows.filter((row) => /muster|signin-| platform/.test(row) && !row.includes(' guide ')).toSorted();
  }
}
