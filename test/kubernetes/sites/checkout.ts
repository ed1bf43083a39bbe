import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { version } from '../../../src/platform/process/version.ts';
import { documents, HEALTHZ, workload } from '../../helpers/cli/sidecar-manifests.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { ADMIN_TOKEN, type ApiAdmin } from '../lab/api-admin.ts';

export interface Outcome {
  readonly code: number;
  /** Standard output and standard error. */
  readonly text: string;
  /** The command lines that kubectl got from Muster. */
  readonly calls: readonly string[];
}

interface Stored {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
  readonly data?: Readonly<Record<string, string>>;
}

const WEB = workload([HEALTHZ], { metadata: { labels: { 'muster.internal/sidecar': 'true' } } });
const KINDS = ['secrets', 'configmaps', 'services', 'serviceaccounts', 'pods', 'deployments'];

/** A repository with the sites `ap` and `eu`, each with a context of that name, and a namespace of its own. */
export class Checkout {
  readonly namespace = `shop-${randomBytes(4).toString('hex')}`;
  /** This folder has the repository in `work`, and the files by which tests steer kubectl-stand-in.sh. */
  readonly #lab = mkdtempSync(join(tmpdir(), 'muster-deploy-'));
  readonly #clusters: Readonly<Record<'ap' | 'eu', ApiAdmin>>;

  constructor(clusters: Readonly<Record<'ap' | 'eu', ApiAdmin>>) {
    this.#clusters = clusters;
    mkdirSync(join(this.#lab, 'bin'));
    symlinkSync(resolve('test/kubernetes/sites/kubectl-stand-in.sh'), join(this.#lab, 'bin/kubectl'));
    const names = Object.keys(clusters);
    // No context is the current one, so a request without the site's context fails.
    const kubeconfig = {
      clusters: Object.entries(clusters).map(([name, { url }]) => ({
        name,
        cluster: { server: url, 'insecure-skip-tls-verify': true },
      })),
      users: [{ name: 'admin', user: { token: ADMIN_TOKEN } }],
      contexts: names.map((name) => ({ name, context: { cluster: name, user: 'admin' } })),
    };
    this.write('../kubeconfig', JSON.stringify(kubeconfig));
    this.write('../description', '{ "member": {} }');
    this.write('base/kustomization.yaml', 'resources: [web.yaml]\n');
    this.write('base/web.yaml', documents({ ...WEB, spec: { ...WEB.spec, replicas: 2 } }));
    this.write(
      'sites.yaml',
      `mesh: acme
image: own.test/muster:${version}
namespace: ${this.namespace}
workload: base
sites:
  ap:
    context: ap
    host: muster.ap.example.com
    cluster: { serviceUrl: "https://login.ap.example.com", labels: { role: primary } }
  eu:
    context: eu
    host: muster.eu.example.com
    cluster: { serviceUrl: "https://login.eu.example.com" }
`,
    );
  }

  [Symbol.dispose](): void {
    rmSync(this.#lab, { recursive: true });
  }

  write(path: string, text: string): void {
    const file = join(this.#lab, 'work', path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }

  read(path: string): string {
    return readFileSync(join(this.#lab, 'work', path), 'utf8');
  }

  /** Returns a script for `sh` that runs commands in the repository. `ap` and `eu` are kubectl for a site. */
  script(commands: string): string {
    return `cd ${this.#lab}/work
export LAB=${this.#lab} NS=${this.namespace} KUBECONFIG=${this.#lab}/kubeconfig
muster() { PATH=$LAB/bin:$PATH "${process.execPath}" "${resolve('dist/src/cli/main.js')}" "$@"; }
ap() { kubectl --context ap --namespace $NS "$@"; }
eu() { kubectl --context eu --namespace $NS "$@"; }
${commands}`;
  }

  async attempt(commands: string): Promise<Outcome> {
    this.write('../calls', '');
    const { promise, resolve: end } = Promise.withResolvers<Outcome>();
    execFile('bash', ['-ec', `exec 2>&1\n${this.script(commands)}`], { timeout: 4 * HANG_MS }, (error, text) => {
      end({
        code: error === null ? 0 : Number(error.code ?? -1),
        text,
        calls: this.read('../calls').split('\n').slice(0, -1),
      });
    });
    return promise;
  }

  /** Runs commands that must succeed. */
  async run(commands: string): Promise<Outcome> {
    const outcome = await this.attempt(commands);
    if (outcome.code !== 0) throw new Error(`${commands}\nhas ended with ${outcome.code}:\n${outcome.text}`);
    return outcome;
  }

  /** Creates the namespace with the server, and a pod such as the server's controller would create later. */
  async prepare(site: 'ap' | 'eu'): Promise<void> {
    await this.run(`
      ${site} create namespace $NS; ${site} create serviceaccount default; ${site} apply --kustomize base
      ${site} run web-1 --image web:1 --labels muster.internal/agent=true`);
  }

  /** Returns the decoded entries of a Secret. */
  async secret(site: 'ap' | 'eu', name: string): Promise<Readonly<Record<string, string>>> {
    const { data = {} } = (await this.#list(site, 'secrets')).find(({ metadata }) => metadata.name === name) ?? {};
    return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, atob(value)]));
  }

  /** Returns the version of each object in both clusters and of each file, to show that nothing is written. */
  async versions(): Promise<Readonly<Record<string, string | number>>> {
    const versions: Record<string, string | number> = {};
    for (const site of ['ap', 'eu'] as const) {
      for (const kind of KINDS) {
        for (const { metadata } of await this.#list(site, kind))
          versions[`${site} ${kind} ${metadata.name}`] = metadata.resourceVersion;
      }
    }
    for (const path of globSync(`${this.#lab}/work/**/{.,}*`)) versions[path] = statSync(path).mtimeMs;
    return versions;
  }

  async #list(site: 'ap' | 'eu', kind: string): Promise<readonly Stored[]> {
    const group = kind === 'deployments' ? 'apis/apps/v1' : 'api/v1';
    const text = await this.#clusters[site].get(`/${group}/namespaces/${this.namespace}/${kind}`);
    return (JSON.parse(text) as { readonly items: readonly Stored[] }).items;
  }
}
