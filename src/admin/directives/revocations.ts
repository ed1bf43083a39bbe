/** What `muster revoke` and `muster remove` have in common. */

import { nearest, printable } from '../../base/text.ts';
import { directiveReason } from '../../directives/reason.ts';
import {
  isRevoked,
  REVOCATION,
  type Revocation,
  refusedUpTo,
  revocationContent,
  revocationOf,
  wasRemoved,
} from '../../directives/revocation.ts';
import type { Directive } from '../../store/directive.ts';
import { CLUSTER_LIST } from '../folder/files.ts';
import { namesOf } from '../names.ts';
import type { CaughtUp } from './catch-up.ts';
import type { PolicyContext } from './context.ts';
import { type Draft, type Outcome, reaffirm } from './publish.ts';

/**
 * How far `muster invite` backdates a certificate at most: an hour, plus a second for rounding down to whole seconds.
 */
const BACKDATED_MS = 3_601_000;

export function revocationDraft(id: string, revocation: Revocation, reason?: string): Draft {
  return { kind: REVOCATION, name: id, content: revocationContent(revocation, reason) };
}

/**
 * Confirms a revocation or readmission that is already in force. Only a revocation of all certificates may override a
 * change that the server has missed, because any other directive could readmit a stolen certificate.
 */
export async function reaffirmRevocation(context: CaughtUp, directive: Directive): Promise<Outcome> {
  const { name } = directive;
  const found = revocationOf(directive);
  const again = found.revoked
    ? revocationContent({ ...found, issued: latestStart(context, name) }, directiveReason(directive))
    : undefined;
  return reaffirm(context, { kind: REVOCATION, name }, again);
}

/**
 * Returns a context that dates a readmission at the time of the certificate's invitation, so that any revocation since
 * then wins over it. This matters if some cluster could not be asked, because it may hold a later revocation of that
 * very certificate.
 *
 * @param start when the certificate becomes valid
 */
export function yieldingToLater(context: CaughtUp, revocation: Directive, start: number): CaughtUp {
  const { unheard, reliesOnRecords, clock, warn } = context;
  if (unheard.length === 0 && !reliesOnRecords) return context;
  if (unheard.length > 0)
    warn(`warning: could not ask ${namesOf(unheard)}; a revocation there since the invitation would win`);
  const invitedAt = Math.max(start + BACKDATED_MS, revocation.version);
  return { ...context, clock: { ...clock, version: () => Math.min(clock.version(), invitedAt) } };
}

/** Returns an error message, safe to print, if neither clusters.yaml nor the memberlist has this id. */
export function whyUnknown({ invited, members }: PolicyContext, id: string): string | undefined {
  const ids = [...invited, ...members].map((each) => each.id);
  if (ids.includes(id)) return undefined;
  const meant = ids.find((each) => each.toLowerCase() === id.toLowerCase()) ?? nearest(id, ids);
  const hint = meant === undefined ? '.' : `; did you mean ${printable(meant)}?`;
  return `${id} is neither in ${CLUSTER_LIST} nor in the memberlist${hint} Nothing was sent.`;
}

/**
 * Returns the latest time at which any existing certificate of the cluster can start, but no earlier than the time up
 * to which its certificates are already refused. It allows for an invitation issued just now, which this copy of
 * clusters.yaml may lack.
 */
export function latestStart({ invited, members, directives, clock }: PolicyContext, id: string): number {
  const known = [
    invited.find((cluster) => cluster.id === id)?.notBefore,
    members.find((member) => member.id === id)?.certificateIssuedAt,
  ].flatMap((time) => (time === undefined ? [] : [Date.parse(time)]));
  return Math.max(...known, Math.floor(clock.now()) - BACKDATED_MS, refusedUpTo(directives, id));
}

/**
 * Warns of the outbound clusters for which the cluster `id` is the only relay, whether for gossip, for tunnels, or
 * among the relays that they may choose.
 *
 * @returns a clause that names them, to append to the confirmation question, or an empty string if there are none
 */
export function warnOfStranded({ warn, members, invited, directives }: PolicyContext, id: string): string {
  const known = new Set([...members, ...invited].map((each) => each.id));
  const isGone = (each: string): boolean =>
    each === id || isRevoked(directives, each) || (wasRemoved(directives, each) && !known.has(each));
  const isOnly = (relays: readonly string[] = []): boolean => relays.includes(id) && relays.every(isGone);
  const linked = members.filter(
    ({ left, state }) => left !== true && (isOnly(state.relays) || isOnly(state.tunnelRelays)),
  );
  const ids = [...linked, ...invited.filter(({ relays }) => isOnly(relays))].map((each) => each.id);
  const stranded = [...new Set(ids)].filter((each) => !isGone(each)).toSorted();
  if (stranded.length === 0) return '';
  const remedy =
    'they are cut off until they reach another one; "muster invite ID --keep-keys --relay OTHER" allows that';
  warn(`${id} is the only relay of ${namesOf(stranded)}: ${remedy}`);
  return `, and cut off ${namesOf(stranded)}`;
}

/** Says that the history of outages keeps only the members of the memberlist. */
export function outagesNotice(id: string): string {
  return `The outages of ${id} go with it: every agent drops them from its history.`;
}
