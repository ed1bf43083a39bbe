import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AgentProcess, allHealthy, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import { Agents } from '../../helpers/node/agents.ts';
import { writeCertificate } from '../../helpers/platform/certificates.ts';
import { MetricsText } from '../../helpers/platform/metrics-text.ts';
import { ApiServer } from '../lab/api-server.ts';
import { GATEWAY, type GatewayNetwork, OUTSIDE, podAddress, startGatewayNetwork } from '../lab/gateway-network.ts';
import { GuideCheckout } from '../lab/guide-checkout.ts';
import { GuidePage } from '../lab/guide-page.ts';

// The steps follow docs/install/networking.md, with the real Traefik and API server. Each cluster is a namespace, the
// pods are processes, and the test writes their EndpointSlices.

const PAGE = 'install/networking.md';
const HEADING = 'Use your existing gateway';
const NAMESPACES = { 'prod-ap': 'shop', 'prod-eu': 'shop-eu', 'relay-ap': 'muster', 'store-17': 'store' };
const NAMES = ['muster.ap', 'muster.eu', 'relay.ap', 'clusters'].map((name) => `${name}.example.com`);
const TOKEN = '0123456789abcdef'.repeat(4);
type Member = keyof typeof NAMESPACES;

interface Service {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly type: string;
    readonly ports?: readonly { readonly name: string; readonly targetPort: number | string }[];
  };
}

const guide = new GuidePage(PAGE);
const step = procedure();
const networkFolder = mkdtempDisposableSync(join(tmpdir(), 'muster-gateway-'));
const agents = new Agents();
const programs: ChildProcess[] = [];
/** All pods so far. The index gives the address. */
const pods: { readonly id: Member; agent?: AgentProcess }[] = [];
let network: GatewayNetwork;
let server: ApiServer;
let checkout: GuideCheckout;
let traefikLog = (): string => '';

const run = async (script: string) => checkout.run(script);
const example = (name: string) => readFileSync(`examples/gateway/${name}.yaml`, 'utf8');
const curl = async (args: string) =>
  run(`${network.inside.join(' ')} curl --silent --noproxy '*' --max-time 30 ${args}`);
const running = (...ids: readonly Member[]) =>
  pods.flatMap(({ id, agent }) => (ids.includes(id) && agent?.isRunning === true ? [agent] : []));

/** The commands that follow a change of sites.yaml. */
function deployment(id: Member): string {
  const commands = codeBlock('operate/everyday.md', 'Change labels and other settings', 'sh', 'muster deploy');
  return `NS=${NAMESPACES[id]}\n${commands.replace('prod-ap', id)}`;
}

async function apply(manifests: string): Promise<void> {
  checkout.write('applied.yaml', manifests);
  await run('kubectl apply --filename applied.yaml');
}

/** @returns a function that gives the output so far */
function startInside(...command: readonly string[]): () => string {
  const env = { PATH: process.env['PATH'], KUBECONFIG: join(checkout.folder, 'kubeconfig') };
  const child = spawn('setpriv', ['--pdeathsig=KILL', ...network.inside, ...command], { env });
  programs.push(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes: Buffer) => (output += bytes.toString()));
  return () => output;
}

async function servicesAt(path: string): Promise<readonly Service[]> {
  return (JSON.parse(await server.get(`/api/v1/${path}`)) as { items: Service[] }).items;
}

/**
 * The Services have `publishNotReadyAddresses`, so a pod is an endpoint from before its agent starts until after it has
 * ended. The conditions are those of a pod whose server is unready.
 */
async function publishEndpoints(member: Member): Promise<void> {
  const namespace = NAMESPACES[member];
  const conditions = { ready: true, serving: false };
  const endpoints = pods.flatMap(({ id, agent }, at) =>
    id === member && agent?.isRunning !== false ? { addresses: [podAddress(at + 1)], conditions } : [],
  );
  const items = (await servicesAt(`namespaces/${namespace}/services`)).map(({ metadata: { name }, spec }) => ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name, namespace, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    endpoints,
    // The chart refers to its ports by name.
    ports: spec.ports
      ?.map((each) => ({ name: each.name, port: each.targetPort === 'gossip' ? 7946 : each.targetPort }))
      .filter(({ port }) => typeof port === 'number'),
  }));
  if (items.length > 0) await apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

function optionsOf(id: string) {
  const env = {
    HOME: checkout.folder,
    MUSTER_CONFIG: join(checkout.folder, `acme/${id}.yaml`),
    MUSTER_HAS_AUTH_SERVER: 'false',
  };
  return { inside: network.inside, env: { ...env, MUSTER_REPLICATED: String(id !== 'relay-ap') } };
}

async function startPod(id: Member): Promise<AgentProcess> {
  const pod: (typeof pods)[number] = { id };
  const address = podAddress(pods.push(pod));
  await publishEndpoints(id);
  const readers = ['--http-readers-bind', `${address}:7981`, '--http-readers-dir', join(checkout.folder, 'readers')];
  // A busy machine must not cause a suspicion. A connection that the gateway closes still fails at once.
  const flags = ['--gossip-bind', `${address}:7946`, '--rpc-timeout', '5s', ...readers];
  pod.agent = agents.add(new AgentProcess(id, flags, optionsOf(id)));
  return pod.agent.ready();
}

async function doctor(id: Member): Promise<string> {
  return (await runMuster(['doctor', '--http', `http://${running(id)[0]?.http}`], optionsOf(id))).stdout;
}

async function untilDoctor(id: Member, what: string, until: (output: string) => boolean): Promise<void> {
  await eventually({ what, deadlineMs: START_MS, read: async () => doctor(id), until });
}

async function untilFormed(...ids: readonly Member[]): Promise<void> {
  for (const { id, http } of running(...ids)) {
    const read = async () => JSON.parse(await curl(`http://${http}${MEMBERLIST}`)) as MemberJson[];
    await eventually({ what: `${id} lists all members`, deadlineMs: START_MS, read, until: allHealthy(...ids) });
  }
}

async function untilMoreHandshakes({ id, http }: AgentProcess): Promise<void> {
  const read = async () =>
    new MetricsText(await curl(`http://${http}/metrics`)).value('muster_handshake_duration_seconds_count');
  const before = await read();
  await eventually({ what: `${id} goes on gossiping`, read, until: (now) => now >= before + 5 });
}

async function untilStatus(status: string): Promise<void> {
  const flags = `--insecure --output /dev/null --write-out '%{http_code}' --header 'Authorization: Bearer ${TOKEN}'`;
  const read = async () => curl(`${flags} https://clusters.example.com${MEMBERLIST}`);
  await eventually({ what: `the list has the status ${status}`, read, until: (now) => now === status });
}

beforeAll(async () => {
  network = await startGatewayNetwork(networkFolder.path, NAMES);
  server = await ApiServer.start(OUTSIDE);
  checkout = new GuideCheckout(server);
});

afterEach(({ task }) => {
  if (task.result?.state === 'fail') process.stderr.write(`${traefikLog().slice(-3_000)}\n${agents.describe()}\n`);
});

afterAll(async () => {
  for (const program of programs) program.kill('SIGKILL');
  await agents.dispose();
  await server.stop();
  network.stop();
  checkout[Symbol.dispose]();
  networkFolder.remove();
});

step('gateway: Traefik accepts the listeners', async () => {
  await writeCertificate(checkout.folder, 'gateway');
  await run(`
    ln -s "$KUBECONFIG" kubeconfig
    mkdir readers && echo ${TOKEN} >readers/token
    kubectl apply --server-side --filename "$(${resolve('scripts/install/gateway-api.sh')})"
    kubectl create namespace gateway
    kubectl create secret tls wildcard-tls --namespace gateway --cert tls.crt --key tls.key
    kubectl wait crd --all --for condition=Established`);
  await apply(`
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: traefik }
spec: { controllerName: traefik.io/gateway-controller }
---
${example('gateway')}
${example('port-443').replace('name: shop', '$&-eu').replaceAll(/^/gm, '    ')}`);
  traefikLog = startInside(
    `${(await run(`${resolve('scripts/install/server.sh')} traefik`)).trim()}/traefik`,
    '--global.checkNewVersion=false',
    '--global.sendAnonymousUsage=false',
    '--providers.kubernetesGateway',
    '--providers.kubernetesIngress',
    `--entryPoints.https.address=${GATEWAY}:443`,
    `--entryPoints.gossip.address=${GATEWAY}:7946`,
  );
  await run('kubectl wait gateway/main --namespace gateway --for condition=Programmed --timeout 2m');
});

step('gateway: the key also removes a load balancer that exists', async () => {
  checkout.writeSites();
  for (const id of ['prod-ap', 'prod-eu'] as const) {
    await checkout.prepare(id, NAMESPACES[id]);
    await run(`kubectl apply --namespace ${NAMESPACES[id]} --kustomize base/web`);
  }
  await run('muster init acme');
  const deploy = `{ ${deployment('prod-ap')} } >&2
    kubectl get service muster-agent --namespace shop --output 'jsonpath={.spec.type} {.spec.publishNotReadyAddresses}'`;
  expect(await run(deploy)).toBe('LoadBalancer true');
  checkout.edit(PAGE, HEADING);
  expect(await run(deploy)).toBe('ClusterIP true');
});

step('gateway: doctor names the missing route in the cluster at fault, until the route exists', async () => {
  await run('kubectl delete tlsroute muster-agent --namespace shop');
  await startPod('prod-ap');
  await untilDoctor('prod-ap', 'the warning begins', (output) =>
    /^warning +own address +muster\.ap\.example\.com:7946 .*no route for this name/m.test(output),
  );
  await run(deployment('prod-ap'));
  await untilDoctor(
    'prod-ap',
    'the warning ends',
    (output) => /^ok +agent/m.test(output) && !output.includes('own address'),
  );
});

step('gateway: a route on port 443 and one on port 7946 form a mesh', async () => {
  const heading = 'Share port 443 with HTTPS';
  checkout.edit(PAGE, HEADING, (block) => block.replace('prod-ap', 'prod-eu'));
  const host = guide.inline(heading, 'host: ').replace('host: ', '');
  checkout.set('sites.yaml', { sites: { 'prod-eu': { namespace: NAMESPACES['prod-eu'], host } } });
  await run(`${guide.block(heading)}\n${deployment('prod-eu')}`);
  for (const id of ['prod-eu', 'prod-ap', 'prod-eu'] as const) await startPod(id);
  await untilFormed('prod-ap', 'prod-eu');
  await untilDoctor('prod-ap', 'both routes work', (output) =>
    /^ok +peer .*muster\.eu\.example\.com:443/m.test(output),
  );
});

step('gateway: a rollout causes no suspicion', async () => {
  for (const [rolled, other] of [
    ['prod-ap', 'prod-eu'],
    ['prod-eu', 'prod-ap'],
  ] as const) {
    const states = () => running(other).map((agent) => agent.statesOf(rolled));
    await untilFormed(rolled, other);
    const before = states();
    for (const previous of running(rolled)) {
      await startPod(rolled);
      previous.kill('SIGTERM');
      await previous.exited;
      await publishEndpoints(rolled);
    }
    await Promise.all(running(other).map(untilMoreHandshakes));
    expect(before.map((each) => each.at(-1))).toEqual(['HEALTHY', 'HEALTHY']);
    expect(states()).toEqual(before);
  }
});

step(
  'gateway: a sidecar behind NAT joins through a relay from the chart, and nothing has a load balancer',
  async () => {
    await run(`
    ${guide.block('Run a relay behind your gateway')}
    helm install muster deploy/helm/muster --namespace muster --create-namespace --values acme/relay-ap.yaml ${guide.inline(HEADING, '--set')}
    muster invite store-17 --outbound --output acme/store-17.yaml`);
    await apply(example('chart'));
    await startPod('relay-ap');
    const { http } = await startPod('store-17');
    await eventually({
      what: 'store-17 has its relay',
      deadlineMs: START_MS,
      read: async () => JSON.parse(await curl(`http://${http}${MEMBERLIST}`)) as MemberJson[],
      until: (members) => members.some(({ isLocal, state }) => isLocal && state.relays?.[0] === 'relay-ap'),
    });
    await untilFormed('prod-ap', 'prod-eu', 'relay-ap', 'store-17');
    expect((await servicesAt('services')).filter(({ spec }) => spec.type !== 'ClusterIP')).toEqual([]);
  },
);

step('gateway: the HTTPRoute serves the page and a watch, on the same port as gossip', async () => {
  await apply(example('page'));
  const url = 'https://clusters.example.com';
  const token = `Authorization: Bearer ${TOKEN}`;
  await eventually({
    what: 'the page lists the members',
    read: async () => curl(`--insecure --location --header '${token}' --header 'Accept: text/html' ${url}`),
    until: (page) => page.includes('<html') && page.includes('store-17'),
  });
  const read = startInside(
    'curl',
    '--silent',
    '--insecure',
    '--no-buffer',
    '--header',
    token,
    `${url}${MEMBERLIST}?watch=true`,
  );
  await eventually({ what: 'the watch has the list', read, until: (events) => events.includes('store-17') });
  const { length } = read();
  running('relay-ap')[0]?.kill('SIGTERM');
  await eventually({ what: 'the watch has the change', read, until: (events) => events.includes('"DEAD"', length) });
  expect(await doctor('prod-ap')).toMatch(/^ok +peer .*muster\.eu\.example\.com:443/m);
});

step("gateway: Traefik's Ingress serves the list while the server is unready, thanks to the annotation", async () => {
  const pod = podAddress(pods.findLastIndex(({ id }) => id === 'prod-ap') + 1);
  const inside = network.inside.join(' ');
  // The address and the rule stand for kube-proxy, which goes by the condition `ready`.
  await run(`
    kubectl delete httproute muster-readers --namespace shop
    kubectl create secret tls clusters-tls --namespace shop --cert tls.crt --key tls.key
    address=$(kubectl get service muster-readers --namespace shop --output 'jsonpath={.spec.clusterIP}')
    ${inside} ip address add $address dev lo
    ${inside} nft "add table ip proxy; add chain ip proxy out { type nat hook output priority -100; }; add rule ip proxy out ip daddr $address dnat to ${pod}"`);
  await untilStatus('404');
  await run(`
    ${new GuidePage('use/page.md').block('Open the page').split('\n')[0]}
    kubectl annotate ingress muster-readers --namespace shop traefik.ingress.kubernetes.io/router.tls=true`);
  await untilStatus('200');
  await run('kubectl annotate service muster-readers --namespace shop traefik.ingress.kubernetes.io/service.nativelb-');
  await untilStatus('404');
});
