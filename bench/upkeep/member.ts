import { createPrivateKey, type KeyObject } from 'node:crypto';
import { type NodeId, unixMillis, type Version } from '../../src/base/brands.ts';
import type { ApiServerHealth } from '../../src/base/metadata.ts';
import type { Envelope } from '../../src/gossip/contract/messages.ts';
import type { Question } from '../../src/gossip/contract/precedence-rules.ts';
import { signParts } from '../../src/platform/security/signature.ts';
import { MemberRecord } from '../../src/store/record.ts';
import { signRecord } from '../../src/transport/signing/record-signature.ts';
import { encodeMetadata } from '../../src/wire/metadata.ts';
import { withReplicaNotes } from '../../src/wire/replica-notes.ts';
import { type Issued, parsed } from '../../test/helpers/platform/certificates.ts';

export const MESH = 'default';
const READY: ApiServerHealth = { status: 'READY', since: unixMillis(Date.now()), message: '' };

/** Why a replicated member publishes a version (docs/internals/replicas.md). A `start` changes no metadata. */
export type Change = 'start' | 'settings' | 'question' | 'answer' | 'failure' | 'recovery';

/** The identity and the signed record of a stand-in. */
export class StandInMember {
  readonly envelope: Envelope;
  record: MemberRecord;
  readonly #address: string;
  readonly #certificate: Uint8Array;
  readonly #key: KeyObject;
  readonly #apiCa: string;
  #release = 0;
  #service = READY;

  constructor(id: NodeId, address: string, issued: Issued, mesh = MESH) {
    this.envelope = { source: id, mesh };
    this.#address = address;
    this.#certificate = parsed(issued).raw;
    this.#key = createPrivateKey(issued.key);
    // Each cluster has its own CA. Any certificate will do, since the agent only passes it on.
    this.#apiCa = parsed(issued).toString();
    this.record = this.#sign(Date.now() as Version, []);
  }

  change(change: Change): void {
    const since = unixMillis(Date.now());
    if (change === 'settings') this.#release += 1;
    if (change === 'failure') this.#service = { status: 'NOT_READY', since, message: 'HTTP 503' };
    if (change === 'recovery') this.#service = { ...READY, since };
    const version = Math.max(since, this.record.version + 1) as Version;
    const question: Question = { topic: 'service', id: version % 65_536, fields: ['service'] };
    this.record = this.#sign(version, change === 'question' ? [question] : []);
  }

  signProbe(nonce: Uint8Array): Uint8Array {
    return signParts(['muster-probe-v1', this.envelope.mesh, this.envelope.source, nonce], this.#key);
  }

  #sign(version: Version, questions: readonly Question[]): MemberRecord {
    const id = this.envelope.source;
    const shown = encodeMetadata({
      apiEndpoint: `https://api.${id}.example.com`,
      apiPort: 443,
      labels: { env: 'prod', release: String(this.#release) },
      certificateAuthority: this.#apiCa,
      kubernetesVersion: 'v1.34.0',
      apiServer: READY,
      serviceUrl: `https://${id}.example.com`,
      service: this.#service,
      keepsState: true,
    });
    const metadata = withReplicaNotes(shown, { balanced: true, replaced: [], questions });
    const claim = { version, state: 'HEALTHY', left: false, address: this.#address } as const;
    const signature = signRecord(this.envelope.mesh, { ...claim, id, metadata }, this.#key);
    return new MemberRecord(id, claim, metadata, { certificate: this.#certificate, signature });
  }
}
