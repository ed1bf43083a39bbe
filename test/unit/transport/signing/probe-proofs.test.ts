import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { ProbeProofs } from '../../../../src/transport/signing/probe-proofs.ts';
import type { MeshTls } from '../../../../src/transport/tls/mesh-tls.ts';

const PROBE = { source: nodeId('asker'), mesh: 'acme', target: nodeId('target') };
const KEYS = { target: generateKeyPairSync('ed25519'), liar: generateKeyPairSync('ed25519') };

function proofsOf(id: string, privateKey?: KeyObject, mesh = 'acme') {
  const refused: string[] = [];
  const proofs = new ProbeProofs({
    tls: { current: { credentials: { privateKey } } } as MeshTls,
    mesh,
    self: nodeId(id),
    keyOf: (of) => (of === 'target' ? KEYS.target.publicKey : undefined),
    unproven: ({ target }, { source }) => refused.push(`${source} for ${target}`),
  });
  return { proofs, refused };
}

/** The answer that the owner of a key gives to a probe with this nonce. */
function signedBy(id: string, key: KeyObject, nonce: Uint8Array | undefined, mesh?: string) {
  const message = { source: nodeId(id), mesh: 'acme', reached: true };
  const effect = { kind: 'answerProbe' as const, call: 1, message, ...(nonce === undefined ? {} : { nonce }) };
  return proofsOf(id, key, mesh).proofs.sign(effect).message;
}

describe('the answer that a member was reached', () => {
  it('counts with the signature of that member for this probe', async () => {
    const { proofs, refused } = proofsOf('asker');
    const { probe, judge } = proofs.prepare(PROBE);
    const answer = signedBy('target', KEYS.target.privateKey, probe.nonce);
    expect(await judge(answer)).toMatchObject({ reached: true });
    expect(refused).toEqual([]);
  });

  it.each([
    ['no signature', () => ({ source: nodeId('liar'), mesh: 'acme', reached: true })],
    ['the signature of another node', (nonce?: Uint8Array) => signedBy('target', KEYS.liar.privateKey, nonce)],
    [
      'the signature for an earlier probe',
      () => signedBy('target', KEYS.target.privateKey, proofsOf('asker').proofs.prepare(PROBE).probe.nonce),
    ],
    [
      'the signature for a probe of another mesh',
      (nonce?: Uint8Array) => signedBy('target', KEYS.target.privateKey, nonce, 'other'),
    ],
  ])('does not count with %s', async (_, answerFor) => {
    const { proofs, refused } = proofsOf('asker');
    const { probe, judge } = proofs.prepare(PROBE);
    expect(await judge({ ...answerFor(probe.nonce), source: nodeId('liar') })).toMatchObject({ reached: false });
    expect(refused).toEqual(['liar for target']);
  });

  it('does not count without the key of the member, and does not accuse the peer', async () => {
    const { proofs, refused } = proofsOf('asker');
    const { judge } = proofs.prepare({ ...PROBE, target: nodeId('unknown') });
    expect(await judge({ source: nodeId('helper'), mesh: 'acme', reached: true })).toMatchObject({ reached: false });
    expect(refused).toEqual([]);
  });

  it('is passed on unchanged to the node that asked', async () => {
    const { proofs, refused } = proofsOf('helper');
    const { probe, judge } = proofs.prepare({ ...PROBE, nonce: new Uint8Array(32) });
    expect(probe.nonce).toEqual(new Uint8Array(32));
    const answer = { source: nodeId('target'), mesh: 'acme', reached: true, signature: new Uint8Array([1]) };
    expect(await judge(answer)).toBe(answer);
    expect(refused).toEqual([]);
  });
});
