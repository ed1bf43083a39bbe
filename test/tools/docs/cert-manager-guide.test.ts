import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { HANG_MS, PATIENT } from '../../helpers/general/patience.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { type Agents, agentsOf } from '../../helpers/node/agents.ts';
import { type Issued, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import installKubernetes from '../../kubernetes/lab/tools.ts';

// Kustomize and Helm render the text of the docs, and real agents run on it. The test plays cert-manager and kubelet.

type Files = Readonly<Record<string, string>>;

interface SecretSource {
  readonly name: string;
  readonly optional?: boolean;
  readonly items?: readonly { readonly key: string; readonly path: string }[];
}

interface Volume {
  readonly projected?: { readonly sources: readonly { readonly secret?: SecretSource }[] };
}

/** The fields of Secrets, Certificates and Deployments that matter here. */
interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data?: Files;
  readonly stringData?: Files;
  readonly spec: {
    readonly secretName: string;
    readonly uris: readonly string[];
    readonly usages: readonly string[];
    readonly template: { readonly spec: { readonly volumes: readonly Volume[] } };
  };
}

/** Renders the objects of a cluster from a folder that has ca.crt. */
type Recipe = (folder: string, id: string) => Promise<{ readonly stdout: string }>;

const TIMES = ['--gossip-interval', '500ms', ...PATIENT];
const run = promisify(execFile);
const poll = <Value>(read: () => Value | Promise<Value>) => expect.poll(read, { timeout: HANG_MS, interval: 200 });

const root = await makeCa();
const intermediate = async (): Promise<Issued> => makeCertificate({ issuer: root, isCa: true, names: [] });
const [first, next, unlisted] = await Promise.all([intermediate(), intermediate(), intermediate()]);

const sidecar: Recipe = async (folder, id) => {
  cpSync('deploy/sidecar', join(folder, 'muster'), { recursive: true });
  const server = readFileSync('deploy/sidecar/sample-server.yaml', 'utf8');
  writeFileSync(join(folder, 'server.yaml'), `${server}      volumes: [{ name: cache, emptyDir: {} }]`);
  for (const name of ['certificate.yaml', 'muster.yaml', 'kustomization.yaml']) {
    const text = readFileSync(`examples/cert-manager/${name}`, 'utf8');
    writeFileSync(join(folder, name), text.replaceAll('prod-eu', id).replace(/^resources: \[/m, '$&server.yaml, '));
  }
  writeFileSync(join(folder, 'kustomization.yaml'), 'components: [muster, muster/siblings]', { flag: 'a' });
  return run('kubectl', ['kustomize', folder]);
};

const chart: Recipe = async (folder, id) => {
  const values = join(folder, 'values.yaml');
  const documented = readFileSync('examples/cert-manager/values.yaml', 'utf8');
  writeFileSync(values, documented.replaceAll('prod-eu', id));
  const ca = `--set-file=kubernetes.certificate.ca=${join(folder, 'ca.crt')}`;
  return run('helm', ['template', 'muster', 'deploy/helm/muster', '--values', values, ca]);
};

function filesOf({ data = {}, stringData }: Manifest): Files {
  return stringData ?? Object.fromEntries(Object.entries(data).map(([key, value]) => [key, atob(value)]));
}

/** Keeps only the identity and the certificates, so that the agent dials none of the example's hosts. */
function localSettings(text: string, mounted: string): string {
  const { nodeId, mesh, gossip } = parse(text) as { nodeId: string; mesh: string; gossip: { tls: object } };
  return stringify({ nodeId, mesh, gossip: { tls: gossip.tls } }).replaceAll('/etc/muster', mounted);
}

async function install(agents: Agents, recipe: Recipe, id: string, issuer: Issued, listed: readonly Issued[]) {
  const [folder, mounted] = [await agents.directory(), await agents.directory()];
  const secrets = new Map<string, Files>();
  let objects: readonly Manifest[] = [];

  function specOf(kind: string): Manifest['spec'] {
    const found = objects.find((each) => each.kind === kind);
    if (found === undefined) throw new Error(`the recipe has no ${kind}`);
    return found.spec;
  }

  const sources = (): readonly SecretSource[] =>
    specOf('Deployment')
      .template.spec.volumes.flatMap(({ projected }) => projected?.sources ?? [])
      .flatMap(({ secret }) => secret ?? []);

  function store(name: string, files: Files): void {
    const previous = secrets.get(name);
    secrets.set(name, files);
    const all = Object.keys(files).map((key) => ({ key, path: key }));
    for (const { key, path } of sources().flatMap((each) => (each.name === name ? (each.items ?? all) : []))) {
      const text = files[key];
      if (text === undefined || text === previous?.[key]) continue;
      mkdirSync(dirname(join(mounted, path)), { recursive: true });
      writeFileSync(join(mounted, path), path === 'muster.yaml' ? localSettings(text, mounted) : text, { mode: 0o600 });
    }
  }

  async function list(cas: readonly Issued[]): Promise<void> {
    writeFileSync(join(folder, 'ca.crt'), cas.map(({ cert }) => cert).join('\n'));
    objects = parseAllDocuments((await recipe(folder, id)).stdout).map((each) => each.toJS() as Manifest);
    for (const each of objects) if (each.kind === 'Secret') store(each.metadata.name, filesOf(each));
  }

  async function issue(ca: Issued, ageMs = 0): Promise<void> {
    const { secretName, uris, usages } = specOf('Certificate');
    const { cert, key } = await makeCertificate({
      issuer: ca,
      names: uris.map((value) => ({ type: 6, value })),
      usages: { serverAuth: usages.includes('server auth'), clientAuth: usages.includes('client auth') },
      from: new Date(Date.now() - ageMs),
    });
    store(secretName, { 'tls.crt': `${cert}\n${ca.cert}`, 'tls.key': key, 'ca.crt': root.cert });
  }

  const launch = (...flags: readonly string[]): AgentProcess =>
    agents.add(new AgentProcess(id, ['--config', join(mounted, 'muster.yaml'), ...TIMES, ...flags]));

  await list(listed);
  await issue(issuer, 60_000);
  return { list, issue, launch, specOf, sources };
}

beforeAll(installKubernetes);

test('cert-manager: with only the root listed, the agent says to list the intermediate', async (context) => {
  const agent = (await install(agentsOf(context), chart, 'eu', first, [root])).launch();
  expect(await agent.exited).toMatchObject({ code: 1 });
  await poll(() => agent.describe()).toContain('must list an intermediate CA itself, because its root is not enough');
});

test("cert-manager: the server's pod neither waits for a certificate nor restarts for one", async (context) => {
  const { sources, specOf } = await install(agentsOf(context), sidecar, 'eu', first, [first]);
  const certificate = specOf('Certificate');
  expect(sources().find(({ name }) => name === certificate.secretName)).toMatchObject({ optional: true });
  expect(certificate).toMatchObject({ secretTemplate: { annotations: { 'reloader.stakater.com/ignore': 'true' } } });
});

test('cert-manager: a change of intermediates leaves no gap, and an unlisted one stays out', async (context) => {
  const agents = agentsOf(context);
  const [euCluster, usCluster, labCluster] = await Promise.all([
    install(agents, sidecar, 'eu', first, [first]),
    install(agents, chart, 'us', first, [first]),
    install(agents, chart, 'lab', unlisted, [first, next, unlisted]),
  ]);
  const eu = await euCluster.launch().ready();
  const us = await usCluster.launch('--join', eu.gossip).ready();
  for (const agent of [eu, us]) await agent.waitFor(allHealthy('eu', 'us'), HANG_MS, 'the pair');

  async function inEveryCluster(change: (cluster: typeof euCluster) => Promise<void>): Promise<void> {
    for (const [cluster, agent] of [
      [euCluster, eu],
      [usCluster, us],
    ] as const) {
      const reloads = (): number => agent.logged('GOSSIP_CERTIFICATE_RELOADED').length;
      const [before, workload] = [reloads(), cluster.specOf('Deployment')];
      await change(cluster);
      expect(cluster.specOf('Deployment')).toEqual(workload);
      await poll(reloads).toBeGreaterThan(before);
      await Promise.all([eu.handshakes(3), us.handshakes(3)]);
    }
  }

  async function expectLabRefused(): Promise<void> {
    for (const { gossip } of [eu, us]) {
      const lab = await labCluster.launch('--join', gossip).ready();
      await poll(() => lab.describe()).toContain('refuses the certificate of this agent (certificate_unknown_issuer)');
      lab.kill('SIGKILL');
    }
  }

  await inEveryCluster(async ({ list }) => list([first, next]));
  await expectLabRefused();
  await inEveryCluster(async ({ issue }) => issue(next));
  await inEveryCluster(async ({ list }) => list([next]));
  await labCluster.issue(first);
  await expectLabRefused();

  expect([eu.statesOf('us'), us.statesOf('eu')]).toEqual([['HEALTHY'], ['HEALTHY']]);
  expect([eu.statesOf('lab'), us.statesOf('lab')]).toEqual([[], []]);
});
