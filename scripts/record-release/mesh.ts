// Runs a mesh of a release with a real API server, and keeps what its administrator, its users and its cluster have
// stored.
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { eventually } from '../../test/helpers/general/eventually.ts';
import { START_MS } from '../../test/helpers/general/patience.ts';
import { reservePorts } from '../../test/helpers/general/ports.ts';
import { runMuster } from '../../test/helpers/general/program.ts';
import { programIn } from '../../test/helpers/released/release.ts';
import { AuthProcess } from '../../test/helpers/sign-in/auth-process.ts';
import { ApiServer } from '../../test/kubernetes/lab/api-server.ts';
import { prepareForAuthServer } from '../../test/kubernetes/lab/documented.ts';
import installKubernetes from '../../test/kubernetes/lab/tools.ts';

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
const VALUES = 'acme/values-without-keys';
const STORE_SETTINGS = {
  kubernetes: { authServer: { enabled: true }, rollingUpdate: true },
  auth: { grantableRoles: ['muster-view', 'cluster-admin'], impersonate: true },
};

const SYNCS = ['argocd', 'flux', 'cluster-profiles'];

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
  const kubectl = async (line: string): Promise<string> => (await api.run('kubectl', ...line.split(' '))).stdout;
  const stored = async (what: string): Promise<string> => kubectl(`get ${what} -o=yaml`);
  const running: AuthProcess[] = [];
  const start = (line: string): AuthProcess => {
    const started = new AuthProcess([], line.replaceAll('~', home).split(' '), program);
    running.push(started);
    return started;
  };

  try {
    mkdirSync(path('bin'));
    writeFileSync(path('bin/muster'), `#!/bin/sh\nexec '${process.execPath}' '${program.program}' "$@"\n`);
    chmodSync(path('bin/muster'), 0o755);
    await prepareForAuthServer(api, path('api-server'));
    await api.run('kubectl', 'apply', '-f', join(release, 'deploy/auth-server.yaml'));

    await muster('init acme --dir ~/acme --user alice');
    await muster('policy admin alice --dir ~/acme');
    for (const name of ['erin', 'frank']) {
      const { publicKey } = parse(await muster(`key new ~/${name}.key`)) as { publicKey: string };
      await muster(`policy admin ${name} ${publicKey} --dir ~/acme`);
    }
    await invite('eu', await listening());
    await invite('us', await listening());
    await invite('store', ' --outbound --relay eu --api-endpoint https://api.store.example.com:6443');
    await invite('kiosk', ' --outbound --relay eu');
    await invite('lab', await listening());
    const options = '--no-relay --auth-host localhost --gossip-bind-port 7946 --auth-bind-port 8443';
    const outputs = `--output ~/${VALUES}/ap.yaml --secret-file ~/ap-secret.yaml`;
    await muster(`invite ap --dir ~/acme${await listening()} ${options} ${outputs}`);
    keep('ap.yaml', read(`${VALUES}/ap.yaml`));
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
      log: { format: 'json' },
      http: { bind: `127.0.0.1:${http}` },
      cluster: { ...invited['cluster'], apiEndpoint: api.url, apiCaFile: api.authority, labels: { env: 'prod' } },
      auth: { ...invited['auth'], kubeconfig: path('api-server'), usersFile: path('users.yaml') },
    };
    writeFileSync(path('up.yaml'), stringify(settings));
    const up = await start('up ~/up.yaml').ready();
    const server = `https://${up.address?.replace(/.*:/, '127.0.0.1:')} --ca ~/acme/ca.crt`;
    await eventually({
      what: 'people can sign in',
      deadlineMs: START_MS,
      read: async () => sign('policy apply ~/policy.yaml'),
      until: Boolean,
    });

    await sign('block bob --subject 00u1a2b3c4 --reason TICKET-7 --key ~/erin.key');
    for (const line of ['block carol --key ~/frank.key', 'unblock carol', 'revoke us', 'revoke store'])
      await sign(line);
    await invite('store');
    for (const line of ['revoke store --undo', 'remove kiosk', 'renew eu --days 1000', 'policy rotate --from frank'])
      await sign(line);
    await eventually({
      what: 'eu has stored its renewed certificates',
      deadlineMs: START_MS,
      read: async () => stored('directiveset value-certificates'),
      until: (text) => text.includes('agent') && text.includes('authServer'),
    });
    // It is refused, which gives an audit record.
    await start(`login ${server} --key ~/bob.key`).exited;

    for (const [name, flag] of [
      ['carol', '--key ~/carol.key'],
      ['dave', '--token-file ~/token'],
    ]) {
      rmSync(path('.config'), { recursive: true, force: true });
      rmSync(path('.kube'), { recursive: true, force: true });
      await muster(`login ${server} ${flag}`);
      // With the ending .json the formatter would rewrite it.
      keep(`${name}/profile.txt`, read('.config/muster/acme.json'));
      keep(`${name}/kubeconfig`, read('.kube/config'));
    }
    keep('sign-ins.yaml', await stored('signins'));
    await muster('logout');
    keep('dave/acme.trust', read('.config/muster/acme.trust'));

    await kubectl('create namespace fleet');
    await kubectl('apply -f test/kubernetes/lab/cluster-profile-crd.yaml');
    await kubectl('wait --for=condition=Established crd --all');
    writeFileSync(path('hub'), await kubectl('config view --raw'));
    for (const kind of SYNCS) {
      const agent = kind === 'cluster-profiles' ? ` --http 127.0.0.1:${http}` : '';
      const sync = start(`sync ${kind} ${server} --key ~/acme/user.key --kubeconfig ~/hub --namespace fleet${agent}`);
      await eventually({
        what: `the sync for ${kind} has written a Secret`,
        deadlineMs: START_MS,
        read: async () => kubectl(`get secrets --namespace=fleet --selector=muster/sync=${kind} -o=name`),
        until: Boolean,
        show: () => sync.output,
      });
      // It would remove the claim below.
      sync.kill('SIGKILL');
    }
    keep('secrets.yaml', await stored('secrets --namespace=fleet'));
    const lines = up.output.split('\n').filter((line) => line.includes('"audit":'));
    keep('audit.txt', `${lines.join('\n')}\n`);

    const rival = start(`sync flux ${server} --key ~/carol.key --kubeconfig ~/hub --namespace fleet`);
    const ofFlux = async () => stored('secrets --namespace=fleet --selector=muster/sync=flux');
    await eventually({
      what: 'the sync of carol has claimed the Secret',
      deadlineMs: START_MS,
      read: ofFlux,
      until: (text) => text.includes('muster/claimed-by'),
      show: () => rival.output,
    });
    keep('claimed-secrets.yaml', await ofFlux());

    // A second login keeps the first session only if this machine has used it.
    for (const line of [`login ${server} --key ~/carol.key`, 'credential --mesh acme eu', 'login --key ~/carol.key'])
      await muster(line);
    keep('carol/second-profile.txt', read('.config/muster/acme.json'));

    // Before lab joins, or an agent with this snapshot would dial its port.
    keep('snapshot.txt', read('data/snapshot.json'));
    keep('extension.crt', read('data/extension.crt'));
    start('agent --config ~/lab.yaml --http-bind 127.0.0.1:0');
    await eventually({
      what: 'eu has stored the address of lab',
      deadlineMs: START_MS,
      read: async () => stored('directiveset value-addresses'),
      until: Boolean,
    });
    keep('directive-sets.yaml', await stored('directivesets'));

    // The chart comes last, because it takes over the objects of eu's auth server.
    writeFileSync(path(`${VALUES}/store-settings.yaml`), stringify(STORE_SETTINGS));
    const helm = async (...args: readonly string[]) => (await api.run('helm', '--namespace=muster', ...args)).stdout;
    const values = ['store.yaml', `${VALUES}/store-settings.yaml`].map((name) => `--values=${path(name)}`);
    await helm(
      'install',
      'muster',
      join(release, 'deploy/helm/muster'),
      ...values,
      '--take-ownership',
      '--force-conflicts',
    );
    const kinds = 'secret,validatingadmissionpolicy,validatingadmissionpolicybinding';
    keep('guard.yaml', await stored(`${kinds} muster-guard --namespace=muster`));
    keep('hooks.yaml', await helm('get', 'hooks', 'muster'));
    keep('store-values.yaml', await helm('get', 'values', 'muster'));

    // Its .gitignore would hide the keys from this repository.
    for (const name of readdirSync(path('acme'), { recursive: true, encoding: 'utf8' })) {
      if (name !== '.gitignore' && statSync(path(`acme/${name}`)).isFile()) keep(`acme/${name}`);
    }
    for (const name of ['eu', 'us', 'store', 'ap-secret', 'policy', 'users']) keep(`${name}.yaml`);
    for (const name of ['bob', 'carol', 'erin', 'frank']) keep(`${name}.key`);
  } finally {
    for (const each of running) each.kill('SIGKILL');
    await Promise.all(running.map(async ({ exited }) => exited));
    await api.stop();
    rmSync(home, { recursive: true });
  }
}
