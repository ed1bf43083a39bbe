import { createHash } from 'node:crypto';
import type { UnixMillis } from '../../base/brands.ts';
import type { Representation } from '../middleware/negotiation.ts';

/** While only `lastSeen` changes, a response is made again at most once per interval. */
export const RESOLUTION_MS = 1_000;

/** Everything that a memberlist response depends on. */
export interface ResponseKey {
  /** Identifies the process, because the revision restarts with it. */
  readonly nonce: string;
  readonly revision: number;
  readonly now: UnixMillis;
  readonly representation: Representation;
  /** Everything else, such as the query. Queries with the same meaning must give the same text. */
  readonly variant: string;
}

/**
 * The entity tag of a response, computed without making the response. It is weak, because responses within a second may differ in `lastSeen`.
 */
export function entityTag(key: ResponseKey): string {
  const { nonce, revision, now, representation, variant } = key;
  const second = Math.floor(now / RESOLUTION_MS);
  const hash = variant === '' ? '' : `-${createHash('sha256').update(variant).digest('base64url').slice(0, 22)}`;
  return `W/"${nonce}-${revision.toString(36)}-${second.toString(36)}-${representation}${hash}"`;
}

const OPAQUE_TAG = /(?:W\/)?("[\x21\x23-\x7e\x80-\xff]*")/g;

/** Whether an `If-None-Match` header matches the tag, by weak comparison (RFC 9110, section 13.1.2). */
export function namesTag(ifNoneMatch: string | undefined, tag: string): boolean {
  if (ifNoneMatch === undefined) return false;
  if (ifNoneMatch === tag) return true;
  if (ifNoneMatch.trim() === '*') return true;
  const opaque = tag.replace(/^W\//, '');
  return [...ifNoneMatch.matchAll(OPAQUE_TAG)].some((match) => match[1] === opaque);
}
