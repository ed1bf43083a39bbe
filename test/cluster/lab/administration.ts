import { appendFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Member } from '../../../src/client/member.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import type { Step } from '../../helpers/general/procedure.ts';
import { codeBlock, commandsOf } from './manual.ts';
import type { Node } from './node.ts';
import { editSettings, STORE_SETTINGS } from './settings.ts';
import { DEADLINE_MS, type Terminal } from './terminal.ts';

// What two administrators do to the fleet of quick-start.test.ts, by the commands of the guides, and the mistakes that
// they make on the way. None of these may cut store-17 off.

const QUICK_START = 'sign-in/quick-start.md';
const TEAM = 'sign-in/team.md';
const OPERATE = 'sign-in/operate.md';
const PREPARE = 'Prepare for upgrades through Muster';
const ROLLBACK = 'helm rollback muster --kube-context store-17-admin --namespace muster --wait';

export interface Fleet {
  readonly alice: Terminal;
  /** He has neither `ca.key` nor an administrator's context. */
  readonly bob: Terminal;
  readonly store: Node;
  /** With the store's own kubeconfig, behind its firewall. Only for assertions. */
  readonly inStore: Terminal;
  /** Runs a command of a guide as alice. */
  readonly type: (command: string) => Promise<string>;
}

const documented = (page: string, heading: string, containing = '') =>
  commandsOf(codeBlock(page, heading, 'sh', containing));
const upgradeCommands = () => documented(OPERATE, 'Upgrade a cluster', 'muster login');
/** The command with which the quick start installs a cluster. */
const helmOf = (id: string) =>
  documented(QUICK_START, 'Set up three clusters', `${id}-admin`).find((line) =>
    line.includes(`${id}.yaml --values`),
  ) ?? '';

async function storeMember({ alice }: Fleet): Promise<Member | undefined> {
  return (JSON.parse(await alice.run('muster members store-17 --output json')) as Member[])[0];
}

async function untilStore(fleet: Fleet, what: string, until: (member: Member) => boolean): Promise<void> {
  await eventually({
    what: `store-17 ${what}`,
    deadlineMs: DEADLINE_MS,
    read: async () => storeMember(fleet),
    until: (member) => member !== undefined && until(member),
  });
}

/** A running pod may live on what a new one would lack. Alice needs `edit` for this command. */
async function expectNewPodIsReached({ alice, inStore }: Fleet): Promise<void> {
  await inStore.run('kubectl delete pods --namespace muster --selector app.kubernetes.io/name=muster');
  await inStore.run('kubectl rollout status deployment/muster --namespace muster');
  expect(await alice.until('kubectl --context store-17 --namespace shop exec web -- hostname')).toBe('web\n');
}

const wouldNotRestart = ({ problems = [] }: Member) => problems.some(({ kind }) => kind === 'restart');

export function testLabels(step: Step, fleet: Fleet): void {
  const { alice, type } = fleet;

  step('labels: with --keep-keys the store gets a label, and a rollback takes it away and does no harm', async () => {
    for (const command of documented(QUICK_START, 'Change labels')) await type(command);
    await untilStore(fleet, 'has the label', ({ state }) => state.labels['env'] === 'prod');
    await type(ROLLBACK);
    await expectNewPodIsReached(fleet);
    await untilStore(fleet, 'has no label', ({ state }) => !('env' in state.labels));
  });

  step('mistake: after a label without --keep-keys and a rollback, the memberlist warns in time', async () => {
    const [invite = '', helm = ''] = documented(QUICK_START, 'Change labels');
    const before = (await storeMember(fleet))?.certificateIssuedAt;
    expect(await alice.run(`${invite.replace(' --keep-keys', '')} 2>&1`)).toMatch(/replaced the keys[^]*--keep-keys/);
    await type(helm);
    await untilStore(fleet, 'uses its new keys', ({ certificateIssuedAt = before }) => certificateIssuedAt !== before);
    await type(ROLLBACK);
    await untilStore(fleet, 'warns of a restart', wouldNotRestart);
    expect(await alice.run('muster members')).toMatch(/^store-17 .* WARNING .*restart would fail/m);

    await type(helm);
    await expectNewPodIsReached(fleet);
    await untilStore(
      fleet,
      'is healthy',
      ({ health, state }) => health === 'HEALTHY' && state.labels['env'] === 'prod',
    );
  });

  step('mistake: the invitation for a sidecar says that it displaces the keys of the chart', async () => {
    const [invite = ''] = documented('install/networking.md', 'Add a cluster behind NAT', 'muster up');
    expect(await alice.run(`${invite} 2>&1`)).toMatch(/replaced the keys of store-17[^]*sidecar/);
    await expectNewPodIsReached(fleet);
  });
}

export function testTeam(step: Step, fleet: Fleet): void {
  const { alice, bob, type } = fleet;

  step('team: all clusters obey a second administrator, whose clone has the settings and no keys', async () => {
    const heading = 'Add an administrator';
    const [, BOB_PUBLIC_KEY = ''] =
      /publicKey: (\S+)/.exec(await bob.run(codeBlock(TEAM, heading, 'sh', 'key new'))) ?? [];
    for (const command of documented(TEAM, heading, 'policy admin')) {
      const ids = command.includes('prod-eu') ? ['hq', 'store-17', 'store-18'] : [''];
      for (const id of ids) await alice.with({ BOB_PUBLIC_KEY }).run(`cd acme\n${command.replaceAll('prod-eu', id)}`);
    }
    await Promise.all(['hq', 'store-17', 'store-18'].map(async (id) => type(helmOf(id))));

    const REPOSITORY = join(alice.folder, 'acme.git');
    await alice.run(`git init --bare --initial-branch main ${REPOSITORY}`);
    for (const person of [alice, bob]) {
      await person.run('git config --global user.name Admin && git config --global user.email admin@example.com');
    }
    const git = 'Put the folder into Git';
    await alice.with({ REPOSITORY }).run(`cd acme\n${codeBlock(TEAM, git, 'sh', 'git init')}`);
    // With his key, because the auth server reloads its file at another moment than the agent.
    await alice.until(`muster policy status --key ${bob.folder}/acme.key`, /^(?![^]*not obey)[^]*bob/);
    const cloned = await bob
      .with({ REPOSITORY })
      .run(codeBlock(TEAM, git, 'sh', 'git clone').replace('block dave', '$& --yes'));
    expect(cloned).toMatch(/In force in 3 of 3[^]*dave: signed .* by bob/);
    expect(existsSync(join(bob.folder, STORE_SETTINGS))).toBe(true);
    await expect(bob.run('git -C acme grep "PRIVATE KEY"')).rejects.toMatchObject({ code: 1 });
    await expectNewPodIsReached(fleet);
  });
}

const push = async (person: Terminal) => person.run('cd acme && git commit --all --message Change && git push');

export function testUpgrades(step: Step, fleet: Fleet): void {
  const { alice, bob, inStore, type } = fleet;

  step('operate: allowing cluster-admin leaves alice the role that "Give more rights" has given her', async () => {
    editSettings(alice, OPERATE, PREPARE);
    const elevation = codeBlock(OPERATE, PREPARE, 'yaml', 'reasonRequired');
    const [publicKey] = /publicKey: \S+/.exec(await bob.run('muster key new user.key')) ?? [];
    const user = `  - name: bob\n    ${publicKey}\n    grants:\n      - { role: muster-view, period: 8h }\n`;
    appendFileSync(join(alice.folder, 'acme/policy.yaml'), `${elevation}${user}${elevation}`);
    await push(alice);
    for (const command of documented(OPERATE, PREPARE)) await type(command);
    await expectNewPodIsReached(fleet);
    expect(await alice.run('muster login')).toMatch(/^store-17 +alice +edit in shop /m);
  });

  step('operate: bob labels and upgrades the store through Muster with the keys of helm get values', async () => {
    const [login = '', , helm = ''] = upgradeCommands();
    await bob.run(`
      git -C acme pull
      muster login https://muster.hq.example.com:8443 --ca acme/ca.crt --key user.key
      ${login}`);
    await bob.run(
      `cd acme\n${codeBlock(TEAM, 'Change a cluster from a clone', 'sh').replaceAll('prod-eu', 'store-17')}`,
    );
    await bob.run(helm);
    await push(bob);
    await untilStore(
      fleet,
      'has both labels',
      ({ state: { labels } }) => labels['tier'] === 'gold' && labels['env'] === 'prod',
    );
  });

  step("operate: alice's upgrade from her older file keeps the label of bob", async () => {
    await alice.run('git -C acme pull');
    for (const command of upgradeCommands()) await type(command);
    await expectNewPodIsReached(fleet);
    await untilStore(
      fleet,
      'is healthy',
      ({ health, state }) => health === 'HEALTHY' && state.labels['tier'] === 'gold',
    );
  });

  /** What Helm would have to change to cut the store off. */
  const installed = async () =>
    inStore.run(`
      kubectl get deployment/muster secret/muster --namespace muster --output 'jsonpath={..spec}{..data}'
      helm get values muster --namespace muster --revision "$(helm list --namespace muster --deployed --no-headers | cut -f 3 | tr -d ' ')"`);

  async function expectRefused(command: string, cause: RegExp): Promise<void> {
    const before = await installed();
    await expect(alice.run(command)).rejects.toMatchObject({ stderr: expect.stringMatching(cause) });
    expect(await installed()).toBe(before);
  }

  step('mistake: an upgrade through Muster that loses the auth server or rollingUpdate is refused', async () => {
    const [, , helm = ''] = upgradeCommands();
    await expectRefused(helm.replace(`--values ${STORE_SETTINGS}`, ''), /would remove the auth server/);
    await alice.run(`grep -v rollingUpdate ${STORE_SETTINGS} > slip.yaml`);
    await expectRefused(helm.replace(STORE_SETTINGS, 'slip.yaml'), /would turn off kubernetes\.rollingUpdate/);
    await expectNewPodIsReached(fleet);
  });

  step('mistake: uninstalling through Muster is refused, and the next upgrade works', async () => {
    await expectRefused(
      'helm uninstall muster --kube-context store-17 --namespace muster',
      /would cut its own connection/,
    );
    await expectRefused('kubectl --context store-17 delete namespace muster', /you reach this cluster through the pod/);
    await expectNewPodIsReached(fleet);
    const [, , helm = ''] = upgradeCommands();
    expect(await alice.run(helm)).toContain('STATUS: deployed');
  });
}

/** The token that kubectl sends to the store. */
async function tokenOf(person: Terminal): Promise<string> {
  const view = 'kubectl config view --minify --context store-17 --output jsonpath={.users[0].user.exec}';
  const { command, args } = JSON.parse(await person.run(view)) as { command: string; args: string[] };
  const credential = await person.run([command, ...args].map((word) => `'${word}'`).join(' '));
  return (JSON.parse(credential) as { status: { token: string } }).status.token;
}

export function testRetirement(step: Step, fleet: Fleet): void {
  const { alice, bob, store, inStore } = fleet;

  step('retire: after the commands of the guide, no token of a session works in the store', async () => {
    for (const person of [alice, bob]) await person.until('kubectl --context store-17 get secrets --namespace muster');
    const server = `--kubeconfig /dev/null --server https://${store.address}:6443 --insecure-skip-tls-verify`;
    const tokens = [await tokenOf(alice), await tokenOf(bob)];
    const uses = tokens.map((token) => `kubectl ${server} --token ${token} get secrets --namespace kube-system`);
    for (const use of uses) await inStore.run(use);

    await alice.run(codeBlock('sign-in/operate.md', 'Retire an outbound cluster through Muster', 'sh'));

    // The API server remembers a valid token for some seconds.
    for (const use of uses) await inStore.until(`${use} 2>&1 || true`, /Unauthorized/);
    await inStore.until('kubectl get namespaces muster muster-sessions --ignore-not-found', /^$/);
    await inStore.until('kubectl get rolebindings,clusterrolebindings --all-namespaces', /^(?![^]*signin-)/);

    await alice.run(`${codeBlock(OPERATE, 'Remove a cluster', 'sh').trim()} --yes`);
    await alice.until('muster members --output name', /^hq\nstore-18\n$/);
  });
}
