import { createPrivateKey, sign, X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';
import { promisify } from 'node:util';
import {
  type ChannelCredentials,
  credentials,
  makeClientConstructor,
  type ServiceDefinition,
  status,
  type VerifyOptions,
} from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { decode, encode } from '@msgpack/msgpack';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { type Issued, makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';

// The client uses only proto/gossip.proto, docs/internals and public libraries.

const MESH = 'acme';
const METADATA = Buffer.from(encode({ apiEndpoint: 'https://api.example.com', apiPort: 443, labels: { env: 'prod' } }));
const SERVICE = loadSync('proto/gossip.proto', { longs: Number, enums: String, defaults: true })[
  'muster.gossip.v1alpha1.GossipService'
] as ServiceDefinition;

interface DiffResponse {
  readonly envelope: { readonly srcId: string };
  readonly gossipDiffMessage: {
    readonly stateDelta: Readonly<Record<string, { readonly digestEntry: object; readonly data: Buffer }>>;
    readonly versionMapDigest: Readonly<Record<string, { readonly version: number }>>;
  };
}

async function startNode(flags: Readonly<Record<string, string>> = {}): Promise<MusterNode> {
  const node = localNode({ id: 'node', mesh: MESH, labels: ['region=eu'], flags });
  onTestFinished(async () => node.stop());
  await node.start();
  return node;
}

function clientOf({ address }: MusterNode, channel: ChannelCredentials) {
  const client = new (makeClientConstructor(SERVICE, 'GossipService'))(address, channel, {
    'grpc.enable_http_proxy': 0,
    // TLS allows no IP address as the name of a server.
    'grpc.ssl_target_name_override': 'gossip.invalid',
  });
  onTestFinished(() => client.close());
  return async (method: string, request: object): Promise<unknown> =>
    promisify((done: (error: Error | null, response: unknown) => void) => void client[method]?.(request, done))();
}

/** The certificate and the signature of a record (docs/internals/wire.md). */
function proofOf({ cert, key }: Issued, version: number, address: string) {
  const parts = ['muster-record-v1', MESH, 'stock', String(version), '0', address, METADATA].flatMap((part) => {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(Buffer.byteLength(part));
    return [length, Buffer.from(part)];
  });
  const privateKey = createPrivateKey(key);
  const signature = sign(
    privateKey.asymmetricKeyType === 'ed25519' ? null : 'sha256',
    Buffer.concat(parts),
    privateKey,
  );
  return { certificate: new X509Certificate(cert).raw, signature };
}

/** The certificate of a node has no host name, so a client checks its URI instead. */
function expecting(id: string): VerifyOptions {
  return {
    checkServerIdentity: (_host: string, { subjectaltname }: PeerCertificate) =>
      subjectaltname === `URI:spiffe://${MESH}/node/${id}` ? undefined : new Error('another member has responded'),
  };
}

/** Heartbeat, diff and delta, after which both sides have the record of the other. */
async function expectHandshake(node: MusterNode, channel: ChannelCredentials, issued?: Issued): Promise<void> {
  const call = clientOf(node, channel);
  const envelope = { srcId: 'stock', mesh: MESH };
  const digestEntry = { version: Date.now(), address: await closedAddress(), peerState: 'PEER_STATE_HEALTHY' };

  const heartbeatMessage = { versionMapDigest: { stock: digestEntry } };
  const diff = (await call('SendHeartbeat', { envelope, heartbeatMessage })) as DiffResponse;
  const { stateDelta, versionMapDigest } = diff.gossipDiffMessage;
  expect(diff.envelope.srcId).toBe('node');
  expect(stateDelta['node']?.digestEntry).toMatchObject({ address: node.address, peerState: 'PEER_STATE_HEALTHY' });
  expect(decode(stateDelta['node']?.data ?? Buffer.alloc(0))).toMatchObject({ labels: { region: 'eu' } });
  expect(versionMapDigest['stock']?.version ?? 0).toBeLessThan(digestEntry.version);

  const proof = issued && proofOf(issued, digestEntry.version, digestEntry.address);
  // A digest without the node asks for its record in the delta.
  const gossipDiffMessage = { ...heartbeatMessage, stateDelta: { stock: { digestEntry, data: METADATA, ...proof } } };
  expect(await call('SendDiff', { envelope, gossipDiffMessage })).toMatchObject({
    hasDelta: true,
    gossipDeltaMessage: { stateDelta: { node: { data: stateDelta['node']?.data } } },
  });
  const member = node.members().find(({ id }) => id === 'stock');
  expect(member).toMatchObject({ version: digestEntry.version, address: digestEntry.address });
  expect(METADATA.equals(member?.metadata ?? Buffer.alloc(0))).toBe(true);
}

describe('a stock grpc-js client', () => {
  test('completes the three-way gossip handshake in plaintext', async () => {
    await expectHandshake(await startNode(), credentials.createInsecure());
  });

  test('completes the three-way gossip handshake with mTLS, and is refused without a certificate', async () => {
    const ca = await makeCa();
    const [own, issued] = [await makeNodeCertificate(MESH, 'node', ca), await makeNodeCertificate(MESH, 'stock', ca)];
    const node = await startNode({ gossipTlsCert: own.cert, gossipTlsKey: own.key, gossipTlsCa: ca.cert });
    const verify = expecting('node');
    const root = Buffer.from(ca.cert);
    await expectHandshake(
      node,
      credentials.createSsl(root, Buffer.from(issued.key), Buffer.from(issued.cert), verify),
      issued,
    );

    const anonymous = clientOf(node, credentials.createSsl(root, null, null, verify));
    const heartbeat = { envelope: { srcId: 'stock', mesh: MESH }, heartbeatMessage: {} };
    // Which one depends on whether the call has begun when the refusal arrives.
    const code = expect.toBeOneOf([status.UNAVAILABLE, status.PERMISSION_DENIED]);
    await expect(anonymous('SendHeartbeat', heartbeat)).rejects.toMatchObject({ code });
  });

  test('refuses the node by its usual check of the host name, and if it expects another URI', async () => {
    const ca = await makeCa();
    const [own, issued] = [await makeNodeCertificate(MESH, 'node', ca), await makeNodeCertificate(MESH, 'stock', ca)];
    const node = await startNode({ gossipTlsCert: own.cert, gossipTlsKey: own.key, gossipTlsCa: ca.cert });
    const heartbeat = { envelope: { srcId: 'stock', mesh: MESH }, heartbeatMessage: {} };
    const callWith = (verify: VerifyOptions) => {
      const ssl = credentials.createSsl(
        Buffer.from(ca.cert),
        Buffer.from(issued.key),
        Buffer.from(issued.cert),
        verify,
      );
      return clientOf(node, ssl)('SendHeartbeat', heartbeat);
    };

    await expect(callWith({})).rejects.toThrow("does not match certificate's altnames");
    await expect(callWith(expecting('other'))).rejects.toThrow('another member has responded');
  });
});
