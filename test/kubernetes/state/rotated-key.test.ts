import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SERVICE_ACCOUNT } from '../../../src/platform/kubernetes/access.ts';
import { InvitedMesh } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { ApiServer } from '../lab/api-server.ts';
import { NAME, SYNC_MS } from './stored-secret.ts';

test("after a rotation of the signing key, doctor's commands renew both tokens for the running agent", async () => {
  const api = await ApiServer.start('127.0.0.1', { 'anonymous-auth': 'false' });
  onTestFinished(async () => api.stop());
  await api.startControllers('serviceaccount-token-controller');
  await api.run('kubectl', 'create', 'namespace', 'shop');
  await api.run(
    'kubectl',
    'apply',
    '--namespace=shop',
    '--filename=deploy/sidecar/objects.yaml,deploy/sidecar/state.yaml',
  );
  const valueOf = async (secret: string, key: string): Promise<string> => {
    const read = async () => {
      const text = await api.get(`/api/v1/namespaces/shop/secrets/${secret}`);
      return atob((JSON.parse(text) as { data?: Record<string, string> }).data?.[key] ?? '');
    };
    await eventually({ what: `${secret} has a ${key}`, deadlineMs: SYNC_MS, read, until: (value) => value !== '' });
    return read();
  };
  const mesh = await InvitedMesh.init({});
  const folders = { 'muster-agent-state-token': mesh.path('state'), 'muster-agent-health': mesh.path(SERVICE_ACCOUNT) };
  // The test plays the kubelet.
  const mount = async (): Promise<void> => {
    for (const [secret, folder] of Object.entries(folders)) {
      await mkdir(folder, { recursive: true });
      await copyFile(api.authority, join(folder, 'ca.crt'));
      for (const key of ['namespace', 'token']) await writeFile(join(folder, key), await valueOf(secret, key));
    }
  };
  const env = {
    KUBERNETES_SERVICE_HOST: '127.0.0.1',
    KUBERNETES_SERVICE_PORT: new URL(api.url).port,
    MUSTER_CONFIG: await mesh.invite('ap', {}),
    MUSTER_REPLICATED: 'true',
    MUSTER_STATE_SECRET: NAME,
    MUSTER_STATE_TOKEN_FILE: mesh.path('state/token'),
    MUSTER_API_CHECK_URL: `${api.url}/readyz`,
    MUSTER_API_CA_FILE: api.authority,
    MUSTER_API_TOKEN_FILE: mesh.path(`${SERVICE_ACCOUNT}/token`),
  };
  await mount();
  await api.rotateSigningKey();
  const agent = await mesh.start('ap', { env });
  const doctor = async (more = {}) =>
    runMuster(['doctor'], { env: { ...env, MUSTER_HTTP: `http://${agent.http}`, ...more } });
  await agent.waitFor(([own]) => own?.apiServer.message?.includes('401') === true, SYNC_MS, 'the token is refused');

  const { code, stdout } = await doctor();
  expect(code).toBe(3);
  expect(stdout).toMatch(/^problem +state token .*\n +kubectl .*\nwarning +health token .*\n +kubectl /m);
  expect(stdout).not.toContain('eyJ');
  for (const [command] of stdout.matchAll(/^ +kubectl .*/gm)) await api.run('sh', '-c', command);
  await mount();
  await agent.waitFor(([own]) => own?.apiServer.status === 'READY', SYNC_MS, 'the health is known again');
  await mesh.invite('eu', {});
  await mesh.start('eu', {});
  await valueOf(NAME, 'state');
  expect((await doctor()).stdout).not.toContain('token');

  // At the path of the pod's token, the sidecar has that of the health account.
  const hidden = await doctor({ MUSTER_STATE_TOKEN_FILE: env.MUSTER_API_TOKEN_FILE });
  expect(hidden.stdout).toMatch(/^problem +state token .*use-the-pods-token-for-the-state$/m);
});
