// Lets an agent of a release observe failures of the local and the public check, and keeps the records and the causes
// that it stored.
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { brotliCompressSync } from 'node:zlib';
import { DAY_MS } from '../../src/base/duration.ts';
import { OUTAGES_PATH } from '../../src/memberlist/json/paths.ts';
import { MIN_RECOVERY_MS } from '../../src/memberlist/outages/timeline.ts';
import type { ProgramOptions } from '../../test/helpers/general/program.ts';
import { AgentProcess, type MemberJson } from '../../test/helpers/node/agent-process.ts';
import { Agents } from '../../test/helpers/node/agents.ts';
import { makeCa, makeCertificate } from '../../test/helpers/platform/certificates.ts';

const PATIENCE_MS = 180_000;
const LOCAL_CHECK = '/local';
const PUBLIC_CHECK = '/public';
/** Other agents test this path when they doubt a service. */
const ROOT = '/';

const isReady = ({ service }: MemberJson): boolean => service?.status === 'READY';
const hasWithdrawn = (member: MemberJson): boolean => !isReady(member);
const hasPublished = ({ service }: MemberJson): boolean => service?.status === 'NOT_READY';

/** The paths of each member return 503 until the observer shows the member as `until` describes. */
const FAULTS = [
  { id: 'long-local', paths: [LOCAL_CHECK], until: hasPublished },
  { id: 'long-public', paths: [PUBLIC_CHECK], until: hasPublished },
  { id: 'short-local', paths: [LOCAL_CHECK], until: hasWithdrawn },
  { id: 'short-public', paths: [PUBLIC_CHECK], until: hasWithdrawn },
  { id: 'short-ingress', paths: [PUBLIC_CHECK, ROOT], until: hasWithdrawn },
];
/** This member has just begun to fail its public check when the observer stops. */
const LAST = 'last-public';

/** @param program is of 0.10.0 or later */
export async function writeReleasedCauses(program: ProgramOptions, target: string): Promise<void> {
  const agents = new Agents();
  const work = await agents.directory();
  const ca = await makeCa();
  writeFileSync(join(work, 'ca.crt'), ca.cert);
  // The certificate is on its last day, so each member publishes the expiry.
  const from = new Date(Date.now() - 89 * DAY_MS);
  const certificate = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '127.0.0.1' }], from });

  const failing = new Map<string, readonly string[]>();
  const servers: Server[] = [];
  const serve = async (id: string): Promise<string> => {
    const respond: RequestListener = ({ url = '' }, response) =>
      response.writeHead(failing.get(id)?.includes(url) ? 503 : 200).end();
    const server = createServer(certificate, respond);
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  const start = async (id: string, ...flags: readonly string[]): Promise<AgentProcess> => {
    const env = { NODE_EXTRA_CA_CERTS: join(work, 'ca.crt') };
    return agents.add(new AgentProcess(id, ['--mesh=acme', ...flags], { ...program, env })).ready();
  };

  try {
    const observer = await start('eu', `--data-dir=${work}`, `--record=${join(work, 'recording')}`);
    const shows = async (id: string, what: string, holds: (member: MemberJson) => boolean) =>
      observer.waitFor((all) => all.some((one) => one.id === id && holds(one)), PATIENCE_MS, `${id} ${what}`);
    for (const { id } of [...FAULTS, { id: LAST }]) {
      const url = await serve(id);
      const checks = [`--service-check-url=${url}${LOCAL_CHECK}`, `--service-public-check=${PUBLIC_CHECK}`];
      await start(id, '--replicated', `--join=${observer.gossip}`, `--service-url=${url}`, ...checks);
      await shows(id, 'is ready', isReady);
    }
    await setTimeout(MIN_RECOVERY_MS);

    await Promise.all(
      FAULTS.map(async ({ id, paths, until }) => {
        failing.set(id, paths);
        await shows(id, 'has failed', until);
        failing.delete(id);
        await shows(id, 'has recovered', isReady);
      }),
    );
    failing.set(LAST, [PUBLIC_CHECK]);
    await shows(LAST, 'fails only its public check', ({ state }) => 'failsOnlyPublicCheck' in state);

    const served = await (await observer.get(OUTAGES_PATH)).text();
    observer.kill('SIGTERM');
    await observer.exited;
    mkdirSync(target, { recursive: true });
    writeFileSync(join(target, 'outages.txt'), served);
    cpSync(join(work, 'history.json.gz'), join(target, 'history.json.gz'));
    cpSync(join(work, 'snapshot.json'), join(target, 'snapshot.txt'));
    writeFileSync(join(target, 'recording.br'), brotliCompressSync(readFileSync(join(work, 'recording'))));
  } finally {
    await agents.dispose();
    for (const server of servers) server.close().closeAllConnections();
  }
}
