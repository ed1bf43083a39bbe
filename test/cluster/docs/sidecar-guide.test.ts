import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, beforeEach, expect } from 'vitest';
import { procedure } from '../../helpers/general/procedure.ts';
import { codeBlock, codeBlocks } from '../lab/manual.ts';
import { Node } from '../lab/node.ts';
import { Terminal } from '../lab/terminal.ts';

// docs/install/sidecar.md from an empty folder to two clusters, with the package installed outside the checkout.

const PAGE = 'install/sidecar.md';
const SITES = [
  { node: new Node('us'), heading: 'Add the agent', host: 'muster.ap.guide.example.com', address: '10.77.0.211' },
  {
    node: new Node('eu'),
    heading: 'Add a second cluster',
    host: 'muster.eu.guide.example.com',
    address: '10.77.0.212',
  },
];
const step = procedure();
const laptop = Terminal.open('sidecar-guide');
const at = (node: Node) => laptop.with({ KUBECONFIG: node.kubeconfig });
/** Other tests have the guide's names, and one of the two names of the API server that it could check. */
const adapted = (text: string) =>
  text
    .replaceAll(/(?<=muster\.\w\w\.)example/g, 'guide.example')
    .replaceAll('--namespace shop', '--namespace guide')
    .replace(/ --api-endpoint \S+/, '');
const follow = async (node: Node, block: string) =>
  at(node).run(`PATH=$PWD/installed/bin:$PATH; cd empty\n${adapted(block)}`);

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => void process.stderr.write(SITES.map(({ node }) => node.describe('guide')).join('\n')));
});
afterAll(async () => {
  for (const { node } of SITES) await at(node).run('kubectl delete namespace guide --wait=false');
});

step('sidecar guide: two clusters list each other after at most 14 commands, and no file is edited', async () => {
  const cache = `--cache ${laptop.folder}/npm`;
  await laptop.run(`
    rm node_modules/.bin/muster deploy installed/lib/node_modules/muster-mesh
    (cd ${resolve('.')} && npm pack --silent --ignore-scripts ${cache} --pack-destination ${laptop.folder})
    npm install --global --offline ${cache} ./muster-mesh-*.tgz
    mkdir empty
    sed 's|busybox:.*|registry.example.com/busybox:1|' ${resolve('deploy/sidecar/sample-server.yaml')} > empty/server.yaml`);
  const typed: string[] = [];
  const type = async (node: Node, block: string) => {
    typed.push(...block.trim().split(/(?<!\\|&&)\n/));
    return follow(node, block);
  };
  await type(new Node('us'), codeBlock(PAGE, 'Prepare the image, the mesh and a server', 'sh', 'muster init'));
  for (const { node, heading, host, address } of SITES) {
    node.addAddress(host, address);
    await at(node).run('kubectl create namespace guide');
    for (const block of codeBlocks(PAGE, heading, 'sh')) {
      await type(node, block);
      if (block.includes('kubectl apply')) node.assignLoadBalancer('guide', 'muster-agent', address);
    }
  }
  expect(typed.length).toBeLessThanOrEqual(14);
  expect(readdirSync(`${laptop.folder}/empty/apps/web`)).toEqual(['muster', 'prod-ap', 'prod-eu']);
  const read = 'kubectl exec deployment/web -n guide -c web -- wget -qO- http://127.0.0.1:7980/api/v1alpha1/services';
  for (const { node } of SITES) await at(node).until(read, /(?=[^]*shop\.ap\.example)(?=[^]*shop\.eu\.example)/);
});

step('sidecar guide: the commands that upgrade and remove the agent work in the same folder', async () => {
  const node = new Node('us');
  await follow(node, "sed -i 's|/muster:.*|/muster:outdated|' apps/web/muster/kustomization.yaml");
  await follow(node, codeBlock('operate/upgrade.md', 'Upgrade a sidecar', 'sh'));
  const image = 'kubectl get deployment/web --namespace shop --output jsonpath={..initContainers[0].image}';
  expect(await follow(node, image)).toMatch(/muster:\d/);

  await follow(node, 'kubectl apply --namespace shop --filename server.yaml');
  await follow(node, codeBlock('operate/everyday.md', 'Remove the agent', 'sh'));
  const kinds = 'deployments,services,secrets,serviceaccounts,configmaps,roles,rolebindings';
  expect(await follow(node, `kubectl get ${kinds} --namespace shop --output name`)).not.toMatch(/muster/);
});
