import { beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { documents, HEALTHZ, workload } from '../../helpers/cli/sidecar-manifests.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { OLD_KUBECTL, OneSite } from './one-site.ts';

// The pod that the API server makes of a folder of `muster render`.

const RENDER = 'muster render >/dev/null';
const BUILD = 'kubectl kustomize sites/eu';
const LIMITS = { cpu: '1', memory: '1Gi' };
const MIGRATING = { initContainers: [{ name: 'migrate', image: 'web:1' }] };
let server: ApiAdmin;

interface Pod {
  readonly spec: {
    readonly resources?: { readonly requests: object };
    readonly initContainers: readonly { readonly env: readonly { readonly name: string; readonly value: string }[] }[];
  };
  readonly status: { readonly qosClass: string };
}

const web = (pod: object, container: object = {}) => documents(workload([{ ...HEALTHZ, ...container }], { pod }));

/** Creates the pod of the Deployment that a command prints, in a dry run. */
async function podOf(site: OneSite, command: string): Promise<Pod> {
  const objects = parseAllDocuments(await site.run(command)).map((each) => each.toJS());
  const { spec } = objects.find(({ kind }) => kind === 'Deployment').spec.template;
  site.put('pod.yaml', stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec }));
  return JSON.parse(await site.run('kubectl create --dry-run=server --validate=false -f pod.yaml -o json')) as Pod;
}

const drainTimeouts = ({ spec }: Pod) =>
  spec.initContainers[0]?.env.filter(({ name }) => name === 'MUSTER_DRAIN_TIMEOUT').map(({ value }) => value);

beforeAll(async () => {
  server = await sharedApiServer();
});

describe('pod-level resources', () => {
  test.each<[string, object, object, object]>([
    ['only limits', { limits: LIMITS }, {}, LIMITS],
    ['empty requests', { limits: LIMITS, requests: {} }, {}, LIMITS],
    ['one request', { limits: LIMITS, requests: { cpu: '300m' } }, {}, { cpu: '300m', memory: '1Gi' }],
    ["a container's request", { limits: LIMITS }, { requests: { cpu: '200m' } }, { cpu: '250m', memory: '1Gi' }],
    ["a container's limit", { limits: LIMITS }, { limits: { memory: '512Mi' } }, { cpu: '1', memory: '640Mi' }],
    ["a limit below the agent's", { limits: { memory: '256Mi' } }, {}, { cpu: '50m', memory: '256Mi' }],
  ])('with %s, the requests do not fall and the QoS class stays', async (_name, resources, own, requests) => {
    const site = new OneSite(server, web({ resources }, { resources: own }));
    const before = await podOf(site, 'cat base/server.yaml');
    const after = await podOf(site, `${RENDER}; ${BUILD}`);
    expect(after.spec.resources?.requests).toEqual(requests);
    expect(after.status.qosClass).toBe(before.status.qosClass);
  });

  test('the requests follow a changed limit, and requests that are added later are not erased silently', async () => {
    const site = new OneSite(server, web({ resources: { limits: LIMITS } }));
    await site.run(RENDER);
    site.put('base/server.yaml', web({ resources: { limits: { ...LIMITS, cpu: 2 } } }));
    expect((await podOf(site, BUILD)).spec.resources?.requests).toEqual({ ...LIMITS, cpu: '2' });
    site.put('base/server.yaml', web({ resources: { limits: LIMITS, requests: { cpu: '300m' } } }));
    await expect(site.run(BUILD)).rejects.toThrow('/resources/requests');
  });
});

test.each([
  [30, []],
  [120, ['115s']],
  [3_600, ['600s']],
])('a grace period of %i s gives the drain timeouts %j', async (terminationGracePeriodSeconds, expected) => {
  const site = new OneSite(server, web({ terminationGracePeriodSeconds }));
  expect(drainTimeouts(await podOf(site, `${RENDER}; ${BUILD}`))).toEqual(expected);
});

test.each([
  ['kubectl', BUILD],
  ['an old kubectl', `${OLD_KUBECTL} kustomize sites/eu`],
])('both patches work with %s, and the preflight has no objection', async (_name, build) => {
  const pod = { ...MIGRATING, terminationGracePeriodSeconds: 120, resources: { limits: LIMITS } };
  const site = new OneSite(server, web(pod));
  const fitted = await podOf(site, `${RENDER}; ${build}`);
  expect(drainTimeouts(fitted)).toEqual(['115s']);
  expect(fitted).toMatchObject({ spec: { resources: { requests: LIMITS } }, status: { qosClass: 'Guaranteed' } });
  const report = await site.run(`${build} | muster preflight - --cluster`);
  expect(report).not.toMatch(/^\w+ +(?:requests|QoS|grace|image)/m);
});

test("an overlay's patch of initContainers/0 is announced, and the preflight fails until it is corrected", async () => {
  const site = new OneSite(server, web(MIGRATING));
  expect(await site.run('muster render 2>&1')).toContain('migrate moves to initContainers/1');
  const preflight = async (position: number) => {
    const path = `/spec/template/spec/initContainers/${position}/image`;
    const patches = [{ target: { kind: 'Deployment' }, patch: stringify([{ op: 'replace', path, value: 'web:2' }]) }];
    site.put('sites/eu/kustomization.yaml', stringify({ components: ['generated'], patches }));
    return site.run(`${BUILD} | muster preflight - --cluster || echo "exit $?"`);
  };
  expect(await preflight(0)).toMatch(/^problem +image +the agent has web:2.*initContainers\/0.*^exit 3/ms);
  expect(await preflight(1)).not.toMatch(/^problem|^exit/m);
});
