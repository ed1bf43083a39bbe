import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { eventually } from '../../helpers/general/eventually.ts';
import { responseOf } from '../../helpers/general/http-messages.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';

const READY_MS = 240_000;
const ADMIN = { username: 'admin', password: 'admin' };

/** A real Keycloak on loopback, with HTTPS by a private CA and a database in memory. */
export class Keycloak {
  readonly url: string;
  readonly caFile: string;
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  readonly #ca: string;
  #output = '';

  private constructor(url: string, caFile: string, ca: string, child: ChildProcess) {
    this.url = url;
    this.caFile = caFile;
    this.#child = child;
    this.#closed = once(child, 'close');
    this.#ca = ca;
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on('data', (bytes: Buffer) => (this.#output += bytes.toString()));
    }
  }

  /** Installs it if it is missing. It is not {@link ready} yet. */
  static async start(folder: string): Promise<Keycloak> {
    const { stdout: home } = await promisify(execFile)('bash', ['scripts/install/keycloak.sh']);
    const ca = await makeCa();
    const { cert, key } = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '127.0.0.1' }] });
    const path = (name: string): string => join(folder, `keycloak-${name}`);
    await writeFile(path('ca.crt'), ca.cert);
    await writeFile(path('tls.crt'), cert);
    await writeFile(path('tls.key'), key);
    const [port = 0] = await reservePorts(1);
    const url = `https://127.0.0.1:${port}`;
    const flags = Object.entries({
      hostname: url,
      'http-host': '127.0.0.1',
      'https-port': port,
      'https-certificate-file': path('tls.crt'),
      'https-certificate-key-file': path('tls.key'),
      // Otherwise it listens on all addresses for the other members of its cluster.
      cache: 'local',
      'bootstrap-admin-username': ADMIN.username,
      'bootstrap-admin-password': ADMIN.password,
    }).map(([name, value]) => `--${name}=${value}`);
    const command = [join(home.trim(), 'bin', 'kc.sh'), 'start', '--optimized', ...flags];
    // The script does not pass signals on to Java. In a PID namespace both end together.
    const child = spawn('unshare', ['--pid', '--mount-proc', '--kill-child', ...command], {
      // The optimising compiler only costs time in a run this short.
      env: { ...process.env, JAVA_OPTS_APPEND: '-XX:TieredStopAtLevel=1' },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    return new Keycloak(url, path('ca.crt'), ca.cert, child);
  }

  async ready(): Promise<void> {
    await eventually({
      what: 'Keycloak is ready',
      deadlineMs: READY_MS,
      read: () => this.#output,
      until: (output) => output.includes('Listening on') || this.#child.exitCode !== null,
    });
    if (this.#child.exitCode !== null) throw new Error(`Keycloak has ended: ${this.#output}`);
  }

  /** Sends a request to the admin API, as the admin console does. @param path below `/admin/realms` */
  async admin(method: string, path: string, body?: unknown): Promise<unknown> {
    const form = new URLSearchParams({ ...ADMIN, grant_type: 'password', client_id: 'admin-cli' }).toString();
    const asForm = { 'content-type': 'application/x-www-form-urlencoded' };
    const tokens = await this.#send('POST', '/realms/master/protocol/openid-connect/token', asForm, form);
    const { access_token: token } = tokens as { readonly access_token: string };
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    return this.#send(method, `/admin/realms${path}`, headers, JSON.stringify(body));
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }

  async #send(method: string, path: string, headers: Record<string, string>, body?: string): Promise<unknown> {
    const sent = request(this.url + path, { method, headers, ca: this.#ca, agent: false }).end(body);
    const response = await responseOf(sent);
    const { statusCode = 0 } = response;
    const content = await text(response);
    if (statusCode >= 300) throw new Error(`Keycloak responds to ${path} with ${statusCode}: ${content}`);
    return content === '' ? undefined : JSON.parse(content);
  }
}
