import type { NodeId } from '../../../base/brands.ts';
import type { UrlHint } from '../../../base/metadata.ts';
import { DOUBTS, type Doubt } from './findings.ts';

/** A member that publishes a URL. */
export interface UrlOwner {
  readonly id: NodeId;
  readonly url: string;
  readonly isLocal: boolean;
  /** Whether the member's record offers its server to clients. One that does not has the doubt `question`. */
  readonly isOffered: boolean;
  /** Whether the member is in maintenance or has stopped. An earlier fault says nothing about the time after that. */
  readonly isOutOnPurpose: boolean;
  readonly isInMaintenance: boolean;
  readonly doubt: Doubt;
  readonly passesPublicCheck: boolean;
  readonly hint?: UrlHint | undefined;
}

/** Of several members with one URL, the heaviest decides how it is judged: an offered one with the gravest doubt. */
export function weightOf({ isOffered, doubt }: UrlOwner): number {
  return isOffered ? DOUBTS.indexOf(doubt) : -1;
}
