import type { PrecedenceRules } from './precedence-rules.ts';

/** What a replica must know of metadata, which the core does not decode. The functions are pure. */
export interface MetadataRules {
  readonly precedence: PrecedenceRules;
  /** The metadata with the note that the member's address is a load balancer, if there is room. */
  withBalancer(metadata: Uint8Array): Uint8Array;
  /** The names of the configured fields that differ. */
  differingSettings(own: Uint8Array, held: Uint8Array): readonly string[];
  /** True if the replica has observed something else than `held` says. Times and messages do not count. */
  contradicts(own: Uint8Array, held: Uint8Array): boolean;
  /** The own metadata, with those observations of `held` that they do not contradict. */
  merge(own: Uint8Array, held: Uint8Array): Uint8Array;
  /** The names of the paths that differ. The paths of an outbound member are its relays of both kinds, and its auth server if that is ready. */
  differingPaths(own: Uint8Array, held: Uint8Array): readonly string[];
  /** The own metadata, with those paths of a sibling that serve as well as the own ones, or better. */
  withPaths(own: Uint8Array, sibling: Uint8Array): Uint8Array;
  /** The metadata of a sibling, without the paths that this replica has lost in its change from `before` to `after`. */
  withoutLostPaths(sibling: Uint8Array, before: Uint8Array, after: Uint8Array): Uint8Array;
}
