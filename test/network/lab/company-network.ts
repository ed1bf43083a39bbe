import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '../../helpers/general/eventually.ts';
import { DnsServer } from './dns.ts';
import type { Lab } from './lab.ts';
import type { Host } from './network.ts';
import { listenersOf } from './sockets.ts';

const PROXY_PORT = 3128;

/**
 * The only way out for the private hosts of a lab: tinyproxy on the router, which allows only `CONNECT` to port 443.
 * All names lead to one haproxy, which routes `ID.test` and `login.ID.test` to the hosts by SNI. The private hosts have
 * no name server.
 */
export class CompanyNetwork {
  readonly #lab: Lab;
  readonly #stops: (() => Promise<void> | void)[] = [];
  #folder = '';

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  get proxy(): string {
    return `http://${this.#lab.network.gateway}:${PROXY_PORT}`;
  }

  /** The command that runs a program on a host, with the name server that it has. */
  inside(host: Host): readonly [string, ...string[]] {
    const file = join(this.#folder, this.#lab.hosts.includes(host) ? 'resolv.conf' : 'no-resolv.conf');
    return [...host.inside, 'sh', '-c', 'mount --bind "$0" /etc/resolv.conf && exec "$@"', file];
  }

  async start(balancer: Host, backends: readonly Host[]): Promise<void> {
    const { network, agents } = this.#lab;
    this.#folder = await agents.directory();
    const dns = await DnsServer.listen(network.observer);
    this.#stops.push(() => dns.close());
    dns.answer = [balancer.address];
    await this.#write('resolv.conf', `nameserver ${network.observer}\n`);
    await this.#write('no-resolv.conf', '');
    const haproxy = await this.#write('haproxy.cfg', await routesTo(backends));
    await this.#serve(balancer, 443, ['haproxy', '-db', '-n', '400', '-f', haproxy]);
    const settings = [`Listen ${network.gateway}`, `Port ${PROXY_PORT}`, 'ConnectPort 443', 'Timeout 600'];
    const tinyproxy = await this.#write('tinyproxy.conf', `${settings.join('\n')}\n`);
    await this.#serve(network.router, PROXY_PORT, ['tinyproxy', '-d', '-c', tinyproxy]);
  }

  async stop(): Promise<void> {
    for (const stop of this.#stops.splice(0)) await stop();
  }

  async #write(name: string, content: string): Promise<string> {
    const path = join(this.#folder, name);
    await writeFile(path, content);
    return path;
  }

  async #serve(host: Host, port: number, command: readonly string[]): Promise<void> {
    const [program, ...args] = this.inside(host);
    const child = spawn(program, [...args, ...command], { stdio: ['ignore', 'ignore', 'pipe'] });
    let errors = '';
    child.stderr.on('data', (chunk: Buffer) => (errors += String(chunk)));
    const closed = once(child, 'close');
    const kill = (): void => void child.kill('SIGKILL');
    process.once('exit', kill);
    this.#stops.push(async () => {
      process.off('exit', kill);
      kill();
      await closed;
    });
    await eventually({
      what: `${command[0]} listens`,
      read: () => listenersOf(host),
      until: (addresses) => addresses.some((address) => address.endsWith(`:${port}`)),
      show: () => errors,
    });
  }
}

/** The haproxy configuration of the guide, with these hosts in place of its backends. */
async function routesTo(hosts: readonly Host[]): Promise<string> {
  const example = await readFile('examples/gateway/haproxy.cfg', 'utf8');
  const [, frontend] = /^(global\n.*?) {2}use_backend/ms.exec(example) ?? [];
  if (frontend === undefined) throw new Error('the example has no routes');
  const routes = hosts.flatMap(({ name, address, gossip }) => [
    { name: `${name}.test`, server: gossip },
    { name: `login.${name}.test`, server: `${address}:8443` },
  ]);
  return [
    frontend,
    ...routes.map(({ name }) => `  use_backend ${name} if { req.ssl_sni -i ${name} }\n`),
    ...routes.map(({ name, server }) => `backend ${name}\n  server only ${server}\n`),
  ].join('');
}
