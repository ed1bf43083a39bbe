import { resolve } from 'node:path';
import { assert } from 'vitest';
import { MEMBERLIST_PATH } from '../../../src/memberlist/json/paths.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';
import { codeBlock, inOwnFolder, OWN_FOLDER } from './manual.ts';
import { editSettings } from './settings.ts';
import type { Terminal } from './terminal.ts';

export const SIDECAR_PAGE = 'install/sidecar.md';
export const OPERATE_PAGE = 'operate/everyday.md';
export const REFERENCE = 'install/sidecar-options.md';
export const HELM_PAGE = 'install/helm-flux-argo.md';
const PREPARE = 'Prepare the image, the mesh and a server';
const FILES = 'The files';
const DOCUMENTED = { id: 'prod-ap', namespace: 'shop', workload: 'deployment/web' };

/**
 * A server from web-chart, with a client that asks its Service five times a second. It adapts the commands of the
 * sidecar's guides to a folder of `muster sidecar`.
 */
export class WebServer {
  readonly #admin: Terminal;
  readonly #names: typeof DOCUMENTED;
  #responses = 0;

  constructor(admin: Terminal, names = DOCUMENTED) {
    this.#admin = admin;
    this.#names = names;
  }

  documented(heading: string, containing = '', page = OWN_FOLDER): string {
    return this.#adapted(codeBlock(page, heading, 'sh', containing));
  }

  async follow(heading: string, containing = '', page = OWN_FOLDER): Promise<string> {
    return this.#admin.run(this.documented(heading, containing, page));
  }

  /** Writes the files that the guide shows below a heading. */
  edit(heading: string, page = OWN_FOLDER): void {
    editSettings(this.#admin, page, heading, (block) => this.#adapted(block));
  }

  async kubectl(args: string): Promise<string> {
    return this.#admin.run(`kubectl --namespace ${this.#names.namespace} ${args}`);
  }

  /** Writes the cluster's kustomization and overrides by hand. */
  writeFiles(): void {
    this.edit(FILES);
  }

  /** Installs the server with Helm, starts the client, and prepares a folder for {@link writeFiles}. */
  async prepare(helmFlags = '', label = 'true'): Promise<void> {
    const { id, namespace } = this.#names;
    await this.install('web-chart', helmFlags);
    await this.#admin.run(`
      ${this.documented(FILES, 'mkdir')}
      helm template web ./web-chart --namespace ${namespace} ${helmFlags} \
        --set-json 'deploymentLabels={"muster.internal/sidecar":"${label}"}' > apps/web/${id}/server.yaml`);
  }

  /** Like {@link prepare} for any chart in this folder, but prepares no folder. */
  async install(chart: string, helmFlags: string): Promise<void> {
    const { namespace } = this.#names;
    await this.#admin.run(`
      ln -s ${resolve('test/cluster/lab', chart)} web-chart
      helm install web ./web-chart --namespace ${namespace} --create-namespace ${helmFlags}
      ${this.documented(PREPARE, 'muster init', SIDECAR_PAGE)}`);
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

  /** Applies the kustomization, and waits until the previous pods have ended. */
  async apply(): Promise<void> {
    await this.follow('Add the agent', '--kustomize');
    await this.settledAt(2);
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
    return inOwnFolder(text)
      .replaceAll(DOCUMENTED.id, id)
      .replaceAll(DOCUMENTED.namespace, namespace)
      .replaceAll(DOCUMENTED.workload, workload);
  }
}
