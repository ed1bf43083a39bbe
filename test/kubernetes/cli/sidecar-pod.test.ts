import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { documents, HEALTHZ, workload } from '../../helpers/cli/sidecar-manifests.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';

// The pod that the API server makes of a folder of `muster sidecar`.

const folder = mkdtempSync(join(tmpdir(), 'muster-sidecar-'));
const FLAGS = '--service-url https://shop.example.com --image own.test/muster --output apps/prod';
const WRITE = `sidecar ap.yaml --workload server.yaml ${FLAGS}`;
const LIMITS = { cpu: '1', memory: '1Gi' };
const SLOW_AND_LIMITED = { terminationGracePeriodSeconds: 120, resources: { limits: LIMITS } };
const OLD_KUBECTL = `$(${resolve('scripts/install/kubernetes.sh')} old-kubectl)/kubectl`;
let server: ApiAdmin;

interface Pod {
  readonly spec: {
    readonly resources?: { readonly requests: object };
    readonly initContainers: readonly { readonly env: readonly { readonly name: string; readonly value: string }[] }[];
  };
  readonly status: { readonly qosClass: string };
}

async function run(script: string): Promise<string> {
  const prelude = `cd ${folder}; muster() { ${resolve('dist/src/cli/main.js')} "$@"; }`;
  return (await server.run('bash', '-euo', 'pipefail', '-c', `${prelude}\n${script}`)).stdout;
}

function writeServer(pod: object, container: object = {}): void {
  writeFileSync(join(folder, 'server.yaml'), documents(workload([{ ...HEALTHZ, ...container }], { pod })));
}

/** Creates the pod of the Deployment that a command prints, in a dry run. */
async function podOf(command: string): Promise<Pod> {
  const objects = parseAllDocuments(await run(command)).map((each) => each.toJS());
  const { spec } = objects.find(({ kind }) => kind === 'Deployment').spec.template;
  writeFileSync(join(folder, 'pod.yaml'), stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec }));
  return JSON.parse(await run('kubectl create --dry-run=server --validate=false -f pod.yaml -o json')) as Pod;
}

const drainTimeouts = ({ spec }: Pod) =>
  spec.initContainers[0]?.env.filter(({ name }) => name === 'MUSTER_DRAIN_TIMEOUT').map(({ value }) => value);

function expectFitted(pod: Pod): void {
  expect(drainTimeouts(pod)).toEqual(['115s']);
  expect(pod).toMatchObject({ spec: { resources: { requests: LIMITS } }, status: { qosClass: 'Guaranteed' } });
}

beforeAll(async () => {
  server = await sharedApiServer();
  await run('muster init acme; muster invite ap --host ap.example.com --gossip-port 9000 --output ap.yaml');
});
afterAll(() => rmSync(folder, { recursive: true }));

describe('pod-level resources', () => {
  test.each<[string, object, object, object]>([
    ['only limits', { limits: LIMITS }, {}, LIMITS],
    ['empty requests', { limits: LIMITS, requests: {} }, {}, LIMITS],
    ['one request', { limits: LIMITS, requests: { cpu: '300m' } }, {}, { cpu: '300m', memory: '1Gi' }],
    ["a container's request", { limits: LIMITS }, { requests: { cpu: '200m' } }, { cpu: '250m', memory: '1Gi' }],
    ["a container's limit", { limits: LIMITS }, { limits: { memory: '512Mi' } }, { cpu: '1', memory: '640Mi' }],
    ["a limit below the agent's", { limits: { memory: '256Mi' } }, {}, { cpu: '50m', memory: '256Mi' }],
  ])('with %s, the requests do not fall and the QoS class stays', async (_name, resources, own, requests) => {
    writeServer({ resources }, { resources: own });
    const before = await podOf('cat server.yaml');
    const after = await podOf(`rm -rf apps; muster ${WRITE} >/dev/null; kubectl kustomize apps/prod`);
    expect(after.spec.resources?.requests).toEqual(requests);
    expect(after.status.qosClass).toBe(before.status.qosClass);
  });

  test('the requests follow a changed limit, and requests that are added later are not erased silently', async () => {
    writeServer({ resources: { limits: LIMITS } });
    await run(`rm -rf apps; muster ${WRITE}`);
    const edited = 'cp server.yaml apps/prod; kubectl kustomize apps/prod';
    writeServer({ resources: { limits: { ...LIMITS, cpu: 2 } } });
    expect((await podOf(edited)).spec.resources?.requests).toEqual({ ...LIMITS, cpu: '2' });
    writeServer({ resources: { limits: LIMITS, requests: { cpu: '300m' } } });
    await expect(run(edited)).rejects.toThrow('/resources/requests');
  });
});

test.each([
  [30, '', []],
  [120, '', ['115s']],
  [3_600, '', ['600s']],
  [120, 'drainTimeout: 200s', []],
])('a grace period of %i s with "%s" in the invitation gives the drain timeouts %j', async (grace, line, expected) => {
  writeServer({ terminationGracePeriodSeconds: grace });
  await run(`rm -rf apps; (cat ap.yaml; echo '${line}') > own.yaml; muster ${WRITE.replace('ap.yaml', 'own.yaml')}`);
  expect(drainTimeouts(await podOf('kubectl kustomize apps/prod'))).toEqual(expected);
});

test.each([
  ['kubectl', `muster ${WRITE}`, 'kubectl kustomize apps/prod'],
  ['an old kubectl', `muster ${WRITE}`, `${OLD_KUBECTL} kustomize apps/prod`],
  ['Helm', `muster sidecar ap.yaml --helm ${FLAGS} <server.yaml`, 'apps/muster/helm/run apps/prod <server.yaml'],
])('both patches work with %s, and the preflight has no objection', async (_name, write, render) => {
  writeServer({ ...SLOW_AND_LIMITED, initContainers: [{ name: 'migrate', image: 'web:1' }] });
  await run(`rm -rf apps; ${write}; ${write}`);
  expectFitted(await podOf(render));
  expect(await run(`${render} | muster preflight - --cluster`)).not.toMatch(/^\w+ +(?:requests|QoS|grace|image)/m);
});

test('the command can be repeated over a stored kustomization without patches, and its advice adds them', async () => {
  const metadata = { labels: { 'muster.internal/sidecar': 'true' } };
  writeFileSync(join(folder, 'server.yaml'), documents(workload([HEALTHZ], { metadata, pod: SLOW_AND_LIMITED })));
  const stored = resolve('test/released/4c24d27/kustomization/prod-ap/kustomization.yaml');
  // The stored file is for the default gossip port.
  await run('muster invite usual --host usual.example.com --output usual.yaml');
  const write = `muster ${WRITE.replace('own.test', 'registry.example.com').replace('ap.yaml', 'usual.yaml')} --namespace shop`;
  await run(`rm -rf apps; ${write}; cp ${stored} apps/prod`);
  expect(await run(`${write} 2>&1`)).toMatch(/kustomization.yaml lacks the patch.*delete it, and repeat/);
  expect(await run('cat apps/prod/kustomization.yaml')).toBe(await run(`cat ${stored}`));
  expectFitted(await podOf(`rm apps/prod/kustomization.yaml; ${write} >/dev/null; kubectl kustomize apps/prod`));
});

test("an overlay's patch of initContainers/0 is announced, and the preflight fails until it is corrected", async () => {
  writeServer({ initContainers: [{ name: 'migrate', image: 'web:1' }] });
  expect(await run(`rm -rf apps; muster ${WRITE} 2>&1`)).toContain('migrate moves to initContainers/1');
  const preflight = async (position: number) => {
    const path = `/spec/template/spec/initContainers/${position}/image`;
    const patches = [{ target: { kind: 'Deployment' }, patch: stringify([{ op: 'replace', path, value: 'web:2' }]) }];
    writeFileSync(join(folder, 'apps/kustomization.yaml'), stringify({ resources: ['prod'], patches }));
    return run('kubectl kustomize apps | muster preflight - --cluster || echo "exit $?"');
  };
  expect(await preflight(0)).toMatch(/^problem +image +the agent has web:2.*initContainers\/0.*^exit 3/ms);
  expect(await preflight(1)).not.toMatch(/^problem|^exit/m);
});
