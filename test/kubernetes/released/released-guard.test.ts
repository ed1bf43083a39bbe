// The policy of the installed revision judges the hooks of the next one. So each must understand those of the other
// release.
import { afterAll, beforeAll, describe, expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { eventually } from '../../helpers/general/eventually.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { ReleasedMesh, type ReleasedObject } from '../../helpers/released/released-mesh.ts';
import { fieldsIn, replayedReleases } from '../../helpers/released/replayed-releases.ts';
import { ApiServer } from '../lab/api-server.ts';

const SESSION = 'system:serviceaccount:muster-sessions:any';
const DRY_RUN = `--dry-run=server --as=${SESSION} --as-group=system:masters`;

// A policy is a program, so any change of its text counts.
const MESHES = replayedReleases(ReleasedMesh.since030, (mesh) => ({
  policy: mesh.items('guard.yaml').map(({ spec }) => spec),
  hooks: fieldsIn(mesh.text('hooks.yaml')),
}));

describe.for(MESHES)('the guard of release $release', (mesh) => {
  const step = procedure();
  const chart = `muster deploy/helm/muster --namespace=muster --values=${mesh.path('store.yaml')}`;
  const settings = `--values=${mesh.path('acme/values-without-keys/store-settings.yaml')}`;
  let api: ApiServer;

  const run = async (line: string, input: object = {}): Promise<string> =>
    (await api.run('bash', '-c', `${line} <<<"$1"`, '-', JSON.stringify(input))).stdout;

  /** The API server loads a policy a moment after it is written. */
  async function untilGuarded(isGuarded: boolean): Promise<void> {
    await eventually({
      what: `the guard is ${isGuarded ? 'in force' : 'gone'}`,
      read: async () => run(`kubectl delete namespace muster ${DRY_RUN}`).catch(String),
      until: (outcome) => outcome.includes(isGuarded ? 'muster-guard' : 'deleted'),
    });
  }

  beforeAll(async () => {
    api = await ApiServer.start();
    await run(`helm install ${chart} ${settings} --create-namespace`);
    await untilGuarded(true);
  });
  afterAll(async () => api.stop());

  step("today's policy admits a rollback to its revision, and refuses its uninstallation", async () => {
    const hooks = parseAllDocuments(mesh.text('hooks.yaml')).map((hook) => hook.toJS() as ReleasedObject);
    const create = async (event: string) =>
      run(
        `kubectl create --filename=- ${DRY_RUN}`,
        hooks.find(({ metadata }) => metadata.name === `muster-guard-${event}`),
      );
    expect(await create('pre-rollback')).toContain('created');
    await expect(create('pre-delete')).rejects.toThrow('helm uninstall through Muster would cut');
  });

  step("its objects refuse an upgrade to today's chart without the settings, and admit one with them", async () => {
    await run(`kubectl delete --filename=${mesh.path('guard.yaml')}`);
    await untilGuarded(false);
    for (const object of mesh.items('guard.yaml')) {
      const { name, labels, annotations } = object.metadata;
      const apply = 'kubectl apply --namespace=muster --server-side --field-manager=helm --filename=-';
      await run(apply, { ...object, metadata: { name, labels, annotations } });
    }
    await untilGuarded(true);
    const upgrade = `helm upgrade ${chart} --kube-as-user=${SESSION} --kube-as-group=system:masters`;
    await expect(run(upgrade)).rejects.toThrow('would remove the auth server');
    expect(await run(`${upgrade} ${settings}`)).toContain('STATUS: deployed');
  });
});
