import * as z from 'zod';
import { type NodeId, nodeId } from '../base/brands.ts';
import { isReason, MAX_REASON_LENGTH } from '../base/metadata.ts';
import type { Directive } from '../store/directive.ts';
import type { Directives } from '../store/directive-set.ts';
import { readContent } from './json.ts';
import { directiveReason } from './reason.ts';

/** The kind of the directive that starts or ends a cluster's maintenance. It is named after the cluster's id. */
export const MAINTENANCE = 'maintenance';

/** The reason of a maintenance. Memberlists show it, so its limit is lower than that of other reasons. */
export const MAINTENANCE_REASON = z
  .string()
  .trim()
  .refine(isReason, {
    error: `must be one line of 1 to ${MAX_REASON_LENGTH} printable characters, where an emoji counts as two`,
  });

const ENDED = z.object({ ended: z.literal(true) });
const NO_REASON = 'started by an administrator';

/** @param reason undefined for the end of a maintenance */
export function maintenanceContent(reason: string | undefined): Uint8Array {
  return Buffer.from(JSON.stringify(reason === undefined ? { ended: true } : { reason }));
}

/** Returns the reason of a maintenance that stands. Content that cannot be read counts as a maintenance. */
export function maintenanceOf(directive: Pick<Directive, 'kind' | 'content'> | undefined): string | undefined {
  if (directive === undefined || readContent(ENDED, directive) !== undefined) return undefined;
  const reason = directiveReason(directive);
  return reason !== undefined && isReason(reason) ? reason : NO_REASON;
}

/** Returns the reasons of the maintenances that stand, by the ids of their clusters. */
export function maintenancesOf(directives: Directives): ReadonlyMap<NodeId, string> {
  const reasons = new Map<NodeId, string>();
  for (const directive of directives.values()) {
    const reason = directive.kind === MAINTENANCE ? maintenanceOf(directive) : undefined;
    if (reason !== undefined) reasons.set(nodeId(directive.name), reason);
  }
  return reasons;
}
