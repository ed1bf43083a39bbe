import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { stringify } from 'yaml';
import { SERVICE_ACCOUNT } from '../../../src/platform/kubernetes/access.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { LAPTOP_ADDRESS } from '../lab/node.ts';
import { FOLDER, ProxyRelease } from '../lab/proxy-release.ts';

// The steps follow "Plain Helm" in docs/install/helm-flux-argo.md, beside the real oauth2-proxy. test/kubernetes also
// runs Helm 3.
const step = procedure();

const LOAD_BALANCER = '10.77.0.181';
const release = new ProxyRelease({ namespace: 'login', loadBalancer: LOAD_BALANCER, peerPort: 7981 });
const { node, admin, web } = release;

const storedState = 'kubectl get secret muster-agent-state -n login -o jsonpath={.data.state} | base64 -d | gunzip';
const signInPage = async () => web.kubectl('exec client -- wget -qO- http://web/oauth2/sign_in');

beforeAll(async () => release.install());
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => void process.stderr.write(release.describe()));
});
afterAll(async () => release.remove());

step('post-renderer: it adds the agent to a running release, and no request fails', async () => {
  await release.addAgent();
  await admin.until(storedState, /10\.77\.0\.254/);
});

const accountsIn = async (container: string) => {
  const find = 'find / -path /proc -prune -o -path /sys -prune -o -type f -name "*token" -print 2>/dev/null';
  const tokens = await web.kubectl(`exec deployment/web -c ${container} -- sh -c 'cut -d. -f2 $(${find})'`);
  const claims = tokens.split('\n').map((part) => Buffer.from(part, 'base64url').toString());
  return new Set(claims.join().match(/(?<=system:serviceaccount:login:)[\w-]+/g));
};

const readSecretAs = async (container: string) =>
  admin.run(`
      read_file() { kubectl exec deployment/web -n login -c ${container} -- cat ${SERVICE_ACCOUNT}/$1; }
      read_file ca.crt > ca.crt
      kubectl --kubeconfig /dev/null --server https://${node.address}:6443 --certificate-authority ca.crt \
        --token "$(read_file token)" --namespace "$(read_file namespace)" get secret web --output name`);

step("token: the server's may read its Secret, and the agent's container has only those of Muster", async () => {
  expect(await accountsIn('web')).toEqual(new Set(['web']));
  expect(await accountsIn('muster')).toEqual(new Set(['muster-agent-health', 'muster-agent-state']));

  expect(await readSecretAs('web')).toBe('secret/web\n');
  await expect(readSecretAs('muster')).rejects.toThrow(/Forbidden.*muster-agent-health/);
});

const inAgent = async (command: string) => web.kubectl(`exec deployment/web --container muster -- ${command}`);

step('volume: it is in memory, and filling it harms nobody', async () => {
  expect(await inAgent('grep /var/lib/muster /proc/mounts')).toMatch(/^tmpfs /);
  await expect(inAgent('dd if=/dev/zero of=/var/lib/muster/filler bs=1M count=40')).rejects.toThrow(/No space/);
  await release.expectListed();
});

step('post-renderer: an upgrade changes the server, and gives the agent the least memory limit', async () => {
  const limit = { op: 'replace', path: '/spec/template/spec/initContainers/0/resources/limits/memory', value: '128Mi' };
  admin.write('limit.yaml', stringify({ patches: [{ target: { kind: 'Deployment' }, patch: stringify([limit]) }] }));
  await admin.run(`cat limit.yaml >> ${FOLDER}/kustomization.yaml; echo 'banner: upgraded' >> values.yaml`);
  await release.follow('helm upgrade');
  await release.expectListed();
  expect(await signInPage()).toContain('upgraded');
  expect(await web.kubectl('get deployment/web --output jsonpath={..limits.memory}')).toBe('128Mi');
  await web.checkAgent();
  expect(await web.kubectl('logs --selector app=web --container muster --tail -1')).not.toContain('AGENT_DOWN');
});

step('post-renderer: forgetting it keeps the server, the state and the load balancer', async () => {
  await admin.run('helm upgrade web ./web-chart --namespace login --values values.yaml');
  await admin.until('kubectl get pods -n login --selector app=web --no-headers', /^(?:\S+ +1\/1 +Running .*\n){2}$/);
  await release.peerShows('DEAD', ({ peerState }) => peerState === 'DEAD');
  expect(await admin.run(storedState)).toContain(LAPTOP_ADDRESS);
  expect(await web.kubectl('get service muster-agent')).toContain(LOAD_BALANCER);
  await web.expectUnharmed();
});

step('post-renderer: a rollback restores the agent', async () => {
  await release.follow('rollback');
  await release.expectListed();
});
