import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { ADMIN_TOKEN, ApiAdmin } from './api-admin.ts';

const run = promisify(execFile);
const READY_MS = 240_000;

/** An event of the audit log. */
interface AuditEvent {
  readonly auditID: string;
  readonly verb: string;
  readonly requestURI: string;
  readonly user: { readonly username: string };
  readonly impersonatedUser?: { readonly username: string; readonly groups?: readonly string[] };
  readonly objectRef?: { readonly resource: string; readonly namespace?: string; readonly name?: string };
  readonly responseStatus?: { readonly code: number };
  readonly annotations?: Readonly<Record<string, string>>;
  /** Only of a `SignIn`. */
  readonly requestObject?: unknown;
}

const AUDIT_POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [
    { level: 'None', users: ['system:apiserver'] },
    { level: 'Request', resources: [{ group: 'muster.internal' }] },
    { level: 'Metadata' },
  ],
};

/** A real API server, with its default admission, without nodes. */
export class ApiServer extends ApiAdmin {
  readonly #processes: ChildProcess[];

  private constructor(url: string, folder: string, processes: ChildProcess[]) {
    super(url, folder, 'muster');
    this.#processes = processes;
  }

  /**
   * Needs `etcd`, `kube-apiserver`, `kubectl`, `openssl` and `setpriv` on the PATH.
   *
   * @param host the address of this machine that it listens on
   * @param flags further flags of `kube-apiserver`
   * @param audit whether it writes an audit log, or the policy by which it does
   */
  static async start(
    host = '127.0.0.1',
    flags: Readonly<Record<string, string>> = {},
    { audit = false }: { readonly audit?: boolean | object } = {},
  ): Promise<ApiServer> {
    const folder = await mkdtemp(join(tmpdir(), 'muster-kubernetes-'));
    const [client = 0, peer = 0, port = 0] = await reservePorts(3);
    const etcd = `http://127.0.0.1:${client}`;
    const url = `https://${host}:${port}`;
    const key = join(folder, 'service-accounts.key');
    await run('openssl', ['genrsa', '-out', key, '2048']);
    await writeFile(join(folder, 'tokens.csv'), `${ADMIN_TOKEN},admin,1,system:masters\n`);
    const auditFlags = { 'audit-policy-file': join(folder, 'audit.json'), 'audit-log-path': join(folder, 'audit.log') };
    if (audit) await writeFile(auditFlags['audit-policy-file'], JSON.stringify(audit === true ? AUDIT_POLICY : audit));
    const processes = [
      await start(folder, 'etcd', {
        'data-dir': join(folder, 'etcd'),
        'listen-client-urls': etcd,
        'advertise-client-urls': etcd,
        'listen-peer-urls': `http://127.0.0.1:${peer}`,
        'unsafe-no-fsync': 'true',
      }),
      await start(folder, 'kube-apiserver', {
        'etcd-servers': etcd,
        'bind-address': host,
        'secure-port': String(port),
        'cert-dir': folder,
        'token-auth-file': join(folder, 'tokens.csv'),
        'authorization-mode': 'RBAC',
        'service-account-issuer': 'https://kubernetes.default.svc',
        'service-account-key-file': key,
        'service-account-signing-key-file': key,
        'service-cluster-ip-range': '10.0.0.0/24',
        ...(audit ? auditFlags : {}),
        ...flags,
      }),
    ];
    const server = new ApiServer(url, folder, processes);
    await Promise.all([server.writeKubeconfig(), server.#ready()]).catch(async (error: unknown) => {
      // No caller has the server yet, so it would outlive the tests.
      await server.stop();
      throw error;
    });
    return server;
  }

  /** The audit log so far. An event may be written just after its response, so poll for it. */
  async auditEvents(): Promise<readonly AuditEvent[]> {
    const lines = (await readFile(join(this.folder, 'audit.log'), 'utf8')).split('\n');
    return lines.slice(0, -1).map((line) => JSON.parse(line) as AuditEvent);
  }

  /**
   * Starts the controllers that delete objects without an owner, and that fill roles such as `view`. Needs
   * `kube-controller-manager` on the PATH.
   *
   * @param further names of other controllers
   */
  async startControllers(...further: readonly string[]): Promise<void> {
    const flags = {
      kubeconfig: this.kubeconfig,
      controllers: ['garbage-collector-controller', 'clusterrole-aggregation-controller', ...further].join(),
      'service-account-private-key-file': join(this.folder, 'service-accounts.key'),
      'leader-elect': 'false',
      'secure-port': '0',
    };
    this.#processes.push(await start(this.folder, 'kube-controller-manager', flags));
  }

  /** Restarts the API server and the controllers with a new key for the tokens of service accounts. */
  async rotateSigningKey(): Promise<void> {
    const previous = this.#processes.splice(1);
    for (const child of previous.toReversed()) await end(child);
    await run('openssl', ['genrsa', '-out', join(this.folder, 'service-accounts.key'), '2048']);
    for (const { spawnargs } of previous) {
      const [program = '', ...args] = spawnargs.slice(2);
      const flags = args.map((arg) => arg.slice(2).split(/=(.*)/, 2) as [string, string]);
      this.#processes.push(await start(this.folder, program, Object.fromEntries(flags)));
      await this.#ready();
    }
  }

  /** Ends etcd as a crash does. The API server goes on. */
  async killEtcd(): Promise<void> {
    const [etcd] = this.#processes;
    if (etcd !== undefined) await end(etcd);
  }

  async stop(): Promise<void> {
    for (const child of this.#processes.toReversed()) await end(child);
    await rm(this.folder, { recursive: true });
  }

  async #ready(): Promise<void> {
    const ended = () => this.#processes.find(({ exitCode }) => exitCode !== null);
    await eventually({
      what: 'the API server is ready',
      deadlineMs: READY_MS,
      read: async () => this.get('/readyz').catch(String),
      until: (body) => body === 'ok' || ended() !== undefined,
    });
    const program = ended()?.spawnargs[2];
    if (program === undefined) return;
    const log = await readFile(join(this.folder, `${program}.log`), 'utf8');
    throw new Error(`${program} has ended: ${log.slice(-2_000)}`);
  }
}

async function start(folder: string, program: string, flags: Readonly<Record<string, string>>): Promise<ChildProcess> {
  const log = await open(join(folder, `${program}.log`), 'w');
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  // It ends with this process, also if a failed hook has not stopped it.
  const child = spawn('setpriv', ['--pdeathsig=KILL', program, ...args], { stdio: ['ignore', log.fd, log.fd] });
  await once(child, 'spawn');
  await log.close();
  return child;
}

/** Without etcd an API server takes long to stop gracefully, and nothing of its data is kept. */
async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.kill('SIGKILL');
  await ended;
}
