import { describe, expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { blockContent } from '../../../src/directives/block.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { arriveLate, obey, publicKeyIn, untilObeyed } from '../lab/guide-keys.ts';
import { GuideMesh } from '../lab/guide-mesh.ts';
import { GuidePage } from '../lab/guide-page.ts';

const ROTATE = 'Rotate the key';
const page = new GuidePage('sign-in/policy.md');
const mesh = GuideMesh.forAllTests(['dave']);
const step = procedure();

type PolicyFile = Record<'users' | 'rules', object[]>;

/** Runs the commands of a CI job, whose checkout has no keys. */
async function runJob(script: string, key: string) {
  await mesh.run('mkdir -p acme; cp ../admin/acme/{ca.crt,clusters.yaml} acme; cp ../admin/policy.yaml .', 'job');
  return mesh.attempt(script, 'job', { POLICY_KEY: key });
}

/** Steps 1 and 2 of a rotation. Returns the new key. */
async function addNextKey(old: string): Promise<string> {
  await mesh.run(page.block(ROTATE, 'init'));
  const next = await mesh.read('acme/policy.next.key');
  await obey(mesh, next, old);
  await mesh.run(page.block(ROTATE, 'status --key'));
  return next;
}

/** Step 4. */
async function keepOnly(key: string): Promise<void> {
  await mesh.run(page.block(ROTATE, 'status --wait'));
  await obey(mesh, key);
}

// test/processes/admin/policy.test.ts begins with a mesh that has no key.
step('policy.md, "Give the clusters a policy key": never replaces the key of a mesh that has one', async () => {
  const key = await mesh.read('acme/policy.key');
  expect(await mesh.attempt(page.block('Give the clusters a policy key'))).toMatchObject({ code: 1 });
  expect(await mesh.read('acme/policy.key')).toBe(key);
  await mesh.expectIntact();
});

step('policy.md, "Apply the first policy": the user of the example signs in', async () => {
  const heading = 'Apply the first policy';
  const created = await mesh.run(
    `mkdir acme; ${page.inline(heading, 'muster key new')}; mv acme/deploy.key key`,
    'deploy-bot',
  );
  const example = parse(codeBlock('sign-in/policy.md', heading, 'yaml')) as PolicyFile;
  const { users, rules } = parse(await mesh.read('policy.yaml')) as PolicyFile;
  users.push({ ...example.users[0], ...(parse(created.stdout) as object) });
  await mesh.write('policy.yaml', stringify({ users, rules: [...rules, ...example.rules] }));
  await mesh.run(page.block(heading));
  await mesh.expectAdmitted('deploy-bot', `--ca ${mesh.path('acme/ca.crt')}`);
  await mesh.expectIntact();
});

step('policy.md, "See who enforces it" and "Choose the server": each server shows all that is in force', async () => {
  const readmissions = page.inline('See who enforces it', '--show readmissions');
  const { stdout } = await mesh.run(`${page.block('See who enforces it')}muster policy status ${readmissions}`);
  expect(stdout).toMatch(/In force in 3 of 3 .*name: carol.*^mallory .*^lab .*CERTIFICATES FROM\nprod-us /ms);
  const { ports } = mesh.cluster('store-17');
  const chosen = [
    ['prod-us', page.inline('Choose the server', '--server prod-us')],
    ['store-17', page.inline('Choose the server', '--server localhost').replace('8443', String(ports.auth))],
    ['store-17', page.inline('Choose the server', '--http').replace('8080', String(ports.http))],
  ];
  for (const [id, flag] of chosen) {
    expect((await mesh.run(`muster policy status ${flag}`)).stdout).toContain(`as ${id} sees it`);
  }
});

step('policy.md, "Apply from Git and CI": a job without key files changes the policy', async () => {
  await mesh.write('policy.yaml', (await mesh.read('policy.yaml')).replace('groups: ci', 'groups: nobody'));
  const steps = ['check', 'apply'].map((step) => page.block('Apply from Git and CI', step)).join('');
  expect(await runJob(steps, await mesh.read('acme/policy.key'))).toMatchObject({ code: 0 });
  expect(await mesh.logIn('deploy-bot')).toMatchObject({ code: 1 });
  await mesh.expectIntact();
});

// test/processes/admin/remove.test.ts has a mesh with another CA, which obeys the key of the first command.
step('policy.md, "Work without a folder": a server, the CA and the key are enough', async () => {
  const heading = 'Work without a folder';
  expect((await mesh.run(page.block(heading, 'init'), 'no-folder')).stdout).toMatch(/policy:\n +keys:\n +- \S+/);
  await mesh.run(
    'cp ../admin/acme/policy.key fleet.key; cp ../admin/{acme/ca.crt,policy.yaml} .; echo "# new" >>policy.yaml',
    'no-folder',
  );
  const apply = page.block(heading, 'apply').replace(/https:\S+/, mesh.cluster('prod-eu').authUrl);
  expect((await mesh.run(apply, 'no-folder')).stdout).toContain('Sent to prod-eu.\nIn force in 3 of 3 clusters.');
});

step('policy.md, "Rotate the key": a job with the old key fails, and a late block outlasts that key', async () => {
  const old = await mesh.read('acme/policy.key');
  const next = await addNextKey(old);
  await mesh.run(page.block(ROTATE, 'rotate'));
  await mesh.write('policy.yaml', `${await mesh.read('policy.yaml')}# changed\n`);
  const job = await runJob(page.block('Apply from Git and CI', 'apply'), old);
  expect(job).toMatchObject({ code: 1, stderr: expect.stringContaining('was retired') });

  const content = blockContent({ blocked: true, subjects: [], since: Date.now() });
  await arriveLate(mesh, old, { kind: 'block', name: 'dave', content });
  expect(await mesh.attempt(page.block(ROTATE, 'status --wait'))).toMatchObject({ code: 3 });
  await mesh.run('muster policy rotate --key acme/policy.key');
  await keepOnly(next);
  await mesh.expectBlocked('dave');
  await mesh.expectIntact();
});

step('a rotation back to the retired key lets it sign again', async () => {
  const first = (await mesh.run('cat acme/policy.retired-*.key')).stdout;
  await obey(mesh, first, await mesh.read('acme/policy.key'));
  await mesh.run('mv acme/policy.retired-*.key acme/policy.next.key && muster policy rotate');
  await keepOnly(first);
  expect(await runJob(page.block('Apply from Git and CI', 'apply'), first)).toMatchObject({ code: 0 });
  await mesh.expectIntact();
});

step('policy.md, "A lost key": its public key is enough', async () => {
  const lost = await mesh.read('acme/policy.key');
  await mesh.run('rm acme/policy*.key');
  const next = await addNextKey(lost);
  await mesh.run(page.block('A lost key'), 'admin', { OLD_PUBLIC_KEY: publicKeyIn(lost) });
  await keepOnly(next);
  await mesh.expectIntact();
});

step('policy.md has no shell block that these tests do not run', () => {
  expect(page.untested()).toEqual([]);
});

const variables = (more = {}) => ({
  REPOSITORY: mesh.path('acme.git', 'origin'),
  GIT_AUTHOR_NAME: 'test',
  GIT_COMMITTER_NAME: 'test',
  EMAIL: 'test@example.com',
  ...more,
});
const invitationIn = (block: string): string => /^muster invite.*/m.exec(block)?.[0] ?? '';
const inFolder = async (who: string, script: string, more = {}) =>
  mesh.attempt(`cd acme\n${script}`, who, variables(more));
const succeeds = async (...args: Parameters<typeof inFolder>) => {
  const ran = await inFolder(...args);
  expect(ran, `${args[1]}\n${ran.stdout}${ran.stderr}`).toMatchObject({ code: 0 });
  return ran;
};
/** Runs the guide's invitation of `prod-eu` for each cluster, and installs the files. */
const inviteAll = async (command: string) => {
  const all = mesh.running.map(({ id }) => command.replaceAll('prod-eu', id));
  await succeeds('admin', all.join('\n'));
  await mesh.install();
  await untilObeyed(mesh, await mesh.read('acme/policy.key'));
};

// These tests share the mesh above, which takes long to start.
describe('team.md', () => {
  const team = new GuidePage('sign-in/team.md');
  const [ADD, GIT, CI, REMOVE] = [
    'Add an administrator',
    'Put the folder into Git',
    'Apply the policy from CI',
    'Remove an administrator',
  ];
  let ciKey = '';

  step('"Add an administrator": the clusters obey the new keys only with their new files', async () => {
    // The tests above have replaced the key without invitations.
    const earlier = mesh.running.map(({ id }) => `muster invite ${id} --output ${id}.yaml --drop-policy-keys`);
    await succeeds('admin', `${earlier.join('\n')}\ncp ../policy.yaml .`);
    const { publicKey } = parse((await mesh.run(team.block(ADD, 'key new'), 'bob')).stdout) as { publicKey: string };
    await succeeds('admin', team.block(ADD, 'policy admin'), { BOB_PUBLIC_KEY: publicKey });
    const { stdout } = await succeeds('admin', `${team.block(CI, 'key new')}muster policy status`);
    expect(stdout).toMatch(/^ {2}bob \(key \S{8}\): not obeyed by .*prod-eu/m);
    ciKey = await mesh.read('acme/ci.key');
    await inviteAll(invitationIn(team.block(ADD, 'policy admin')));
  });

  step('"Put the folder into Git": no private key is committed, and a colleague blocks from a clone', async () => {
    await mesh.run('git init --bare --initial-branch main acme.git', 'origin');
    await succeeds('admin', team.block(GIT, 'git init'));
    const files = (await succeeds('admin', 'git ls-files')).stdout.trim().split('\n');
    expect([...new Set(files.map((file) => file.split('/')[0]))]).toEqual([
      '.gitignore',
      'admins.json',
      'ca.crt',
      'certificates',
      'clusters.yaml',
      'policy.yaml',
    ]);
    const { stdout } = await mesh.run(team.block(GIT, 'git clone').replace('dave', 'carol'), 'bob', variables());
    expect(stdout).toMatch(
      /^Policy: +signed [\d-]+ [\d:]+ by alice \(key .*^ {2}carol: signed [\d-]+ [\d:]+ by bob /ms,
    );
  });

  step('"Change a cluster from a clone": a colleague adds a label without ca.key', async () => {
    const eu = mesh.cluster('prod-eu');
    const { key } = eu.file.gossip.tls;
    // Helm prints the values with sorted keys and without comments. test/cluster runs the real one.
    await mesh.write('installed.yaml', stringify(eu.file, { sortMapEntries: true }));
    const helm = `helm() { cat ${mesh.path('installed.yaml')}; }`;
    await succeeds('bob', `${helm}\n${team.block('Change a cluster from a clone')}cp prod-eu.yaml ../../admin/acme`);
    await mesh.install('prod-eu');
    expect(eu.file.gossip.tls.key).toBe(key);
    await eventually({
      what: 'the memberlist has the label',
      read: async () => mesh.run('muster members -o name -l tier=gold'),
      until: ({ stdout }) => stdout === 'prod-eu\n',
    });
    await succeeds('bob', 'git commit --all --message label; git push');
    await succeeds('admin', 'git pull');
  });

  step('"Apply the policy from CI": an outdated clone does not undo what the job has applied', async () => {
    await succeeds('admin', 'echo "# by alice" >>policy.yaml; git commit --all --message change; git push');
    await mesh.run('git clone "$REPOSITORY" acme', 'ci', variables());
    const job = team.block(CI, 'apply');
    expect((await succeeds('ci', job, { POLICY_KEY: ciKey })).stdout).toMatch(/replaces .* by alice \(key/);
    const outdated = { code: 1, stderr: expect.stringMatching(/may undo a change by ci .*nothing was sent/) };
    expect(await inFolder('ci', `git checkout --quiet HEAD~\n${job}`, { POLICY_KEY: ciKey })).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/your key has signed it; nothing was sent.* Commit the applied text.*--force/),
    });
    const apply = 'echo "# by bob" >>policy.yaml; muster policy apply policy.yaml';
    expect(await inFolder('bob', `git fetch; ${apply}`)).toMatchObject(outdated);
    await succeeds('bob', `git checkout policy.yaml; git pull; ${apply}`);
  });

  step('"Remove an administrator": the block of the leaver holds, and the key is refused', async () => {
    await succeeds('admin', team.block(REMOVE, 'rotate'));
    await succeeds('admin', team.block(REMOVE, 'invite'));
    await inviteAll(invitationIn(team.block(REMOVE, 'invite')));
    await eventually({
      what: 'no cluster obeys the key of bob',
      read: async () => inFolder('admin', 'muster policy status'),
      until: ({ code, stdout }) => code === 0 && !stdout.includes('not in admins.json'),
    });
    expect(await inFolder('bob', 'muster unblock carol')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('does not obey'),
    });
    await mesh.expectBlocked('carol');
    await mesh.expectRevoked();
    const { stdout } = await succeeds('admin', 'muster policy status --show policy');
    expect(stdout).toContain('# by alice\n# by bob\n');
  });

  step('has no shell block that these tests do not run', () => {
    expect(team.untested()).toEqual([]);
  });
});
