import { promisify } from 'node:util';
import {
  credentials,
  makeClientConstructor,
  Server,
  ServerCredentials,
  type ServiceDefinition,
  type sendUnaryData,
} from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { decode, encode } from '@msgpack/msgpack';

const SERVICE = loadSync('proto/gossip.proto', { longs: Number, enums: String, defaults: true })[
  'muster.gossip.v1alpha1.GossipService'
] as ServiceDefinition;

type Digest = Record<string, { readonly version: number }>;
type Delta = Record<string, StockRecord>;

interface StockRecord {
  readonly digestEntry: { readonly version: number; readonly address: string; readonly peerState: string };
  readonly data: Uint8Array;
}

interface HeartbeatCall {
  readonly request: { readonly heartbeatMessage: { readonly versionMapDigest: Digest } };
}

interface DiffCall {
  readonly request: { readonly gossipDiffMessage: { readonly stateDelta: Delta } };
}

/**
 * A member of a mesh that shares no code with Muster. It is built from `proto/gossip.proto` and stock grpc-js, serves
 * only `SendHeartbeat` and `SendDiff`, and keeps the higher version of each record. It makes one call, to join, and
 * refutes no suspicion, so it stays `HEALTHY` only if the agents' own calls succeed.
 */
export class StockPeer {
  /** How many heartbeats it has served. */
  heartbeats = 0;
  readonly #server = new Server();
  readonly #records = new Map<string, StockRecord>();
  readonly #envelope: { readonly srcId: string; readonly mesh: string };

  constructor(id: string, mesh: string) {
    const envelope = { srcId: id, mesh };
    this.#envelope = envelope;
    // grpc-js refuses the other methods of the service with UNIMPLEMENTED.
    this.#server.addService(SERVICE, {
      SendHeartbeat: ({ request }: HeartbeatCall, reply: sendUnaryData<object>) => {
        this.heartbeats += 1;
        const stateDelta = this.#newerThan(request.heartbeatMessage.versionMapDigest);
        reply(null, { envelope, gossipDiffMessage: { stateDelta, versionMapDigest: this.#digest() } });
      },
      SendDiff: ({ request }: DiffCall, reply: sendUnaryData<object>) => {
        this.#merge(request.gossipDiffMessage.stateDelta);
        reply(null, { envelope, gossipDeltaMessage: {} });
      },
    });
  }

  /** Listens on loopback, and sends its record to the agent at a gossip address. */
  async join(agent: string): Promise<void> {
    const bind = promisify(this.#server.bindAsync.bind(this.#server));
    const port = await bind('127.0.0.1:0', ServerCredentials.createInsecure());
    const digestEntry = { version: Date.now(), address: `127.0.0.1:${port}`, peerState: 'PEER_STATE_HEALTHY' };
    const stateDelta = { [this.#envelope.srcId]: { digestEntry, data: encode({}) } };
    this.#merge(stateDelta);

    const Client = makeClientConstructor(SERVICE, 'GossipService');
    const client = new Client(agent, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
    const request = { envelope: this.#envelope, gossipDiffMessage: { stateDelta, versionMapDigest: this.#digest() } };
    try {
      await promisify((done: (error: Error | null) => void) => void client['SendDiff']?.(request, done))();
    } finally {
      client.close();
    }
  }

  /** The labels in the record that it holds of a member. */
  labelsOf(id: string): Readonly<Record<string, string>> | undefined {
    const record = this.#records.get(id);
    return record && (decode(record.data) as { labels?: Record<string, string> }).labels;
  }

  stop(): void {
    this.#server.forceShutdown();
  }

  #digest(): Digest {
    return Object.fromEntries([...this.#records].map(([id, { digestEntry }]) => [id, digestEntry]));
  }

  #newerThan(digest: Digest): Delta {
    return Object.fromEntries(
      [...this.#records].filter(([id, { digestEntry }]) => digestEntry.version > (digest[id]?.version ?? 0)),
    );
  }

  #merge(delta: Delta): void {
    for (const [id, record] of Object.entries(delta)) {
      const held = this.#records.get(id)?.digestEntry.version ?? 0;
      if (record.digestEntry.version > held) this.#records.set(id, record);
    }
  }
}
