import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { startSupervised, untilMatch } from '../../helpers/node/supervised.ts';
import { makeCa, makeNodeCertificate, tlsSettings, writeCertificate } from '../../helpers/platform/certificates.ts';
import { run } from '../lab/command.ts';
import { makePod } from '../lab/pod.ts';

const [FOUR, SIX] = ['10.9.0.1', '[fd09::1]'];
const OK = /^HTTP\/1.1 200/;
const SIDECAR = {
  MUSTER_SUPERVISE: 'true',
  MUSTER_CONTAINER: 'true',
  MUSTER_NODE_ID: 'eu',
  MUSTER_GOSSIP_BIND: /MUSTER_GOSSIP_BIND=(\S+)/.exec(readFileSync('Dockerfile', 'utf8'))?.[1] ?? '',
  MUSTER_METRICS_BIND: '[::]:7990',
};
const folder = mkdtempSync(join(tmpdir(), 'muster-pods-'));
const path = (name: string): string => join(folder, name);

beforeAll(async () => {
  await writeCertificate(folder, 'auth');
  const kubeconfig = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: 'http://127.0.0.1:6443' } }],
  };
  writeFileSync(path('kubeconfig'), JSON.stringify(kubeconfig));
  writeFileSync(path('users'), '{"users":[]}');
});
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  { name: 'both families', hosts: [FOUR, SIX], sysctl: 'bindv6only' },
  { name: 'only IPv6', hosts: [SIX] },
  { name: 'IPv6 disabled', hosts: [FOUR], sysctl: 'conf/all/disable_ipv6' },
  { name: 'a kernel without IPv6', hosts: [FOUR], wrapper: ['perl', 'test/network/lab/without-ipv6.pl'] },
])('[::]: every listener serves a pod with $name', async ({ hosts, sysctl, wrapper }) => {
  const pod = makePod(hosts.map((host) => host.replaceAll(/[[\]]/g, '')));
  if (sysctl !== undefined) run([...pod.inside, 'tee', `/proc/sys/net/ipv6/${sysctl}`], '1');
  const ca = await makeCa();
  const tlsOf = async (id: string) => tlsSettings(await makeNodeCertificate('default', id, ca), ca);
  const sidecar = pod.start(['agent', '--http-insecure'], { ...SIDECAR, ...(await tlsOf('eu')) }, wrapper);
  const binds = ['--gossip-bind=[::]:7947', '--http-bind=127.0.0.1:0', '--metrics-bind=[::]:7991'];
  pod.start(['agent', '--node-id=us', ...binds, `--join=${hosts[0]}:7946`], await tlsOf('us'), wrapper);
  const files = {
    MUSTER_AUTH_KUBECONFIG: path('kubeconfig'),
    MUSTER_AUTH_USERS_FILE: path('users'),
    MUSTER_AUTH_TLS_CERT: path('tls.crt'),
    MUSTER_AUTH_TLS_KEY: path('tls.key'),
  };
  const auth = pod.start(['auth-server', '--auth-bind=[::]:8443'], files, wrapper);
  const login = ['https://127.0.0.1:8443', '--ca', path('tls.crt'), '--key', path('tls.key')];
  const hub = ['--kubeconfig', path('kubeconfig'), '--metrics-bind=[::]:9090'];
  const sync = pod.start(['sync', 'flux', ...login, ...hub], {}, wrapper);

  await untilMatch(sidecar, /"member":"us".*"to":"HEALTHY"/);
  await untilMatch(sidecar, /"READY"/);
  for (const host of hosts) {
    const urls = [`http://${host}:7990/metrics`, `http://${host}:7991/livez`, `https://${host}:8443/livez`];
    for (const url of urls) await untilMatch(() => pod.get(url), OK);
    expect(pod.get(`http://${host}:8080${MEMBERLIST}`)).toContain(`"address":"${hosts[0]}:7946"`);
    // A refused client is logged with its address.
    for (const port of [7946, 8080, 8443]) pod.get(`http://${host}:${port}`, '--haproxy-protocol');
  }
  await untilMatch(sync, wrapper === undefined ? /at http:\/\/\[::\]:9090/ : /at http:\/\/0\.0\.0\.0:9090/);
  await untilMatch(sidecar, /proxy_protocol.*\n.*proxy_protocol/s);
  await untilMatch(auth, /proxy_protocol/);
  expect(sidecar() + auth()).not.toContain('::ffff:');
});

it.each([
  ['MUSTER_METRICS_BIND', '7990'],
  ['MUSTER_METRICS_BIND', '10.9.0.2:7990'],
  ['MUSTER_HTTP_BIND', 'http://127.0.0.1:7980'],
  ['MUSTER_GOSSIP_BIND', '[::]:7990'],
])("supervision: the sidecar's ports respond with %s=%s, and only loopback gets the cause", async (name, value) => {
  const pod = makePod([FOUR]);
  pod.start(['agent', '--gossip-insecure'], { ...SIDECAR, MUSTER_HTTP_BIND: '127.0.0.1:7980', [name]: value });
  await untilMatch(() => pod.get(`http://${FOUR}:7990/readyz`), OK);
  await untilMatch(() => pod.get(`http://127.0.0.1:7980${MEMBERLIST}`), new RegExp(`503.*${name}`, 's'));
  expect(pod.get(`http://${FOUR}:7990/metrics`)).toMatch(/503.*its log has the cause/s);
  expect(pod.get('http://127.0.0.1:7990/metrics')).toContain(name);
});

/** A command inside which the files of cgroup v1 and v2 show a memory limit. Nothing enforces it. */
function withMemoryLimit(mib: number): readonly string[] {
  const script = `mount -t tmpfs limit /sys/fs/cgroup
    one=/sys/fs/cgroup/memory two=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)
    mkdir -p $one $two
    echo ${mib << 20} | tee $one/memory.limit_in_bytes $one/memory.soft_limit_in_bytes $two/memory.max >$two/memory.high
    exec "$@"`;
  return ['unshare', '--mount', 'sh', '-ec', script, 'sh'];
}

/** Variables with which only the agent, and not its supervisor, first runs a script. */
function preloading(script: string) {
  writeFileSync(path('preload.cjs'), `if (process.env.MUSTER_SUPERVISE === 'child') ${script}`);
  return { NODE_OPTIONS: `--require ${path('preload.cjs')}` };
}

it.for([192, 512, 1_024])("supervision: the agent's heap stays well below a limit of %i MiB", async (mib, context) => {
  const env = preloading("console.log('heap', require('node:v8').getHeapStatistics().heap_size_limit >> 20)");
  const pod = await startSupervised(context, { env, inside: withMemoryLimit(mib) });
  await untilMatch(pod.output, /"READY"/);
  expect(Number(/^heap (\d+)/m.exec(pod.output())?.[1])).toBeLessThan(0.6 * mib);
});

it('supervision: an agent whose buffers near the memory limit is replaced', async (context) => {
  const env = preloading('globalThis.leak = Buffer.alloc(120 << 20, 1)');
  const pod = await startSupervised(context, { env, inside: withMemoryLimit(128) });
  await untilMatch(pod.memberlist, /^503 .*memory limit/);
  expect(await pod.probe('/livez')).toMatch(/^200/);
});
