import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { reservePorts } from '../general/ports.ts';
import { startListener } from '../http/web-proxies.ts';
import { listen } from '../node/api-monitor.ts';
import { type Issued, makeCa, makeCertificate } from '../platform/certificates.ts';

/** What nginx can do in place of passing a request on. */
const FAULTS = { badGateway: 'return 502', firewall: 'return 403', loop: 'return 301 $request_uri' };
export const LOOPBACK = [{ type: 7, ip: '127.0.0.1' }] as const;

const root = await makeCa();
const intermediate = await makeCertificate({ issuer: root, isCa: true, names: [] });
export const ROOT_CA = root.cert;
/** The certificate of each ingress, without the intermediate one. */
export const LEAF = await makeCertificate({ issuer: intermediate, names: LOOPBACK });
const WHOLE_CHAIN = { ...LEAF, cert: `${LEAF.cert}\n${intermediate.cert}` };

/**
 * Starts a server behind a real nginx, whose faults and certificate change without a reload.
 *
 * @param rules further directives of its only location, which may use the cache `pages` and the limit `second`
 */
export async function startIngress(folder: string, rules = '') {
  /** `tests` counts the requests of agents that have got through nginx. */
  const origin = { status: 200, healthStatus: 200, tests: 0 };
  const server = await listen(
    createServer(({ url }, response) => {
      origin.tests += Number(url !== '/health');
      response.writeHead(url === '/health' ? origin.healthStatus : origin.status).end();
    }),
  );
  const [port = 0] = await reservePorts(1);
  const path = (name: string): string => join(folder, name);
  /** Without a certificate, nginx ends each handshake with the alert `internal_error`. */
  const useCertificate = (issued: Issued | undefined): void => {
    writeFileSync(path('next.pem'), issued === undefined ? '' : `${issued.cert}\n${issued.key}`);
    renameSync(path('next.pem'), path(`${port}.pem`));
  };
  useCertificate(WHOLE_CHAIN);
  const faults = Object.entries(FAULTS).map(([name, action]) => `if (-f ${path(name)}) { ${action}; }`);
  // With a variable in its name, nginx reads the certificate for each handshake.
  writeFileSync(
    path('nginx.conf'),
    `daemon off; master_process off; pid pid; events {}
    http {
      access_log off;
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`).join(' ')}
      proxy_cache_path cache keys_zone=pages:1m;
      limit_req_zone $binary_remote_addr zone=second:1m rate=1r/s;
      server {
        listen 127.0.0.1:${port} ssl;
        ssl_certificate ${folder}/$server_port.pem;
        ssl_certificate_key ${folder}/$server_port.pem;
        ${faults.join('\n')}
        location / { proxy_pass ${server.url}; ${rules} }
      }
    }`,
  );
  await startListener(port, 'nginx', '-p', folder, '-c', 'nginx.conf', '-e', 'stderr');
  const url = `https://127.0.0.1:${port}`;
  return {
    url,
    origin,
    /** The flags with which an agent publishes and checks the server. */
    flags: ['--service-url', url, '--service-check-url', `${server.url}/health`],
    useCertificate,
    fail: (fault: keyof typeof FAULTS | undefined): void => {
      if (fault !== undefined) writeFileSync(path(fault), '');
      for (const other of Object.keys(FAULTS)) if (other !== fault) rmSync(path(other), { force: true });
    },
  };
}
