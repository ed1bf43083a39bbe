import { execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { startServer } from '../../helpers/general/server-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import type { ReleasedObject } from '../../helpers/released/released-mesh.ts';
import { ca, credentials } from '../../helpers/sign-in/cluster-mesh.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';

const SAVED = 'test/released/deddb0c/throwaway-sign-in';

const saved = async (name: string): Promise<string> => readFile(join(SAVED, name), 'utf8');

test('the SignIn, the profile and the kubeconfig of deddb0c work without a new login', async (context) => {
  const [home, api] = await Promise.all([agentsOf(context).directory(), ApiServer.start()]);
  onTestFinished(async () => api.stop());
  const admin = async (...args: readonly string[]): Promise<string> => (await api.run('kubectl', ...args)).stdout;
  const write = async (name: string, text: string, mode = 0o600): Promise<string> => {
    await mkdir(dirname(join(home, name)), { recursive: true });
    await writeFile(join(home, name), text, { mode });
    return join(home, name);
  };
  const kubeconfig = join(home, 'api-server');
  await api.startControllers();
  await prepareForAuthServer(api, kubeconfig);
  await admin('wait', '--for=condition=Established', 'crd', '--all');

  const [session] = (parse(await saved('sign-ins.yaml')) as { readonly items: readonly ReleasedObject[] }).items;
  // The session begins now, or it would have ended.
  const spec = { ...session?.spec, requestedAt: new Date().toISOString().replace(/\.\d+Z$/, 'Z') };
  const object = await write(
    'session',
    JSON.stringify({ ...session, metadata: { name: session?.metadata.name }, spec }),
  );
  await admin(`--kubeconfig=${kubeconfig}`, 'create', '--validate=strict', '-f', object);

  const { address } = await startServer('auth-server', {
    'auth-bind': '127.0.0.1:0',
    'auth-kubeconfig': kubeconfig,
    'auth-users-file': join(SAVED, 'users.yaml'),
    'auth-tls-cert': await write('cert', credentials.eu.cert),
    'auth-tls-key': await write('key', credentials.eu.key),
    'gossip-tls-ca': await write('ca', ca.cert),
    'auth-agent': `http://${await closedAddress()}`,
    'api-endpoint': api.url,
    'api-ca-file': api.authority,
    'node-id': 'eu',
    mesh: 'acme',
  });

  // The addresses and authorities of this test replace those that are gone or will expire.
  const profile = (await saved('profile.txt'))
    .replaceAll(/(?<=https:\/\/)127\.0\.0\.1:\d+/g, address)
    .replace(JSON.stringify(await saved('acme/ca.crt')), JSON.stringify(ca.cert));
  await write('.config/muster/acme.json', profile);
  const entries = (await saved('kubeconfig'))
    .replace(/(?<=server: ).*/, api.url)
    .replace(/(?<=certificate-authority-data: ).*/, await readFile(api.authority, 'base64'));
  await write('.kube/config', entries);
  await write('bin/muster', `#!/bin/sh\nexec '${process.execPath}' '${resolve('dist/src/cli/main.js')}' "$@"\n`, 0o755);

  const env = { HOME: home, PATH: `${join(home, 'bin')}:${process.env['PATH']}` };
  await eventually({
    what: 'the user may view the cluster',
    read: async () => (await promisify(execFile)('kubectl', ['get', 'namespaces', '-o=name'], { env })).stdout,
    until: (names) => names.includes('namespace/shop'),
  });
  expect(await outputOf(['whoami'], { env })).toMatch(/^eu +hashed@example.com +view/m);
  expect(JSON.parse(await admin('get', 'signins', '-o=jsonpath={.items[*].spec}'))).toEqual(spec);
  await outputOf(['logout'], { env });
  expect(await admin('get', 'signins', '-o=name')).toBe('');
});
