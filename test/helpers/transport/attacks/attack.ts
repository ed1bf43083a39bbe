import type { AttackedMesh } from './attacked-mesh.ts';

/** An attack on the gossip protocol by an outsider or a malicious member, with its expected result. */
export interface Attack {
  readonly what: string;
  /** With certificates the attack must not even have a passing effect. Without them, it causes no lasting damage. */
  readonly certificatesPrevent?: true;
  /** Whether the mesh cannot be used after the attack. */
  readonly spoilsMesh?: true;
  /** Runs the attack, and throws unless the result is harmless. */
  readonly play: (mesh: AttackedMesh) => Promise<void>;
}
