import { execFile, execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const LAB = process.env['LAB'] ?? '';
if (LAB === '') throw new Error('run these tests with "npm run test:cluster"');

export const LAPTOP_ADDRESS = '10.77.0.254';

/** The checkout of a release, with its build. */
export const releaseFolder = (commit: string): string => join(LAB, 'images/releases', commit);

/** Adds a name to the DNS of the laptop and of all pods. All test files share it, so each needs names of its own. */
export function addToDns(name: string, address: string): void {
  const file = join(LAB, 'hosts');
  const known = readFileSync(file, 'utf8').split('\n');
  const other = known.find((line) => line.endsWith(` ${name}`) && line !== `${address} ${name}`);
  if (other !== undefined) throw new Error(`another test has this name already: ${other}`);
  appendFileSync(file, `${address} ${name}\n`);
}

/** Points a name at another address of the same length. Writing in place keeps the lines that other tests append. */
export function changeDns(name: string, address: string): void {
  const file = join(LAB, 'hosts');
  const before = readFileSync(file, 'utf8');
  const after = before.replaceAll(/^.+$/gm, (line) => (line.endsWith(` ${name}`) ? `${address} ${name}` : line));
  if (after.length !== before.length) throw new Error(`${address} is not as long as the address of ${name}`);
  writeFileSync(file, after, { flag: 'r+' });
}

/** A one-node cluster. global-setup.ts starts `eu` and `us`. */
export class Node {
  readonly name: string;
  /** That of its administrator. */
  readonly kubeconfig: string;

  constructor(name: string) {
    this.name = name;
    this.kubeconfig = join(LAB, 'nodes', name, 'kubeconfig');
  }

  /** @param flags for its API server */
  async start(...flags: readonly string[]): Promise<void> {
    await promisify(execFile)('test/cluster/lab/node.sh', ['up', this.name, ...flags]);
  }

  async stop(): Promise<void> {
    await promisify(execFile)('test/cluster/lab/node.sh', ['down', this.name]);
  }

  /** Gives the node the image of a release, whose tag is the commit. @returns the path of its chart */
  async importRelease(commit: string): Promise<string> {
    const release = releaseFolder(commit);
    await promisify(execFile)('test/cluster/lab/node.sh', ['import', this.name, `${release}.tar`]);
    return join(release, 'deploy/helm/muster');
  }

  async tagImage(image: string, name: string): Promise<void> {
    await promisify(execFile)('test/cluster/lab/node.sh', ['tag', this.name, image, name]);
  }

  get address(): string {
    return readFileSync(join(LAB, 'nodes', this.name, 'address'), 'utf8').trim();
  }

  /** Gives the node a further address with a name. Each is for one use, so that a firewall can tell them apart. */
  addAddress(name: string, address: string): void {
    execFileSync('ip', ['-n', this.name, 'address', 'add', `${address}/24`, 'dev', 'eth0']);
    addToDns(name, address);
  }

  /** Does the work of a cloud provider: kube-proxy then passes on what arrives at this address of the node. */
  assignLoadBalancer(namespace: string, service: string, address: string): void {
    const status = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip: address }] } } });
    this.#kubectl('patch', 'service', service, '--namespace', namespace, '--subresource=status', '--patch', status);
  }

  /** Drops every packet from outside that belongs to no connection of the node or its pods, as NAT would. */
  dropInbound(): void {
    // After connection tracking, and before kube-proxy translates the addresses of Services.
    this.#inside(
      'nft',
      `add table ip firewall; add chain ip firewall in { type filter hook prerouting priority -150; }
      add rule ip firewall in iifname eth0 ct direction reply accept
      add rule ip firewall in iifname eth0 counter drop`,
    );
  }

  /** How many packets {@link dropInbound} has dropped. */
  get droppedPackets(): number {
    return Number(/packets (\d+)/.exec(this.#inside('nft', 'list table ip firewall'))?.[1]);
  }

  /** Its pods, events and the logs of Muster, for a failed test. */
  describe(namespace: string): string {
    const pods = this.#kubectl('get', 'pods', '--namespace', namespace, '--output=name').split('\n').filter(Boolean);
    const logs = pods.map((pod) => {
      try {
        return this.#kubectl('logs', pod, '--namespace', namespace, '--all-containers', '--prefix', '--tail=30');
      } catch (error) {
        return String(error);
      }
    });
    const warnings = this.#kubectl('events', '--namespace', namespace, '--types=Warning');
    return [`node ${this.name}:`, this.#kubectl('get', 'pods', '--namespace', namespace), warnings, ...logs].join('\n');
  }

  #kubectl(...args: readonly string[]): string {
    const flags = ['--kubeconfig', this.kubeconfig, '--cache-dir', join(LAB, 'nodes', this.name, 'cache')];
    return this.#inside('kubectl', ...flags, ...args);
  }

  #inside(...command: readonly string[]): string {
    return execFileSync('ip', ['netns', 'exec', this.name, ...command], { encoding: 'utf8', stdio: 'pipe' });
  }
}
