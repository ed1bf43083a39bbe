// Runs sidecars of a release with a real API server, and keeps their components, overrides, state Secret and a
// recording.
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { brotliCompressSync, gunzipSync } from 'node:zlib';
import { eventually } from '../../test/helpers/general/eventually.ts';
import { reservePorts } from '../../test/helpers/general/ports.ts';
import { runMuster } from '../../test/helpers/general/program.ts';
import { RELEASED_ANNOTATIONS } from '../../test/helpers/memberlist/annotations.ts';
import { AgentProcess, type MemberJson } from '../../test/helpers/node/agent-process.ts';
import { Agents } from '../../test/helpers/node/agents.ts';
import { programIn } from '../../test/helpers/released/release.ts';
import { Balancer } from '../../test/helpers/transport/balancer.ts';
import { ApiServer } from '../../test/kubernetes/lab/api-server.ts';
import installKubernetes from '../../test/kubernetes/lab/tools.ts';

const SECRET = 'muster-agent-state';
/** An agent writes members to its Secret at most once a minute. */
const PATIENCE_MS = 180_000;

const isReady = ({ service }: MemberJson): boolean => service?.status === 'READY';

/** @param release the folder of its build, which is of 0.7.0 or later */
export async function writeReleasedSidecar(release: string, target: string): Promise<void> {
  installKubernetes();
  const [agents, program, api] = [new Agents(), programIn(release), await ApiServer.start()];
  const work = await agents.directory();
  const path = (name: string): string => join(work, name);
  const kubectl = async (...args: readonly string[]) => (await api.run('kubectl', '--namespace=shop', ...args)).stdout;
  const muster = async (line: string): Promise<void> => {
    const { code, stdout, stderr } = await runMuster([...line.split(' '), '--dir', path('acme')], program);
    // Clusters that do not run confirm no directive.
    if (code !== 0 && code !== 3) throw new Error(`muster ${line}: ${stdout}${stderr}`);
  };

  const failing = new Set(['/eu2']);
  const server = createServer(({ url = '' }, response) => response.writeHead(failing.has(url) ? 503 : 200).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const writeOverrides = (pod: string, text: string): void => {
    writeFileSync(path('new'), text);
    renameSync(path('new'), path(`${pod}.overrides`));
  };
  const override = (pod: string, revision: number, more = ''): void => {
    const text = `cluster:
  labels: { env: prod, revision: "${revision}" }
  annotations: ${JSON.stringify(RELEASED_ANNOTATIONS)}
  serviceUrl: https://shop.${pod.slice(0, 2)}.example.com
  serviceCheckUrl: http://127.0.0.1:${(server.address() as AddressInfo).port}/${pod}
  serviceCheckHost: shop.example.com
  serviceCheckVerify: false
  serviceTolerance: 12s
${more}`;
    writeOverrides(pod, text);
  };

  const balancers = new Map(['eu', 'us', 'ap', 'sa', 'lab', 'kiosk'].map((id) => [id, new Balancer()]));
  /** @param pod the id of its cluster, and a number */
  const start = async (pod: string, revision = 1): Promise<AgentProcess> => {
    const [id, [port = 0]] = [pod.slice(0, 2), await reservePorts(1)];
    override(pod, revision);
    const flags = [
      [
        '--replicated',
        `--gossip-bind=127.0.0.1:${port}`,
        '--data-dir',
        path(pod),
        '--record',
        path(`${pod}.recording`),
      ],
      ['--config', path(`${id}.yaml`), '--overrides-file', path(`${pod}.overrides`)],
      id === 'eu' ? ['--state-secret', SECRET, '--state-token-file', path('token')] : [],
    ].flat();
    const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: new URL(api.url).port };
    const agent = await agents.add(new AgentProcess(id, flags, { ...program, env })).ready();
    balancers.get(id)?.backends.add(port);
    void agent.exited.then(() => balancers.get(id)?.backends.delete(port));
    return agent;
  };

  try {
    await kubectl('create', 'namespace', 'shop');
    await kubectl('apply', '--filename', join(release, 'deploy/sidecar/state.yaml'));
    writeFileSync(path('token'), await kubectl('create', 'token', SECRET));
    writeFileSync(path('namespace'), 'shop');
    cpSync(api.authority, path('ca.crt'));
    await muster('init acme');
    for (const [id, balancer] of balancers) {
      const [, port] = (await balancer.listen()).split(':');
      await muster(`invite ${id} --host 127.0.0.1 --gossip-port ${port} --output ${path(`${id}.yaml`)}`);
    }
    const [eu1, eu2, us1] = [await start('eu1'), await start('eu2'), await start('us1')];
    const [, sa1] = [await start('ap1'), await start('sa1')];
    const shows = async (id: string, what: string, holds: (member: MemberJson) => boolean) => {
      for (const agent of [us1, eu2])
        await agent.waitFor((all) => all.some((one) => one.id === id && holds(one)), PATIENCE_MS, `${id} ${what}`);
    };
    for (const id of ['eu', 'us', 'ap', 'sa']) await shows(id, 'is ready', isReady);

    writeOverrides('sa1', 'cluster: { serviceUrl: "https://shop.sa.example.com" }');
    await shows('sa', 'lacks a check', ({ state }) => 'lacksServiceCheck' in state);
    writeOverrides('sa1', 'cluster: [');
    await shows('sa', 'refuses its overrides', ({ state }) => 'overridesRefused' in state);

    override('us1', 1, '  serviceMaintenance: "Umzug nach Zürich: #7"\n');
    sa1.kill('SIGKILL');
    failing.add('/eu1');
    await shows('eu', 'has failed', ({ service }) => service?.status === 'NOT_READY');
    await start('eu3', 2);
    await shows('eu', 'has a new pod', (member) => isReady(member) && member.state.labels['revision'] === '2');
    eu1.kill('SIGTERM');
    await shows('us', 'is in maintenance', ({ serviceMaintenance }) => serviceMaintenance !== undefined);
    await shows('sa', 'is dead', ({ peerState }) => peerState === 'DEAD');

    // A directive makes the agent write all that it knows at once.
    for (const line of ['revoke lab', 'remove kiosk', 'renew eu --days 1000'])
      await muster(`${line} --http ${eu2.http} --yes --timeout 2s`);
    await eventually({
      what: 'the Secret has the renewed certificate',
      deadlineMs: PATIENCE_MS,
      read: async () => kubectl('get', 'secret', SECRET, '--output=jsonpath={.data.state}'),
      until: (state) => gunzipSync(Buffer.from(state, 'base64')).includes('"extension":"'),
    });
    mkdirSync(target, { recursive: true });
    writeFileSync(join(target, 'state-secret.yaml'), await kubectl('get', 'secret', SECRET, '--output=yaml'));
    eu2.kill('SIGTERM');
    await eu2.exited;
    writeFileSync(join(target, 'recording.br'), brotliCompressSync(readFileSync(path('eu2.recording'))));
    cpSync(path('eu2/snapshot.json'), join(target, 'snapshot.txt'));
    cpSync(path('eu.yaml'), join(target, 'eu.yaml'));
    cpSync(path('us1.overrides'), join(target, 'overrides.yaml'));
    cpSync(join(release, 'deploy/sidecar'), join(target, 'component'), { recursive: true });
  } finally {
    await agents.dispose();
    for (const balancer of balancers.values()) balancer.close();
    server.close().closeAllConnections();
    await api.stop();
  }
}
