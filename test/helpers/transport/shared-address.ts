import { setTimeout as delay } from 'node:timers/promises';
import { connect, createSecureContext, type TLSSocket } from 'node:tls';
import { millis } from '../../../src/base/brands.ts';
import { callTimeout } from '../../../src/gossip/contract/config.ts';
import { ClientPool } from '../../../src/transport/grpc/client-pool.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { endProcess, type ProgramOptions } from '../general/program.ts';
import { AgentProcess } from '../node/agent-process.ts';
import { type Issued, makeCa, makeNodeCertificate, tlsSettings } from '../platform/certificates.ts';
import { openMeshTls } from './mesh-tls.ts';

const { probe } = gossipService({ bytes: () => undefined, delta: () => undefined });
const MESH = 'acme';
const INTERVAL = millis(1_000);
/** The strangers begin this much earlier, so that the members meet what the limits have made of them. */
const HEAD_START_MS = 5_000;
/** A member that is not in after this time counts as kept out. */
const GIVE_UP_MS = 30_000;

interface Reconnection {
  /** For each member that got in, how long it took. */
  readonly timesMs: readonly number[];
  /** The TLS handshakes of strangers that the agent has refused. */
  readonly refused: number;
}

/**
 * Lets members reconnect to a real agent at once, while strangers fail TLS handshakes. All come from 127.0.0.1, as they
 * come from one address behind a gateway. Each member is only an agent's client, with its own certificate and the
 * default timeouts, and tries once a second.
 */
export async function reconnectBesideStrangers(
  count: number,
  failuresPerSecond: number,
  options: ProgramOptions = {},
): Promise<Reconnection> {
  const ca = await makeCa();
  const foreign = await makeNodeCertificate(MESH, 'stranger', await makeCa());
  const members = await Promise.all(Array.from({ length: count }, async (_, at) => openMember(`member-${at}`, ca)));
  const env = tlsSettings(await makeNodeCertificate(MESH, 'agent', ca), ca);
  const agent = new AgentProcess('agent', ['--mesh', MESH], { ...options, env });
  let stopStrangers: (() => void) | undefined;
  try {
    const { gossip } = await agent.ready();
    for (const member of members) await member.connect(gossip);
    stopStrangers = startStrangers(Number(gossip.split(':')[1]), foreign, failuresPerSecond);
    await delay(HEAD_START_MS);
    const times = await Promise.all(members.map(async (member) => member.connect(gossip)));
    stopStrangers();
    const refused = (await agent.metrics()).value('muster_messages_refused_total', {
      reason: 'certificate_unknown_issuer',
    });
    return { timesMs: times.filter((ms) => ms <= GIVE_UP_MS), refused };
  } finally {
    stopStrangers?.();
    for (const member of members) member.close();
    endProcess(agent);
    await agent.exited;
  }
}

async function openMember(id: string, ca: Issued) {
  const tls = await openMeshTls({ id, credentials: await makeNodeCertificate(MESH, id, ca), ca });
  const pool = new ClientPool(callTimeout(INTERVAL), { tls });
  return {
    /** The time until a call over a new connection gets its response, or infinity if the member gives up. */
    async connect(address: string): Promise<number> {
      const began = performance.now();
      while (performance.now() - began < GIVE_UP_MS) {
        const nextCycle = delay(INTERVAL);
        const outcome = await pool.call(probe, address, 'fresh', { source: tls.id, mesh: MESH, target: tls.id });
        if (outcome.ok && outcome.answer.ok) return performance.now() - began;
        await nextCycle;
      }
      return Number.POSITIVE_INFINITY;
    },
    close(): void {
      pool.close();
      tls.close();
    },
  };
}

/**
 * Each stranger completes its TLS handshake with the certificate of another CA, so the agent does all the work before
 * it refuses.
 *
 * @returns a function that stops them
 */
function startStrangers(port: number, certificate: Issued, perSecond: number): () => void {
  const secureContext = createSecureContext(certificate);
  const sockets: TLSSocket[] = [];
  const began = performance.now();
  const timer = setInterval(() => {
    // A late timer must not lower the rate.
    const due = (perSecond * Math.min(performance.now() - began, HEAD_START_MS + GIVE_UP_MS)) / 1_000;
    while (sockets.length < due) {
      const socket = connect({ host: '127.0.0.1', port, secureContext, rejectUnauthorized: false });
      sockets.push(socket.on('error', () => undefined).resume());
    }
  }, 5);
  return () => {
    clearInterval(timer);
    for (const socket of sockets) socket.destroy();
  };
}
