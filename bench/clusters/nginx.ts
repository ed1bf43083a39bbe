/** The servers in the pods, and the ingresses in front of them. Each is an nginx of one process. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { makeCa, makeCertificate } from '../../test/helpers/platform/certificates.ts';
import { type MeshNetwork, SCRATCH } from './network.ts';
import { secondsUntil } from './polling.ts';

const SERVER_PORT = 8_080;

export interface Server {
  /** A server that does not work returns 500. */
  setWorking(works: boolean): void;
  signal(signal: NodeJS.Signals): void;
  /** Starts a server that was killed. */
  restart(): Promise<void>;
}

export interface Ingress {
  readonly url: string;
  /** An ingress that does not work returns 502. */
  setWorking(works: boolean): void;
  /** Whether a user gets 200 at the URL. */
  serves(): Promise<boolean>;
}

export const checkUrlAt = (host: string): string => `http://${host}:${SERVER_PORT}/healthz`;

/** The server does not work yet. */
export async function startServer(network: MeshNetwork, cluster: number, slot: number): Promise<Server> {
  const folder = configure(`server { listen ${SERVER_PORT}; ${failingWith(500)} return 200; }`);
  const start = async (): Promise<ChildProcess> => launch(folder, (command) => network.start(cluster, slot, command));
  setWorking(folder, false);
  let nginx = await start();
  return {
    setWorking: (works) => setWorking(folder, works),
    signal: (signal) => void nginx.kill(signal),
    async restart() {
      nginx = await start();
    },
  };
}

/**
 * Serves HTTPS at the cluster's balancer, so the URL is lost with its cluster, and requests to it count as traffic.
 * Like ingress-nginx, it does not remember the failures of a pod.
 *
 * @param slots how many of the cluster's slots get requests
 */
export async function startIngress(network: MeshNetwork, cluster: number, slots: number): Promise<Ingress> {
  const name = network.publicNameOf(cluster);
  const pods = Array.from({ length: slots }, (_, slot) => `${network.addressOf(cluster, slot)}:${SERVER_PORT}`);
  const folder = configure(`upstream pods { ${pods.map((pod) => `server ${pod} max_fails=0;`).join(' ')} }
    server {
      listen ${network.balancerOf(cluster)}:443 ssl;
      ssl_protocols TLSv1.2 TLSv1.3;
      ssl_certificate chain.pem;
      ssl_certificate_key chain.pem;
      ${failingWith(502)}
      location / { proxy_pass http://pods; proxy_next_upstream error timeout http_500; }
    }`);
  const issuer = await makeCa();
  const { cert, key } = await makeCertificate({ issuer, names: [{ type: 2, value: name }] });
  writeFileSync(`${folder}/chain.pem`, [cert, issuer.cert, key].join('\n'));
  await launch(folder, ([program, ...args]) => spawn(program, args, { detached: true }));
  const url = `https://${name}`;
  return {
    url,
    setWorking: (works) => setWorking(folder, works),
    serves: async () =>
      new Promise((resolve, reject) => {
        get(url, { ca: issuer.cert }, (response) => resolve(response.resume().statusCode === 200)).on('error', reject);
      }),
  };
}

/** nginx looks for the file in each request, so a fault needs no reload. */
const failingWith = (status: number): string => `if (-f $document_root/fails) { return ${status}; }`;

function setWorking(folder: string, works: boolean): void {
  if (works) rmSync(`${folder}/fails`, { force: true });
  else writeFileSync(`${folder}/fails`, '');
}

/** @returns a new folder with the configuration */
function configure(http: string): string {
  const folder = mkdtempSync(`${SCRATCH}/nginx-`);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`);
  // The namespaces have no user but root.
  const main = 'daemon off; master_process off; user root root; pid pid; error_log stderr emerg; events {}';
  writeFileSync(`${folder}/nginx.conf`, `${main} http { access_log off; root ${folder}; ${paths.join(' ')} ${http} }`);
  return folder;
}

async function launch(folder: string, run: (command: [string, ...string[]]) => ChildProcess): Promise<ChildProcess> {
  rmSync(`${folder}/pid`, { force: true });
  const nginx = run(['nginx', '-p', folder, '-c', 'nginx.conf', '-e', 'stderr']);
  nginx.stderr?.on('data', (text: Buffer) => process.stderr.write(text));
  await secondsUntil('nginx listens', async () => existsSync(`${folder}/pid`));
  return nginx;
}
