// @module-tag long
import { execFile } from 'node:child_process';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { ALL_SETTING_LIST } from '../../../src/platform/config/auth-settings.ts';
import type { Shape } from '../../../src/platform/config/kind.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AS_TYPED, numbered } from '../../helpers/memberlist/annotations.ts';
import { releasesWith } from '../../helpers/released/saved-files.ts';
import { configOf, linesOf } from '../../unit/platform/config/inputs.ts';

const CHART = 'deploy/helm/muster';
const EVERY_OPTION = `${CHART}/ci/every-option-values.yaml`;
const NO_CLUSTER = ['--dry-run=client', '--kubeconfig=/dev/null'];
const run = promisify(execFile);

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly stringData?: Readonly<Record<string, string>>;
}

interface PodSpec {
  readonly automountServiceAccountToken: boolean;
  readonly containers: readonly {
    readonly name: string;
    readonly args?: readonly string[];
    readonly env: readonly { readonly name: string }[];
    readonly ports: readonly { readonly name: string }[];
    readonly volumeMounts: readonly { readonly name: string }[];
  }[];
}

let folder: string;
let invited: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-helm-'));
  await runMuster(['init', 'acme', '--dir', join(folder, 'acme')]);
  invited = await invite('muster.eu.example.com');
});
afterAll(async () => rm(folder, { recursive: true }));

/** The file that `muster invite` prints, with a new certificate each time. */
async function invite(host: string): Promise<string> {
  const { stdout } = await runMuster(['invite', 'prod-eu', '--host', host, '--dir', join(folder, 'acme')]);
  const file = join(folder, `${host}.yaml`);
  await writeFile(file, stdout);
  return file;
}

/** Fails on a machine without Helm, so that no test is skipped unnoticed. */
async function render(values: string, ...flags: readonly string[]): Promise<Manifest[]> {
  const { stdout } = await run('helm', ['template', 'muster', CHART, '--values', values, ...flags]);
  return manifestsIn(stdout);
}

function manifestsIn(text: string): Manifest[] {
  const documents = parseAllDocuments(text).map((document) => document.toJS() as Manifest & { items?: Manifest[] });
  return documents.flatMap((manifest) => manifest.items ?? [manifest]);
}

const find = (manifests: readonly Manifest[], kind: string): Manifest | undefined =>
  manifests.find((manifest) => manifest.kind === kind);

const ofKind = (manifests: readonly Manifest[], kind: string) => manifests.filter((manifest) => manifest.kind === kind);

const settingsOf = (manifests: readonly Manifest[]): string =>
  manifests.map(({ stringData }) => stringData?.['muster.yaml'] ?? '').join('');

/** Kubernetes replaces the pod when this changes. */
const podOf = (manifests: readonly Manifest[]): unknown => find(manifests, 'Deployment')?.spec?.['template'];

const containersOf = (manifests: readonly Manifest[]) =>
  (podOf(manifests) as { readonly spec: PodSpec }).spec.containers;

/** What Helm prints after an installation. */
async function notes(values: string, ...flags: readonly string[]): Promise<string> {
  const { stdout } = await run('helm', ['install', 'muster', CHART, ...NO_CLUSTER, '--values', values, ...flags]);
  return stdout.slice(stdout.indexOf('\nNOTES:'));
}

describe('the Helm chart', () => {
  it.each([EVERY_OPTION, undefined])('passes helm lint with %s', async (values) => {
    await run('helm', ['lint', '--strict', CHART, '--values', values ?? invited]);
  });

  it('has only texts as names, also in a release whose name YAML could read as a number', async () => {
    const { stdout } = await run('helm', ['template', '123', CHART, '--values', EVERY_OPTION]);
    const names = manifestsIn(stdout).map(({ metadata }) => metadata.name);
    expect(names.filter((name) => typeof name !== 'string')).toEqual([]);
  });

  it('takes the file of muster invite, and the agent accepts the configuration that it gets', async () => {
    const settings = settingsOf(await render(invited));
    const file = join(folder, 'settings.yaml');
    await writeFile(file, settings);
    const { code, stderr } = await runMuster(['agent', '--config', file, '--print-config']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(parse(settings)).toMatchObject(
      parse((await readFile(invited, 'utf8')).replace('0.0.0.0:7946', '[::]:7946')) as object,
    );
  });

  it('IPv6: all binds serve it, except the memberlist and gossip without certificates', async () => {
    expect(JSON.stringify(await render(invited, ...set(SIGN_IN, SYNC)))).not.toContain('0.0.0.0');
    const open = await render(invited, '--set=gossip.insecure=true,http.insecure=true,http.bind=0.0.0.0:8080');
    expect(parse(settingsOf(open))).toMatchObject({ gossip: { bind: '0.0.0.0:7946' }, http: { bind: '0.0.0.0:8080' } });
  });

  it('state: only the agent gets the token, and the file of settings stays the same', async () => {
    const manifests = await render(invited, ...set(SIGN_IN));
    const holders = containersOf(manifests).filter((container) => JSON.stringify(container).includes('muster-state'));
    expect(holders.map(({ name }) => name)).toEqual(['agent']);
    expect(settingsOf(manifests)).toBe(settingsOf(await render(invited, ...set(SIGN_IN, NO_STATE))));
  });

  it('state: a Secret that the values name takes the place of the default one', async () => {
    const manifests = await render(invited, '--set=stateSecret=own,stateTokenFile=/etc/own/token');
    expect(parse(settingsOf(manifests))).toMatchObject({ stateSecret: 'own' });
    expect(JSON.stringify(manifests)).not.toMatch(/muster-state|MUSTER_STATE_SECRET/);
  });

  it('state: the notes name the value if nothing keeps it', async () => {
    expect(await notes(invited, ...set(NO_STATE))).toContain('state: { enabled: true }');
    expect(await notes(invited)).not.toContain('state: { enabled: true }');
  });

  it('gives the auth server the socket of tailscaled, with the values and commands of tailscale.md', async () => {
    const [page, heading] = ['sign-in/tailscale.md', 'Add tailscaled to the pod'];
    const cwd = await mkdtemp(join(folder, 'tailscale-'));
    const path = (name: string): string => join(cwd, name);
    await writeFile(path('tailscale.yaml'), codeBlock(page, heading, 'yaml'));
    await writeFile(path('tka.yaml'), 'auth: { tailscale: { capability: specht-labs.de/cap/tka } }');
    // The invitation changes the cluster's entry, so it gets a folder of its own.
    await cp(join(folder, 'acme'), path('acme'), { recursive: true });
    const [invitation = [], upgrade = []] = codeBlock(page, heading, 'sh')
      .split('\n')
      .map((line) => line.split(' ').map((word) => (word.endsWith('.yaml') ? path(word) : word)));
    expect(await runMuster([...invitation.slice(1), '--dir', path('acme')])).toMatchObject({ code: 0 });
    const manifests = await render(path('tka.yaml'), ...upgrade.slice(upgrade.indexOf('-f')));

    const mount = { name: 'tailscale-socket', mountPath: '/var/run/tailscale' };
    const socket = `${mount.mountPath}/tailscaled.sock`;
    expect(parse(settingsOf(manifests))).toMatchObject({
      cluster: { authUrl: 'https://prod-eu.example.ts.net:8443' },
      auth: { tailscale: { socket, capability: 'specht-labs.de/cap/tka' } },
    });
    const sharing = containersOf(manifests).filter(({ volumeMounts }) =>
      volumeMounts.some((each) => isDeepStrictEqual(each, mount)),
    );
    expect(sharing.map(({ name }) => name)).toEqual(['auth-server', 'tailscale']);
    expect(sharing[1]?.env).toContainEqual({ name: 'TS_SOCKET', value: socket });
    const volumes = [mount.name, 'tailscale-state'].map((name): unknown => expect.objectContaining({ name }));
    expect(podOf(manifests)).toHaveProperty('spec.volumes', expect.arrayContaining(volumes));
    await writeFile(path('tailnet.yaml'), settingsOf(manifests));
    const printed = await runMuster(['auth-server', '--config', path('tailnet.yaml'), '--print-manifest']);
    expect(printed).toMatchObject({ code: 0, stderr: '' });
  });

  it('opens the port at which peers are told to connect', async () => {
    const ports = (await render(invited, '--set', 'kubernetes.gossipService.type=NodePort'))
      .filter(({ metadata }) => metadata.name === 'muster-gossip')
      .map(({ spec }) => spec?.['ports']);
    expect(ports).toEqual([[{ name: 'gossip', port: 7946, targetPort: 'gossip', nodePort: 7946 }]]);
  });

  it('gives the auth server a Service of its own if both servers have the public port 443', async () => {
    const file = join(folder, 'port-443.yaml');
    const hosts = ['--host', 'gossip.example.com', '--auth-host', 'login.example.com'];
    const ports = '--gossip-port 443 --gossip-bind-port 7946 --auth-port 443 --auth-bind-port 8443'.split(' ');
    await runMuster(['invite', 'shared', ...hosts, ...ports, '--dir', join(folder, 'acme'), '--output', file]);
    const flags = [
      '--set=kubernetes.authServer.usersSecret=users',
      '--set=kubernetes.gossipService.annotations.for=gossip',
      '--set=kubernetes.authServer.serviceAnnotations.for=auth',
    ];
    const manifests = await render(file, ...flags);
    for (const [name, containerPort] of Object.entries({ gossip: 7946, auth: 8443 })) {
      expect(manifests.find(({ metadata }) => metadata.name === `muster-${name}`)).toMatchObject({
        metadata: { annotations: { for: name } },
        spec: { type: 'LoadBalancer', ports: [{ name, port: 443, targetPort: name }] },
      });
      expect(JSON.stringify(podOf(manifests))).toContain(JSON.stringify({ name, containerPort }));
    }
    await expect(render(file, ...flags, '--set=kubernetes.gossipService.type=NodePort')).rejects.toThrow(
      'cluster.apiPort must differ',
    );
  });

  it('gives the public certificate only to the auth server', async () => {
    const secrets = '--set=kubernetes.authServer.usersSecret=users,kubernetes.authServer.publicTlsSecret=public';
    await expect(render(invited, secrets)).rejects.toThrow('cluster.authPublicUrl is missing');
    const manifests = await render(invited, secrets, '--set=cluster.authPublicUrl=https://login.example.com:8443');
    const { spec } = podOf(manifests) as { readonly spec: PodSpec };
    const mounts = spec.containers.flatMap(({ name, volumeMounts }) =>
      volumeMounts.filter((mount) => mount.name === 'public-tls').map((mount) => [name, mount]),
    );
    expect(mounts).toMatchObject([['auth-server', { mountPath: '/etc/muster-public-tls' }]]);
    expect(parse(settingsOf(manifests)).auth.publicTls).toEqual({
      cert: '/etc/muster-public-tls/tls.crt',
      key: '/etc/muster-public-tls/tls.key',
    });
  });

  it('gives a token for the API server only to the auth server, and runs it only if there are users', async () => {
    const flags = ['--namespace', 'muster', '--set', 'kubernetes.authServer.usersSecret=users'];
    const manifests = await render(invited, ...flags);
    const { spec } = podOf(manifests) as { readonly spec: PodSpec };
    expect(spec.automountServiceAccountToken).toBe(false);
    const withToken = spec.containers.filter(({ volumeMounts }) =>
      volumeMounts.some(({ name }) => name === 'api-token'),
    );
    expect(withToken.map(({ name }) => name)).toEqual(['auth-server']);
    expect(manifests.filter(({ kind }) => kind === 'ValidatingAdmissionPolicy')).toHaveLength(1);
    const without = await render(invited, ...set(NO_STATE));
    expect(
      without.filter(({ kind }) => /ServiceAccount|Binding/.test(kind)).map(({ metadata }) => metadata.name),
    ).toEqual(['muster-health']);
    expect((podOf(without) as { readonly spec: PodSpec }).spec.containers).toHaveLength(1);
  });

  it('gives the token file to the agent, and to the auth server, which reads the agent with it', async () => {
    const mounts = 'kubernetes.extraVolumeMounts=[{"name":"tokens","mountPath":"/tokens"}]';
    const flags = ['--namespace', 'muster', '--set', 'kubernetes.authServer.usersSecret=users', '--set-json', mounts];
    flags.push('--set-json=kubernetes.extraVolumes=[{"name":"tokens","secret":{"secretName":"tokens"}}]');
    const { spec } = podOf(await render(invited, ...flags)) as { readonly spec: PodSpec };
    const withTokens = spec.containers.filter(({ volumeMounts }) => volumeMounts.some(({ name }) => name === 'tokens'));
    expect(withTokens.map(({ name }) => name)).toEqual(['agent', 'auth-server']);
  });

  it.each([
    ['auth.usersFile=users.yaml', /kubernetes\.authServer\.usersSecret is missing/],
    ['kubernetes.existingSecret=keys', /gossip\.tls\.cert and kubernetes\.existingSecret exclude/],
    [
      'kubernetes.existingSecret=keys,gossip.tls.cert=,gossip.tls.key=',
      /auth\.tls\.cert and kubernetes\.existingSecret exclude/,
    ],
    [
      'kubernetes.existingSecret=keys,kubernetes.certificate.issuerRef.name=ca',
      /existingSecret and kubernetes\.certificate/,
    ],
    ['kubernetes.image.digest=4f53', /image\/digest.*does not match/],
    ['gossip.intervall=2s', /'intervall' not allowed/],
    ['kubernetes.replicas=2,kubernetes.dataVolume.persistentVolumeClaim.claimName=data', /replicas cannot share/],
    ['metrics.bind=127.0.0.1:9090', /metrics\.bind must not be a loopback address/],
    ['gossip.bind=localhost:7946', /gossip\.bind must not be a loopback address/],
    ['gossip.advertise=muster.eu.example.com:0', /gossip\.advertise must be HOST:PORT with a port other than 0/],
    ['kubernetes.certificate.issuerRef.name=ca', /gossip\.tls\.cert and kubernetes\.certificate\.issuerRef exclude/],
    ['kubernetes.certificate.ca=text', /certificate\.ca needs kubernetes\.certificate\.issuerRef/],
    ['relays={prod-us}', /relays is only for a cluster with outbound/],
    [
      'kubernetes.proxy.url=http://ana:secret@proxy.test:3128',
      /^(?![^]*Error:[^]*ana:secret)[^]*must not have credentials/,
    ],
    [
      'kubernetes.proxy.url=proxy.test:3128,kubernetes.proxy.urlSecret=proxy',
      /url and kubernetes\.proxy\.urlSecret exclude/,
    ],
    ['kubernetes.proxy.urlSecret=proxy,gossip.proxy=proxy.test:3128', /gossip\.proxy and kubernetes\.proxy exclude/],
    ['nodeId=', /nodeId is missing/],
    ['http.bind=0.0.0.0:8080', /http\.bind "0\.0\.0\.0:8080" admits everybody/],
    ['log.level=loud', /log\/level.*one of 'trace', 'debug'/],
    ['cluster.apiEndpoint=api.example.com', /cluster\/apiEndpoint.*does not match/],
    ['cluster.apiPort=99999', /cluster\/apiPort.*maximum/],
  ])('refuses %s', async (value, message) => {
    await expect(render(invited, '--set', value)).rejects.toThrow(message);
  });

  it('keeps the pod when the certificate is renewed', async () => {
    const before = await render(invited);
    const after = await render(await invite('muster.eu.example.com'));
    expect(settingsOf(after)).not.toEqual(settingsOf(before));
    expect(podOf(after)).toEqual(podOf(before));
  });
});

const set = (...values: readonly string[]) => values.map((value) => `--set=kubernetes.${value}`);

const SIGN_IN = 'authServer.usersSecret=users';
const NO_STATE = 'state.enabled=false';
const ROLLING = 'rollingUpdate=true';
const HEADLAMP = 'headlamp.enabled=true';
const SYNC = 'sync.controller=flux,kubernetes.sync.url=https://eu.test:8443,kubernetes.sync.keySecret=deployer';

describe('the Helm chart of an outbound cluster', () => {
  let outbound: string;
  let manifests: readonly Manifest[];
  beforeAll(async () => {
    outbound = join(folder, 'store-17.yaml');
    await runMuster(['invite', 'store-17', '--outbound', '--dir', join(folder, 'acme'), '--output', outbound]);
    manifests = await render(outbound, ...set(SIGN_IN, ROLLING, 'serviceMonitor.enabled=true'));
  });

  it('has no load balancer and no gossip port, and its only Service is for the metrics of both containers', () => {
    const services = manifests.filter(({ kind }) => kind === 'Service').map(({ spec }) => spec);
    expect(services).toMatchObject([{ ports: [{ name: 'metrics' }, { name: 'auth' }] }]);
    expect(services[0]).not.toHaveProperty('type');
    expect(find(manifests, 'ServiceMonitor')?.spec).toMatchObject({
      endpoints: [
        { port: 'metrics', interval: '15s' },
        { port: 'auth', interval: '15s' },
      ],
    });
    const ports = containersOf(manifests).flatMap((container) => container.ports.map(({ name }) => name));
    expect(ports).toEqual(['metrics', 'http', 'auth']);
  });

  it('admits only pods of its own cluster, and may dial any relay or proxy', () => {
    const policy = find(manifests, 'NetworkPolicy')?.spec;
    expect(policy?.['ingress']).toEqual([{ from: [{ namespaceSelector: {} }] }]);
    expect(policy?.['policyTypes']).toEqual(['Ingress']);
  });

  it('rollingUpdate: starts the new pod first, and counts it as ready when both containers have reached a relay', () => {
    const strategy = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
    expect(find(manifests, 'Deployment')?.spec).toMatchObject({ replicas: 1, strategy });
    const container = {
      env: expect.arrayContaining([{ name: 'MUSTER_ROLLING_UPDATE', value: 'true' }]),
      readinessProbe: { httpGet: { path: '/readyz/linked' } },
    };
    expect(containersOf(manifests)).toMatchObject([container, container]);
    // The pod that is being replaced reads the same file.
    expect(settingsOf(manifests)).not.toContain('rollingUpdate');
  });

  it.each([
    'kubernetes.rollingUpdate=false',
    'rollingUpdate=false',
    'kubernetes.dataVolume.persistentVolumeClaim.claimName=muster',
  ])('ends the old pod before it starts the new one with %s', async (value) => {
    const single = await render(outbound, ...set(SIGN_IN, ROLLING), '--set', value);
    expect(find(single, 'Deployment')?.spec).toMatchObject({ replicas: 1, strategy: { type: 'Recreate' } });
    expect(JSON.stringify(single)).not.toMatch(/MUSTER_ROLLING_UPDATE|readyz\/linked/);
  });

  it('an invitation asks for no rolling update', async () => {
    const rendered = await render(outbound);
    expect(find(rendered, 'Deployment')?.spec).toMatchObject({ strategy: { type: 'Recreate' } });
    expect(JSON.stringify(rendered)).not.toMatch(/MUSTER_ROLLING_UPDATE|readyz\/linked/);
  });

  it('notes: say that a shared volume turns rollingUpdate off', async () => {
    expect(await notes(outbound, ...set(ROLLING, 'dataVolume.hostPath.path=/data'))).toContain('rollingUpdate is off');
  });

  it('may have replicas, which are ready when they have reached a relay', async () => {
    const replicas = await render(outbound, ...set('replicas=2', 'rollingUpdate=false'));
    expect(parse(settingsOf(replicas))).toMatchObject({ outbound: true, replicated: true });
    expect(containersOf(replicas)).toMatchObject([{ readinessProbe: { httpGet: { path: '/readyz/linked' } } }]);
  });

  it('rollingUpdate: is refused for a reachable cluster', async () => {
    await expect(render(invited, ...set('rollingUpdate=true'))).rejects.toThrow(
      /only for a cluster with outbound: true/,
    );
  });

  it('gives the agent a configuration that it accepts, and lets the kubelet reach the auth server', async () => {
    const file = join(folder, 'outbound-settings.yaml');
    await writeFile(file, settingsOf(manifests));
    const { code, stderr } = await runMuster(['agent', '--config', file, '--print-config']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(parse(settingsOf(manifests))).toMatchObject({ outbound: true, auth: { bind: '[::]:8443' } });
  });

  it('replaces the pod when its relays change', async () => {
    expect(podOf(await render(outbound, ...set(SIGN_IN, ROLLING), '--set=relays={prod-eu}'))).not.toEqual(
      podOf(manifests),
    );
  });

  it('cert-manager: needs no host for the certificate of the auth server', async () => {
    const file = join(folder, 'cert-manager.yaml');
    await writeFile(
      file,
      '{ nodeId: store-17, mesh: acme, outbound: true, gossip: { bootstrapPeers: [eu.test:7946] } }',
    );
    const auth = find(await render(file, ...set(SIGN_IN, 'certificate.issuerRef.name=ca')), 'Certificate');
    expect(auth?.spec).toMatchObject({
      uris: ['spiffe://acme/auth/store-17'],
      dnsNames: ['localhost'],
      ipAddresses: ['127.0.0.1'],
    });
  });

  it('notes: ask for no DNS name and no apiEndpoint, and name no address to log in at', async () => {
    const printed = await notes(outbound, ...set(SIGN_IN), '--set=relays={prod-eu,prod-us}');
    expect(printed).toMatch(/only dials out[^]*from prod-eu, prod-us[^]*kubectl --context store-17/);
    expect(printed).not.toMatch(/get service|apiEndpoint|https:/);
  });

  it.each([
    ['gossip.advertise=store.example.com:7946', /gossip\.advertise and outbound exclude/],
    ['cluster.authUrl=https://store.example.com', /cluster\.authUrl and outbound exclude/],
    ['cluster.authPublicUrl=https://store.example.com', /cluster\.authPublicUrl and outbound exclude/],
    ['auth.tailscale.socket=/run/tailscaled.sock', /auth\.tailscale\.socket and outbound exclude/],
    [`kubernetes.${SIGN_IN},kubernetes.authServer.publicTlsSecret=public`, /publicTlsSecret and outbound exclude/],
  ])('refuses %s', async (value, message) => {
    await expect(render(outbound, '--set', value)).rejects.toThrow(message);
  });
});

describe('the options of the Helm chart', () => {
  it.each([
    ['proxy.url=http://proxy.test:3128', { value: 'http://proxy.test:3128' }],
    ['proxy.urlSecret=egress', { valueFrom: { secretKeyRef: { name: 'egress', key: 'url' } } }],
  ])('company proxy: %s is for gossip and HTTPS in both containers', async (value, source) => {
    const manifests = await render(invited, ...set(SIGN_IN, value, 'proxy.noProxy={.example.com,10.0.0.0/8}'));
    const expected = [
      { name: 'MUSTER_GOSSIP_PROXY', ...source },
      { name: 'HTTPS_PROXY', ...source },
      { name: 'NO_PROXY', value: '.example.com,10.0.0.0/8' },
    ];
    const variables = containersOf(manifests).map(({ env }) => env.filter(({ name }) => name.endsWith('PROXY')));
    expect(variables).toEqual([expected, expected]);
  });

  it('networkPolicy.egress: allows DNS, also that of OpenShift, and the given rules', async () => {
    expect(find(await render(EVERY_OPTION), 'NetworkPolicy')?.spec).toMatchObject({
      policyTypes: ['Ingress', 'Egress'],
      egress: [
        { ports: [{ port: 53 }, { port: 53 }] },
        {
          to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'openshift-dns' } } }],
          ports: [
            { port: 5353, protocol: 'UDP' },
            { port: 5353, protocol: 'TCP' },
          ],
        },
        { to: [{ ipBlock: { cidr: '10.0.0.0/8' } }] },
      ],
    });
  });

  it('uninstall: the part of muster-view is in a List, which Helm deletes after the role that aggregates it', async () => {
    const { stdout } = await run('helm', ['template', 'muster', CHART, '--values', invited, ...set(SIGN_IN)]);
    const list = parseAllDocuments(stdout)
      .map((document) => document.toJS() as Manifest)
      .find(({ kind }) => kind === 'List');
    expect(list).toMatchObject({ items: [{ metadata: { name: 'muster-view-cluster' } }] });
  });

  it('authServer.enabled: runs the auth server with a policy alone', async () => {
    const manifests = await render(invited, ...set('authServer.enabled=true', 'authServer.oidcSecret=page'));
    expect(containersOf(manifests).map(({ name }) => name)).toEqual(['agent', 'auth-server']);
    expect(JSON.stringify(manifests)).not.toContain('muster-users');
    expect(parse(settingsOf(manifests))).toMatchObject({
      cluster: { hasAuthServer: true },
      auth: { oidc: { pageClientSecretFile: '/etc/muster-oidc/pageClientSecret' } },
    });
    const withoutKeys = render(invited, ...set('authServer.enabled=true'), '--set-json=policy.keys=[]');
    await expect(withoutKeys).rejects.toThrow(/enabled needs policy\.keys/);
  });

  it('policy.keys: alone they start no auth server, and the agent announces none', async () => {
    const settings: unknown = parse(settingsOf(await render(invited)));
    expect(settings).toMatchObject({ policy: { keys: [expect.any(String)] }, cluster: { hasAuthServer: false } });
    expect(await notes(invited)).toContain('kubernetes: { authServer: { enabled: true } }');
    expect(settingsOf(await render(invited, '--set-json=policy.keys=[]'))).not.toContain('hasAuthServer');
  });

  it.each([
    [[]],
    [['authServer.enabled=true']],
    [['authServer.enabled=true', ROLLING, HEADLAMP, SYNC]],
    [['authServer.enabled=true', 'authServer.grantNamespaces={shop}', 'serviceMonitor.enabled=true']],
  ])("without the cluster's file, the error asks for that file: %j", async (shared) => {
    await expect(render('/dev/null', '--namespace=muster', ...set(...shared))).rejects.toThrow(
      /nodeId is missing: add --values with this cluster's file/,
    );
  });

  it('notes: say that no registry has the default image', async () => {
    expect(await notes(invited)).toContain('ImagePullBackOff');
    expect(await notes(invited, ...set('image.repository=example.com/muster'))).not.toContain('ImagePullBackOff');
  });

  it('notes: say that a cluster with replicas does not relay', async () => {
    expect(await notes(invited, ...set('replicas=2'))).toContain('does not relay');
    expect(await notes(invited)).not.toContain('relay');
  });

  it('existingSecret: with the values of muster invite --secret-file, no private key is printed', async () => {
    const flags = ['--dir', join(folder, 'acme'), '--secret-file', join(folder, 'keys.yaml')];
    const values = join(folder, 'keyless.yaml');
    await writeFile(
      values,
      (await runMuster(['invite', 'prod-us', '--host', 'muster.us.example.com', ...flags])).stdout,
    );
    const printed = JSON.stringify(await render(values, ...set(SIGN_IN)));
    expect(printed).toContain('"name":"muster-keys"');
    expect(printed).not.toMatch(/PRIVATE KEY|LS0tLS1CRUdJTi/);
    expect(JSON.stringify(await render(invited))).toContain('PRIVATE KEY');
  });

  it.each([
    ['gossip.advertise=muster.eu.example.com:7946', { dnsNames: ['muster.eu.example.com'] }],
    ['gossip.advertise=[2001:db8::7]:7946', { ipAddresses: ['2001:db8::7'] }],
    [
      'gossip.advertise=203.0.113.7:7946,cluster.authUrl=https://login.example.com:8443/',
      { ipAddresses: ['203.0.113.7'], dnsNames: ['login.example.com'] },
    ],
  ])('cert-manager: with %s the auth server gets a certificate for its hosts', async (value, names) => {
    const manifests = await render(EVERY_OPTION, '--set', value);
    const [auth, gossip] = manifests.filter(({ kind }) => kind === 'Certificate').map(({ spec }) => spec);
    expect(auth).toMatchObject({ uris: ['spiffe://acme/auth/prod-eu'], ...names });
    expect(gossip).toMatchObject({ uris: ['spiffe://acme/node/prod-eu'] });
    for (const spec of [auth, gossip])
      expect(JSON.stringify(podOf(manifests))).toContain(JSON.stringify(spec?.['secretName']));
  });

  it('cert-manager: the agent and the sync take the listed CAs, and a new list replaces no pod', async () => {
    const [ca, next] = ['-----BEGIN CERTIFICATE-----one', '-----BEGIN CERTIFICATE-----two'];
    const manifests = await render(EVERY_OPTION, ...set(`certificate.ca=${ca}`));
    expect(parse(settingsOf(manifests))).toMatchObject({ gossip: { tls: { ca } } });
    expect(JSON.stringify(podOf(manifests))).not.toContain('gossip/ca.crt');
    const sync = manifests.filter(isOfSync);
    expect(find(sync, 'ConfigMap')).toMatchObject({ data: { 'ca.crt': ca } });
    expect(JSON.stringify(podOf(sync))).not.toContain('gossip-certificate');
    const changed = await render(EVERY_OPTION, ...set(`certificate.ca=${next}`));
    expect(ofKind(changed, 'Deployment')).toEqual(ofKind(manifests, 'Deployment'));
  });

  it.each(['/etc/ca.crt', '-----BEGIN CERTIFICATE----- -----BEGIN PRIVATE KEY-----'])(
    'cert-manager: %s is refused as the list of CAs',
    async (ca) => {
      await expect(render(EVERY_OPTION, ...set(`certificate.ca=${ca}`))).rejects.toThrow(/ca must be certificates/);
    },
  );

  it.each(['certificate.issuerRef.name=ca', 'existingSecret=keys'])(
    'the notes say that gossip.tls.ca has no effect with %s',
    async (value) => {
      const flags = ['--set=gossip.tls.cert=,gossip.tls.key=,auth.tls.cert=,auth.tls.key=', ...set(value)];
      expect(await notes(invited, ...flags)).toContain('gossip.tls.ca has no effect');
      expect(await notes(invited, ...flags, '--set=gossip.tls.ca=')).not.toContain('gossip.tls.ca');
    },
  );

  it('any namespace: no object of the auth server names the namespace muster', async () => {
    const printed = JSON.stringify(await render(invited, '--namespace=123', ...set(SIGN_IN)));
    expect(printed).not.toMatch(/"namespace":(?:"muster"|123)|serviceaccount:muster:|'muster'/);
    expect(printed).toContain('system:serviceaccount:123:muster-auth-server');
    await expect(render(invited, '--namespace=muster-sessions', ...set(SIGN_IN))).rejects.toThrow(/choose another/);
  });

  it.each([
    { value: 'kubernetes.replicas=0', replicas: 0, type: 'Recreate', budget: undefined },
    { value: 'kubernetes.replicas=1', replicas: 1, type: 'Recreate', budget: undefined },
    { value: 'replicated=true', replicas: 1, type: 'RollingUpdate', budget: undefined },
    { value: 'kubernetes.replicas=3', replicas: 3, type: 'RollingUpdate', budget: 1 },
  ])(
    'replicas: $value gives the strategy $type, and pods overlap only as replicas',
    async ({ value, replicas, type, budget }) => {
      const manifests = await render(invited, '--set', value);
      expect(find(manifests, 'Deployment')?.spec).toMatchObject({ replicas, strategy: { type } });
      expect(find(manifests, 'PodDisruptionBudget')?.spec?.['maxUnavailable']).toBe(budget);
      expect(settingsOf(manifests).includes('replicated: true')).toBe(type === 'RollingUpdate');
    },
  );

  it('security context: names a user only for added volumes and containers, and never against podSecurityContext', async () => {
    expect(JSON.stringify(await render(invited, ...set(SIGN_IN)))).not.toMatch(/runAsUser|runAsGroup|fsGroup/);
    const claim = 'dataVolume.persistentVolumeClaim.claimName=data';
    expect(podOf(await render(invited, ...set(claim)))).toHaveProperty('spec.securityContext.fsGroup', 65_532);
    const own = await render(invited, ...set(claim, 'podSecurityContext.runAsNonRoot=true'));
    expect(podOf(own)).toHaveProperty('spec.securityContext', { runAsNonRoot: true });
  });

  it('image digest: both containers and the test pod use it, and all have resources', async () => {
    const manifests = await render(EVERY_OPTION);
    const pods = [
      (podOf(manifests) as { readonly spec: PodSpec }).spec,
      find(manifests, 'Pod')?.spec as unknown as PodSpec,
    ];
    const ours = pods.flatMap(({ containers }) => containers).filter(({ name }) => name !== 'proxy');
    const expected = {
      image: expect.stringMatching(/\/muster@sha256:\w{64}$/),
      resources: { limits: expect.anything() },
    };
    expect(ours).toMatchObject([expected, expected, expected]);
  });

  it('healthToken: can be left out', async () => {
    expect(JSON.stringify(await render(invited, ...set('healthToken.enabled=false')))).not.toMatch(
      /health|apiTokenFile/,
    );
  });

  it.each(
    releasesWith('chart/values.yaml').flatMap(({ release, path }) =>
      [
        [SIGN_IN, NO_STATE],
        [SIGN_IN, HEADLAMP, SYNC, 'state.enabled=true'],
      ].map((values) => ({ release, path, values })),
    ),
  )(
    'work with the defaults of $release, which helm upgrade --reuse-values brings: $values',
    async ({ path, values }) => {
      const chart = join(folder, 'reused');
      await cp(CHART, chart, { recursive: true });
      await cp(path, join(chart, 'values.yaml'));
      const { stdout } = await run('helm', ['template', 'muster', chart, '--values', invited, ...set(...values)]);
      const reused = manifestsIn(stdout);
      expect(ofKind(reused, 'Deployment')).toEqual(ofKind(await render(invited, ...set(...values)), 'Deployment'));
    },
  );
});

const isOfSync = ({ metadata }: Manifest) => metadata.name === 'muster-sync';

describe('the sync in the Helm chart', () => {
  const monitored = set('serviceMonitor.enabled=true', 'prometheusRule.enabled=true', 'replicas=2');
  let manifests: readonly Manifest[];
  let own: readonly Manifest[];
  beforeAll(async () => {
    manifests = await render(invited, '--namespace=platform', ...monitored, ...set(SYNC));
    own = manifests.filter(isOfSync);
  });

  it('is off by default, and changes no other object', async () => {
    const without = await render(invited, '--namespace=platform', ...monitored);
    expect(manifests.filter((manifest) => !isOfSync(manifest))).toEqual(without);
  });

  it('has selectors that match only its own pod, and no selector of the agent matches that', () => {
    const { labels } = (podOf(own) as { readonly metadata: { readonly labels: Record<string, string> } }).metadata;
    const selecting = manifests.flatMap((manifest) => {
      const selector = (manifest.spec?.['selector'] ?? manifest.spec?.['podSelector']) as { matchLabels?: object };
      if (selector === undefined) return [];
      const isMatch = Object.entries(selector.matchLabels ?? selector).every(([key, value]) => labels[key] === value);
      expect(isMatch, `${manifest.kind} ${manifest.metadata.name}`).toBe(isOfSync(manifest));
      return isMatch ? [manifest.kind] : [];
    });
    expect(selecting.toSorted()).toEqual(['Deployment', 'NetworkPolicy', 'Service', 'ServiceMonitor']);
    expect(labels['app.kubernetes.io/name']).toBe('muster-sync');
    expect(JSON.stringify(find(own, 'PrometheusRule'))).toContain('absent(up{job=\\"muster-sync\\"})');
  });

  it('gets the CA of the mesh and the key of its user, and no key of the cluster', async () => {
    const ca = await readFile(join(folder, 'acme/ca.crt'), 'utf8');
    expect(find(own, 'ConfigMap')).toHaveProperty('data', { 'ca.crt': ca });
    const key = { secret: { name: 'deployer', items: [{ key: 'key', path: 'key' }] } };
    const items = [{ key: 'ca.crt', path: 'ca.crt' }];
    const volumes = (source: object) => [{ name: 'credentials', projected: { sources: [key, source] } }];
    expect(podOf(own)).toHaveProperty('spec.volumes', volumes({ configMap: { name: 'muster-sync', items } }));
    const existing = set('certificate.issuerRef=null', 'existingSecret=keys', 'sync.keySecret=deployer');
    expect(podOf((await render(EVERY_OPTION, ...existing)).filter(isOfSync))).toHaveProperty(
      'spec.volumes',
      volumes({ secret: { name: 'keys', items } }),
    );
  });

  it('passes its values as flags that the command knows', async () => {
    const [{ args = [] } = {}] = containersOf((await render(EVERY_OPTION)).filter(isOfSync));
    expect(args.slice(0, 3)).toEqual(['sync', 'argocd', 'https://muster.eu.example.com:8443']);
    const flags = ['--namespace=shop', '--selector=env in (prod,staging)', '--cluster=17', '--role=edit'];
    expect(args).toEqual(expect.arrayContaining(flags));
    // It reads the kubeconfig after it has checked the flags.
    const { stderr } = await runMuster([
      ...args,
      '--metrics-bind=127.0.0.1:0',
      `--kubeconfig=${join(folder, 'no-kubeconfig')}`,
    ]);
    expect(stderr).toMatch(/^muster sync argocd: .*no-kubeconfig/m);
  });

  it.each([
    ['kubernetes.sync.url=', /kubernetes\.sync\.url is missing/],
    ['kubernetes.sync.keySecret=', /kubernetes\.sync\.keySecret is missing/],
    ['kubernetes.sync.controller=argo', /sync\/controller.*one of/],
    ['gossip.tls.ca=/etc/own/ca.crt', /kubernetes\.sync needs the mesh's CA/],
  ])('refuses %s', async (value, message) => {
    await expect(render(invited, ...set(SYNC), '--set', value)).rejects.toThrow(message);
  });
});

describe('Headlamp in the Helm chart', () => {
  it('is off by default', async () => {
    expect(JSON.stringify(await render(invited, ...set(SIGN_IN)))).not.toMatch(/headlamp/i);
  });

  it('is copied from the image that the guide names', async () => {
    const guide = await readFile('docs/sign-in/browser.md', 'utf8');
    const pod = podOf(await render(invited, ...set(SIGN_IN, HEADLAMP)));
    const [tag, ...others] = new Set(guide.match(/\bv\d+\.\d+\.\d+/g));
    expect(others).toEqual([]);
    expect(pod).toHaveProperty('spec.initContainers.0.image', `ghcr.io/headlamp-k8s/headlamp:${tag}`);
  });

  it('takes image, pull secrets, resources and the size of the volume from the values', async () => {
    const pod = podOf(await render(EVERY_OPTION));
    expect(pod).toHaveProperty('spec.imagePullSecrets', [{ name: 'registry' }, { name: 'mirror' }]);
    expect(pod).toHaveProperty('spec.initContainers', [
      expect.objectContaining({
        image: expect.stringMatching(/^registry\.example\.com\/headlamp@sha256:fedc/),
        imagePullPolicy: 'Always',
        resources: expect.objectContaining({ limits: { memory: '64Mi' } }),
      }),
    ]);
    const volume = { name: 'muster-headlamp', emptyDir: { sizeLimit: '1Gi' } };
    expect(pod).toHaveProperty('spec.volumes', expect.arrayContaining([volume]));
  });

  it.each([
    [set('podSecurityContext.runAsNonRoot=true'), ['65532']],
    [set('podSecurityContext.runAsUser=7'), ['7']],
    [set('containerSecurityContext.runAsUser=7'), ['7']],
    [['--api-versions=security.openshift.io/v1'], []],
  ])('is copied by a user with a number, unless the platform chooses one: %j', async (flags, users) => {
    const pod = JSON.stringify(podOf(await render(invited, ...set(SIGN_IN, HEADLAMP), ...flags)));
    expect([...new Set(pod.match(/(?<="runAsUser":)\d+/g))]).toEqual(users);
  });

  it.each([
    [[], /needs the auth server, which serves Headlamp: set kubernetes\.authServer\.enabled/],
    [[...set(SIGN_IN), '--set=auth.headlamp=/own'], /auth\.headlamp and kubernetes\.headlamp\.enabled exclude/],
    [set(SIGN_IN, 'headlamp.sizeLimit=256m'), /sizeLimit/],
    [set(SIGN_IN, 'headlamp.image.name=x'), /name/],
  ])('is refused with %j', async (flags, message) => {
    const refusal = { stderr: expect.stringMatching(message) };
    await expect(render(invited, ...set(HEADLAMP), ...flags)).rejects.toMatchObject(refusal);
  });

  it('notes: name its public address, and the value by which other clusters trust this one', async () => {
    const publicUrl = '--set=cluster.authPublicUrl=https://login.example.com/';
    const text = await notes(invited, ...set(SIGN_IN, HEADLAMP), publicUrl);
    expect(text).toContain('Headlamp is at https://login.example.com/headlamp/\n');
    expect(text).toContain('auth: { trustedGateways: ["prod-eu"] }');
  });
});

describe('the rights of the auth server in the Helm chart', () => {
  it('refuses an empty auth.grantableRoles, which would allow more than [view]', async () => {
    await expect(render(invited, ...set(SIGN_IN), '--set-json=auth.grantableRoles=[]')).rejects.toThrow(
      'list a role, or remove the key',
    );
  });

  it.each([
    {},
    { impersonate: false, impersonationPrefix: 'oidc:' },
    { impersonate: true },
    { grantableRoles: ['true', '1e3', 'system:monitoring', 'true'] },
    { impersonate: true, impersonationPrefix: 'serviceaccount:muster:', grantableRoles: ['view'] },
  ])('are those of muster auth-server --print-manifest for %j', async (auth) => {
    const values = join(folder, 'rights.yaml');
    await writeFile(values, JSON.stringify({ auth }));
    const [rendered, { stdout }] = await Promise.all([
      render(
        invited,
        '--namespace=muster',
        '--values',
        values,
        '--show-only=templates/auth-server.yaml',
        ...set(SIGN_IN),
      ),
      runMuster(['auth-server', '--config', values, '--print-manifest']),
    ]);
    const [, ...printed] = parseAllDocuments(stdout).map((document) => document.toJS() as Manifest);
    expect(rendered).toEqual(expect.arrayContaining(printed));
    expect(rendered).toHaveLength(printed.length);
    const text = JSON.stringify(printed);
    expect(text.includes('escalate')).toBe(auth.impersonate === true);
    const roles = auth.grantableRoles?.length ? [...new Set(auth.grantableRoles)] : ['view', 'muster-view'];
    expect(text).toContain(`"resourceNames":${JSON.stringify(roles)}`);
  });

  it('oidcSecret and oidcCaConfigMap: only the auth server gets the files, and its settings name them', async () => {
    const manifests = await render(EVERY_OPTION);
    const [agent, authServer] = containersOf(manifests).map(({ volumeMounts }) => JSON.stringify(volumeMounts));
    expect(agent).not.toContain('muster-oidc');
    expect(authServer).toContain('"mountPath":"/etc/muster-oidc"');
    expect(parse(settingsOf(manifests)).auth.oidc).toMatchObject({
      pageClientSecretFile: '/etc/muster-oidc/pageClientSecret',
      caFile: '/etc/muster-oidc/ca.crt',
    });
  });

  it.each([
    ['auth.impersonate=true,auth.impersonationPrefix=sys', /neither begin with system:/],
    ['auth.impersonate=true,auth.impersonationPrefix=system:x', /neither begin with system:/],
    ['auth.impersonate=true,auth.impersonationPrefix=', /impersonationPrefix.*does not match/],
    ['auth.impersonationPrefix=oidc:', /needs auth\.impersonate too/],
    ["auth.grantableRoles={view']}", /grantableRoles.*does not match/],
    ['kubernetes.authServer.grantNamespaces={platform}', /grantNamespaces must not have platform/],
    ['kubernetes.authServer.oidcSecret=oidc', /auth\.oidc\.pageClientId is missing/],
  ])('refuses %s', async (value, message) => {
    await expect(
      render(invited, '--namespace=platform', ...set(SIGN_IN), '--set-json=policy.keys=[]', '--set', value),
    ).rejects.toThrow(message);
  });
});

const CHANGED: Readonly<Record<Shape, string>> = {
  text: '"https://0.0.0.0:1234"',
  duration: '"77s"',
  number: '7',
  boolean: 'true',
  list: '["changed:1"]',
  map: '{"changed": "yes"}',
};

describe('an upgrade of the Helm chart replaces the pod only if a setting changes that nothing reloads', () => {
  let before: unknown;
  const users = ['--namespace', 'muster', '--set', 'kubernetes.authServer.usersSecret=users'];
  const values = [
    '--set-json',
    'metrics.bind="0.0.0.0:9090"',
    '--set-json=auth.impersonate=false,cluster.hasAuthServer=false,cluster.checkLastKnown=false',
  ];
  const flags = [...users, '--values', 'examples/muster.yaml', ...values];
  beforeAll(async () => {
    before = podOf(await render(invited, ...flags));
  });

  // The values of a reachable cluster exclude these three, which have tests above.
  it.each(ALL_SETTING_LIST.filter(({ key }) => !['outbound', 'relays', 'rollingUpdate'].includes(key)))(
    '$key',
    async ({ key, kind, reloadable = [] }) => {
      const last = key === 'auth.impersonationPrefix' ? 'oidc:' : kind.rule?.enum?.at(-1);
      const value = last === undefined ? CHANGED[kind.shape] : JSON.stringify(last);
      const after = podOf(await render(invited, ...flags, '--set-json', `${key}=${value}`));
      expect(isDeepStrictEqual(after, before)).toBe(reloadable.includes('agent') || key.startsWith('auth.tls.'));
    },
  );
});

describe('annotations of the cluster', () => {
  it('reach the agent as typed, and do not replace its pod', async () => {
    const manifests = await render(invited, '--set-json', `cluster.annotations=${JSON.stringify(AS_TYPED)}`);
    expect(configOf({ file: settingsOf(manifests) }).cluster.annotations).toEqual(AS_TYPED);
    expect(podOf(manifests)).toEqual(podOf(await render(invited)));
  });

  it.each(['1.10', 'no'])('are refused if Helm has read %s as another type', async (value) => {
    const file = join(folder, 'annotations.yaml');
    await writeFile(file, `cluster: { annotations: { note: ${value} } }`);
    await expect(render(invited, '--values', file)).rejects.toThrow(/annotations.note.*string/);
  });
});

const entriesIn = (text: string) => [
  configOf({ file: text }).cluster.labels,
  configOf({ file: text }).cluster.annotations,
];

const renderCluster = async (cluster: object) =>
  render(
    invited,
    ...Object.entries(cluster).map(([key, value]) => `--set-json=cluster.${key}=${JSON.stringify(value)}`),
  );

describe('labels and annotations: the verdict of the chart', () => {
  const prefix = `${'a.'.repeat(126)}a`;
  const long = Object.fromEntries(Object.keys(numbered(20)).map((key) => [`${prefix}/${key}`, 'x'.repeat(43)]));

  it.each<object>([
    { labels: { [`${prefix}/${'N'.repeat(63)}`]: 'x'.repeat(63), empty: '', padded: ' a\n', n: 'null' } },
    ...['on call', 'A.com/b', 'a/b/c', '', 'x'.repeat(64), `a${prefix}/b`].map((key) => ({ labels: { [key]: 'a' } })),
    ...['Platform team', 'Zürich', 'a-', 'a\nb', 'x'.repeat(64)].map((a) => ({ labels: { a } })),
    ...[64, 65].map((count) => ({ labels: numbered(count) })),
    ...[0, 1].map((over) => ({ labels: long, apiEndpoint: 'https://example.com/'.padEnd(1_800 + over, 'x') })),
    ...[16, 17].map((count) => ({ annotations: numbered(count, 'x'.repeat(100)) })),
    { annotations: { 'on call': 'a' } },
    { labels: { 'https://wiki.example.com': 'a' } },
    ...[
      'https://wiki.example.com/eu',
      'HTTP://wiki.example.com:8080/on%20call_list?team=eu&page=1#night',
      'https://[2001:db8::1]:8443/',
      'see https://a.example.com,https://b.example.com:8443/ or https://c.example.com',
    ].flatMap((docs) => [
      { labels: { docs } },
      { annotations: { docs } },
      { annotations: numbered(15, docs.padEnd(200, 'x')) },
    ]),
    { annotations: { a: 'a\r\n\tb\u2028c\v', b: '\u202Aa\u202C', c: '👩\u200D💻' } },
    ...['a\u001Bb', 'a\u0085b', 'é'.repeat(1_024), `a${' '.repeat(2_046)}b\n`].map((a) => ({ annotations: { a } })),
    ...['bc', 'bcd', 'bc  ', '\n \u00A0\u200Eb', '\n bc'].map((end) => ({
      annotations: { a: 'x'.repeat(2_045) + end },
    })),
  ])('is that of the agent: %#', async (cluster) => {
    const file = JSON.stringify({ cluster });
    const verdict = await renderCluster(cluster).then((manifests) => entriesIn(settingsOf(manifests)), String);
    const refusal: unknown = expect.stringMatching(/execution error.*cluster\.(?:labels|annotations)/);
    expect(verdict).toEqual(linesOf({ file }).length === 0 ? entriesIn(file) : refusal);
  });

  it('admits the placeholders of any tool, as 0.7.0 did', async () => {
    const known = ['@project.version@', '%env.TEAM%', '#TEAM#', '[[ .team ]]', 'vault:kv/data/a#team'];
    const texts = [...known, '_TEAM_', 'a-__TEAM__', ...'$ % @ # { [ < ( :'.split(' ').map((sign) => `a${sign}b`)];
    const labels = Object.fromEntries(texts.map((text) => [text, text]));
    const cluster = { labels, annotations: { ...labels, _TEAM_: `[[ ${'x'.repeat(2_048)} ]]` } };
    expect(parse(settingsOf(await renderCluster(cluster)))).toMatchObject({ cluster });
  });

  it('admits placeholders inside URLs', async () => {
    const parts = [
      '$A',
      `\${A}`,
      '$(A)',
      '{{ a }}',
      '[[ .a ]]',
      '<a>',
      '@a@',
      '%DB%',
      '#A#',
      '#{A}',
      '_A_',
      'a__A__',
      ':a',
    ];
    const texts = parts.flatMap((part) => [`https://${part}/eu`, `https://wiki.example.com/${part}`]);
    const values = [...texts, 'ref+https://example.com/team', 'vault://kv/team', 'https://example.com/ %A%'];
    const cluster = { labels: Object.fromEntries(values.map((text, index) => [`key${index}`, text])) };
    expect(parse(settingsOf(await renderCluster(cluster)))).toMatchObject({ cluster });
  });

  it('admits placeholders', async () => {
    const others = { a: '<path:kv/data/eu#team>', b: '{{ team }}', c: '$(TEAM)', d: 'x-#{Team}', e: '__TEAM__' };
    const entries = { ...others, $KEY: 'a', team: `a-\${TEAM:=${'x'.repeat(2_048)}}` };
    const cluster = { labels: entries, annotations: entries };
    expect(parse(settingsOf(await renderCluster(cluster)))).toMatchObject({ cluster });
  });
});
