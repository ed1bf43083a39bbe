import { type Directive, hashOf } from '../../store/directive.ts';

/** 64 bits as 16 lower-case hexadecimal digits. */
export type ShortHash = string;

/** A directive is in the bucket that the first byte of its hash names. Part of the wire format. */
export const DIRECTIVE_BUCKETS = 256;
/** The most directives in a message, and the most that it asks for. */
export const MAX_MESSAGE_DIRECTIVES = 256;
/** Of the directives in a message, unless it has only one. Heartbeats share the connection, and must not wait long. */
export const MAX_PORTION_BYTES = 64 << 10;

/**
 * What a call about directives adds to a `Diff` without records, and to its `DeltaAnswer` (docs/internals/trust.md). An older
 * node takes the call for an empty broadcast. An absent list means the same as an empty one.
 */
export interface DirectiveMessage {
  /** Of the sender's keys and directives. In every response, and in the requests of a sync, but not in a broadcast. */
  readonly summary?: ShortHash;
  /** The sender's policy keys. */
  readonly signers?: readonly string[];
  /** Response to a request with `signers` and no `differing`: one sum for each bucket, of the directives that both nodes trust. */
  readonly sums?: readonly ShortHash[];
  /** Request: the numbers of the buckets whose directives the receiver is to list. */
  readonly differing?: readonly number[];
  /** Request: the directives that the sender wants. Response: those of the buckets, or the wanted ones that did not fit. */
  readonly hashes?: readonly ShortHash[];
  /** The runtime removes those without a valid signature before the core sees the message. */
  readonly items?: readonly Directive[];
}

/** Gets the response to a call, which is empty from a node without keys; undefined if the call has failed. */
export type DirectivesEnded = (response: DirectiveMessage | undefined) => void;

/** What became of a directive. `known`: the node holds this one. `superseded`: it holds a newer one. */
export type DirectiveOutcome = 'added' | 'known' | 'superseded' | 'untrusted' | 'ahead' | 'full';

export function shortHashOf(directive: Directive): ShortHash {
  return hashOf(directive).slice(0, 16);
}

/** The size of a directive on the wire, at most. 32 bytes are for tags, lengths and the version. */
export function directiveBytes({ kind, name, content, signer, signature }: Directive): number {
  return 32 + kind.length + 3 * name.length + content.length + signer.length + signature.length;
}

/** As many of the first directives as fit one message, or about so many. The first one always does. */
export function portionOf(items: Iterable<Directive>, messages = 1): Directive[] {
  const portion: Directive[] = [];
  let bytes = 0;
  for (const item of items) {
    bytes += directiveBytes(item);
    const isFull = portion.length === messages * MAX_MESSAGE_DIRECTIVES || bytes > messages * MAX_PORTION_BYTES;
    if (portion.length > 0 && isFull) break;
    portion.push(item);
  }
  return portion;
}
