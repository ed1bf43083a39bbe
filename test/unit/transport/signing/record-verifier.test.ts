import { createPrivateKey } from 'node:crypto';
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { type NodeId, nodeId, unixMillis } from '../../../../src/base/brands.ts';
import type { Input } from '../../../../src/gossip/contract/input.ts';
import type { Delta } from '../../../../src/store/delta.ts';
import type { MemberRecord } from '../../../../src/store/record.ts';
import { signRecord } from '../../../../src/transport/signing/record-signature.ts';
import { RecordVerifier, type UnprovenRecord } from '../../../../src/transport/signing/record-verifier.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import { type Issued, makeCa, makeCertificate, parsed } from '../../../helpers/platform/certificates.ts';
import { type RecordOptions, recordOf } from '../../../helpers/store/records.ts';
import { sourcesOf } from '../../../helpers/transport/linked-nodes.ts';
import { openMeshTls } from '../../../helpers/transport/mesh-tls.ts';
import { SLOW_CERTIFICATE } from '../../../helpers/transport/slow-certificate.ts';

const HOUR = 3_600_000;
const NOW = Date.now();

let ca: Issued;
let own: Issued;
let certificates: Readonly<Record<'a' | 'b' | 'liar', Issued>>;

async function certificateOf(id: string, fromHoursAgo = 1): Promise<Issued> {
  const names = [{ type: 6, value: `spiffe://acme/node/${id}` }] as const;
  return makeCertificate({ issuer: ca, names, from: new Date(NOW - fromHoursAgo * HOUR) });
}

beforeAll(async () => {
  ca = await makeCa();
  const [a, b, liar, self] = await Promise.all(['a', 'b', 'liar', 'self'].map(async (id) => certificateOf(id)));
  if (a === undefined || b === undefined || liar === undefined || self === undefined) throw new Error('no certificate');
  certificates = { a, b, liar };
  own = self;
});

function signed(options: RecordOptions, by: Issued): MemberRecord {
  const record = recordOf({ version: NOW, ...options });
  const signature = signRecord('acme', record, createPrivateKey(by.key));
  return record.provenBy({ certificate: parsed(by).raw, signature });
}

/** The record with other content and its former proof. */
function forged(record: MemberRecord, options: RecordOptions): MemberRecord {
  const { id, version, state, left, address } = record;
  const changed = recordOf({ id, version, state, left, address, ...options });
  return record.proof === undefined ? changed : changed.provenBy(record.proof);
}

describe('records from peers in a mesh with certificates', () => {
  let held: Map<NodeId, MemberRecord>;
  let passed: Input[];
  let refused: (UnprovenRecord & { readonly source: NodeId })[];
  let verifier: RecordVerifier;
  let tls: Awaited<ReturnType<typeof openMeshTls>>;
  let now = 0;

  beforeEach(async () => {
    held = new Map();
    passed = [];
    refused = [];
    tls = await openMeshTls({ id: 'self', credentials: own, ca, now: () => unixMillis(NOW) });
    verifier = new RecordVerifier({
      tls,
      mesh: 'acme',
      self: nodeId('self'),
      held: (id) => held.get(id),
      others: () => [...held.values()],
      pass: (input) => passed.push(input),
      refused: (records, source) => refused.push(...records.map((record) => ({ ...record, source }))),
      now: () => now,
    });
  });

  function take(delta: Delta): Promise<void> | undefined {
    const message = { source: nodeId('liar'), mesh: 'acme', delta, digest: new Map(), pushOnly: true };
    return verifier.take({ kind: 'diffReceived', call: 1, message });
  }

  /** The records that reach the core, and the reasons why others do not. */
  async function outcomeOf(...delta: Delta): Promise<readonly unknown[]> {
    await take(delta);
    const last = passed.at(-1);
    const accepted = last?.kind === 'diffReceived' ? last.message.delta : [];
    // Several threads verify the records, so their order varies.
    return [...accepted.map(({ id }) => id).toSorted(), ...refused.splice(0).map(({ reason }) => reason)];
  }

  it('are marked if they are of this node and have an older or newer certificate than it', async () => {
    const [older, newer] = await Promise.all([certificateOf('self', 2), certificateOf('self', 0.5)]);
    for (const certificate of [older, own, newer]) await take([signed({ id: 'self' }, certificate)]);
    const marks = passed.map(
      (input) =>
        input.kind === 'diffReceived' && input.message.delta.map(({ proof }) => proof?.isReplaced ?? proof?.issuedAt),
    );
    expect(marks).toEqual([[true], [undefined], [Date.parse(parsed(newer).validFrom)]]);
  });

  it('are dropped if their member is removed while others of the message are verified', async () => {
    const record = signed({ id: 'a' }, certificates.a);
    held.set(record.id, record);
    const outcome = outcomeOf(record, signed({ id: 'b' }, certificates.b));
    vi.spyOn(tls.checks, 'isRevoked').mockImplementation(({ id }) => id === 'a');
    expect(await outcome).toEqual(['b']);
  });

  it('count as revoked also if their CA is no longer trusted', async () => {
    const record = signed({ id: 'a' }, await makeCertificate({ issuer: await makeCa(), names: [] }));
    expect(verifier.isRevoked(record)).toBe(false);
    vi.spyOn(tls.checks, 'isRevoked').mockReturnValue(true);
    expect(verifier.isRevoked(record)).toBe(true);
  });

  it('are accepted if their members have signed them, whatever peers say of their state', async () => {
    const record = signed({ id: 'a' }, certificates.a);
    expect(await outcomeOf(record, signed({ id: 'b' }, certificates.b).suspected())).toEqual(['a', 'b']);
  });

  it.each([
    { version: NOW + 1 },
    { address: 'elsewhere:1' },
    { metadata: 'other' },
    { state: 'DEAD' as const, left: true },
    { id: 'b' },
  ])('are dropped alone if a peer has changed them: %o', async (change) => {
    const record = signed({ id: 'a' }, certificates.a);
    const reason = change.id === undefined ? 'signature_invalid' : 'certificate_other_node';
    expect(await outcomeOf(forged(record, change), signed({ id: 'liar' }, certificates.liar))).toEqual([
      'liar',
      reason,
    ]);
  });

  it('are dropped if somebody else has signed them, nobody has, or the certificate is unreadable', async () => {
    const proof = { certificate: new Uint8Array(3), signature: new Uint8Array(3) };
    const { raw } = parsed(certificates.a);
    const { signature = proof.signature } = signed({ id: 'a' }, certificates.a).proof ?? {};
    const extended = recordOf({ id: 'a', version: NOW }).provenBy({
      certificate: Buffer.concat([raw, raw]),
      signature,
    });
    expect(await outcomeOf(extended)).toEqual(['signature_invalid']);
    expect(await outcomeOf(signed({ id: 'a' }, certificates.liar))).toEqual(['certificate_other_node']);
    const withOtherKey = { cert: certificates.a.cert, key: certificates.liar.key };
    expect(await outcomeOf(signed({ id: 'a' }, withOtherKey))).toEqual(['signature_invalid']);
    expect(await outcomeOf(recordOf({ id: 'a' }))).toEqual(['unsigned']);
    expect(await outcomeOf(recordOf({ id: 'a' }).provenBy(proof))).toEqual(['signature_invalid']);
  });

  it('are dropped before their certificate is parsed if its key has a curve of its own', async () => {
    const slow = recordOf({ id: 'a' }).provenBy({ certificate: SLOW_CERTIFICATE, signature: new Uint8Array(3) });
    // Parsed, it would have an unknown issuer.
    expect(await outcomeOf(slow)).toEqual(['signature_invalid']);
  });

  it('are dropped if their version is a time outside the validity of the certificate', async () => {
    const inTime = signed({ id: 'a' }, certificates.a);
    const late = signed({ id: 'a', version: NOW + 25 * HOUR }, certificates.a);
    const early = signed({ id: 'a', version: NOW - 2 * HOUR }, certificates.a);
    expect(await outcomeOf(late, early)).toEqual(['certificate_expired', 'certificate_not_yet_valid']);
    expect(await outcomeOf(inTime)).toEqual(['a']);
    expect(await outcomeOf(late, early)).toEqual(['certificate_expired', 'certificate_not_yet_valid']);
  });

  it('are dropped if the member has used a certificate that was issued later', async () => {
    const renewed = await certificateOf('a', 0.5);
    expect(await outcomeOf(signed({ id: 'a' }, renewed))).toEqual(['a']);
    expect(await outcomeOf(signed({ id: 'a', version: NOW + 1 }, certificates.a))).toEqual(['certificate_replaced']);
  });

  it('stay verified at a reload if the member has just renewed its certificate', async () => {
    held.set(nodeId('a'), signed({ id: 'a' }, certificates.a));
    expect(await outcomeOf(signed({ id: 'a', version: NOW + 1 }, await certificateOf('a', 0.5)))).toEqual(['a']);
    tls.configure(sourcesOf(await certificateOf('self', 0.5), ca));
    await expect.poll(() => passed.at(-1), { timeout: HANG_MS }).toEqual({ kind: 'authoritiesChanged', unproven: [] });
  });

  it('are accepted if they are former records of this node, with any of its certificates', async () => {
    expect(await outcomeOf(signed({ id: 'self' }, await certificateOf('self', 0.5)))).toEqual(['self']);
    expect(await outcomeOf(signed({ id: 'self', version: NOW + 1 }, own))).toEqual(['self']);
  });

  it('are accepted at once and with the held proof if this node holds the same content', () => {
    const record = signed({ id: 'a' }, certificates.a);
    held.set(record.id, record);
    const proof = { certificate: new Uint8Array(1), signature: new Uint8Array(1) };
    expect(take([record.suspected().provenBy(proof)])).toBeUndefined();
    expect(passed).toMatchObject([{ message: { delta: [{ state: 'SUSPECTED_DEAD', proof: record.proof }] } }]);
  });

  it('are verified up to 400 for each peer and second; the others can come again', async () => {
    const record = signed({ id: 'a' }, certificates.a);
    const many = Array.from({ length: 1_000 }, (_, index) => forged(record, { metadata: `${index}` }));
    expect(await outcomeOf(...many)).toHaveLength(400);
    expect(await outcomeOf(record)).toEqual([]);
    now += 1_000;
    expect(await outcomeOf(record)).toEqual(['a']);
  });

  it('that several peers send at the same time are accepted from each, but not a forged copy among them', async () => {
    const record = signed({ id: 'a' }, certificates.a);
    const copy = forged(record, { metadata: 'evil' });
    await Promise.all([take([record]), take([copy]), take([record])]);
    const accepted = passed.flatMap((input) => (input.kind === 'diffReceived' ? input.message.delta : []));
    expect(accepted).toEqual([record, record]);
    expect(refused.map(({ reason }) => reason)).toEqual(['signature_invalid']);
  });
});
