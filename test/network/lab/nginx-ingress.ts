import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../helpers/general/eventually.ts';
import { type MadeCertificate, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import type { Lab, Lifetime } from './lab.ts';
import type { Host } from './network.ts';

export const HTTPS_PORT = 443;
export const PUBLIC_PATH = '/healthz';
/** nginx caches this path whatever the request says, which is its default. */
export const CACHED_PATH = '/cached';
/** nginx caches this path too, but forwards a request that has `Cache-Control`. */
export const BYPASSED_PATH = '/bypassed';

/** With this, nginx redirects to another host. With 302, it redirects to its own. */
export const ELSEWHERE = 'elsewhere';

const STATUSES = [302, 401, 404, 429, 500, 502, 503, 522, ELSEWHERE] as const;

interface IngressOptions {
  readonly host: Host;
  /** The name in its certificate. */
  readonly name: string;
  /** The address of the Service behind it. */
  readonly upstream: string;
  /** The usual status of the path `/`. By default, the server responds there too. */
  readonly rootStatus?: number | undefined;
}

function configurationOf(folder: string, { host, name, upstream, rootStatus }: IngressOptions): string {
  const redirects: Record<string, string> = {
    302: `302 https://${name}/login`,
    [ELSEWHERE]: '302 https://other.test/',
  };
  const faults = STATUSES.map((status) => `if (-f ${folder}/${status}) { return ${redirects[status] ?? status}; }`);
  const cached = `proxy_pass http://${upstream}; proxy_cache pages; proxy_cache_valid 200 1h;
    add_header X-Cache-Status $upstream_cache_status;`;
  // With a variable in its name, nginx reads the certificate for each handshake. So no fault needs a reload.
  return `daemon off; master_process off; pid pid; error_log error.log; events {}
    http {
      access_log access.log;
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`).join(' ')}
      proxy_cache_path cache keys_zone=pages:1m;
      server {
        listen ${host.management}:${HTTPS_PORT} ssl;
        ssl_certificate ${folder}/$ssl_server_name.pem;
        ssl_certificate_key ${folder}/$ssl_server_name.pem;
        ${faults.join('\n')}
        ${rootStatus === undefined ? '' : `location = / { return ${rootStatus}; }`}
        location / { proxy_pass http://${upstream}; }
        location ${CACHED_PATH} { ${cached} }
        location ${BYPASSED_PATH} { ${cached} proxy_cache_bypass $http_cache_control; }
      }
    }`;
}

/** A real nginx on a host of its own. No agent trusts the issuer of its certificate. */
export async function startNginx({ agents }: Lab, context: Lifetime, options: IngressOptions) {
  const { host, name } = options;
  const [folder, issuer] = await Promise.all([agents.directory(), makeCa()]);
  const path = (file: string | number): string => join(folder, String(file));
  const useCertificate = async (changes: MadeCertificate = {}): Promise<void> => {
    const { cert, key } = await makeCertificate({ issuer, names: [{ type: 2, value: name }], ...changes });
    writeFileSync(path('next.pem'), `${cert}\n${key}`);
    renameSync(path('next.pem'), path(`${name}.pem`));
  };
  await useCertificate();
  writeFileSync(path('nginx.conf'), configurationOf(folder, options));
  const [ip, ...inside] = host.inside;
  const nginx = spawn(ip, [...inside, 'nginx', '-p', folder, '-c', 'nginx.conf', '-e', 'error.log'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  context.onTestFinished(() => void nginx.kill('SIGKILL'));
  await once(nginx, 'spawn');
  await eventually({ what: 'nginx listens', read: () => existsSync(path('pid')), until: Boolean });
  const countLogged = ({ management }: Host, text: string): number =>
    readFileSync(path('access.log'), 'utf8')
      .split('\n')
      .filter((line) => line.startsWith(`${management} `) && line.includes(text)).length;
  const checksOf = (pod: Host, status: number): number => countLogged(pod, `"GET ${PUBLIC_PATH} HTTP/1.1" ${status}`);
  return {
    /** The certificate of its issuer, which users trust. */
    ca: issuer.cert,
    useCertificate,
    /** No request reaches the server between one status and the next. */
    respondWith: (status: (typeof STATUSES)[number] | 'the server'): void => {
      if (status !== 'the server') writeFileSync(path(status), '');
      for (const other of STATUSES) if (other !== status) rmSync(path(other), { force: true });
    },
    kill: (signal: NodeJS.Signals): void => void nginx.kill(signal),
    /** How many public checks of the pod on this host have got this status. */
    checksOf,
    /** How many public checks of the pod on this host have passed. */
    passesOf: (pod: Host): number => checksOf(pod, 200),
    /** How many tests of the URL have come from the pod on this host, with this status or with any. */
    testsOf: (pod: Host, status?: number): number => countLogged(pod, `"HEAD / HTTP/1.1" ${status ?? ''}`),
    forgetRequests: (): void => writeFileSync(path('access.log'), ''),
  };
}
