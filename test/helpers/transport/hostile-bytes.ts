import { createHash } from 'node:crypto';
import protobuf from 'protobufjs';
import { encodeMetadata } from '../../../src/wire/metadata.ts';

const HEALTHY = 1;
const METADATA = Buffer.from(encodeMetadata({ apiEndpoint: '', apiPort: 443, labels: {} }));
/** The tag of field 15, which no message has, with a length. */
const UNKNOWN_FIELD = (15 << 3) | 2;
const DAY_MS = 24 * 3_600_000;

interface Entry {
  readonly version: unknown;
  readonly address: string;
  readonly peerState: number;
}

/**
 * Valid and invalid messages for the gossip port. They are encoded with protobufjs, because Muster's own encoder cannot
 * produce most of them.
 */
export class HostileBytes {
  readonly #root: protobuf.Root;
  readonly #mesh: string;

  private constructor(root: protobuf.Root, mesh: string) {
    this.#root = root;
    this.#mesh = mesh;
  }

  /** @param mesh the default mesh name of the messages */
  static async load(mesh: string): Promise<HostileBytes> {
    return new HostileBytes(await protobuf.load('proto/gossip.proto'), mesh);
  }

  /** A heartbeat with an empty digest. */
  heartbeat(envelope: { readonly srcId?: string; readonly mesh?: string } = {}): Buffer {
    return this.#heartbeat({ srcId: 'stranger', mesh: this.#mesh, ...envelope }, {});
  }

  withoutEnvelope(): Buffer {
    return this.#write('GossipHeartbeatRequest', { heartbeatMessage: { versionMapDigest: {} } });
  }

  /** A tag and a length, but not the announced content. */
  malformed(): Buffer {
    return Buffer.concat([this.heartbeat(), Buffer.from([0x12, 0xff, 0xff, 0x03])]);
  }

  /** Bytes that match no protocol. */
  noise(): Buffer {
    return Buffer.concat([Buffer.from([0x00]), createHash('shake256', { outputLength: 255 }).digest()]);
  }

  /** A heartbeat with a large number of members in its digest. */
  crowd(members: number): Buffer {
    const digest = Array.from({ length: members }, (_, index) => [`m${index}`, entry({ low: 1, high: 0 })] as const);
    return this.#heartbeat({ srcId: 'stranger', mesh: this.#mesh }, Object.fromEntries(digest));
  }

  /** A diff with one record of version 2^64 − 1. */
  largestVersion(): Buffer {
    return this.#diff('endless', entry({ low: -1, high: -1, unsigned: true }));
  }

  /** A diff with one record whose version is two days ahead. */
  versionAhead(): Buffer {
    return this.#diff('ahead', entry(Date.now() + 2 * DAY_MS));
  }

  /** A diff with one record whose id has a given length. */
  recordWithLongId(bytes: number): Buffer {
    return this.#diff('i'.repeat(bytes), entry({ low: 1, high: 0 }));
  }

  /** A valid heartbeat, padded to a given size with an unknown field. */
  padded(bytes: number): Buffer {
    const padding = protobuf.Writer.create().uint32(UNKNOWN_FIELD).bytes(Buffer.alloc(bytes)).finish();
    return Buffer.concat([this.heartbeat(), padding]);
  }

  #heartbeat(envelope: object, versionMapDigest: object): Buffer {
    return this.#write('GossipHeartbeatRequest', { envelope, heartbeatMessage: { versionMapDigest } });
  }

  #diff(id: string, digestEntry: Entry): Buffer {
    const gossipDiffMessage = { stateDelta: { [id]: { digestEntry, data: METADATA } }, pushOnly: true };
    return this.#write('GossipDiffRequest', { envelope: { srcId: 'stranger', mesh: this.#mesh }, gossipDiffMessage });
  }

  #write(type: string, message: object): Buffer {
    return Buffer.from(this.#root.lookupType(`muster.gossip.v1alpha1.${type}`).encode(message).finish());
  }
}

function entry(version: unknown): Entry {
  return { version, address: '127.0.0.1:1', peerState: HEALTHY };
}
