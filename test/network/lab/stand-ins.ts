/** The stand-ins of `bench -- upkeep`, as the other members of a large mesh around the real sites of a lab. */
import { once } from 'node:events';
import { connect, createSecureServer, type Http2Session } from 'node:http2';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { StandInMember } from '../../../bench/upkeep/member.ts';
import { type SharedState, serveGossip } from '../../../bench/upkeep/responder.ts';
import { nodeId } from '../../../src/base/brands.ts';
import { Fingerprint } from '../../../src/store/fingerprint.ts';
import type { MemberRecord } from '../../../src/store/record.ts';
import { GOSSIP_SERVICE } from '../../../src/transport/grpc/contract.ts';
import { framed } from '../../../src/transport/grpc/frames.ts';
import { encodeDiff } from '../../../src/wire/encode.ts';
import { makeNodeCertificate, selfSigned } from '../../helpers/platform/certificates.ts';
import type { Lab, Lifetime } from './lab.ts';
import { HTTPS_PORT } from './nginx-ingress.ts';

/** Among 300 members, a broadcast reaches a member three times: after four, five and six hops of 130 ms. */
const COPIES_AFTER_MS = [520, 650, 780];
const DIFF_HEADERS = {
  ':method': 'POST',
  ':path': `/${GOSSIP_SERVICE}/SendDiff`,
  'content-type': 'application/grpc',
  te: 'trailers',
};

const ignore = (): undefined => undefined;

/**
 * Starts members that respond to gossip, and pass the broadcasts of real agents on to the addresses in `sites`. Their
 * URLs work if their names lead to the lab's observer.
 */
export async function startStandIns({ agents, network }: Lab, lifetime: Lifetime, count: number) {
  const ca = await agents.ca;
  const sites: string[] = [];
  const sessions = new Set<Http2Session>();
  const timers: NodeJS.Timeout[] = [];
  const relayed = new Set<string>();
  const shared: SharedState = {
    members: new Map(),
    counts: { connections: 0, pushes: 0, openingPushes: 0 },
    fingerprint: Fingerprint.NONE,
    onPush: (records) => relay(records),
  };
  lifetime.onTestFinished(() => {
    for (const timer of timers) clearTimeout(timer);
    for (const session of sessions) session.destroy();
  });
  const track = (session: Http2Session): void => {
    sessions.add(session.on('error', ignore).on('close', () => sessions.delete(session)));
  };

  const start = async (index: number) => {
    const id = nodeId(`cluster-${index}`);
    const { cert, key } = await makeNodeCertificate(agents.mesh, id, ca);
    const tls = { cert, key, ca: ca.cert };
    const server = createSecureServer({ ...tls, requestCert: true });
    await once(server.listen(0, network.observer), 'listening');
    lifetime.onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const member = new StandInMember(id, `${network.observer}:${port}`, tls, agents.mesh);
    shared.members.set(id, member);
    server.on('session', (session) => {
      track(session);
      serveGossip(session, member, shared);
    });
    return { member, tls };
  };
  const standIns = await Promise.all(Array.from({ length: count }, async (_, index) => start(index)));

  /** Sends records from the next stand-in. Each push has its own connection, so a balancer picks a pod for each. */
  const push = (address: string, delta: readonly MemberRecord[]): void => {
    const sender = standIns.shift();
    if (sender === undefined) throw new Error('there is no stand-in');
    standIns.push(sender);
    // The certificates of a mesh name nodes, and no hosts.
    const session = connect(`https://${address}`, { ...sender.tls, checkServerIdentity: ignore });
    track(session);
    const stream = session.request(DIFF_HEADERS).on('error', ignore).resume();
    stream.on('close', () => session.close());
    stream.end(framed(encodeDiff({ ...sender.member.envelope, delta, digest: new Map(), pushOnly: true })));
  };
  function relay(records: readonly MemberRecord[]): void {
    for (const record of records.filter(({ id }) => !shared.members.has(id))) {
      const key = `${record.id} ${record.version}`;
      if (relayed.has(key)) continue;
      relayed.add(key);
      for (const address of sites) timers.push(...COPIES_AFTER_MS.map((ms) => setTimeout(push, ms, address, [record])));
    }
  }

  const ingress = createServer(await selfSigned('ingress'), (_request, response) => response.end());
  await once(ingress.listen(HTTPS_PORT, network.observer), 'listening');
  lifetime.onTestFinished(() => ingress.close().closeAllConnections());
  return { sites, push, records: standIns.map(({ member }) => member.record) };
}
