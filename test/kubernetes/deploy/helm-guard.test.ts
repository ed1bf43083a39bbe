import { execFile } from 'node:child_process';
import { appendFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect } from 'vitest';
import { parse } from 'yaml';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { lastRelease } from '../../helpers/released/release.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { ApiServer } from '../lab/api-server.ts';
import { GuideCluster } from '../lab/guide-cluster.ts';

// Real sessions reach a real API server through the tunnel of store-17. A process stands in for the pod, which only
// test/cluster has.

const run = promisify(execFile);
const CHART = resolve('deploy/helm/muster');
const PROGRAM = resolve(process.env['TESTED_PROGRAM'] ?? 'dist/src/cli/main.js');
/** The validation takes much of Helm's time, and the other tests of the chart have it. */
const UPGRADE = `helm upgrade muster ${CHART} --namespace muster --disable-openapi-validation`;
const FILES = '--values acme/store-17.yaml --values roles.yaml';
const AUTH_SERVER = '--set kubernetes.authServer.enabled=true';
const ROLLING = '--set kubernetes.rollingUpdate=true';
const GRANT = '      - { role: cluster-admin, period: 1h, reasonRequired: true }\n';
const CLUSTER_KINDS = 'namespaces,crds,clusterroles,clusterrolebindings';
const POLICY_KINDS = 'validatingadmissionpolicies,validatingadmissionpolicybindings';
const KINDS = `${CLUSTER_KINDS},${POLICY_KINDS},deployments,services,secrets,serviceaccounts,roles,rolebindings,networkpolicies`;
/** Only a hang reaches it. One attempt runs several commands. */
const DEADLINE_MS = 180_000;
const READY = { replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1 };

async function until(what: string, read: () => Promise<string>, part: string): Promise<void> {
  await eventually({ what, deadlineMs: DEADLINE_MS, read, until: (text) => text.includes(part) });
}

/** What a command has printed on stderr, if it fails. */
const outcomeOf = async (command: Promise<string>): Promise<string> =>
  command.then(
    () => 'done',
    ({ stderr }: { readonly stderr: string }) => stderr,
  );

describe.each([
  { helm: 'Helm 4', install: [], atomic: '--rollback-on-failure', impersonate: false },
  { helm: 'Helm 3', install: ['helm3'], atomic: '--atomic', impersonate: true },
])('the guard of an outbound cluster, with $helm, impersonation $impersonate:', ({ install, atomic, impersonate }) => {
  const step = procedure();
  const IMPERSONATE = impersonate ? '--set auth.impersonate=true' : '';
  const ALL = `${FILES} ${AUTH_SERVER} ${ROLLING} ${IMPERSONATE}`;
  let folder: string;
  let path: string;
  let api: ApiServer;
  let hq: GuideCluster;
  let store: AuthProcess | undefined;
  let installed: readonly string[];

  /** Runs commands with direct access. */
  async function admin(script: string): Promise<string> {
    const prepared = `cd "$1"; PATH=$2; HOME=$1/admin; ${script}`;
    return (await api.run('bash', '-eo', 'pipefail', '-c', prepared, 'bash', folder, path)).stdout;
  }

  /** Runs commands on a laptop that has only the contexts of `muster login`. */
  async function alice(script: string): Promise<string> {
    const env = { HOME: folder, PATH: path, MUSTER_HTTP: hq.agentUrl, GOGC: process.env['GOGC'] ?? '' };
    return (await run('bash', ['-eo', 'pipefail', '-c', script], { cwd: folder, env })).stdout;
  }

  /** All objects of Muster with their versions, but for the history of Helm. */
  async function objects(): Promise<readonly string[]> {
    const columns = 'custom-columns=:kind,:metadata.namespace,:metadata.name,:metadata.resourceVersion';
    const table = await admin(`kubectl get ${KINDS} --all-namespaces --no-headers --output ${columns}`);
    const rows = table.split('\n').map((row) => row.replaceAll(/ +/g, ' '));
    return rows.filter((row) => /muster|signin-/.test(row) && !row.includes('sh.helm.release'));
  }

  /** The status of each revision. */
  async function history(): Promise<readonly string[]> {
    const { items } = JSON.parse(await api.get('/api/v1/namespaces/muster/secrets?labelSelector=name=muster')) as {
      readonly items: readonly { readonly metadata: { readonly labels: { version: string; status: string } } }[];
    };
    const revisions = items.map(({ metadata }) => metadata.labels);
    return revisions.toSorted((a, b) => Number(a.version) - Number(b.version)).map(({ status }) => status);
  }

  const untilShown = async (what: string, url: string, part: string) => until(what, async () => api.get(url), part);

  /** Until then the role still changes, and Kubernetes would create it again after a deletion. */
  async function untilViewIsFilled(): Promise<void> {
    const role = '/apis/rbac.authorization.k8s.io/v1/clusterroles/muster-view';
    for (const resource of ['"pods"', '"nodes"']) await untilShown('Kubernetes has filled muster-view', role, resource);
  }

  /** A deleted CRD stays until the API server has removed its finalizer, for which Helm does not wait. */
  async function untilNoCrd(): Promise<void> {
    await untilShown('the CRDs are gone', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', '"items":[]');
  }

  /** The API server loads a policy a moment after it is written. */
  async function untilGuarded(): Promise<void> {
    const session = '--as system:serviceaccount:muster-sessions:any --as-group system:masters';
    const attempt = async () => outcomeOf(admin(`kubectl delete namespace muster --dry-run=server ${session}`));
    await until('the guard is in force', attempt, 'muster-guard');
  }

  const keyOfOther = async (): Promise<string> =>
    /BEGIN PRIVATE KEY-+\s+(\S+)/.exec(await readFile(join(folder, 'acme/store-18.yaml'), 'utf8'))?.[1] ?? '';

  const strategy = async () => admin('kubectl get deployment muster --output jsonpath={.spec.strategy.type}');

  async function startStore(): Promise<void> {
    const [http = 0, auth = 0] = await reservePorts(2);
    const token = (await admin('kubectl create token muster-auth-server')).trim();
    const kubeconfig = {
      clusters: [{ name: 'store', cluster: { server: api.url, 'certificate-authority': api.authority } }],
      users: [{ name: 'store', user: { token } }],
      contexts: [{ name: 'store', context: { cluster: 'store', user: 'store' } }],
      'current-context': 'store',
    };
    await writeFile(join(folder, 'store.kubeconfig'), JSON.stringify(kubeconfig));
    const invited = parse(await readFile(join(folder, 'acme/store-17.yaml'), 'utf8')) as {
      cluster?: object;
      auth: object;
    };
    const config = {
      ...invited,
      http: { bind: `127.0.0.1:${http}` },
      cluster: { ...invited.cluster, apiCheckUrl: `${api.url}/readyz`, apiCaFile: api.authority },
      auth: {
        ...invited.auth,
        bind: `127.0.0.1:${auth}`,
        kubeconfig: join(folder, 'store.kubeconfig'),
        grantableRoles: ['muster-view', 'cluster-admin'],
        impersonate,
      },
    };
    await writeFile(join(folder, 'pod.yaml'), JSON.stringify(config), { mode: 0o600 });
    store = new AuthProcess([join(folder, 'pod.yaml')], ['up']);
    await store.ready();
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'muster-guard-'));
    const { stdout } = await run('bash', ['scripts/install/kubernetes.sh', ...install]);
    path = `${folder}/bin:${stdout.trim()}:${process.env['PATH']}`;
    await mkdir(join(folder, 'bin'));
    const muster = `#!/bin/sh\nexec "${process.execPath}" "${PROGRAM}" "$@"\n`;
    await writeFile(join(folder, 'bin/muster'), muster, { mode: 0o755 });
    await writeFile(join(folder, 'roles.yaml'), 'auth: { grantableRoles: [muster-view, cluster-admin] }');
    [api, hq] = await Promise.all([ApiServer.start(), GuideCluster.create('hq', join(folder, 'hq-pod'))]);
    await alice(`muster init acme --user alice
      muster invite hq --host 127.0.0.1 --gossip-port ${hq.ports.gossip} --auth-port ${hq.ports.auth} --output hq.yaml
      muster invite store-17 --outbound --output acme/store-17.yaml`);
    await appendFile(join(folder, 'acme/policy.yaml'), GRANT);
    await hq.install(await readFile(join(folder, 'hq.yaml'), 'utf8'));
  }, 600_000);
  afterAll(async () => {
    store?.kill('SIGKILL');
    await Promise.all([store?.exited, hq.close(), api.stop()]);
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  step('an upgrade from the chart of the last release through the tunnel keeps the guard', async () => {
    await admin(`git -C "${resolve('.')}" archive ${lastRelease()} deploy/helm | tar -x
      helm install muster deploy/helm/muster --namespace muster --create-namespace ${ALL}`);
    // Only now, because the garbage collector looks for new kinds just twice a minute.
    await api.startControllers('namespace-controller');
    await startStore();
    const login = `muster login ${hq.authUrl} --ca acme/ca.crt --key acme/user.key --role cluster-admin --reason test`;
    await until('store-17 has the policy', async () => alice('muster policy apply acme/policy.yaml --yes'), '2 of 2');
    await alice('muster invite store-18 --outbound --output acme/store-18.yaml');
    const signIn = `${login}; kubectl config use-context store-17; kubectl auth can-i '*' '*'`;
    await until('alice is an administrator of store-17', async () => alice(signIn), '\nyes\n');
    await untilViewIsFilled();
    const user = await alice('kubectl auth whoami --output jsonpath={.status.userInfo.username}');
    expect(user).toMatch(impersonate ? /^muster:/ : /^system:serviceaccount:muster-sessions:/);

    await alice(`${UPGRADE} --reset-then-reuse-values`);
    await untilGuarded();
    // For the rollback that waits. No controller of Deployments runs here.
    const conditions = [
      { type: 'Available', status: 'True' },
      { type: 'Progressing', status: 'True', reason: 'NewReplicaSetAvailable' },
    ];
    const generation = await admin('kubectl get deployment muster --output jsonpath={.metadata.generation}');
    const patch = JSON.stringify({ status: { ...READY, conditions, observedGeneration: Number(generation) } });
    await admin(`kubectl patch deployment muster --subresource status --type merge --patch '${patch}'`);
    installed = await objects();
  });

  step('helm uninstall is refused, and the release stays deployed', async () => {
    expect(await outcomeOf(alice('helm uninstall muster --namespace muster'))).toMatch(
      /helm uninstall through Muster would cut .* "Remove a cluster"/,
    );
    expect(await history()).toEqual(['superseded', 'deployed']);
    expect(await objects()).toEqual(installed);
  });

  step("the refusal of another cluster's file has commands that delete its revision and replace its keys", async () => {
    const VALUES = 'helm get values muster --namespace muster --output yaml';
    const keepKeys = async (flags = '') =>
      outcomeOf(alice(`${VALUES} ${flags} > current.yaml; muster invite store-17 --keep-keys --output current.yaml`));
    const exposed = await keyOfOther();
    const refusal = await outcomeOf(alice(`${UPGRADE} ${ALL.replace('store-17', 'store-18')}`));
    expect(refusal).toContain('store-17 of the mesh acme, but the values are those of store-18 of');
    expect(await alice(VALUES)).toContain(exposed);
    expect(await keepKeys()).toMatch(/has the keys of store-18.* add --revision/);
    expect(await keepKeys('--revision 2')).toBe('done');

    const commands =
      refusal
        .slice(refusal.lastIndexOf('Error:'))
        .match(/(?<=")(?:kubectl|muster) [^"]+/g)
        ?.join('\n') ?? '';
    expect(commands).toBe(codeBlock('install/chart.md', 'After an upgrade with the wrong file', 'sh').trim());
    await alice(commands);
    expect(await history()).toEqual(['superseded', 'deployed']);
    expect(await keyOfOther()).not.toBe(exposed);
    expect(await keepKeys()).toBe('done');
    expect(await objects()).toEqual(installed);
  });

  step('an upgrade that would lose the cluster is refused before an object changes', async () => {
    const slips = [
      [`${FILES} ${AUTH_SERVER} ${IMPERSONATE}`, 'would turn off kubernetes.rollingUpdate'],
      // The same rules judge both versions of Helm, so each gets half of the slips.
      ...(impersonate
        ? [
            [`${FILES} ${AUTH_SERVER} ${ROLLING}`, 'would turn off auth.impersonate'],
            [`${ALL} --set 'auth.grantableRoles={muster-view,edit}'`, 'which is [muster-view,cluster-admin]'],
            [`${ALL} --set kubernetes.replicas=0`, 'could not start it again'],
          ]
        : [
            ['--values hq.yaml --set mesh=other', 'but the values are those of hq of the mesh other'],
            [ALL.replace('--values roles.yaml', ''), 'would take roles out of auth.grantableRoles'],
            [`${ALL} --set fullnameOverride=other`, 'would replace the Deployment muster'],
            [`${AUTH_SERVER} ${ROLLING}`, 'nodeId is missing'],
          ]),
    ];
    for (const [flags, message] of slips) expect(await outcomeOf(alice(`${UPGRADE} ${flags}`))).toContain(message);
    expect(await objects()).toEqual(installed);
  });

  step(`an upgrade without the auth server is refused, and ${atomic} does no harm`, async () => {
    const before = await history();
    expect(await outcomeOf(alice(`${UPGRADE} --values acme/store-17.yaml ${atomic}`))).toMatch(
      /would remove the auth server.* kubernetes.authServer.enabled: true/,
    );
    // Helm would later roll back to a superseded revision.
    expect((await history())[before.length]).toBe('failed');
    expect(await objects()).toEqual(installed);
  });

  step('a rollback to a refused revision is refused, and its message leads to an upgrade that works', async () => {
    const refused = (await history()).length - 1;
    const refusal = await outcomeOf(alice(`helm rollback muster ${refused} --namespace muster`));
    expect(refusal).toContain('would remove the auth server');
    expect(await objects()).toEqual(installed);
    await alice(/kubectl delete secret .*=pending-rollback/.exec(refusal)?.[0] ?? 'false');
    await alice(`${UPGRADE} ${ALL} --set kubernetes.authServer.usersSecret=users`);
    expect(await admin('kubectl get deployment muster --output jsonpath={..secretName}')).toBe(
      'users muster-state-token',
    );
    expect((await history()).at(-1)).toBe('deployed');
  });

  step('kubectl cannot stop the pod for good, but can restart it and manage other objects', async () => {
    await alice('kubectl create secret generic users --namespace muster');
    const before = await objects();
    const attempt = async () => outcomeOf(alice('kubectl delete secret users --namespace muster --dry-run=server'));
    await until('the guard knows the new Secret', attempt, 'which needs this Secret');
    for (const command of [
      'delete namespace muster',
      'delete deployments --all',
      'scale deployment muster --replicas 0',
      `patch deployment muster --patch '{"spec":{"replicas":0}}'`,
      'delete secret muster',
    ]) {
      const outcome = await outcomeOf(alice(`kubectl --namespace muster ${command}`));
      expect(outcome, command).toContain('you reach this cluster through the pod');
    }
    expect(await objects()).toEqual(before);
    await alice(`kubectl --namespace muster rollout restart deployment muster
      kubectl --namespace muster create deployment web --image web --replicas 0
      kubectl --namespace muster delete deployment web`);
  });

  step('an explicit false passes, and so does a rollback', async () => {
    await alice(`${UPGRADE} ${ALL} --set kubernetes.rollingUpdate=false`);
    expect(await strategy()).toBe('Recreate');
    await alice('helm rollback muster --namespace muster');
    expect(await strategy()).toBe('RollingUpdate');
  });

  step('a controller in the cluster is not stopped', async () => {
    const flux = '--kube-as-user system:serviceaccount:flux-system:helm-controller --kube-as-group system:masters';
    await admin(`${UPGRADE} ${FILES} ${AUTH_SERVER} ${IMPERSONATE} ${flux}`);
    expect(await strategy()).toBe('Recreate');
  });

  step('the commands that retire the cluster end all sessions, and leave nothing', async () => {
    const token = await admin(`account=$(kubectl get signins --output jsonpath={.items[0].status.serviceAccount})
      kubectl create token "$account" --namespace muster-sessions`);
    const review = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token: token.trim() } };
    const isValid = async () =>
      admin(`kubectl create --filename - --output jsonpath={.status.authenticated} <<< '${JSON.stringify(review)}'`);
    expect(await isValid()).toBe('true');
    await alice(codeBlock('sign-in/operate.md', 'Retire an outbound cluster through Muster', 'sh'));
    // Nothing may depend on the pod.
    store?.kill('SIGKILL');
    const deadlineMs = DEADLINE_MS;
    await eventually({ what: 'nothing is left', deadlineMs, read: objects, until: (left) => left.length === 0 });
    await eventually({ what: 'the token has ended', deadlineMs, read: isValid, until: (valid) => valid !== 'true' });
  });

  step('a session removes the auth server with an explicit false', async () => {
    await admin(`helm install muster ${CHART} --namespace muster --create-namespace ${ALL}`);
    await Promise.all([untilGuarded(), untilViewIsFilled()]);
    // A real session would end half way.
    const session =
      '--kube-as-user muster:alice --kube-as-group muster:session:signin-0 --kube-as-group system:masters';
    await admin(`${UPGRADE} ${ALL} --set kubernetes.authServer.enabled=false ${session}`);
    expect((await objects()).join('\n')).not.toMatch(/muster-auth-server|muster-guard/);
  });

  // The rest needs no session, so one version of Helm is enough. test/cluster uninstalls with Helm 4.
  if (!impersonate) return;

  step('helm uninstall with direct access leaves nothing', async () => {
    await untilShown('muster-sessions is gone', '/api/v1/namespaces/muster-sessions', 'NotFound');
    await untilNoCrd();
    await admin(`${UPGRADE} ${ALL}`);
    await Promise.all([untilGuarded(), untilViewIsFilled()]);
    await admin('helm uninstall muster --namespace muster');
    await untilNoCrd();
    const left = (await objects()).filter((row) => !row.includes('muster-sessions'));
    expect(left).toEqual([expect.stringMatching(/^Namespace <none> muster /)]);
  });

  step('without an auth server, an installer needs rights only in its namespace', async () => {
    const helm = `kiosk ${CHART} --namespace kiosk --values acme/store-18.yaml --kube-as-user installer`;
    await admin(`kubectl create namespace kiosk
      kubectl create rolebinding installer --namespace kiosk --clusterrole admin --user installer`);
    const mayInstall = async () => admin('kubectl auth can-i create secrets --namespace kiosk --as installer');
    await until('the binding is in force', mayInstall, 'yes');
    await admin(`helm install ${helm}; helm upgrade ${helm} ${ROLLING}`);
    expect(await admin('helm get all kiosk --namespace kiosk')).not.toContain('muster-guard');
  });

  step('helm template renders neither the policy nor its hooks', async () => {
    const manifests = await admin(`helm template muster ${CHART} --namespace muster --is-upgrade ${ALL}`);
    expect(manifests).toContain('name: muster-auth-server');
    expect(manifests).not.toContain('muster-guard');
  });
});
