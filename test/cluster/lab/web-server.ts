import { resolve } from 'node:path';
import { assert } from 'vitest';
import { MEMBERLIST_PATH } from '../../../src/memberlist/json/paths.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';
import { codeBlock } from './manual.ts';
import type { Node } from './node.ts';
import { editSettings, mergeInto } from './settings.ts';
import type { Terminal } from './terminal.ts';

const SIDECAR_PAGE = 'install/sidecar.md';
export const OPERATE_PAGE = 'operate/everyday.md';
export const REFERENCE = 'install/sidecar-options.md';
export const HELM_PAGE = 'install/helm-flux-argo.md';
export const UPGRADE_PAGE = 'operate/upgrade.md';
const PREPARE = 'Prepare the image, the mesh and a server';
const ADD = 'Add the agent';
const DOCUMENTED = { id: 'prod-ap', namespace: 'shop', workload: 'deployment/web' };

/**
 * A site: a server from web-chart, with a client that asks its Service five times a second. It plays `prod-ap` of the
 * sidecar's guides, and adapts their blocks to its own names. Their `prod-eu` stays in sites.yaml, but is not deployed.
 */
export class WebServer {
  readonly #admin: Terminal;
  readonly #node: Node;
  readonly #names: typeof DOCUMENTED;
  #responses = 0;

  constructor(admin: Terminal, node: Node, names = DOCUMENTED) {
    this.#admin = admin.with({ KUBECONFIG: node.kubeconfig });
    this.#node = node;
    this.#names = names;
  }

  documented(heading: string, containing = '', page = SIDECAR_PAGE): string {
    return this.#adapted(codeBlock(page, heading, 'sh', containing));
  }

  async follow(heading: string, containing = '', page = SIDECAR_PAGE): Promise<string> {
    return this.#admin.run(this.documented(heading, containing, page));
  }

  /** Like {@link follow} on a terminal, on which `muster deploy` can ask. */
  async followAgreeing(heading: string, containing = '', page = SIDECAR_PAGE): Promise<string> {
    return this.#admin.runAgreeing(this.documented(heading, containing, page));
  }

  /** Writes the files that the guide shows below a heading. */
  edit(heading: string, page = SIDECAR_PAGE): void {
    editSettings(this.#admin, page, heading, (block) => this.#adapted(block));
  }

  /** Merges keys into this site's entry in sites.yaml. */
  change(keys: object): void {
    mergeInto(this.#admin, 'sites.yaml', { sites: { [this.#names.id]: keys } });
  }

  async kubectl(args: string): Promise<string> {
    return this.#admin.run(`kubectl --namespace ${this.#names.namespace} ${args}`);
  }

  /** Writes the guide's sites.yaml, and the server's manifests as `base/web`. */
  async writeFiles(helmFlags = ''): Promise<void> {
    this.edit(PREPARE);
    this.edit(ADD);
    await this.#admin.run(`helm template web ${import.meta.dirname}/web-chart ${helmFlags} > base/web/server.yaml`);
  }

  /** Writes the files, starts the server without an agent and the client, and creates the mesh. */
  async prepare(helmFlags = ''): Promise<void> {
    await this.writeFiles(helmFlags);
    await this.kubectl(`create namespace ${this.#names.namespace}`);
    await this.kubectl('apply --kustomize base/web');
    await this.follow(PREPARE, 'muster init');
    await this.#startClient();
  }

  /** Like {@link prepare} for a Helm release of a chart in this folder. */
  async prepareChart(chart: string, helmFlags: string): Promise<void> {
    this.edit(ADD);
    this.edit("Name the chart's workload", HELM_PAGE);
    mergeInto(this.#admin, 'sites.yaml', { workload: undefined });
    await this.#admin.run(`
      ln -s ${resolve('test/cluster/lab', chart)} web-chart
      helm install web ./web-chart --namespace ${this.#names.namespace} --create-namespace ${helmFlags}`);
    await this.follow(PREPARE, 'muster init');
    await this.#startClient();
  }

  async #startClient(): Promise<void> {
    const { namespace } = this.#names;
    const address = await this.kubectl('get service web --output jsonpath={.spec.clusterIP}');
    const request = `timeout 20 wget -qO /dev/null http://${address}/healthz && echo ok`;
    const loop = `until (${request}) 2>/dev/null; do usleep 200000; done; while usleep 200000; do (${request} || date) & done`;
    await this.kubectl(`rollout status ${this.#names.workload}`);
    await this.kubectl(`run client --image registry.example.com/busybox:1 --restart Never -- sh -c '${loop}'`);
    await this.#admin.until(`kubectl logs client --namespace ${namespace}`, /ok/);
  }

  /** Asserts that the client still asks and has had no failure, and that no container of the pods has restarted. */
  async expectUnharmed(): Promise<void> {
    const lines = (await this.kubectl('logs client')).trim().split('\n');
    assert.deepEqual(
      lines.filter((line) => line !== 'ok'),
      [],
    );
    assert.isAbove(lines.length, this.#responses);
    this.#responses = lines.length;
    assert.match(await this.kubectl('get pods --output jsonpath={..restartCount}'), /^0(?: 0)+$/);
  }

  async render(): Promise<void> {
    await this.follow(ADD, 'muster render');
  }

  /** Renders and deploys the site, and waits until the previous pods have ended. @returns what the screen showed */
  async deploy(): Promise<string> {
    await this.render();
    const screen = await this.followAgreeing(ADD, 'muster deploy');
    await this.settledAt(2);
    return screen;
  }

  /** The commands of a pipeline that applies the site's folder with kubectl. */
  get pipeline(): string {
    const { id, namespace, workload } = this.#names;
    return `kubectl apply --kustomize sites/${id}\nkubectl rollout status ${workload} --namespace ${namespace}`;
  }

  /** Runs {@link pipeline}, and waits until the previous pods have ended. */
  async apply(): Promise<void> {
    await this.#admin.run(this.pipeline);
    await this.settledAt(2);
  }

  async preflight(): Promise<string> {
    return this.follow('The preflight', '', REFERENCE);
  }

  async checkAgent(): Promise<void> {
    await this.follow('Check the agent', '', HELM_PAGE);
  }

  async restart(): Promise<void> {
    await this.kubectl(`rollout restart ${this.#names.workload}`);
    await this.kubectl(`rollout status ${this.#names.workload}`);
    await this.settledAt(2);
  }

  async scale(count: number): Promise<void> {
    await this.kubectl(`scale ${this.#names.workload} --replicas ${count}`);
    await this.settledAt(count);
  }

  /** Waits until so many pods are ready, and all others have ended. */
  async settledAt(count: number): Promise<void> {
    const table = `kubectl get pods --namespace ${this.#names.namespace} --selector app=web --no-headers`;
    await this.#admin.until(table, new RegExp(`^(?:\\S+ +2/2 +Running .*\\n){${count}}$`));
  }

  /** Waits until doctor finds that DNS lists exactly so many pods, and that all respond to calls and are settled. */
  async siblingsSettledAt(count: number): Promise<void> {
    const { namespace, workload } = this.#names;
    const doctor = `kubectl exec ${workload} --namespace ${namespace} --container muster -- muster doctor`;
    const lines = new RegExp(`^(?:ok .* responds\\n){${count}}$`);
    // Each run is costly, and pods settle only after 35 s.
    await this.#admin.until(`sleep 10; (${doctor} || true) | grep ' siblings '`, lines);
  }

  async pods(): Promise<readonly string[]> {
    return (await this.kubectl('get pods --selector app=web --output name')).split('\n').filter(Boolean);
  }

  async members(): Promise<readonly MemberJson[]> {
    const request = `wget -qO- http://127.0.0.1:7980${MEMBERLIST_PATH}`;
    return JSON.parse(await this.kubectl(`exec ${this.#names.workload} -- ${request}`)) as MemberJson[];
  }

  /** Waits until the response to a request for the memberlist, with its status line, matches in every pod. */
  async responds(expected: RegExp): Promise<void> {
    // wget does not print the body of an error.
    const request = String.raw`(printf "GET ${MEMBERLIST_PATH} HTTP/1.0\r\nHost: 127.0.0.1:7980\r\n\r\n"; sleep 1) | nc 127.0.0.1 7980`;
    const exec = `kubectl exec --namespace ${this.#names.namespace} --container web`;
    const pods = await this.pods();
    assert.isNotEmpty(pods);
    await Promise.all(pods.map(async (pod) => this.#admin.until(`${exec} ${pod} -- sh -c '${request}'`, expected)));
  }

  #adapted(text: string): string {
    const { id, namespace, workload } = this.#names;
    return text
      .replace(/^muster deploy prod-eu.*\n/m, '')
      .replaceAll(DOCUMENTED.id, id)
      .replaceAll(new RegExp(`(?<=context:? )${id}`, 'g'), this.#node.name)
      .replaceAll(DOCUMENTED.namespace, namespace)
      .replaceAll(DOCUMENTED.workload, workload);
  }
}
