import { decode, encode } from '@msgpack/msgpack';
import type { Question, Topic } from '../gossip/contract/precedence-rules.ts';
import { DEFAULT_WIRE_LIMITS } from './limits.ts';
import { isMap, validMetadataOf } from './metadata.ts';

const MAX_REPLACED = 32;
const KNOWN_TOPICS: readonly Topic[] = ['settings', 'service'];

/**
 * What the replicas of a member write for each other, in keys of the metadata that no reader shows
 * (docs/internals/wire.md).
 */
export interface ReplicaNotes {
  /**
   * Hashes of the values that the record's settings had earlier, the latest first. A replica that finds one of its own
   * values here knows that it is outdated.
   */
  readonly replaced: readonly number[];
  readonly questions: readonly Question[];
  /** This note tells peers that a new connection to the member's address may reach another replica. */
  readonly balanced?: boolean;
  /**
   * Whether a replica with a working server has removed `passesPublicCheck`. Its siblings then leave the field out, so
   * that pods with different results do not take turns.
   */
  readonly passWithdrawn?: boolean;
}

const cache = new WeakMap<Uint8Array, ReplicaNotes>();

/**
 * Reads the replicas' notes from metadata, and ignores invalid ones. The result is cached for the array, so the bytes
 * must never change, which holds for the metadata of a record.
 */
export function notesOf(bytes: Uint8Array): ReplicaNotes {
  const known = cache.get(bytes);
  if (known !== undefined) return known;
  const { replaced, questions, balanced, passWithdrawn } = contentOf(bytes) ?? {};
  const notes = {
    ...(balanced === true && { balanced }),
    ...(passWithdrawn === true && { passWithdrawn }),
    replaced: itemsOf(replaced).filter((hash) => typeof hash === 'number'),
    questions: KNOWN_TOPICS.flatMap((topic): Question[] => {
      const { id, fields } =
        itemsOf(questions)
          .filter(isMap)
          .find((question) => question['topic'] === topic) ?? {};
      if (typeof id !== 'number' || !Number.isInteger(id)) return [];
      return [{ topic, id, fields: itemsOf(fields).filter(isFieldName) }];
    }),
  };
  cache.set(bytes, notes);
  return notes;
}

/** Whether the metadata have a ready service, and a replica asks whether that is still true. */
export function isReadyQuestioned(bytes: Uint8Array): boolean {
  return (
    validMetadataOf(bytes)?.service?.status === 'READY' &&
    notesOf(bytes).questions.some(({ topic }) => topic === 'service')
  );
}

/**
 * Returns the metadata with these notes in place of the previous ones, or unchanged if the result would be too large.
 */
export function withReplicaNotes(
  bytes: Uint8Array,
  { replaced, questions, balanced, passWithdrawn }: ReplicaNotes,
): Uint8Array {
  const content = contentOf(bytes);
  if (content === undefined) return bytes;
  const notes = {
    balanced,
    passWithdrawn: passWithdrawn || undefined,
    replaced: replaced.length === 0 ? undefined : replaced.slice(0, MAX_REPLACED),
    questions: questions.length === 0 ? undefined : questions,
  };
  const noted = encode({ ...content, ...notes }, { sortKeys: true, ignoreUndefined: true }).slice();
  return noted.length <= DEFAULT_WIRE_LIMITS.maxMetadataBytes ? noted : bytes;
}

function contentOf(bytes: Uint8Array): Readonly<Record<string, unknown>> | undefined {
  // Decoding without limits is safe here, because valid metadata have already passed the decoder with limits.
  const content = validMetadataOf(bytes) && decode(bytes);
  return isMap(content) ? content : undefined;
}

function itemsOf(content: unknown): readonly unknown[] {
  return Array.isArray(content) ? content : [];
}

function isFieldName(name: unknown): name is string {
  return typeof name === 'string' && /^[A-Za-z]{1,32}$/.test(name);
}
