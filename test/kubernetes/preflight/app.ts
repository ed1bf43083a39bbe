import { randomUUID } from 'node:crypto';
import { appendFileSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { onTestFinished } from 'vitest';
import type { PodManifest } from '../../../src/manifests/objects.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import type { ApiServer } from '../lab/api-server.ts';

export interface Report {
  readonly code: number;
  readonly text: string;
  /** Such as `problem quota`, for each problem and warning. */
  readonly alarms: readonly string[];
}

interface Server {
  readonly kind?: string;
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
}

const RESOURCES = { requests: { cpu: '200m', memory: '100Mi' }, limits: { cpu: 0.4, memory: '100Mi' } };

/** The kustomization of a server with two replicas and the sidecar, for a namespace of its own. */
export class App {
  readonly namespace = `shop-${randomUUID().slice(0, 8)}`;
  readonly #folder = mkdtempSync(join(tmpdir(), 'muster-preflight-'));
  readonly #api: ApiServer;

  constructor(api: ApiServer, { kind = 'Deployment', spec, pod, container }: Server = {}) {
    this.#api = api;
    onTestFinished(() => rmSync(this.#folder, { recursive: true }));
    symlinkSync(resolve('deploy/sidecar'), join(this.#folder, 'muster'));
    const labels = { app: 'web' };
    const containers = [{ name: 'web', image: 'web', resources: RESOURCES, ...container }];
    const template = { metadata: { labels }, spec: { serviceAccountName: 'web', containers, ...pod } };
    this.#write('server.json', [
      { kind: 'ServiceAccount', metadata: { name: 'web' } },
      {
        apiVersion: 'apps/v1',
        kind,
        metadata: { name: 'web', labels: { 'muster.internal/sidecar': 'true' } },
        spec: { replicas: 2, selector: { matchLabels: labels }, template, ...spec },
      },
    ]);
    this.append(`namespace: ${this.namespace}
resources: [server.json]
components: [muster]
images: [{ name: registry.example.com/muster, newName: own.example.com/muster }]
configMapGenerator: [{ name: muster-agent-overrides, literals: ["overrides.yaml=cluster: {}"] }]
patches:`);
  }

  /** Adds lines to the patches of the kustomization. */
  append(lines: string): void {
    appendFileSync(join(this.#folder, 'kustomization.yaml'), `${lines}\n`);
  }

  /** Pastes the patches that the command has printed. */
  mend({ text }: Report): void {
    this.append(text.replaceAll(/^\S.*\n/gm, ''));
  }

  /** Runs a script in the folder, with the namespace in `$NS`. */
  async run(script: string): Promise<string> {
    const muster = `muster() { "${process.execPath}" "${resolve('dist/src/cli/main.js')}" "$@"; }`;
    return (await this.#api.run('bash', '-c', `cd ${this.#folder}; NS=${this.namespace}; ${muster}\n${script}`)).stdout;
  }

  async preflight(command = 'kubectl kustomize . | muster preflight - --cluster'): Promise<Report> {
    const [text = '', code] = (await this.run(`${command} 2>&1; echo "exit=$?"`)).split('exit=');
    const alarms = [...text.matchAll(/^(problem|warning) {2}(.*?) {2}/gm)].map(([, mark, what]) => `${mark} ${what}`);
    return { code: Number(code), text, alarms };
  }

  /** Applies the namespace and these objects. */
  async apply(...objects: readonly object[]): Promise<void> {
    const account = { kind: 'ServiceAccount', metadata: { name: 'default' } };
    this.#write('objects.json', [{ kind: 'Namespace', metadata: { name: this.namespace } }, account, ...objects]);
    await this.run('kubectl apply --server-side --validate=false -n $NS -f objects.json');
  }

  async setQuota(hard: Readonly<Record<string, string>>, scopes: object = {}, name = 'team'): Promise<void> {
    await this.apply({ kind: 'ResourceQuota', metadata: { name }, spec: { hard, ...scopes } });
    await this.until<{ spec: { hard: object }; status: { hard: object } }>('resourcequotas', (quotas) =>
      quotas.every(({ spec, status }) => JSON.stringify(spec.hard) === JSON.stringify(status.hard)),
    );
  }

  /** Applies the kustomization, and waits until the controllers have created so many pods with the agent. */
  async install(count: number): Promise<readonly PodManifest[]> {
    await this.run('kubectl apply --validate=false -k .');
    return this.until<PodManifest>(
      'pods',
      (pods) => pods.filter(({ spec }) => 'initContainers' in spec).length === count,
    );
  }

  async until<Item>(resource: string, isMet: (items: readonly Item[]) => boolean): Promise<readonly Item[]> {
    const path = `/api/v1/namespaces/${this.namespace}/${resource}`;
    const read = async () => (JSON.parse(await this.#api.get(path)) as { items: Item[] }).items;
    await eventually({ what: `the ${resource} are as expected`, deadlineMs: START_MS, read, until: isMet });
    return read();
  }

  #write(name: string, objects: readonly object[]): void {
    const items = objects.map((each) => ({ apiVersion: 'v1', ...each }));
    writeFileSync(join(this.#folder, name), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }
}
