import type { NodeId } from '../../base/brands.ts';
import type { Input } from '../../gossip/contract/input.ts';
import type { GossipCore } from '../../gossip/core.ts';
import type { Delta } from '../../store/delta.ts';
import type { MemberRecord } from '../../store/record.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { ProbeProofs } from './probe-proofs.ts';
import { signRecord } from './record-signature.ts';
import { RecordVerifier, type UnprovenRecord } from './record-verifier.ts';

/** What a node with certificates signs and verifies (docs/internals/trust.md). */
export interface Signing {
  readonly signer: RecordSigner;
  readonly verifier: RecordVerifier;
  readonly proofs: ProbeProofs;
}

/** Runs the core, whose records are the known ones, and takes the verified inputs. */
interface Driver {
  readonly core: Pick<GossipCore, 'record' | 'otherRecords'> | undefined;
  take(input: Input): void;
}

interface Refusals {
  readonly records: (dropped: readonly UnprovenRecord[], remote: string) => void;
  readonly message: (reason: 'unproven_probe', remote: string, detail: string) => void;
}

export function createSigning(tls: MeshTls, mesh: string, driver: Driver, report: Refusals): Signing {
  const own = { tls, mesh, self: tls.id };
  const verifier = new RecordVerifier({
    ...own,
    held: (id) => driver.core?.record(id),
    others: () => driver.core?.otherRecords() ?? [],
    pass: (input) => driver.take(input),
    refused: report.records,
  });
  const proofs = new ProbeProofs({
    ...own,
    keyOf: (id) => verifier.keyOf(id),
    unproven: ({ target }, { source }) =>
      report.message('unproven_probe', source, `no proof that it reaches ${target}: it may be compromised`),
  });
  return { signer: new RecordSigner(tls, mesh, tls.id), verifier, proofs };
}

/**
 * Signs the record of this node before it is sent, once per version. The record of another replica keeps the proof that
 * it came with.
 */
export class RecordSigner {
  readonly #tls: MeshTls;
  readonly #mesh: string;
  readonly #self: NodeId;
  #unsigned: MemberRecord | undefined;
  #signed: MemberRecord | undefined;

  constructor(tls: MeshTls, mesh: string, self: NodeId) {
    this.#tls = tls;
    this.#mesh = mesh;
    this.#self = self;
  }

  /** Returns the same records, with a proof added to this node's own record. */
  readonly sign = (delta: Delta): Delta =>
    delta.some(({ id }) => id === this.#self)
      ? delta.map((record) => (record.id === this.#self && record.proof === undefined ? this.#proven(record) : record))
      : delta;

  #proven(record: MemberRecord): MemberRecord {
    if (this.#signed === undefined || record !== this.#unsigned) {
      const { certificate, privateKey } = this.#tls.current.credentials;
      const signature = signRecord(this.#mesh, record, privateKey);
      this.#unsigned = record;
      this.#signed = record.provenBy({ certificate: certificate.raw, signature });
    }
    return this.#signed;
  }
}
