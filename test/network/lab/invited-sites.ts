import { execFile } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { TestContext } from 'vitest';
import { commandsOf } from '../../cluster/lab/manual.ts';
import { GuideFolder, pathWithKubectl } from '../../helpers/docs/guide-folder.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';
import { ApiServer } from './api-server.ts';
import { labOf } from './lab.ts';
import { PUBLIC_PATH } from './nginx-ingress.ts';
import { SidecarWorkload } from './sidecar-workload.ts';

const PROGRAM = resolve('dist/src/cli/main.js');
const MADE_UP_NAMES = resolve('test/helpers/general/made-up-names.cjs');
const REGIONS = ['ap', 'eu', 'us'] as const;
type Region = (typeof REGIONS)[number];
/** Each site has a host for its ingress, and three for its pods. */
const HOSTS_PER_SITE = 4;

/**
 * Starts the clusters `prod-ap`, `prod-eu` and `prod-us` of the manual's `sites.yaml`, with two sidecars each. Every
 * invitation lists both other clusters. The file `targets` always lists the pods, for Prometheus.
 */
export async function invitedSites(context: TestContext) {
  const lab = labOf(context, REGIONS.length * HOSTS_PER_SITE);
  const { agents, network } = lab;
  const cwd = await agents.directory();
  const files = new GuideFolder(cwd);
  const env = { HOME: cwd, PATH: pathWithKubectl() };
  const api = await ApiServer.listen(network.observer);
  context.onTestFinished(() => api.close());
  const ingressOf = (region: Region) => lab.host(REGIONS.indexOf(region) * HOSTS_PER_SITE);
  const publicNames = REGIONS.map(
    (region) =>
      `${network.observer} muster.${region}.example.com\n${ingressOf(region).management} shop.${region}.example.com\n`,
  ).join('');
  const targets = join(cwd, 'targets.json');
  const allPods = () => Object.values(sites).flatMap(({ pods }) => pods);
  const onPodsChanged = (): void => {
    // A pod's name tells it from an earlier pod on the same host.
    const groups = allPods().map(({ name, metrics }) => ({ targets: [metrics], labels: { instance: name } }));
    writeFileSync(`${targets}.new`, JSON.stringify(groups));
    renameSync(`${targets}.new`, targets);
  };
  const create = async (region: Region): Promise<SidecarWorkload> => {
    const first = REGIONS.indexOf(region) * HOSTS_PER_SITE;
    return SidecarWorkload.create(lab, context, {
      region,
      hosts: lab.hosts.slice(first + 1, first + HOSTS_PER_SITE),
      ingressHost: ingressOf(region),
      publicNames,
      invitations: cwd,
      apiCheckUrl: `http://${api.address}/readyz`,
      onPodsChanged,
    });
  };
  const sites: Readonly<Record<Region, SidecarWorkload>> = {
    ap: await create('ap'),
    eu: await create('eu'),
    us: await create('us'),
  };

  // This balancer stands for `kubectl port-forward` to a pod of prod-eu.
  const forward = new Balancer();
  context.onTestFinished(() => forward.close());
  const forwarded = await forward.listen();
  const muster = async (command: string): Promise<string> => {
    const deployed = REGIONS.find((region) => command === `muster deploy prod-${region}`);
    if (deployed !== undefined) {
      sites[deployed].deploy(files.read(`sites/prod-${deployed}/generated/overrides.yaml`));
      return '';
    }
    const moved = command
      .replace(
        /--host muster\.(\w+)\.\S+/,
        (flag, region: Region) => `${flag} --gossip-port ${sites[region].gossipPort}`,
      )
      .replace('127.0.0.1:7980', `${forwarded} --yes`);
    const args = [`--require=${MADE_UP_NAMES}`, PROGRAM, ...moved.split(' ').slice(1)];
    return (await promisify(execFile)(process.execPath, args, { cwd, env })).stdout;
  };
  /** Runs a shell block of the manual, with kubectl pointed at one cluster, and returns its output. */
  const follow = async (site: SidecarWorkload, block: string): Promise<string> => {
    let output = '';
    for (const command of commandsOf(block))
      output += await (command.startsWith('muster ') ? muster(command) : site.kubectl(command));
    return output;
  };

  files.writeSites();
  files.edit('operate/everyday.md', 'Add a cluster');
  files.set('sites.yaml', { cluster: { servicePublicCheck: PUBLIC_PATH } });
  await muster('muster init acme');
  await muster('muster render');
  for (const region of REGIONS)
    await muster(`muster invite prod-${region} --host muster.${region}.example.com --output acme/prod-${region}.yaml`);
  for (const region of REGIONS) {
    await muster(`muster invite prod-${region} --keep-keys --output acme/prod-${region}.yaml`);
    sites[region].installInvitation(`acme/prod-${region}.yaml`);
    await muster(`muster deploy prod-${region}`);
  }
  await Promise.all(REGIONS.map(async (region) => sites[region].scaleUp()));
  const [host = '', port] = sites.eu.pod.http.split(':');
  forward.backends.add({ host, port: Number(port) });
  return { ...sites, lab, files, targets, allPods, follow };
}

export type InvitedSites = Awaited<ReturnType<typeof invitedSites>>;
