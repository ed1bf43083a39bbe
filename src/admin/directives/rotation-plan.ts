/** What `muster policy rotate` signs. */
import { ExplainedError, quote } from '../../base/text.ts';
import { RETIREMENT, retirementContent, retirementOf } from '../../directives/retirement.ts';
import type { UnsignedDirective } from '../../directives/signature.ts';
import { type Directive, VERSION_STEP } from '../../store/directive.ts';
import type { Directives } from '../../store/directive-set.ts';
import type { Draft } from './publish.ts';

/**
 * How far ahead of the clock a version that a rotation signs may be. Servers accept versions up to an hour ahead, so a
 * server that reports a much later one may be trying to get a signature with which it can undo later changes.
 */
const MAX_LEAD_MS = 3_600_000 + 600_000;

/**
 * Returns the directives signed by keys that are not in `staying`, each with the same content and its version plus 1.
 * If the version were the current time, an old unblock would undo a later block that only a cut-off cluster has.
 */
export function directivesToSignAgain(held: Directives, staying: readonly string[]): readonly UnsignedDirective[] {
  return [...held.values()]
    .filter(({ signer }) => !staying.includes(signer))
    .map(({ kind, name, content, version }) => ({ kind, name, content, version: version + 1 }));
}

/** Drafts a retirement for each key that is not retired yet, or that has yet to be marked as stolen. */
export function retirements(held: Directives, keys: readonly string[], isStolen: boolean): readonly Draft[] {
  const content = retirementContent(isStolen ? { retired: true, stolen: true } : { retired: true });
  return keys
    .filter((key) => {
      const retirement = retirementOf(held, key);
      return retirement === undefined || (isStolen && !retirement.isStolen);
    })
    .map((name) => ({ kind: RETIREMENT, name, content }));
}

export function reinstatement(key: string): Draft {
  return { kind: RETIREMENT, name: key, content: retirementContent({ retired: false }) };
}

/**
 * Gives a draft a version that is high enough to replace the directive `held`.
 *
 * @param now wall time in milliseconds
 * @throws {ExplainedError}
 */
export function replacing(draft: Draft, held: Directive | undefined, now: number): UnsignedDirective {
  const version = Math.max(now, (held?.version ?? 0) + VERSION_STEP);
  if (version <= now + MAX_LEAD_MS) return { ...draft, version };
  throw new ExplainedError(
    `the ${draft.kind} of ${quote(draft.name)} has a version that is over an hour ahead of this clock; nothing was sent: correct the clock or, if its key was stolen, first remove that key from policy.keys`,
  );
}
