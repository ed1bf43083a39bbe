import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { procedure } from '../../helpers/general/procedure.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { type Fleet, testLabels, testRetirement, testTeam, testUpgrades } from '../lab/administration.ts';
import { testChartGuide } from '../lab/chart-guide.ts';
import { Installation } from '../lab/installation.ts';
import { codeBlock, codeBlocks, commandsOf } from '../lab/manual.ts';
import { Node } from '../lab/node.ts';
import { editSettings } from '../lab/settings.ts';
import { testStreams, WEB_POD } from '../lab/streams.ts';
import { Terminal } from '../lab/terminal.ts';

// The steps follow docs/sign-in/quick-start.md, and then the guides that continue it.
// A cluster can have only one auth server, so they have nodes of their own.
const step = procedure();

const PAGE = 'sign-in/quick-start.md';
const LOAD_BALANCER = '10.77.0.131';
const KUBECTL = 'kubectl --context store-17 --namespace shop';

const [hq, store17, store18] = [new Node('head'), new Node('s17'), new Node('s18')];
const nodes = [hq, store17, store18];
/** The administrator's contexts. The fourth cluster takes the place of the third. */
const CONTEXTS = { 'hq-admin': hq, 'store-17-admin': store17, 'store-18-admin': store18, 'store-19-admin': store18 };
const laptop = Terminal.open('quick-start');
const adminOf = (node: Node) => laptop.at(node).with({ KUBECONFIG: node.kubeconfig });
/** In the clusters that remain after store-17 is retired. */
const everywhere = async (script: string) => Promise.all([hq, store18].map(async (node) => adminOf(node).run(script)));
const fleet: Fleet = { alice: laptop, bob: Terminal.open('bob'), store: store17, inStore: adminOf(store17), type };
const prodEu = new Installation(laptop);

beforeAll(async () => {
  await Promise.all(nodes.map(async (node) => node.start()));
  for (const node of [store17, store18]) node.dropInbound();
  const contexts = Object.entries(CONTEXTS).map(
    ([name, node]) => `kubectl config set-context ${name} --cluster ${node.name} --user ${node.name}`,
  );
  await laptop.run(`
    mkdir .kube
    KUBECONFIG=${nodes.map(({ kubeconfig }) => kubeconfig).join(':')} kubectl config view --flatten > .kube/config
    ${contexts.join('\n')}`);
  for (const node of [store17, store18]) await adminOf(node).run('kubectl create namespace shop');
  await adminOf(store17).until(`kubectl run --namespace shop ${WEB_POD}`);
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    for (const node of nodes) process.stderr.write(`${node.describe('muster')}\n`);
    process.stderr.write(`${prodEu.node.describe(prodEu.namespace)}\n`);
  });
});
afterAll(async () => void (await Promise.all(nodes.map(async (node) => node.stop()))));

function commandsBelow(heading: string, page = PAGE): readonly string[] {
  return codeBlocks(page, heading, 'sh').flatMap(commandsOf);
}

/**
 * Runs a command of the page. One with an administrator's context runs behind the firewall of that cluster, as through
 * a VPN.
 */
async function type(command: string): Promise<string> {
  const [, node] = Object.entries(CONTEXTS).find(([context]) => command.includes(`context ${context} `)) ?? [];
  return (node === undefined ? laptop : laptop.at(node)).run(command);
}

/** @returns the output of all commands below a heading */
async function follow(heading: string): Promise<string> {
  let output = '';
  for (const command of commandsBelow(heading)) {
    const printed = await type(command);
    // The steps that are no commands.
    if (command.startsWith('mkdir ')) editSettings(laptop, PAGE, heading);
    if (command.includes('get service') && printed.includes(LOAD_BALANCER)) {
      hq.addAddress('muster.hq.example.com', LOAD_BALANCER);
    }
    output += printed;
  }
  return output;
}

/** Does the work of the cloud provider of hq. */
async function provideLoadBalancer(): Promise<void> {
  await adminOf(hq).until('kubectl get service muster-gossip --namespace muster');
  hq.assignLoadBalancer('muster', 'muster-gossip', LOAD_BALANCER);
}

test.each([
  ['Set up three clusters', 12],
  ['Open the page', 1],
  ['Add a cluster', 2],
])('quick start: "%s" has %i commands, and none hides another', (heading, count) => {
  const commands = commandsBelow(heading);
  expect(commands).toHaveLength(count);
  expect(commands.filter((command) => !/^(?:muster|mkdir|helm|kubectl) [^;&|`$<>]+$/.test(command))).toEqual([]);
  expect(commands.filter((command) => command.includes('--set'))).toEqual([]);
});

step('quick start: one login reaches three clusters, two of them outbound', async () => {
  const [output] = await Promise.all([follow('Set up three clusters'), provideLoadBalancer()]);
  expect(output).toContain('In force in 3 of 3 clusters.');
  expect(output).toMatch(/^shop +web +1\/1 +Running/m);
  for (const [context, { name }] of Object.entries({ hq, 'store-17': store17, 'store-18': store18 })) {
    expect(await laptop.run(`kubectl --context ${context} get nodes --output name`)).toBe(`node/${name}\n`);
    await expect(laptop.run(`kubectl --context ${context} get secrets --all-namespaces`)).rejects.toThrow(/forbidden/);
  }
});

step('quick start: one more command shows the page, with the role in both outbound clusters', async () => {
  const ui = laptop.start(commandsBelow('Open the page').join());
  const [address = ''] = /http:\S+/.exec(await ui.prints(/http:\S+\n/)) ?? [];
  const browser = await TestBrowser.start();
  onTestFinished(async () => browser.close());
  const shown = await browser.open(address);
  for (const id of ['hq', 'store-17', 'store-18']) {
    expect(await shown.page.locator(`tr[data-member="${id}"] muster-role bdi`).innerText()).toMatch(/view$/);
  }
  await shown.keep('quick-start');
  await shown.page.locator('tr[data-member="store-17"]').getByRole('link', { name: 'store-17' }).click();
  await shown.page.getByText('You are alice with the role').waitFor();
  await shown.keep('quick-start-store');
  expect(shown.complaints).toEqual([]);
});

step(
  'an outbound cluster has no load balancer, and neither the laptop nor the relay can connect to its node',
  async () => {
    const services = 'kubectl get services --namespace muster --output jsonpath={..spec.type}';
    expect(await adminOf(store17).run(services)).toBe('ClusterIP');
    const connect = `timeout 1 bash -c ': </dev/tcp/${store17.address}/6443'`;
    await adminOf(store17).run(connect);
    for (const outside of [laptop, adminOf(hq)]) {
      const before = store17.droppedPackets;
      await expect(outside.run(connect)).rejects.toMatchObject({ code: 124 });
      expect(store17.droppedPackets).toBeGreaterThan(before);
    }
  },
);

step('muster doctor and helm test pass in an outbound cluster', async () => {
  const check = codeBlock('install/chart.md', 'See all clusters', 'sh', 'doctor');
  expect(await follow('If Helm times out')).toMatch(/^muster-\S+ +2\/2 +Running[^]*^ok /m);
  expect(await adminOf(store17).run(check)).toMatch(/^hq [^]*^store-18 [^]*Phase: +Succeeded/m);
});

step('quick start: hq has no API endpoint, is checked at its inner address, and passes muster doctor', async () => {
  const muster = 'kubectl exec --namespace muster deployment/muster -- muster';
  const listed = await adminOf(hq).until(`${muster} members hq --output json`, /"kubernetesVersion": "v1\./);
  expect(JSON.parse(listed)).toMatchObject([{ state: { apiEndpoint: '' }, apiServer: { status: 'READY' } }]);
  expect(await adminOf(hq).run(`${muster} doctor`)).toMatch(/^ok +API server +is ready inside the cluster$/m);
});

step('quick start: a grant in a namespace of the values holds in the cluster that the policy names', async () => {
  await expect(laptop.run(`${KUBECTL} exec web -- hostname`)).rejects.toThrow(/forbidden/);
  const grant = codeBlock(PAGE, 'Give more rights', 'yaml', 'role: edit');
  editSettings(laptop, PAGE, 'Give more rights');
  appendFileSync(join(laptop.folder, 'acme/policy.yaml'), grant);
  await follow('Give more rights');
  expect(await laptop.run(`${KUBECTL} exec web -- hostname`)).toBe('web\n');
});

step('through a relay, kubectl get --watch shows a change', async () => {
  const watch = laptop.start(`${KUBECTL} get pods --watch --show-labels`);
  await watch.prints(/^web /m);
  await laptop.run(`${KUBECTL} label pod web watched=yes`);
  expect(await watch.prints(/watched=yes/)).toMatch(/^web .*run=web\nweb .*watched=yes/m);
});

step('through a relay, kubectl logs --follow shows new lines', async () => {
  const logs = laptop.start(`${KUBECTL} logs web --follow`);
  await logs.prints(/first\n/);
  await laptop.run(`${KUBECTL} exec web -- sh -c 'echo second >> /tmp/log'`);
  expect(await logs.prints(/second\n/)).toBe('first\nsecond\n');
});

testStreams(step, laptop, KUBECTL);

step('kubectl exec ends after its SignIn is deleted, and a new login works', async () => {
  const exec = laptop.start(`${KUBECTL} exec web -- sh -c 'echo begun; sleep 3600'`);
  await exec.prints(/begun/);
  await adminOf(store17).run('kubectl delete signins --all --namespace muster');
  await exec.ended;
  await expect(laptop.run(`${KUBECTL} get pods`)).rejects.toThrow(/has ended/);
  await laptop.run('muster login');
  expect(await laptop.run(`${KUBECTL} exec web -- hostname`)).toBe('web\n');
});

testLabels(step, fleet);

step('quick start: a block ends a tunnelled exec', async () => {
  const exec = laptop.start(`${KUBECTL} exec web -- sh -c 'echo begun; sleep 3600'`);
  await exec.prints(/begun/);
  expect(await follow('Block a user')).toContain('In force in 3 of 3 clusters.');
  await exec.ended;
  await laptop.run('muster unblock alice --yes');
  await laptop.until('muster login', /^store-17 +alice +edit /m);
});

step('the auth servers have logged nothing but JSON, such as a warning of Node.js', async () => {
  for (const node of [hq, store17]) {
    const log = await adminOf(node).run('kubectl logs deployment/muster --namespace muster --container auth-server');
    expect(log).toContain('TUNNEL_ENDED');
    expect(log.match(/^[^{\n].*/gm)).toBeNull();
  }
});

testTeam(step, fleet);
testUpgrades(step, fleet);

step(
  'Headlamp: after the commands of its guide, alice gets the frontend and the pods of an outbound cluster',
  async () => {
    const guide = 'sign-in/browser.md';
    await adminOf(hq).run('kubectl label namespace muster pod-security.kubernetes.io/enforce=restricted');
    for (const command of commandsBelow('Choose how people log in', guide)) await type(command);
    editSettings(laptop, guide, 'Turn it on with the chart');
    const [notes] = await Promise.all(commandsBelow('Turn it on with the chart', guide).map(type));
    const origin = 'https://muster.hq.example.com:8443';
    expect(notes).toContain(`Headlamp is at ${origin}/headlamp/\n`);

    const curl = 'curl --silent --show-error --fail-with-body --cacert acme/ca.crt --cookie jar --cookie-jar jar';
    await laptop.until(`${curl} --header 'Origin: ${origin}' --data-urlencode token@acme/alice.token ${origin}/login`);
    const page = await laptop.run(`${curl} --header 'Accept: text/html' ${origin}/headlamp/c/store-17/pods`);
    const [, script] = /src="(\/headlamp\/assets\/index-[^"]+)"/.exec(page) ?? [];
    await laptop.run(`${curl} ${origin}${script} | grep headlampBaseUrl >/dev/null`);
    const fetch = `${curl} --header 'Sec-Fetch-Site: same-origin' --header 'Sec-Fetch-Mode: cors'`;
    const pods = await laptop.until(`${fetch} ${origin}/headlamp/clusters/store-17/api/v1/namespaces/shop/pods`);
    expect(JSON.parse(pods)).toMatchObject({ items: [{ metadata: { name: 'web' } }] });
  },
);

testRetirement(step, fleet);

step('a block and the policy survive the deletion of all pods', async () => {
  await laptop.until('muster block alice --yes');
  // No new pod starts before all old ones have ended, so none can learn from one.
  await everywhere(`
    kubectl scale deployment muster --namespace muster --replicas 0
    kubectl delete pods --namespace muster --all`);
  await everywhere(`
    kubectl scale deployment muster --namespace muster --replicas 1
    kubectl rollout status deployment/muster --namespace muster`);

  await laptop.until('muster policy status');
  expect(await laptop.run('muster policy status --show blocks')).toContain('alice');
  await expect(laptop.run('muster login')).rejects.toThrow(/blocked/);
  await laptop.run('muster unblock alice --yes');
  await laptop.until('muster login', /^hq +alice [^]*^store-18 +alice /m);
});

step('quick start: a fourth cluster gets the policy from the others', async () => {
  await adminOf(store18).run('helm uninstall muster --namespace muster --wait');
  await expect(adminOf(store18).run('kubectl get crd directivesets.muster.internal')).rejects.toThrow(/not found/);
  await follow('Add a cluster');
  // While hq still suspects store-18, its list is not whole, and a new pod holds back its record for a few cycles.
  await laptop.until('muster members --auth-server READY --output name', /^store-19$/m);
  expect(await laptop.run('muster login')).toMatch(/^store-19 +alice +muster-view /m);
  expect(await laptop.run('kubectl --context store-19 get nodes --output name')).toBe('node/s18\n');
});

testChartGuide(step, prodEu, laptop);
