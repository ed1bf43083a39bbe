import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import type { Step } from '../../helpers/general/procedure.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { lastRelease } from '../../helpers/released/release.ts';
import { startIdentityProvider } from '../../helpers/sign-in/identity-provider.ts';
import { INSTALL_PAGE, type Installation, SIGN_IN_PAGE } from './installation.ts';
import { codeBlock, codeBlocks } from './manual.ts';
import { addToDns, LAPTOP_ADDRESS } from './node.ts';
import { WEB_POD } from './streams.ts';
import { DEADLINE_MS, Terminal } from './terminal.ts';

// The life of a cluster that joins the mesh of quick-start.test.ts by docs/install/chart.md and docs/sign-in/set-up.md.
// It has what a platform team adds: another namespace, a Secret of its own, replicas, Headlamp, an identity provider, a
// user that the platform has chosen, and no anonymous access.

const CHROMIUM = process.env['MUSTER_TEST_CHROMIUM'] ?? 'chromium';
const USERS = `rules: [{ when: { groups: platform }, grants: [{ role: edit, period: 1h, namespaces: [store] }] }]`;
const READERS = 'Let others in the cluster read the memberlist';
const SIGN_IN = 'Let people sign in';
const KUBECTL = 'kubectl --context prod-eu --namespace store';
const POLLING = { timeout: DEADLINE_MS, interval: 2_000 };

const isHealthy = ({ peerState, apiServer }: MemberJson) => peerState === 'HEALTHY' && apiServer.status === 'READY';

const platformValues = (eu: Installation) => [
  eu.documented(READERS, 'yaml'),
  ...codeBlocks(SIGN_IN_PAGE, SIGN_IN, 'yaml'),
  `kubernetes:
    headlamp: { enabled: true }
    podSecurityContext: { runAsNonRoot: true, runAsUser: 1000670000, seccompProfile: { type: RuntimeDefault } }`,
];

/** Runs an identity provider for the whole file. @returns the terminal of a user whose browser signs in there */
function userOfProvider(admin: Terminal): Terminal {
  const home = Terminal.open('alice');
  let provider: Awaited<ReturnType<typeof startIdentityProvider>>;
  beforeAll(async () => {
    const host = 'login.example.com';
    addToDns(host, LAPTOP_ADDRESS);
    const ca = await makeCa();
    const tls = await makeCertificate({ issuer: ca, names: [{ type: 2, value: host }] });
    admin.write('provider-ca.crt', ca.cert);
    provider = await startIdentityProvider('muster', [], { host, tls });
    const flags = '--headless --no-sandbox --disable-gpu --disable-quic --no-first-run --disable-background-networking';
    home.write('browser', `#!/bin/sh\nexec ${CHROMIUM} ${flags} --ignore-certificate-errors --dump-dom "$1"\n`);
    await home.run('chmod +x browser');
  });
  afterAll(() => provider.stop());
  return home.with({
    BROWSER: join(home.folder, 'browser'),
    NODE_EXTRA_CA_CERTS: join(admin.folder, 'provider-ca.crt'),
  });
}

/** Creates what the auth server reads, a namespace in which it may grant roles, and a pod there. */
async function prepareSignIn(eu: Installation): Promise<void> {
  eu.admin.write('users.yaml', 'rules: []');
  await eu.follow(SIGN_IN, 'users.yaml\n');
  eu.admin.write('users.yaml', USERS);
  await eu.follow(SIGN_IN, 'kubectl replace');
  await eu.kubectl('create configmap provider-ca --from-file=ca.crt=provider-ca.crt');
  await eu.admin.run(`openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=login.example.com \\
    -addext subjectAltName=DNS:login.example.com -keyout public.key -out public.crt`);
  await eu.kubectl('create secret tls muster-public --key public.key --cert public.crt');
  const allowGrants = codeBlock('sign-in/grants.md', 'Allow a namespace', 'sh');
  await eu.admin.run(`
    kubectl create namespace store
    ${allowGrants.replace('shop', 'store').replace('=muster:', `=${eu.namespace}:`)}`);
  await eu.admin.until(`kubectl run --namespace store ${WEB_POD}`);
}

/** @param laptop has the mesh folder, and a session with which it lists the members */
export function testChartGuide(step: Step, eu: Installation, laptop: Terminal): void {
  const alice = userOfProvider(laptop);
  const shown = async (): Promise<unknown> => JSON.parse(await laptop.run('muster members prod-eu --output json'));
  const meshShows = async (expected: object) => expect.poll(shown, POLLING).toMatchObject([expected]);
  const working = { peerState: 'HEALTHY', reachability: 'direct', apiServer: { status: 'READY' } };

  step('chart: its first commands create a mesh and two invitations', async () => {
    const newcomer = Terminal.open('newcomer');
    await newcomer.run(codeBlock(INSTALL_PAGE, 'Install the chart', 'sh', 'muster init'));
    expect(await newcomer.run('ls acme/prod-*')).toBe('acme/prod-eu.yaml\nacme/prod-us.yaml\n');
  });

  step('upgrade: a session from the chart and image of the last release outlasts the upgrade', async () => {
    await eu.follow('Keep the keys out of the values');
    await eu.kubectl('label namespace platform pod-security.kubernetes.io/enforce=restricted');
    await eu.follow(READERS, 'create secret');
    await prepareSignIn(eu);
    const release = lastRelease();
    const values = [...platformValues(eu), `kubernetes: { image: { tag: "${release}" } }`];
    await eu.install(values, await eu.node.importRelease(release));
    await eu.rolledOut();
    const images = async () => eu.kubectl('get pods --output jsonpath={..spec.containers[0].image}');
    expect(await images()).toMatch(new RegExp(`:${release}$`));
    await meshShows({ ...working, state: { authUrl: expect.any(String) } });
    const [login = ''] = codeBlock('sign-in/use-kubectl.md', 'Sign in to your clusters', 'sh').split('\n');
    // The other clusters have no identity provider.
    expect(await alice.run(`${login} --ca ${laptop.folder}/acme/ca.crt --selector env=prod`)).toMatch(
      /^prod-eu +alice@example.com +edit /m,
    );

    await eu.install([...platformValues(eu), eu.documented('Run replicas', 'yaml')]);
    await eu.rolledOut();
    expect(await images()).not.toContain(release);
    await meshShows(working);
    expect(await alice.until(`${KUBECTL} exec web -- hostname`, /web/)).toBe('web\n');
    await expect(alice.run(`${KUBECTL} get secrets --all-namespaces`)).rejects.toThrow(/forbidden/);
  });

  step('chart: a token reads the memberlist, Helm holds no key, and one of two pods may be evicted', async () => {
    await eu.shows('hq', 'healthy', isHealthy);
    expect(await eu.follow(READERS, 'exec')).toMatch(/^hq /m);
    expect(await eu.admin.run('helm test muster --namespace platform')).toMatch(/Phase: +Succeeded/);
    expect(await eu.admin.run('helm get all muster --namespace platform')).not.toContain('PRIVATE KEY');
    expect(await eu.kubectl('get pdb muster --output jsonpath={.status.disruptionsAllowed}')).toBe('1');
  });

  step('Headlamp: the user that the platform has chosen copies the frontend, which is then read-only', async () => {
    const shell = 'exec deployment/muster -c auth-server -- sh -c';
    expect(await eu.kubectl(`${shell} 'stat -c %u "$MUSTER_HEADLAMP/index.html"'`)).toBe('1000670000\n');
    await expect(eu.kubectl(`${shell} 'touch "$MUSTER_HEADLAMP/index.html"'`)).rejects.toThrow(/Read-only/);
  });

  step('the token of the agent may not read or grant anything', async () => {
    const token = await eu.kubectl('exec deployment/muster -c agent -- cat /etc/muster/kubernetes/health-token');
    const server = `--kubeconfig /dev/null --server https://${eu.node.address}:6443 --insecure-skip-tls-verify`;
    const ask = async (args: string) => eu.admin.run(`kubectl ${server} --token ${token} ${args}`);
    expect(await ask('auth whoami')).toContain('system:serviceaccount:platform:muster-health');
    await expect(ask('get signins')).rejects.toThrow(/forbidden/);
    await expect(eu.kubectl('exec deployment/muster -c agent -- ls /var/run/secrets')).rejects.toThrow(/No such file/);
  });

  step('a public certificate from a Secret is served for its name, and that of the mesh for others', async () => {
    for (const [name, ca] of Object.entries({ login: 'public.crt', 'muster.eu': 'acme/ca.crt' })) {
      const checked = await laptop.run(`openssl s_client -connect ${eu.loadBalancer}:8443 -CAfile ${ca} \\
        -servername ${name}.example.com -verify_hostname ${name}.example.com -verify_return_error </dev/null`);
      expect(checked).toContain('Verification: OK');
    }
  });

  step('a broken auth server takes neither gossip nor metrics nor the memberlist out of their Services', async () => {
    await eu.kubectl('delete secret muster-users');
    await eu.kubectl('delete pods --selector app.kubernetes.io/name=muster');
    await eu.admin.until('kubectl get pods --namespace platform', /(?:1\/2 +(?:Error|CrashLoopBackOff)[^]*){2}/);
    await eu.admin.until(eu.documented(SIGN_IN, 'sh', 'kubectl logs'), /users\.yaml/);
    const wget = 'kubectl exec web --namespace store -- wget -qO-';
    await eu.admin.until(`${wget} http://muster.platform.svc:9090/metrics`, /^muster_members/m);
    const token = await eu.kubectl(
      `get secret muster-tokens --output jsonpath={.data.tokens} | base64 -d | cut -d' ' -f2`,
    );
    const memberlist = `--header 'Authorization: Bearer ${token.trim()}' http://muster.platform.svc:8080/api/v1alpha1/memberlist`;
    expect(await eu.admin.until(`${wget} ${memberlist}`, /"hq"/)).toContain('prod-eu');
    await meshShows(working);

    await eu.follow(SIGN_IN, 'users.yaml\n');
    // Back to one pod, because replicas do not leave the mesh when they are uninstalled.
    await eu.install(platformValues(eu));
    await eu.rolledOut();
    await meshShows(working);
    await alice.until(`${KUBECTL} get pods`);
  });

  step('uninstall: nothing is left but what the administrator has created, and the session has ended', async () => {
    const created = [
      'ConfigMap platform kube-root-ca.crt',
      'ConfigMap platform provider-ca',
      'Namespace <none> platform',
      'RoleBinding store muster-grants',
      'Secret platform muster-keys',
      'Secret platform muster-public',
      'Secret platform muster-tokens',
      'Secret platform muster-users',
      'ServiceAccount platform default',
    ];
    expect(await eu.objects()).toContainEqual(expect.stringMatching(/^RoleBinding store signin-/));
    await eu.follow('Uninstall');
    await expect.poll(async () => eu.objects(), POLLING).toEqual(created);
    await alice.until(`! ${KUBECTL} get pods`);
    await meshShows({ left: true });
  });
}
