import { X509Certificate } from 'node:crypto';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { eventually } from '../../helpers/general/eventually.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { type Issued, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import type { ClusterFile } from '../lab/guide-cluster.ts';
import { GuideMesh } from '../lab/guide-mesh.ts';
import { GuidePage } from '../lab/guide-page.ts';

const page = new GuidePage('operate/certificates.md');
const signIn = new GuidePage('sign-in/certificates.md');
const fleet = new GuidePage('sign-in/operate.md');
const outbound = new GuidePage('install/networking.md');
const mesh = GuideMesh.forAllTests();
const step = procedure();
const KEEP_KEYS = "Change a cluster's file and keep its keys";

/** Replaces the page's forwarded port with the address of an agent in this mesh. */
const throughAgent = (command: string): string =>
  command.replace(/--http \S+/, `--http ${mesh.cluster('prod-eu').agentUrl}`);

/**
 * Runs a command that the page gives for `prod-eu` for each running cluster, and replaces their files one after the
 * other.
 */
async function forEveryCluster(command = page.block('Replace the keys of a cluster')): Promise<void> {
  await mesh.run(mesh.running.map(({ id }) => command.replaceAll('prod-eu', id)).join(''));
  for (const { id } of mesh.running) await mesh.install(id);
}

async function giveOutCa(heading: string): Promise<void> {
  const login = signIn.inline(heading, 'muster login URL').replace('URL', mesh.cluster('prod-eu').authUrl);
  await mesh.untilWhole();
  const { stderr } = await mesh.run(`cp ${mesh.path('acme/ca.crt')} .; ${login} --key key`, 'carol');
  expect(stderr).not.toContain('--ca FILE');
}

/** All clusters have certificates of the CA in the folder, and trust no other. */
async function expectOnlyCaOfFolder(previous: string): Promise<void> {
  const ca = await mesh.read('acme/ca.crt');
  expect(ca).not.toContain(previous.trim());
  for (const { file } of mesh.running) {
    expect(file.gossip.tls.ca.trim()).toBe(ca.trim());
    expect(new X509Certificate(file.gossip.tls.cert).checkIssued(new X509Certificate(ca))).toBe(true);
  }
}

/** Starts the cluster of a `muster up` command, with the API server of the test. */
async function up(command: string): Promise<void> {
  await mesh.install(/^(?:MUSTER_API_ENDPOINT=\S+ )?muster up acme\/(\S+)\.yaml\n$/.exec(command)?.[1] ?? command);
}

async function memberIds(): Promise<readonly string[]> {
  const members = await (await fetch(`${mesh.cluster('prod-eu').agentUrl}/api/v1alpha1/memberlist`)).json();
  return (members as readonly { readonly id: string }[]).map(({ id }) => id);
}

step(
  'certificates.md, "Renew a certificate": all clusters use later certificates, and a revoked one stays out',
  async () => {
    const endOf = async (id: string): Promise<number> => Date.parse((await mesh.cluster(id).presented()).validTo);
    const { stdout } = await mesh.run(fleet.block('Renew the certificates'));
    expect(stdout).toMatch(/^Skipped lab: revoked$.*^Renewed in 3 of 3 clusters/ms);
    const invitedUntil = Date.parse(new X509Certificate(mesh.cluster('prod-us').file.auth.tls.cert).validTo);
    const renewedUntil = await endOf('prod-us');
    expect(renewedUntil).toBeGreaterThan(invitedUntil);

    const renewOne = 'printenv CA_KEY | muster renew prod-eu --days 1000 --ca-key - --yes --http http://127.0.0.1:7980';
    const piped = await mesh.run(throughAgent(renewOne), 'admin', {
      CA_KEY: await mesh.read('acme/ca.key'),
    });
    expect(piped.stdout).toContain('Renewed in 1 of 1 cluster.');
    expect(await endOf('prod-us')).toBe(renewedUntil);
    await mesh.expectRevoked();
  },
);

step(`certificates.md, "${KEEP_KEYS}": a new pod starts with the earlier file, also after a renewal`, async () => {
  const [store, earlier] = [mesh.cluster('store-17'), await mesh.read('acme/store-17.yaml')];
  const renewed = await store.presented();
  await forEveryCluster(page.block(KEEP_KEYS));
  expect(await mesh.read('acme/store-17.yaml')).not.toBe(earlier);
  await store.restart(earlier);
  expect(new X509Certificate(store.file.auth.tls.cert).serialNumber).not.toBe(renewed.serialNumber);
  await eventually({
    what: 'the new pod has the renewed certificate again',
    read: async () => (await store.presented()).serialNumber,
    until: (serial) => serial === renewed.serialNumber,
  });
  await mesh.expectIntact();
});

step('certificates.md, "Replace the keys of a cluster": the cluster uses the new one without a restart', async () => {
  const eu = mesh.cluster('prod-eu');
  const { tls } = eu.file.gossip;
  await mesh.run(page.block('Replace the keys of a cluster'));
  await mesh.install('prod-eu');
  await eventually({
    what: 'a peer refuses the older certificate',
    read: async () => mesh.cluster('prod-us').gossipAs('prod-eu', tls, tls.ca),
    until: (refusal) => refusal.includes('certificate_replaced'),
  });
  await mesh.expectIntact();
});

step('certificates.md, "Replace the CA": keeps the policy, the block and the revocations at each step', async () => {
  const heading = 'Replace the CA';
  const previous = await mesh.read('acme/ca.crt');
  await mesh.run(page.block(heading, 'muster init'));
  await forEveryCluster(page.block(KEEP_KEYS));
  await giveOutCa(heading);
  await mesh.expectIntact();

  await mesh.run(page.block(heading, 'mv acme/new.key'));
  await forEveryCluster();
  await mesh.expectIntact();

  await mesh.run(page.block(heading, 'rm acme/old.crt'));
  await forEveryCluster(page.block(KEEP_KEYS));
  await giveOutCa(heading);
  await expectOnlyCaOfFolder(previous);

  // An administrator overlooks that it is revoked.
  await mesh.run(page.block('Replace the keys of a cluster').replaceAll('prod-eu', 'lab'));
  mesh.stolen.set('lab', parse(await mesh.read('acme/lab.yaml')) as ClusterFile);
  await mesh.expectIntact();
});

step('certificates.md, "Replace a lost folder": a new folder keeps all that was signed', async () => {
  const heading = 'Replace a lost folder';
  const lostKey = 'Replace a lost policy key';
  const withSignIn = 'Recover from a lost folder';
  const previous = await mesh.read('acme/ca.crt');
  await mesh.run('rm -r acme');
  const eu = mesh.cluster('prod-eu');
  const variables = { OLD_KEY: String(eu.file.policy?.keys) };
  const members = await mesh.run(page.inline(heading, 'muster members'));
  expect(members.stdout).toContain(`127.0.0.1:${mesh.cluster('prod-us').ports.gossip}`);
  expect(members.stdout).not.toMatch(/^lab /m);

  await mesh.run(page.block(heading, 'muster init'), 'admin', variables);
  await mesh.install('prod-eu');
  expect((await mesh.run(signIn.inline(withSignIn, 'muster policy status'))).stdout).toContain('name: carol');
  await mesh.install();
  await giveOutCa(withSignIn);
  await mesh.expectIntact();

  await mesh.run(throughAgent(page.block(lostKey, 'rotate')), 'admin', variables);
  await forEveryCluster(page.block(lostKey, '--drop-policy-keys'));
  expect(mesh.running.flatMap(({ file }) => file.policy?.keys)).not.toContain(variables.OLD_KEY);
  await expectOnlyCaOfFolder(previous);
  await mesh.run('muster policy status --wait 60s');
  await mesh.expectIntact();
});

/** A certificate with the URI that the manual asks for. */
async function issueAsDocumented(template: string, id: string, issuer: Issued): Promise<Issued> {
  const uri = template.replace('MESH', 'acme').replace('NODE-ID', id);
  const names = [
    { type: 6, value: uri },
    { type: 7, ip: '127.0.0.1' },
  ] as const;
  return makeCertificate({ issuer, names, from: new Date() });
}

step('certificates.md, "Use your own CA": add it, renew all certificates, and remove the old one', async () => {
  const previous = await mesh.read('acme/ca.crt');
  // An intermediate CA, whose root nobody lists.
  const to = new Date(Date.now() + 365 * 86_400_000);
  const own = await makeCertificate({ issuer: await makeCa(), isCa: true, names: [], to });
  const agentUri = page.inline('Use your own CA', 'spiffe://MESH');
  const serverUri = signIn.inline('Certificate of the sign-in server', 'spiffe://MESH');
  const replaceFiles = async (ca: string, issuer?: Issued): Promise<void> => {
    for (const cluster of mesh.running) {
      const { id, file } = cluster;
      const gossip = issuer ? await issueAsDocumented(agentUri, id, issuer) : file.gossip.tls;
      const auth = issuer ? await issueAsDocumented(serverUri, id, issuer) : file.auth.tls;
      await cluster.install(
        stringify({ ...file, gossip: { ...file.gossip, tls: { ...gossip, ca } }, auth: { ...file.auth, tls: auth } }),
      );
    }
  };
  await replaceFiles(`${previous}${own.cert}`);
  await replaceFiles(`${previous}${own.cert}`, own);
  await replaceFiles(own.cert);
  await Promise.all([mesh.write('acme/ca.crt', own.cert), mesh.write('acme/ca.key', own.key)]);
  await giveOutCa('Replace the CA');
  await expectOnlyCaOfFolder(previous);
  await mesh.expectIntact();
});

step('certificates.md, "Secure a mesh of three clusters": makes a mesh that obeys its policy key', async () => {
  const heading = 'Secure a mesh of three clusters';
  await mesh.run('muster policy status --show policy > policy.txt; rm -r acme');
  await Promise.all(mesh.running.map(async (cluster) => cluster.stop()));
  await mesh.run(page.block(heading, 'muster init'));
  await Promise.all(['staging', 'prod-us', 'prod-eu'].map(async (id) => mesh.install(id)));
  await mesh.untilWhole();
  const checks = 'muster members\nmuster doctor --config acme/prod-eu.yaml\n';
  const { stdout } = await mesh.run(checks, 'admin', mesh.cluster('prod-eu').env);
  expect(stdout).toMatch(/^staging .*HEALTHY/m);

  await mesh.run('muster invite lab --outbound --output acme/lab.yaml; muster revoke lab');
  await mesh.run('muster policy apply policy.txt; muster block mallory');
  mesh.stolen.clear();
  mesh.stolen.set('lab', parse(await mesh.read('acme/lab.yaml')) as ClusterFile);
  await giveOutCa('Replace the CA');
  await mesh.expectIntact();
});

step('networking.md, "Invite an outbound cluster": it joins, and follows each row of the table', async () => {
  const [invite = '', start = ''] = outbound.block('Invite an outbound cluster', 'muster up').split(/(?<=\n)/);
  await mesh.run(invite);
  await up(start);
  await mesh.expectIntact();

  const change = async (id: string, flags: string): Promise<void> => {
    const keeping = flags === '--relay ""' ? '--keep-keys' : '';
    const given = outbound.inline('Choose relays', flags).replace('relay-ap', 'prod-eu --relay prod-us');
    await mesh.run(`muster invite ${id} ${keeping} ${given} --output acme/${id}.yaml`);
    await mesh.cluster(id).restart(await mesh.read(`acme/${id}.yaml`));
  };
  await Promise.all([change('store-17', '--keep-keys --relay'), change('staging', '--outbound')]);
  await mesh.untilWhole();
  expect(mesh.cluster('store-17').file).toMatchObject({ relays: ['prod-eu', 'prod-us'] });
  expect(mesh.cluster('staging').file).toMatchObject({ outbound: true });
  await Promise.all([
    change('store-17', '--relay ""'),
    change('staging', '--host HOST'),
    change('prod-us', '--keep-keys --no-relay'),
  ]);
  expect(mesh.cluster('store-17').file).not.toHaveProperty('relays');
  expect(mesh.cluster('staging').file).not.toHaveProperty('outbound');
  expect(mesh.cluster('prod-us').file).toMatchObject({ noRelay: true });
  await mesh.expectIntact();
});

step('labels in an invitation: the auth server has them, and a later invitation changes or drops one', async () => {
  await mesh.run('muster invite store-17 --keep-keys --label env=prod --label region=eu --output acme/store-17.yaml');
  expect(parse(await mesh.read('acme/store-17.yaml'))).toHaveProperty('cluster.labels', {
    env: 'prod',
    region: 'eu',
  });
  await mesh.run('muster invite store-17 --keep-keys --label env=test --label region- --output acme/store-17.yaml');
  await mesh.install('store-17');
  await eventually({
    what: 'the memberlist has the labels',
    read: async () => mesh.run('muster members -o name -l "env=test,!region"'),
    until: ({ stdout }) => stdout === 'store-17\n',
  });
  // A cluster is current only if its auth server has the same labels as its agent.
  await mesh.run('muster policy status --wait 60s');
});

step(
  'certificates.md, "Remove a cluster for good": a removed or forgotten cluster is neither listed nor awaited',
  async () => {
    const heading = 'Remove a cluster for good';
    const [staging, store] = [mesh.cluster('staging'), mesh.cluster('store-17')];
    await staging.stop();
    await mesh.run('cp -r acme ../colleague');
    await mesh.run(fleet.block('Remove a cluster').replace('store-17', 'staging'));
    mesh.stolen.set('staging', staging.file);
    const reports = 'muster policy status --dir ../colleague --wait 60s; muster doctor --config acme/prod-eu.yaml';
    const { stdout, stderr } = await mesh.run(reports, 'admin', mesh.cluster('prod-eu').env);
    expect(stdout + stderr).not.toMatch(new RegExp(`staging|:${staging.ports.gossip}\\b`));
    await mesh.run(page.block('Replace the keys of a cluster'));
    expect(await mesh.read('acme/prod-eu.yaml')).not.toContain(`:${staging.ports.gossip}"`);

    await mesh.untilWhole();
    await store.stop();
    const list = parse(await mesh.read('acme/clusters.yaml')) as { readonly clusters: readonly { id: string }[] };
    await mesh.write(
      'acme/clusters.yaml',
      stringify({ ...list, clusters: list.clusters.filter(({ id }) => id !== store.id) }),
    );
    await mesh.run(page.inline(heading, 'muster forget').replace('ID', store.id));
    expect(await memberIds()).toEqual(['prod-eu', 'prod-us']);
    await mesh.run('muster policy status --wait 60s');
    await mesh.expectIntact();
  },
);

step('certificates.md has no shell block that these tests do not run', () => {
  expect([...page.untested(), ...signIn.untested()]).toEqual([]);
});
