import { type KeyObject, randomBytes } from 'node:crypto';
import type { NodeId } from '../../base/brands.ts';
import type { Effect } from '../../gossip/contract/effect.ts';
import type { Probe, ProbeAnswer } from '../../gossip/contract/messages.ts';
import { signParts, verifyParts } from '../../platform/security/signature.ts';
import { NONCE_BYTES } from '../../wire/limits.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';

const CONTEXT = 'muster-probe-v1';

export interface ProbeProofsOptions {
  readonly tls: MeshTls;
  readonly mesh: string;
  readonly self: NodeId;
  /** The public key of a member. */
  readonly keyOf: (id: NodeId) => KeyObject | undefined;
  /** Called when a peer claims without proof that it reaches a member. */
  readonly unproven: (probe: Probe, answer: ProbeAnswer) => void;
}

/**
 * A probe that is ready to send, and a function that turns its response into "not reached" if the proof is missing or
 * invalid.
 */
export interface ProvenProbe {
  readonly probe: Probe;
  readonly judge: (answer: ProbeAnswer) => Promise<ProbeAnswer>;
}

/**
 * Proves the results of indirect probes: the probed member signs a random number (a nonce) that the asking node has
 * chosen (docs/internals/trust.md, "Indirect probes"). Otherwise a single peer could hide a death by answering every
 * indirect probe with "reached".
 */
export class ProbeProofs {
  readonly #options: ProbeProofsOptions;

  constructor(options: ProbeProofsOptions) {
    this.#options = options;
  }

  /**
   * Adds a nonce to a probe that this node starts. A probe that is forwarded for another node already has a nonce, and
   * that node checks the response.
   */
  prepare(probe: Probe): ProvenProbe {
    if (probe.nonce !== undefined) return { probe, judge: async (answer) => Promise.resolve(answer) };
    const nonce = randomBytes(NONCE_BYTES);
    return { probe: { ...probe, nonce }, judge: async (answer) => this.#judge(probe, nonce, answer) };
  }

  /** Adds this node's signature of the nonce to the response, if the probe asks about this node. */
  sign(answer: Extract<Effect, { kind: 'answerProbe' }>): Extract<Effect, { kind: 'answerProbe' }> {
    const { nonce, message } = answer;
    if (nonce === undefined) return answer;
    const { tls, mesh, self } = this.#options;
    const signature = signParts([CONTEXT, mesh, self, nonce], tls.current.credentials.privateKey);
    return { ...answer, message: { ...message, signature } };
  }

  async #judge(probe: Probe, nonce: Uint8Array, answer: ProbeAnswer): Promise<ProbeAnswer> {
    const { mesh, keyOf, unproven } = this.#options;
    if (!answer.reached) return answer;
    const key = keyOf(probe.target);
    // Without the member's key, as after the removal of a CA, the claim cannot be verified. It does not count, but the
    // peer is not reported, because it may be honest.
    if (key === undefined) return { ...answer, reached: false };
    const { signature = new Uint8Array() } = answer;
    if (await verifyParts([CONTEXT, mesh, probe.target, nonce], signature, key)) return answer;
    unproven(probe, answer);
    return { ...answer, reached: false };
  }
}
