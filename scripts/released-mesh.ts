// Runs a mesh of a release with a real API server, and keeps what its administrator, its users and its cluster have stored.
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { AuthProcess } from '../test/helpers/auth-process.ts';
import { eventually } from '../test/helpers/eventually.ts';
import { reservePorts } from '../test/helpers/ports.ts';
import { runMuster } from '../test/helpers/program.ts';
import { programIn } from '../test/helpers/release.ts';
import { ApiServer } from '../test/kubernetes/api-server.ts';
import { prepareForAuthServer } from '../test/kubernetes/documented.ts';
import installKubernetes from '../test/kubernetes/tools.ts';

/** Stands for the temporary folder in the files. */
const HOME = '/home/user';
const USERS = `users:
  - { name: dave, token: throwaway-token-of-dave, grants: [{ role: view, period: 8h }] }
`;
const RULES = [
  { when: { groups: 'developers' }, clusters: 'env in (dev,prod)', grants: [{ role: 'view', period: '8h' }] },
  {
    when: { groups: 'developers' },
    grants: [{ role: 'edit', period: '1h', namespaces: ['shop'], clusterIds: ['eu'] }],
  },
];

async function listening(): Promise<string> {
  const [gossip, auth] = await reservePorts(2);
  return ` --host 127.0.0.1 --gossip-port ${gossip} --auth-port ${auth}`;
}

/** @param release the folder of its build */
export async function writeReleasedMesh(release: string, target: string): Promise<void> {
  installKubernetes();
  const home = mkdtempSync(join(tmpdir(), 'muster-released-'));
  const api = await ApiServer.start();
  const path = (name: string): string => join(home, name);
  const read = (name: string): string => readFileSync(path(name), 'utf8');
  const keep = (name: string, text = read(name)): void => {
    mkdirSync(dirname(join(target, name)), { recursive: true });
    writeFileSync(join(target, name), text.replaceAll(home, HOME));
  };
  // With `muster` on the PATH, kubeconfig entries name no path of the build.
  const program = { ...programIn(release), env: { HOME: home, PATH: `${path('bin')}:${process.env['PATH']}` } };
  const muster = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await runMuster(line.replaceAll('~', home).split(' '), program);
    // Only eu runs, so the others confirm no directive.
    if (code !== 0 && code !== 3) throw new Error(`muster ${line}: ${stdout}${stderr}`);
    return stdout;
  };
  const sign = async (line: string) => muster(`${line} --dir ~/acme --server eu --yes --timeout 2s`);
  const invite = async (id: string, flags = '') => muster(`invite ${id} --dir ~/acme --output ~/${id}.yaml${flags}`);
  const stored = async (kind: string): Promise<string> => (await api.run('kubectl', 'get', kind, '-o=yaml')).stdout;
  let up: AuthProcess | undefined;

  try {
    mkdirSync(path('bin'));
    writeFileSync(path('bin/muster'), `#!/bin/sh\nexec '${process.execPath}' '${program.program}' "$@"\n`);
    chmodSync(path('bin/muster'), 0o755);
    await prepareForAuthServer(api, path('api-server'));
    await api.run('kubectl', 'apply', '-f', join(release, 'deploy/auth-server.yaml'));

    await muster('init acme --dir ~/acme --user alice');
    await invite('eu', await listening());
    await invite('us', await listening());
    await invite('store', ' --outbound --relay eu');
    const options = '--no-relay --auth-host localhost --gossip-bind-port 7946 --auth-bind-port 8443';
    await invite('ap', `${await listening()} ${options} --secret-file ~/ap-secret.yaml`);
    const policy = parse(read('acme/policy.yaml')) as { users: object[]; rules?: object[] };
    for (const name of ['bob', 'carol']) {
      const key = parse(await muster(`key new ~/${name}.key`)) as object;
      policy.users.push({ name, ...key, groups: ['developers'] });
    }
    writeFileSync(path('policy.yaml'), stringify({ ...policy, rules: [...(policy.rules ?? []), ...RULES] }));
    writeFileSync(path('users.yaml'), USERS);
    writeFileSync(path('token'), 'throwaway-token-of-dave');

    const invited = parse(read('eu.yaml')) as Record<string, object>;
    const [http] = await reservePorts(1);
    const settings = {
      ...invited,
      dataDir: path('data'),
      http: { bind: `127.0.0.1:${http}` },
      cluster: { ...invited['cluster'], apiEndpoint: api.url, apiCaFile: api.authority, labels: { env: 'prod' } },
      auth: { ...invited['auth'], kubeconfig: path('api-server'), usersFile: path('users.yaml') },
    };
    writeFileSync(path('up.yaml'), stringify(settings));
    up = new AuthProcess([path('up.yaml')], ['up'], program);
    await up.ready();
    const login = `login https://${up.address?.replace(/.*:/, '127.0.0.1:')} --ca ~/acme/ca.crt`;
    await eventually({
      what: 'people can sign in',
      read: async () => sign('policy apply ~/policy.yaml'),
      until: Boolean,
    });

    for (const line of ['block bob --subject 00u1a2b3c4', 'block carol', 'unblock carol', 'revoke us', 'revoke store'])
      await sign(line);
    await invite('store');
    await sign('revoke store --undo');

    for (const [name, flag] of [
      ['carol', '--key ~/carol.key'],
      ['dave', '--token-file ~/token'],
    ]) {
      rmSync(path('.config'), { recursive: true, force: true });
      rmSync(path('.kube'), { recursive: true, force: true });
      await muster(`${login} ${flag}`);
      // With the ending .json the formatter would rewrite it.
      keep(`${name}/profile.txt`, read('.config/muster/acme.json'));
      keep(`${name}/kubeconfig`, read('.kube/config'));
    }
    keep('sign-ins.yaml', await stored('signins'));
    keep('directive-sets.yaml', await stored('directivesets'));
    await muster('logout');
    keep('dave/acme.trust', read('.config/muster/acme.trust'));

    up.kill('SIGTERM');
    await up.exited;
    keep('snapshot.txt', read('data/snapshot.json'));
    for (const name of ['ca.crt', 'ca.key', 'clusters.yaml', 'policy.key', 'policy.yaml', 'user.key'])
      keep(`acme/${name}`);
    for (const name of ['eu', 'us', 'store', 'ap', 'ap-secret', 'policy', 'users']) keep(`${name}.yaml`);
    for (const name of ['bob', 'carol']) keep(`${name}.key`);
  } finally {
    up?.kill('SIGKILL');
    await api.stop();
    rmSync(home, { recursive: true });
  }
}
