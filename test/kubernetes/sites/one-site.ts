import { resolve } from 'node:path';
import { SitesFolder } from '../../helpers/sites/sites-folder.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';

export const OLD_KUBECTL = `$(${resolve('scripts/install/kubernetes.sh')} old-kubectl)/kubectl`;

/** A sites.yaml with the site `eu` in the namespace of an API server. It is deleted when the test ends. */
export class OneSite extends SitesFolder {
  readonly #server: ApiAdmin;

  constructor(server: ApiAdmin, manifest: string, keys: object = {}) {
    super();
    this.#server = server;
    this.put('base/server.yaml', manifest);
    this.put('base/kustomization.yaml', 'resources: [server.yaml]');
    this.describe({ namespace: server.namespace, workload: 'base', ...keys });
  }

  /** Runs a script beside sites.yaml, and returns its standard output. */
  async run(script: string): Promise<string> {
    const prelude = `cd ${this.at('.')}; muster() { ${resolve('dist/src/cli/main.js')} "$@"; }`;
    return (await this.#server.run('bash', '-euo', 'pipefail', '-c', `${prelude}\n${script}`)).stdout;
  }
}
