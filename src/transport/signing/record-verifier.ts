import { type KeyObject, X509Certificate } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { type NodeId, unixMillis } from '../../base/brands.ts';
import { entriesUpTo } from '../../base/cache-limit.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { forLog } from '../../base/text.ts';
import type { Input } from '../../gossip/contract/input.ts';
import type { Envelope } from '../../gossip/contract/messages.ts';
import {
  type CertificateRefusal,
  checkNodeCertificate,
  type Validity,
  validityOf,
} from '../../platform/security/certificate.ts';
import { hasOwnCurve } from '../../platform/security/signature.ts';
import type { Delta } from '../../store/delta.ts';
import type { MemberRecord, Proof } from '../../store/record.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import type { Sender } from '../turns.ts';
import { verifyRecord, verifyRecordNow } from './record-signature.ts';

/** Certificates whose public keys are kept: one for each member of a mesh. */
const MAX_CERTIFICATES = 10_000;
/**
 * The most new records of one peer that are verified within a second; further ones are dropped. A record with a new
 * certificate takes 0.25 ms of the main thread, so the limit amounts to 100 ms.
 */
const MAX_CHECKS = 400;
const SECOND_MS = 1_000;

/**
 * Why a record is not accepted as coming from its member.
 *
 * - `unsigned`: it has no certificate or no signature.
 * - `signature_invalid`: its member has not signed this content, or the certificate is unreadable.
 */
export type SignatureRefusal = CertificateRefusal | 'unsigned' | 'signature_invalid';

export interface UnprovenRecord {
  readonly reason: SignatureRefusal;
  /** The id in the record, in a form that is safe to log. */
  readonly id: string;
}

export interface RecordVerifierOptions {
  readonly tls: MeshTls;
  readonly mesh: string;
  readonly self: NodeId;
  /** Returns the record that this node holds of a member. */
  readonly held: (id: NodeId) => MemberRecord | undefined;
  /** Returns the records that this node holds of all other members. */
  readonly others: () => readonly MemberRecord[];
  /** Receives each input with the records that are proven. */
  readonly pass: (input: Input) => void;
  readonly refused: (records: readonly UnprovenRecord[], source: NodeId) => void;
  /** The monotonic clock, in ms. */
  readonly now?: () => number;
}

/** A peer that has sent new records within the current second. */
interface Peer extends Sender {
  checks: number;
}

interface Verification {
  readonly record: MemberRecord;
  readonly problem: Promise<SignatureRefusal | undefined>;
}

interface KnownCertificate {
  readonly der: Buffer;
  readonly key: KeyObject;
  readonly validity: Validity;
}

/**
 * Drops records that their members have not signed before they reach the core (docs/internals/trust.md). A record whose
 * content this node already holds is not verified again, so an idle mesh costs no verifications.
 */
export class RecordVerifier {
  readonly #options: RecordVerifierOptions;
  readonly #now: () => number;
  readonly #certificates = new LRUCache<NodeId, KnownCertificate>(entriesUpTo(MAX_CERTIFICATES));
  readonly #peers = new Map<NodeId, Peer>();
  /**
   * The running verifications, by member. Several peers may send a new record while another thread verifies its
   * signature.
   */
  readonly #running = new Map<NodeId, Verification>();
  /**
   * Caches the validity of each record's certificate until this node's credentials change. Every memberlist asks for
   * the validity of all members, and no other cache remembers invalid certificates.
   */
  #validities = new WeakMap<Proof, Validity | undefined>();
  #secondBegan = 0;

  constructor(options: RecordVerifierOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
    options.tls.onChange(() => {
      this.#certificates.clear();
      this.#validities = new WeakMap();
      void this.#verifyAgain();
    });
  }

  /** Passes an input on, at once or, if it has new records, after their verification. */
  take(input: Input): Promise<void> | undefined {
    const { pass } = this.#options;
    switch (input.kind) {
      case 'diffReceived':
      case 'heartbeatAnswered':
        return this.#admit(input.message, (message) => pass({ ...input, message }));
      case 'diffAnswered':
        return this.#admit(input.message, (message) => pass({ ...input, message }));
      default:
        pass(input);
        return undefined;
    }
  }

  /** Returns the records that are proven and not revoked. No limit applies to this verification. */
  async proven(records: readonly MemberRecord[]): Promise<readonly MemberRecord[]> {
    const problems = await this.#problemsOf(records);
    return records
      .filter((record, index) => problems[index] === undefined && !this.isRevoked(record))
      .map((record) => this.#marked(record));
  }

  async #problemsOf(records: readonly MemberRecord[]): Promise<readonly (SignatureRefusal | undefined)[]> {
    const sender = newPeer(this.#options.self);
    return Promise.all(records.map(async (record) => this.#problemOf(record, sender)));
  }

  /**
   * Verifies all held records again after a change of the credentials, and tells the core which of them are no longer
   * valid.
   */
  async #verifyAgain(): Promise<void> {
    const { others, held, pass } = this.#options;
    const records = others();
    const problems = await this.#problemsOf(records);
    // Do not count a record whose certificate was only replaced. A member that is renewing too shows its new
    // certificate in TLS handshakes before its new record arrives.
    const failed = records.filter((_, at) => problems[at] !== undefined && problems[at] !== 'certificate_replaced');
    const unproven = failed.filter(({ id, version }) => held(id)?.version === version);
    pass({ kind: 'authoritiesChanged', unproven: unproven.map(({ id }) => id) });
  }

  /**
   * Whether the record of another member has a revoked certificate. This also works if the certificate's CA is no
   * longer trusted.
   */
  isRevoked({ id, proof }: MemberRecord): boolean {
    const { self, tls } = this.#options;
    if (proof === undefined || id === self) return false;
    const known = this.#certificates.get(id);
    if (known?.der.equals(proof.certificate) === true) return tls.checks.isRevoked({ id, validity: known.validity });
    const certificate = parse(proof.certificate);
    return certificate !== undefined && tls.checks.isRevoked({ id, validity: validityOf(certificate) });
  }

  /** The public key of a member, from the certificate of its record. */
  keyOf(id: NodeId): KeyObject | undefined {
    const record = this.#options.held(id);
    if (record?.proof === undefined) return undefined;
    const known = this.#check(record, record.proof.certificate);
    return known.ok ? known.value.key : undefined;
  }

  /**
   * Returns the validity of a member's certificate, which ends early if its CA expires first. It is undefined if no CA
   * of this node has issued the certificate.
   */
  validityOf(id: NodeId): Validity | undefined {
    const { self, tls, held } = this.#options;
    if (id === self) {
      const { certificate, ca } = tls.expiresAt;
      return { ...validityOf(tls.current.credentials.certificate), to: certificate < ca ? certificate : ca };
    }
    const record = held(id);
    if (record?.proof === undefined) return undefined;
    if (!this.#validities.has(record.proof)) {
      const known = this.#check(record, record.proof.certificate);
      this.#validities.set(record.proof, known.ok ? known.value.validity : undefined);
    }
    return this.#validities.get(record.proof);
  }

  #admit<Message extends Envelope & { readonly delta: Delta }>(
    message: Message,
    pass: (message: Message) => void,
  ): Promise<void> | undefined {
    if (message.delta.length === 0) {
      pass(message);
      return undefined;
    }
    const peer = this.#peerOf(message.source);
    const delta: MemberRecord[] = [];
    const refused: UnprovenRecord[] = [];
    const checks: Promise<void>[] = [];
    for (const record of message.delta) {
      const held = this.#options.held(record.id);
      if (held !== undefined && hasSameContent(record, held)) {
        // Use the proof that the node already holds, because the received proof has not been verified.
        delta.push(held.proof === undefined ? record : record.provenBy(held.proof));
      } else if (peer.checks < MAX_CHECKS) {
        peer.checks += 1;
        const settle = (reason: SignatureRefusal | undefined): void => {
          if (reason === undefined) delta.push(this.#marked(record));
          else refused.push({ reason, id: forLog(record.id) });
        };
        checks.push(this.#problemOf(record, peer, message.delta.length === 1).then(settle));
      }
    }
    const finish = (): void => {
      if (refused.length > 0) this.#options.refused(refused, message.source);
      // Check for revocations again, because one may have arrived while the other records were verified.
      pass({ ...message, delta: checks.length > 0 ? delta.filter((record) => !this.isRevoked(record)) : delta });
    };
    if (checks.length > 0) return Promise.all(checks).then(finish);
    finish();
    return undefined;
  }

  /**
   * Marks a record with this node's own id if its certificate is older (`isReplaced`) or newer (`issuedAt`) than the
   * one in use. A replica must not adopt a record with an older certificate, because it would later sign that content
   * with its own key.
   */
  #marked(record: MemberRecord): MemberRecord {
    const { self, tls } = this.#options;
    const { id, proof } = record;
    if (id !== self || proof === undefined) return record;
    const known = this.#check(record, proof.certificate);
    const present = validityOf(tls.current.credentials.certificate).from;
    if (!known.ok || known.value.validity.from < present) return record.provenBy({ ...proof, isReplaced: true });
    const issuedAt = known.value.validity.from;
    return issuedAt > present ? record.provenBy({ ...proof, issuedAt }) : record;
  }

  async #problemOf(record: MemberRecord, sender: Sender, isAlone = false): Promise<SignatureRefusal | undefined> {
    const { proof } = record;
    if (proof === undefined) return 'unsigned';
    return new Promise((resolve) => {
      this.#options.tls.turns.take(sender, () => resolve(this.#verifyOnce(record, proof, isAlone)));
    });
  }

  async #verifyOnce(record: MemberRecord, proof: Proof, isAlone: boolean): Promise<SignatureRefusal | undefined> {
    const { id } = record;
    const running = this.#running.get(id);
    if (running !== undefined && isSame(record, running.record)) return running.problem;
    const problem = this.#verify(record, proof, isAlone);
    this.#running.set(id, { record, problem });
    const outcome = await problem;
    if (this.#running.get(id)?.record === record) this.#running.delete(id);
    return outcome;
  }

  async #verify(
    record: MemberRecord,
    { certificate, signature }: Proof,
    isAlone: boolean,
  ): Promise<SignatureRefusal | undefined> {
    const { tls, mesh, self } = this.#options;
    const known = this.#check(record, certificate);
    if (!known.ok) return known.error;
    const { key, validity } = known.value;
    // Verify a single record, which is usually a broadcast update, on the main thread. On a busy machine a worker
    // thread starts milliseconds later, and that delay would add up at each node that the update passes.
    const isValid = isAlone
      ? verifyRecordNow(mesh, record, signature, key)
      : await verifyRecord(mesh, record, signature, key);
    if (!isValid) return 'signature_invalid';
    // Accept this node's own record even with a revoked or replaced certificate, because a restarted node must learn
    // its previous version.
    if (record.id === self) return undefined;
    const node = { id: record.id, validity };
    if (tls.checks.isRevoked(node)) return 'certificate_revoked';
    return tls.checks.accept(node, known.value.der) ? undefined : 'certificate_replaced';
  }

  /** Checks the certificate of a record, which must have been valid when its member published the version. */
  #check({ id, version }: MemberRecord, der: Uint8Array): Result<KnownCertificate, SignatureRefusal> {
    const known = this.#certificates.get(id);
    if (known?.der.equals(der) === true && version >= known.validity.from && version <= known.validity.to) {
      return ok(known);
    }
    const certificate = parse(der);
    if (certificate === undefined) return err('signature_invalid');
    const { tls, mesh } = this.#options;
    const { authorities, identity } = tls.current.credentials;
    const checked = checkNodeCertificate(certificate, { authorities, mesh, identity, id, at: unixMillis(version) });
    if (!checked.ok) return err(checked.error.code);
    const valid = { der: certificate.raw, key: certificate.publicKey, validity: checked.value.validity };
    this.#certificates.set(id, valid);
    return ok(valid);
  }

  #peerOf(source: NodeId): Peer {
    const now = this.#now();
    if (now - this.#secondBegan >= SECOND_MS) {
      this.#secondBegan = now;
      this.#peers.clear();
    }
    return this.#peers.getOrInsertComputed(source, () => newPeer(source));
  }
}

function newPeer(node: NodeId): Peer {
  return { node, checks: 0, untakenBytes: 0, waiting: new Set() };
}

/** Whether two records have the same content and the same proof. */
function isSame(one: MemberRecord, other: MemberRecord): boolean {
  const proof = one.proof;
  const known = other.proof;
  return (
    hasSameContent(one, other) &&
    proof !== undefined &&
    known !== undefined &&
    Buffer.compare(proof.signature, known.signature) === 0 &&
    Buffer.compare(proof.certificate, known.certificate) === 0
  );
}

function hasSameContent(one: MemberRecord, other: MemberRecord): boolean {
  const sameClaim = one.version === other.version && one.left === other.left && one.address === other.address;
  return sameClaim && Buffer.compare(one.metadata, other.metadata) === 0;
}

/**
 * Returns undefined if the bytes are anything but one certificate. Node.js also accepts PEM, and ignores bytes after
 * the certificate.
 */
function parse(der: Uint8Array): X509Certificate | undefined {
  if (hasOwnCurve(der)) return undefined;
  try {
    const certificate = new X509Certificate(der);
    return certificate.raw.equals(der) ? certificate : undefined;
  } catch {
    return undefined;
  }
}
