import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { Balancer } from '../../helpers/node/balancer.ts';
import { type MadeCertificate, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { DnsServer } from './dns.ts';
import { type Lab, labOf } from './lab.ts';
import type { Host } from './network.ts';
import { type SitePod, stopPods } from './site.ts';
import { BOTH_HEALTHY, untilListed } from './site-reader.ts';
import { startMember } from './two-sites.ts';

const NAME = 'primary.shop.test';
export const HTTPS_PORT = 443;
export const PUBLIC_PATH = '/healthz';
export const PUBLIC_CHECK = `--service-public-check=${PUBLIC_PATH}`;

/** A real nginx on a host of its own. No agent trusts the issuer of its certificate. */
async function startIngress({ agents }: Lab, context: TestContext, host: Host, upstream: string) {
  const [folder, issuer] = await Promise.all([agents.directory(), makeCa()]);
  const path = (name: string): string => join(folder, name);
  const useCertificate = async (changes: MadeCertificate = {}): Promise<void> => {
    const { cert, key } = await makeCertificate({ issuer, names: [{ type: 2, value: NAME }], ...changes });
    writeFileSync(path('next.pem'), `${cert}\n${key}`);
    renameSync(path('next.pem'), path(`${NAME}.pem`));
  };
  await useCertificate();
  // With a variable in its name, nginx reads the certificate for each handshake. So no fault needs a reload.
  const configuration = `daemon off; master_process off; pid pid; error_log error.log; events {}
    http {
      access_log access.log;
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`).join(' ')}
      server {
        listen ${host.management}:${HTTPS_PORT} ssl;
        ssl_certificate ${folder}/$ssl_server_name.pem;
        ssl_certificate_key ${folder}/$ssl_server_name.pem;
        if (-f ${path('404')}) { return 404; }
        if (-f ${path('503')}) { return 503; }
        location / { proxy_pass http://${upstream}; }
      }
    }`;
  writeFileSync(path('nginx.conf'), configuration);
  const [ip, ...inside] = host.inside;
  const nginx = spawn(ip, [...inside, 'nginx', '-p', folder, '-c', 'nginx.conf', '-e', 'error.log'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  context.onTestFinished(() => void nginx.kill('SIGKILL'));
  await once(nginx, 'spawn');
  await eventually({ what: 'nginx listens', read: () => existsSync(path('pid')), until: Boolean });
  return {
    useCertificate,
    respondWith: (status: 404 | 503): void => writeFileSync(path(String(status)), ''),
    kill: (signal: NodeJS.Signals): void => void nginx.kill(signal),
    /** How many public checks of the pod on this host have passed. */
    passesOf: ({ management }: Host): number =>
      readFileSync(path('access.log'), 'utf8')
        .split('\n')
        .filter((line) => line.startsWith(`${management} `) && line.includes(`"GET ${PUBLIC_PATH} HTTP/1.1" 200`))
        .length,
  };
}

/**
 * Like `twoSites`, but the primary's URL has a name, and leads through nginx to the servers of its pods. The hosts 4 and 5 are free.
 *
 * @param flags of the primary
 * @param build of the primary
 */
export async function nginxSites(context: TestContext, flags: readonly string[], build = 'today') {
  const lab = labOf(context, 7);
  const { agents, network } = lab;
  const dns = await DnsServer.listen(network.observer);
  context.onTestFinished(() => dns.close());
  dns.answer = [lab.host(6).management];
  const resolver = join(await agents.directory(), 'resolv.conf');
  writeFileSync(resolver, `nameserver ${network.observer}\n`);
  const inside = ['sh', '-ec', 'mount --bind "$0" /etc/resolv.conf; exec "$@"', resolver];

  const service = new Balancer();
  context.onTestFinished(() => service.close());
  const nginx = await startIngress(lab, context, lab.host(6), await service.listen(network.observer));
  /** Sets the endpoints of the Service behind nginx, as readiness probes would. */
  const serveFrom = (pods: readonly SitePod[]): void => {
    service.backends.clear();
    for (const { server } of pods) service.backends.add(server);
  };

  const primary = await startMember(lab, context, {
    id: 'primary',
    hosts: [lab.host(0), lab.host(1)],
    build,
    flags: [`--service-url=https://${NAME}`, ...flags],
    inside,
  });
  serveFrom(primary.pods);
  await untilListed(primary.pods, 'primary');
  const standby = await startMember(lab, context, {
    id: 'standby',
    hosts: [lab.host(2), lab.host(3)],
    build: 'today',
    flags: [`--join=${primary.address}`],
    inside,
  });
  await untilListed([...primary.pods, ...standby.pods], BOTH_HEALTHY);

  /** Replaces a pod of the primary by one of today's build, whose server is in the same state. */
  const replace = async (index: 0 | 1, ...changes: readonly string[]): Promise<void> => {
    const { site, hosts, pods, key, routeTo } = primary;
    await site.useBuild('today');
    routeTo(hosts.toSpliced(index, 1));
    serveFrom(pods.toSpliced(index, 1));
    await stopPods([pods[index]], 'SIGTERM');
    pods[index] = await site.start(hosts[index], key, [...primary.flags, ...changes], pods[index].status);
    routeTo(hosts);
    serveFrom(pods);
  };
  return { lab, primary, standby, nginx, dns, serveFrom, replace };
}

export type NginxSites = Awaited<ReturnType<typeof nginxSites>>;
