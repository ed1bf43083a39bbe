// @module-tag long
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { version } from '../../../src/platform/process/version.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { container, documents, HEALTHZ, workload } from '../../helpers/cli/sidecar-manifests.ts';
import { releasesWith } from '../../helpers/released/saved-files.ts';

// These tests compare the objects that go into `muster sidecar` with those that come out of `kubectl kustomize`.

const root = mkdtempSync(join(tmpdir(), 'muster-sidecar-'));
const at = (...names: string[]) => join(root, ...names);
const FOLDER = at('apps/prod-ap');
const MUSTER = resolve('dist/src/cli/main.js');
const IMAGE = 'registry.example.com/muster';
const USUAL = ['--service-url', 'https://shop.ap.example.com', '--image', IMAGE, '--output', FOLDER];
const ARGS = ['sidecar', at('ap.yaml'), '--workload', at('server.yaml'), ...USUAL];

const WEB = workload([HEALTHZ]);
const SERVICE = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { ports: [{ port: 80 }] } };
const INGRESS = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'web', annotations: { note: 'a/b \\/ 😀' } },
};
const ALL = [WEB, SERVICE, INGRESS];
const PULLED = 'Pulled: registry.example.com/charts/web:1.0.0\nDigest: sha256:0123\n';
const json = (value: object) => JSON.stringify(value, undefined, 4);
const read = (name: string) => readFileSync(join(FOLDER, name), 'utf8');
const objectsOf = (text: string) => parseAllDocuments(text).map((each) => each.toJS());
const podIp = (name: string) => ({ name, valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } });
const upgrade = () => cpSync('deploy/sidecar', at('apps/muster'), { recursive: true });
const replace = (name: string, old: string | RegExp, text: string) =>
  writeFileSync(join(FOLDER, name), read(name).replace(old, text));

async function sidecar(manifest: string, ...flags: readonly string[]) {
  writeFileSync(at('server.yaml'), manifest);
  return runInProcess([...ARGS, ...flags]);
}

/** Checks that Kustomize prints exactly the given objects beside Muster's, and says what the agent has got. */
function expectRendered(given: readonly { readonly kind: string; readonly metadata: { readonly name: string } }[]) {
  const objects = objectsOf(execFileSync('kubectl', ['kustomize', FOLDER], { encoding: 'utf8' }));
  const users = objects.filter(({ metadata }) => !metadata.name.startsWith('muster-'));
  expect(users).toHaveLength(given.length);
  for (const object of JSON.parse(JSON.stringify(given)))
    expect(
      users.find(({ kind, metadata }) => kind === object.kind && metadata.name === object.metadata.name),
    ).toMatchObject(object);
  const [host, second] = users.filter(({ spec }) => spec?.template?.spec.initContainers !== undefined);
  expect(second).toBeUndefined();
  const [overrides] = objects.flatMap(({ data }) => data?.['overrides.yaml'] ?? []);
  const { image } = host.spec.template.spec.initContainers[0];
  return { workload: host.metadata.name, image, check: parse(overrides).cluster.serviceCheckUrl };
}

async function expectRefused(message: string, manifest: string, ...flags: readonly string[]): Promise<void> {
  expect(await sidecar(manifest, ...flags)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  expect(existsSync(at('apps'))).toBe(false);
}

beforeAll(async () => {
  await runInProcess(['init', 'acme', '--dir', at('acme')]);
  await runInProcess(['invite', 'ap', '--dir', at('acme'), '--output', at('ap.yaml'), '--host', 'ap.example.com']);
});
beforeEach(() => rmSync(at('apps'), { recursive: true, force: true }));
afterAll(() => rmSync(root, { recursive: true }));

describe('whatever the command accepts, Kustomize renders whole', () => {
  const escaped = json(INGRESS).replaceAll('/', String.raw`\/`).replace('😀', String.raw`\uD83D\ude00`);
  const FORMS = {
    'JSON objects in a row': ALL.map(json).join('\n'),
    'JSON objects on one line': ALL.map((each) => JSON.stringify(each)).join(''),
    'JSON objects after markers': ALL.map((each) => `--- ${JSON.stringify(each)}\n`).join(''),
    'JSON with escapes': [json(WEB), json(SERVICE), escaped].join('\n---\n'),
    'a JSON array': json(ALL),
    'a YAML array': `# mine\n---\n${stringify(ALL, { aliasDuplicateObjects: false })}...\n`,
    'a List and an object': `${json({ apiVersion: 'v1', kind: 'List', items: [WEB, SERVICE] })}\n${json(INGRESS)}`,
    'two charts from a registry': `${PULLED}---\n${documents(WEB)}${PULLED}---\n${documents(SERVICE, INGRESS)}`,
    'a version of YAML': `%YAML 1.2\n---\n${documents(...ALL)}`,
    'repeated keys': documents(...ALL).replaceAll(/^metadata:\n/gm, '$&  name: "a\\/b"\n  name: first\n'),
  };

  test.each(Object.entries(FORMS))('%s', async (_form, manifest) => {
    expect(await sidecar(manifest)).toMatchObject({ code: 0, stderr: '' });
    expectRendered(ALL);
    expect(await sidecar(manifest)).toMatchObject({ code: 0, stderr: '' });
  });

  test.each([
    ['put a line with ---', `${documents(WEB)}---\n${json(SERVICE)}\n${documents(INGRESS)}`],
    ['put a line with ---', `${documents(WEB, INGRESS)}...\n${json(SERVICE)}`],
    ['has the name of an earlier one', documents(WEB, INGRESS, INGRESS)],
    ['has no metadata.name', documents(WEB, { kind: 'Job', metadata: { generateName: 'a-' } })],
  ])('it refuses the rest, and says: %s', async (message, manifest) => expectRefused(message, manifest));

  test('it warns of a syntax error in any object', async () => {
    const { stderr } = await sidecar(`${documents(WEB, INGRESS)}spec: [\n`);
    expect(stderr).toMatch(/Kustomize may refuse your manifest: .* at line \d+/);
  });

  test('it does not adopt a manifest in the new folder of which Kustomize would lose a part', async () => {
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(join(FOLDER, 'web.json'), FORMS['JSON objects in a row']);
    const result = await sidecar('', '--workload', join(FOLDER, 'web.json'));
    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('move it out of the folder') });
    expect(existsSync(join(FOLDER, 'kustomization.yaml'))).toBe(false);
  });

  test("the post-renderer skips Helm's lines about a chart from a registry", () => {
    const input = `${PULLED}---\n${documents(...ALL)}`;
    execFileSync(MUSTER, ['sidecar', at('ap.yaml'), '--helm', ...USUAL], { input });
    const objects = objectsOf(execFileSync(at('apps/muster/helm/run'), [FOLDER], { input, encoding: 'utf8' }));
    expect(objects).toMatchObject([SERVICE, WEB, INGRESS]);
  });
});

describe('guesses', () => {
  const EXEC = { exec: { command: ['true'] } };
  const SERVER = container(EXEC, { ports: [{ containerPort: 8080 }] });
  const EXPORTER = container({ httpGet: { path: '/metrics', port: 9121 } }, { name: 'exporter' });
  const CACHE = workload([EXPORTER], { metadata: { name: 'cache' } });
  const CHECK = ['--service-check-url', 'tcp://127.0.0.1:8080'];

  test.each([
    ['an exec probe', [EXPORTER, SERVER]],
    ['no probe', [container(undefined), EXPORTER]],
  ])('it names a container with %s that it has passed over', async (_probe, containers) => {
    const given = workload(containers);
    const { code, stderr } = await sidecar(documents(given));
    expect([code, stderr]).toEqual([0, expect.stringMatching(/Passed over: web\..*--container exporter/)]);
    expect(expectRendered([given]).check).toBe('http://127.0.0.1:9121/metrics');
    expect(await sidecar(documents(given), '--container', 'exporter')).toMatchObject({ code: 0, stderr: '' });
  });

  test('a helper without a port or a probe causes no warning', async () => {
    const manifest = documents(workload([HEALTHZ, container(undefined, { name: 'logs' })]));
    expect(await sidecar(manifest)).toMatchObject({ code: 0, stderr: '' });
  });

  test("it refuses a workload if only another has the check's port, and --name settles that", async () => {
    const given = [workload([SERVER]), CACHE];
    await expectRefused('belongs to deployment/web', documents(...given), ...CHECK);
    expect(await sidecar(documents(...given), ...CHECK, '--name', 'web')).toMatchObject({ code: 0, stderr: '' });
    expect(expectRendered(given)).toMatchObject({ workload: 'web', check: CHECK[1] });
  });

  test.each([
    ['cache', [workload([SERVER]), CACHE], []],
    ['cache', [workload([container(EXEC)]), CACHE], CHECK],
    ['web', [WEB, workload([SERVER], { metadata: { name: 'cache' } })], CHECK],
  ])('otherwise it takes %s, and names the other workload and --name (%#)', async (chosen, given, flags) => {
    const { code, stderr } = await sidecar(documents(...given), ...flags);
    const other = chosen === 'web' ? 'cache' : 'web';
    expect([code, stderr]).toEqual([0, expect.stringMatching(`Passed over: deployment/${other}.*--name`)]);
    expect(expectRendered(given).workload).toBe(chosen);
  });
});

describe("checks that fail although the kubelet's probe passes", () => {
  test("the server's setting with the pod's address is named, and stays as it is", async () => {
    const given = workload([{ ...HEALTHZ, env: [podIp('POD_IP')], args: ['--http=$(POD_IP):8080'] }]);
    expect(await sidecar(documents(given))).toMatchObject({ code: 0, stderr: expect.stringContaining('0.0.0.0') });
    expectRendered([given]);
  });

  test.each([
    [5, ''],
    [6, expect.stringContaining('the probe waits 6 s for a response, but the agent only 5 s')],
  ])('timeoutSeconds: %i', async (timeoutSeconds, stderr) => {
    const given = workload([container({ httpGet: { port: 8080 }, timeoutSeconds })]);
    expect(await sidecar(documents(given))).toMatchObject({ code: 0, stderr });
    expectRendered([given]);
  });
});

describe('a failed write', () => {
  test.each([0, 4])('leaves nothing behind if no file may exceed %i blocks', async (blocks) => {
    writeFileSync(at('server.yaml'), documents(...ALL));
    const failed = spawnSync('sh', ['-c', `ulimit -f ${blocks}; exec "$@"`, '-', MUSTER, ...ARGS], {
      encoding: 'utf8',
    });
    expect(failed).toMatchObject({ status: 1, stderr: expect.stringContaining('cannot be written') });
    expect(existsSync(at('apps'))).toBe(false);
    expect((await runInProcess(ARGS)).code).toBe(0);
    expectRendered(ALL);
  });

  test('can be repeated over the empty folders of 0.9.0, and after the command was killed', async () => {
    mkdirSync(at('apps/muster/flux'), { recursive: true });
    cpSync('deploy/sidecar/objects.yaml', at('apps/muster/objects.yaml'));
    expect((await sidecar(documents(...ALL))).code).toBe(0);
    expectRendered(ALL);
  });
});

describe('the second day', () => {
  const RELEASED = 'test/released/a34ebd9';
  const copyOldComponent = () =>
    cpSync(`${RELEASED}/throwaway-sidecar/component`, at('apps/muster'), { recursive: true });

  test("--image with the component's version does not pin it", async () => {
    copyOldComponent();
    const { stdout } = await sidecar(documents(WEB), '--image', `${IMAGE}:0.9.0`);
    expect(stdout).toContain('no newTag was written');
    expect(expectRendered([WEB]).image).toBe(`${IMAGE}:0.9.0`);
    upgrade();
    expect(expectRendered([WEB]).image).toBe(`${IMAGE}:${version}`);
  });

  test('--image with another tag pins it, and the command says so', async () => {
    expect((await sidecar(documents(WEB), '--image', `${IMAGE}:mine`)).stdout).toContain(
      'newTag in kustomization.yaml pins',
    );
    expect(expectRendered([WEB]).image).toBe(`${IMAGE}:mine`);
  });

  test.each(releasesWith('kustomization'))(
    'the command can be repeated over the folder of $release',
    async ({ path }) => {
      cpSync(path, at('apps'), { recursive: true });
      const manifest = read('server.yaml');
      const { prefer } = parse(read('overrides.yaml')).cluster;
      const flags = ['--namespace=shop', '--label=env=prod', ...(prefer === undefined ? [] : [`--prefer=${prefer}`])];
      const repeated = await sidecar(manifest, ...flags);
      expect(repeated).toMatchObject({ code: 0, stderr: '' });
      expectRendered([parse(manifest)]);
    },
  );

  describe('the command can be repeated over a folder of 0.9.0', () => {
    const sample = readFileSync(`${RELEASED}/kustomization/prod-ap/server.yaml`, 'utf8');
    const FLAGS = ['--namespace', 'shop', '--label', 'env=prod'];
    const OLD_ROUTE = `# Passes gossip from your gateway's TLS passthrough listener to the agent.
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: muster-agent
spec:
  parentRefs:
    - namespace: edge
      name: main
  hostnames:
    - ap.example.com
  rules:
    - backendRefs:
        - name: muster-agent
          port: 7946
`;
    beforeEach(() => {
      cpSync(`${RELEASED}/kustomization`, at('apps'), { recursive: true });
      copyOldComponent();
    });

    test('also after an upgrade of the component', async () => {
      expect((await sidecar(sample, ...FLAGS)).code).toBe(0);
      upgrade();
      expect(await sidecar(sample, ...FLAGS)).toMatchObject({ code: 0, stderr: '' });
    });

    test('with a newTag, which stays', async () => {
      replace('kustomization.yaml', /newName: .*\n/, '$&    newTag: 0.9.0\n');
      const before = read('kustomization.yaml');
      const { code, stdout, stderr } = await sidecar(sample, ...FLAGS, '--image', `${IMAGE}:0.9.0`);
      expect([code, stderr]).toEqual([0, expect.stringContaining('has a newTag')]);
      expect(stdout).not.toContain('no newTag');
      expect(read('kustomization.yaml')).toBe(before);
      upgrade();
      expect((await sidecar(sample, ...FLAGS, '--image', `${IMAGE}:0.9.0`)).code).toBe(0);
    });

    test('with a route without defaults, and the advice replaces it', async () => {
      replace('kustomization.yaml', '  - server.yaml\n', '$&  - route.yaml\n');
      replace('kustomization.yaml', '  - ../muster\n', '$&  - ../muster/gateway\n');
      writeFileSync(join(FOLDER, 'route.yaml'), OLD_ROUTE);
      const flags = [...FLAGS, '--gateway', 'edge/main'];
      expect(await sidecar(sample, ...flags)).toMatchObject({
        code: 0,
        stderr: expect.stringContaining('lacks the defaults'),
      });
      expect(read('route.yaml')).toBe(OLD_ROUTE);
      rmSync(join(FOLDER, 'route.yaml'));
      expect((await sidecar(sample, ...flags)).code).toBe(0);
      expect(read('route.yaml')).toContain('weight: 1');
    });

    test('with a manifest that Kustomize reads only in part', async () => {
      const manifest = `${json(parse(sample))}\n${json(SERVICE)}`;
      writeFileSync(join(FOLDER, 'server.yaml'), manifest);
      expect(await sidecar(manifest, ...FLAGS)).toMatchObject({
        code: 0,
        stderr: expect.stringContaining('only in part'),
      });
      rmSync(join(FOLDER, 'server.yaml'));
      await sidecar(manifest, ...FLAGS);
      expectRendered([parse(sample), SERVICE]);
    });
  });
});

describe("Helm's plugin", () => {
  const env = { ...process.env, HELM_DATA_HOME: at('apps/helm'), npm_config_prefix: at('npm') };
  const run = (script: string) =>
    execFileSync('bash', ['-euo', 'pipefail', '-c', script], { cwd: root, env, encoding: 'utf8' });
  const documented = codeBlock('install/helm-flux-argo.md', 'Plain Helm', 'sh', 'plugin install');

  /** @returns the command that it prints for the plugin */
  function addServer(name: string, muster = MUSTER): string {
    const flags = `--helm --service-url https://a.example.com --image ${IMAGE} --output apps/${name}/prod`;
    return /.*helm plugin list.*/.exec(run(`helm template chart | ${muster} sidecar ap.yaml ${flags}`))?.[0] ?? '';
  }

  const render = (name: string) =>
    objectsOf(run(`helm template chart --post-renderer muster --post-renderer-args apps/${name}/prod`));
  const WITH_AGENT = [{ spec: { template: { spec: { initContainers: [{ name: 'muster' }] } } } }];

  beforeAll(() => {
    run(`mkdir -p chart/templates npm/lib/node_modules; ln -s ${resolve('.')} npm/lib/node_modules/muster-mesh`);
    writeFileSync(at('chart/Chart.yaml'), stringify({ apiVersion: 'v2', name: 'web', version: '1.0.0' }));
    writeFileSync(at('chart/templates/web.yaml'), documents(WEB));
  });

  test.each(['printed', 'documented'])('the %s command serves a second server, and outlasts the first', (source) => {
    for (const printed of [addServer('web'), addServer('login')]) run(source === 'printed' ? printed : documented);
    rmSync(at('apps/web'), { recursive: true });
    expect(render('login')).toMatchObject(WITH_AGENT);
  });

  test('the command that npx prints outlasts its cache', () => {
    run(`mkdir _npx; cp -R ${resolve('dist')} ${resolve('package.json')} _npx`);
    run(addServer('web', '_npx/dist/src/cli/main.js'));
    run(`rm -r _npx apps/web; ${addServer('login')}`);
    expect(render('login')).toMatchObject(WITH_AGENT);
  });

  test('the command can be repeated over a folder without the namespace, as 0.12.0 wrote it', () => {
    const flags = `--helm --service-url https://a.example.com --image ${IMAGE} --output apps/prod-ap`;
    const write = (more = '') => run(`helm template chart | ${MUSTER} sidecar ap.yaml ${flags} ${more} 2>&1`);
    write();
    replace('kustomization.yaml', /.*muster.internal\/member.*\n/, '');
    expect(write('--namespace auth')).toContain('lacks the namespace');
    rmSync(join(FOLDER, 'kustomization.yaml'));
    expect(write('--namespace auth')).not.toContain('warning');
    const namespaces = objectsOf(run('kubectl kustomize apps/prod-ap')).map(({ metadata }) => metadata.namespace);
    expect(new Set(namespaces)).toEqual(new Set(['auth']));
  });

  test('one that was installed as in 0.9.0 keeps working', () => {
    cpSync('test/released/a34ebd9/throwaway-sidecar/component', at('apps/web/muster'), { recursive: true });
    run('chmod +x apps/web/muster/helm/run; helm plugin install apps/web/muster/helm');
    run(addServer('login'));
    run(documented);
    expect(render('login')).toMatchObject(WITH_AGENT);
  });
});
