// Lets an agent of a release observe outages, and keeps its history as it stored and served it.
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { OUTAGES_PATH } from '../../src/memberlist/json/paths.ts';
import { MIN_RECOVERY_MS } from '../../src/memberlist/outages/timeline.ts';
import { eventually } from '../../test/helpers/general/eventually.ts';
import { reservePorts } from '../../test/helpers/general/ports.ts';
import { runMuster } from '../../test/helpers/general/program.ts';
import { AgentProcess, type MemberJson } from '../../test/helpers/node/agent-process.ts';
import { Agents } from '../../test/helpers/node/agents.ts';
import { programIn } from '../../test/helpers/released/release.ts';
import { ApiServer } from '../../test/kubernetes/lab/api-server.ts';
import installKubernetes from '../../test/kubernetes/lab/tools.ts';

const SECRET = 'muster-agent-state';
const IDS = ['eu', 'ap', 'us', 'sa', 'za'];
const PATIENCE_MS = 180_000;

const isReady = ({ service }: MemberJson): boolean => service?.status === 'READY';

function writtenAt(history: Buffer): number {
  return history.length === 0 ? 0 : (JSON.parse(gunzipSync(history).toString()) as { until: number }).until;
}

/** @param release the folder of its build, which is of 0.9.0 or later */
export async function writeReleasedHistory(release: string, target: string): Promise<void> {
  installKubernetes();
  const agents = new Agents();
  const program = programIn(release);
  const api = await ApiServer.start();
  const work = await agents.directory();
  const path = (name: string): string => join(work, name);
  const kubectl = async (...args: readonly string[]) => (await api.run('kubectl', '--namespace=shop', ...args)).stdout;
  const muster = async (line: string): Promise<void> => {
    const { code, stderr } = await runMuster([...line.split(' '), '--dir', path('acme')], program);
    if (code !== 0) throw new Error(`muster ${line}: ${stderr}`);
  };

  const failing = new Set<string>();
  const server = createServer(({ url = '' }, response) => response.writeHead(failing.has(url) ? 503 : 200).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const ports = await reservePorts(IDS.length);
  const portOf = (id: string) => ports[IDS.indexOf(id)];
  const start = async (id: string, ...more: readonly string[]): Promise<AgentProcess> => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${id}`;
    const flags = [
      `--config=${path(`${id}.yaml`)}`,
      `--gossip-bind=127.0.0.1:${portOf(id)}`,
      `--data-dir=${path(id)}`,
      `--service-url=${url}`,
      `--service-check-url=${url}`,
    ];
    const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: new URL(api.url).port };
    return agents.add(new AgentProcess(id, [...flags, ...more], { ...program, env })).ready();
  };

  try {
    await kubectl('create', 'namespace', 'shop');
    await kubectl('apply', '--filename', join(release, 'deploy/sidecar/state.yaml'));
    writeFileSync(path('token'), await kubectl('create', 'token', SECRET));
    writeFileSync(path('namespace'), 'shop');
    cpSync(api.authority, path('ca.crt'));
    await muster('init acme');
    for (const id of IDS)
      await muster(`invite ${id} --host 127.0.0.1 --gossip-port ${portOf(id)} --output ${path(`${id}.yaml`)}`);
    const eu = await start('eu', '--state-secret', SECRET, '--state-token-file', path('token'));
    const shows = async (id: string, what: string, holds: (member: MemberJson) => boolean) =>
      eu.waitFor((all) => all.some((one) => one.id === id && holds(one)), PATIENCE_MS, `${id} ${what}`);
    const overrides = path('us.overrides');
    writeFileSync(overrides, 'cluster: {}');
    const [sa, za] = await Promise.all([
      start('sa'),
      start('za'),
      start('ap'),
      start('us', '--overrides-file', overrides),
    ]);
    for (const id of IDS) await shows(id, 'is ready', isReady);
    await setTimeout(MIN_RECOVERY_MS);

    failing.add('/ap');
    writeFileSync(overrides, 'cluster: { serviceMaintenance: "Umzug nach Zürich: #7" }');
    za.kill('SIGTERM');
    // The server of `sa` is lost with its agent.
    failing.add('/sa');
    sa.kill('SIGKILL');
    await shows('ap', 'has failed', ({ service }) => service?.status === 'NOT_READY');
    await shows('us', 'is in maintenance', ({ serviceMaintenance }) => serviceMaintenance !== undefined);
    await shows('sa', 'is dead', ({ peerState }) => peerState === 'DEAD');

    failing.delete('/ap');
    writeFileSync(overrides, 'cluster: {}');
    await shows('ap', 'has recovered', isReady);
    await shows('us', 'is back', ({ serviceMaintenance }) => serviceMaintenance === undefined);

    const recoveredAt = Date.now();
    const inSecret = async () =>
      Buffer.from(await kubectl('get', 'secret', SECRET, '--output=jsonpath={.data.history}'), 'base64');
    const inFolder = async () => readFile(path('eu/history.json.gz')).catch(() => Buffer.of());
    for (const read of [inFolder, inSecret])
      await eventually({
        what: 'the stored history has the recoveries',
        deadlineMs: PATIENCE_MS,
        read,
        until: (bytes) => writtenAt(bytes) >= recoveredAt,
      });
    const served = await (await eu.get(OUTAGES_PATH)).text();
    // An agent that stops in order ends the outages that last.
    eu.kill('SIGKILL');
    await eu.exited;
    mkdirSync(target, { recursive: true });
    writeFileSync(join(target, 'outages.txt'), served);
    cpSync(path('eu/history.json.gz'), join(target, 'history.json.gz'));
    writeFileSync(join(target, 'state-secret.yaml'), await kubectl('get', 'secret', SECRET, '--output=yaml'));
  } finally {
    await agents.dispose();
    server.close().closeAllConnections();
    await api.stop();
  }
}
