import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { responseOf } from '../../helpers/general/http-messages.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';

const run = promisify(execFile);
export const ADMIN_TOKEN = 'secret';

/** An administrator's access to an API server, which another process may have started. */
export class ApiAdmin {
  readonly url: string;
  /** Has the files of the API server. */
  readonly folder: string;
  /** The default namespace of kubectl and Helm. */
  readonly namespace: string;

  constructor(url: string, folder: string, namespace: string) {
    this.url = url;
    this.folder = folder;
    this.namespace = namespace;
  }

  /** The certificate authority, which a controller would publish as `kube-root-ca.crt`. */
  get authority(): string {
    return join(this.folder, 'apiserver.crt');
  }

  get kubeconfig(): string {
    return join(this.folder, `${this.namespace}.kubeconfig`);
  }

  /** Writes the file that {@link run} needs. kubectl reads JSON too. */
  async writeKubeconfig(): Promise<void> {
    const content = {
      clusters: [{ name: 'test', cluster: { server: this.url, 'insecure-skip-tls-verify': true } }],
      users: [{ name: 'admin', user: { token: ADMIN_TOKEN } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin', namespace: this.namespace } }],
      'current-context': 'test',
    };
    await writeFile(this.kubeconfig, JSON.stringify(content));
  }

  /** The body of the response to an administrator. Poll with this: a start of kubectl costs far more. */
  async get(path: string): Promise<string> {
    const headers = { authorization: `Bearer ${ADMIN_TOKEN}` };
    const signal = AbortSignal.timeout(HANG_MS);
    const request = get(this.url + path, { headers, rejectUnauthorized: false, agent: false, signal });
    const response = await responseOf(request);
    return text(response);
  }

  /** Runs `kubectl` or `helm` with the rights of an administrator. */
  async run(
    command: string,
    ...args: readonly string[]
  ): Promise<{ readonly stdout: string; readonly stderr: string }> {
    return run(command, args, { env: { ...process.env, KUBECONFIG: this.kubeconfig } });
  }
}
