// @module-tag alone
import { createPrivateKey } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { millis, nodeId, type Version } from '../../../src/base/brands.ts';
import { MemberRecord } from '../../../src/store/record.ts';
import { ClientPool } from '../../../src/transport/grpc/client-pool.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { signRecord } from '../../../src/transport/signing/record-signature.ts';
import type { MeshTls } from '../../../src/transport/tls/mesh-tls.ts';
import { encodeMetadata } from '../../../src/wire/metadata.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { type AgentProcess } from '../../helpers/node/agent-process.ts';
import { Agents } from '../../helpers/node/agents.ts';
import { expectSurvival } from '../../helpers/node/survival.ts';
import { type Issued, makeCa, makeCertificate, parsed } from '../../helpers/platform/certificates.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';

const JOINING = 500;
const STRANGERS = 300;
/** How long a stranger waits before it tries again. */
const PAUSE_MS = 1_000;
/** More than an address may fail at once. */
const FAILED = 100;
const BAD_MESSAGES = 10;
const DEADLINE = millis(120_000);
const METADATA = encodeMetadata({ apiEndpoint: 'https://api.example.com', apiPort: 443, labels: {} });

const SERVICE = gossipService({ bytes: () => undefined, delta: () => undefined });

interface Sender {
  readonly id: string;
  readonly tls: MeshTls;
  readonly pool: ClientPool;
  /** A record that this sender has signed. */
  readonly signed: (id: string) => MemberRecord;
}

let agents: Agents;
let all: readonly [AgentProcess, AgentProcess, AgentProcess];

beforeAll(async () => {
  agents = new Agents();
  await Promise.all(['a', 'b', 'c'].map(async (id) => agents.certify(id)));
  all = await agents.startThree(['a', 'b', 'c']);
});

afterAll(async () => agents.dispose());

async function senderOf(id: string, deadline = DEADLINE): Promise<Sender> {
  const credentials: Issued = await agents.certify(id);
  const tls = await openMeshTls({ id, credentials, ca: await agents.ca, mesh: agents.mesh });
  const [key, { raw }] = [createPrivateKey(credentials.key), parsed(credentials)];
  const signed = (of: string): MemberRecord => {
    const claim = { version: Date.now() as Version, state: 'HEALTHY', left: false, address: '127.0.0.1:9' } as const;
    const record = new MemberRecord(nodeId(of), claim, METADATA);
    return record.provenBy({ certificate: raw, signature: signRecord(agents.mesh, record, key) });
  };
  return { id, tls, pool: new ClientPool(deadline, { tls }), signed };
}

/** Sends records over a new connection, like an agent that joins. */
async function send({ id, pool }: Sender, delta: readonly MemberRecord[]): Promise<boolean> {
  const message = { source: nodeId(id), mesh: agents.mesh, delta, digest: new Map(), pushOnly: true };
  return (await pool.call(SERVICE.sendDiff, all[0].gossip, 'fresh', message)).ok;
}

function close({ pool, tls }: Sender): void {
  pool.close();
  tls.close();
}

/** Checks that a change of another agent still reaches the flooded one, and that all have survived. */
async function expectService(label: string): Promise<void> {
  await all[1].send('PATCH', '/api/v1alpha1/local/metadata', { labels: { label } });
  await all[0].waitFor((members) => members.some(({ state }) => state.labels['label'] === label), HANG_MS, 'a change');
  await expectSurvival(all);
}

describe('a node with certificates goes on gossiping', () => {
  test('while a member sends 10,000 records with bad signatures', async () => {
    const liar = await senderOf('liar');
    for (let message = 0; message < BAD_MESSAGES; message += 1) {
      const id = `invented-${message}`;
      const delta = Array.from({ length: 1_000 }, (_, index) => liar.signed(`${id}-${index}`));
      expect(await send(liar, delta)).toBe(true);
    }
    close(liar);
    expect((await all[0].memberlist()).filter(({ id }) => id.startsWith('invented'))).toEqual([]);
    await expectService('after-bad-signatures');
  });

  test('while 500 members join it at once', async () => {
    const ids = Array.from({ length: JOINING }, (_, index) => `member-${index}`);
    const senders = await Promise.all(ids.map(async (id) => senderOf(id)));
    await Promise.all(
      senders.map(async (sender) => {
        // An agent tries again in each cycle too.
        while (!(await send(sender, [sender.signed(sender.id)]))) await delay(1_000);
        close(sender);
      }),
    );
    const joined = (await all[0].memberlist()).filter(({ id }) => id.startsWith('member-'));
    expect(joined).toHaveLength(JOINING);
    await expectService('after-joins');
  });

  test('and lets a member in, while strangers at its address repeat TLS handshakes that fail', async () => {
    const [host, port] = all[0].gossip.split(':');
    const credentials = await makeCertificate({ issuer: await makeCa() });
    let failed = 0;
    const closing = new AbortController();
    const intrude = (): void => {
      if (closing.signal.aborted) return;
      const socket = connect({ host, port: Number(port), rejectUnauthorized: false, ...credentials });
      const close = (): void => void socket.destroy();
      closing.signal.addEventListener('abort', close);
      socket.on('error', () => undefined);
      socket.resume().on('close', () => {
        closing.signal.removeEventListener('abort', close);
        failed += 1;
        setTimeout(intrude, PAUSE_MS).unref();
      });
    };
    for (let stranger = 0; stranger < STRANGERS; stranger += 1) intrude();
    await eventually({
      what: 'the strangers use up what their address may',
      deadlineMs: 4 * HANG_MS,
      read: () => failed,
      until: (count) => count > FAILED,
    });
    const member = await senderOf('late', millis(1_000));
    await eventually({
      what: 'the member gets in',
      // An attempt succeeds if no stranger connects just after it: more than half of them do.
      deadlineMs: 4 * HANG_MS,
      read: async () => send(member, [member.signed(member.id)]),
      until: (isSent) => isSent,
    });
    closing.abort();
    close(member);
    await expectService('after-strangers');
  });
});
