import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { unixMillis } from '../../../src/base/brands.ts';
import { outputOf } from '../admin/invited-mesh.ts';
import { closedAddress, reservePorts } from '../general/ports.ts';
import { type ProgramOptions, runMuster } from '../general/program.ts';
import { makeCa, makeCertificate } from '../platform/certificates.ts';
import { AuthProcess } from './auth-process.ts';
import { FakeCluster } from './fake-cluster.ts';
import { startIdentityProvider } from './identity-provider.ts';

/** A mesh of one cluster with the label env=dev, no identity source but the policy, and a provider. */
export async function startPolicyMesh(build: ProgramOptions = {}) {
  const folder = await mkdtemp(join(tmpdir(), 'muster-policy-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const path = (...names: readonly string[]): string => join(folder, ...names);
  const dir = ['--dir', path('acme')];
  const [auth, gossip, http] = await reservePorts(3);
  const cluster = new FakeCluster();
  cluster.serverTime = unixMillis(Date.now());
  const kubeconfig = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: await cluster.listen() } }],
  };
  await writeFile(path('auth.kubeconfig'), JSON.stringify(kubeconfig));
  await outputOf(['init', 'acme', ...dir]);
  const place = ['--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${auth}`];
  const config = parse(await outputOf(['invite', 'dev-eu', ...dir, ...place])) as Record<string, object>;
  const settings = {
    ...config,
    gossip: { ...config['gossip'], bind: `127.0.0.1:${gossip}` },
    http: { bind: `127.0.0.1:${http}` },
    cluster: { ...config['cluster'], apiEndpoint: `https://${await closedAddress()}`, labels: { env: 'dev' } },
    auth: { ...config['auth'], bind: `127.0.0.1:${auth}`, kubeconfig: path('auth.kubeconfig') },
  };
  await writeFile(path('muster.yaml'), JSON.stringify(settings));
  const up = new AuthProcess([path('muster.yaml')], ['up'], build);
  onTestFinished(() => up.kill('SIGKILL'));
  await up.ready();
  const signedIn = (): readonly string[] =>
    [...cluster.objects]
      .filter(([at]) => at.includes('/signins/'))
      .map(([, { spec }]) => (spec as { readonly username: string }).username)
      .toSorted();
  const url = `https://127.0.0.1:${auth}`;
  const ca = await makeCa();
  const tls = await makeCertificate({ issuer: ca, names: [{ type: 2, value: 'localhost' }] });
  const site = { host: 'localhost', tls, port: 0 };
  const provider = await startIdentityProvider('muster', [], site, undefined, [
    { client_id: 'page', token_endpoint_auth_method: 'none', redirect_uris: [`${url}/login/callback`] },
  ]);
  onTestFinished(provider.stop);
  const oidc = { issuer: provider.url, clientId: 'muster', pageClientId: 'page', ca: ca.cert };
  const apply = async (policy: object): Promise<void> => {
    await writeFile(path('policy.yaml'), stringify(policy, { aliasDuplicateObjects: false }));
    expect(await runMuster(['policy', 'apply', path('policy.yaml'), '--yes', ...dir])).toMatchObject({ code: 0 });
  };
  const trust = ['--ca', path('acme', 'ca.crt')];
  const authorities = [ca.cert, await readFile(path('acme', 'ca.crt'), 'utf8')].join('\n');
  return { url, cluster, signedIn, path, dir, oidc, apply, trust, authorities };
}
