import { asLines, visible } from '../../base/text.ts';
import { readmission } from '../../directives/revocation.ts';
import { replacement } from '../../node/tls/refusals.ts';
import { styled } from '../terminal/table.ts';

/** The result of one check. */
export interface Finding {
  /** What was checked, in one or two words. */
  readonly what: string;
  /** What was found and, for a problem, what to do. The text may contain untrusted strings from peers. */
  readonly text: string;
  /** What to do, if `text` does not say it. A terminal shows the remedy on a line of its own. */
  readonly remedy?: string;
  /** Lines to copy, such as a command or a patch. */
  readonly snippet?: readonly string[];
  /** Set if the check could not be made. A skipped check does not change the exit code. */
  readonly isSkipped?: true;
  readonly isProblem?: true;
  /** Set if the finding needs attention, but does not change the exit code. */
  readonly isWarning?: true;
  /** Set if the finding says that this cluster is revoked, which explains all other problems. */
  readonly isRevocation?: true;
}

export function problem(what: string, text: string, remedy?: string): Finding {
  return { what, text, ...(remedy && { remedy }), isProblem: true };
}

export function warning(what: string, text: string, remedy?: string): Finding {
  return { what, text, ...(remedy && { remedy }), isWarning: true };
}

export function notChecked(what: string, reason: string): Finding {
  return { what, text: `not checked: ${reason}`, isSkipped: true };
}

/** The checks that are about one thing, unlike those of peers or pods, which have a finding for each. */
const OF_ONE_THING: ReadonlySet<string> = new Set(['agent', 'certificate', 'service']);

/**
 * Returns the findings without an "ok" that another finding takes back, as when peers refuse a valid certificate. They
 * end with a revocation, because later failures are its effects, and their advice would mislead.
 */
export function reconciled(findings: readonly Finding[]): readonly Finding[] {
  const revokedAt = findings.findIndex(({ isRevocation }) => isRevocation);
  const relevant = revokedAt === -1 ? findings : findings.slice(0, revokedAt + 1);
  const faulty = new Set(relevant.filter(({ isProblem }) => isProblem).map(({ what }) => what));
  const isTakenBack = (what: string): boolean => OF_ONE_THING.has(what) && (revokedAt !== -1 || faulty.has(what));
  return relevant.filter((finding) => statusOf(finding) !== 'ok' || !isTakenBack(finding.what));
}

/** Formats a finding for a pipe. Scripts rely on this format. */
export function formatFinding(finding: Finding): string {
  const { what, text, remedy, snippet = [] } = finding;
  const head = `${markOf(finding, false)}  ${what.padEnd(12)}  ${visible(remedy ? `${text}. ${remedy}` : text)}`;
  return asLines([head, ...snippet.map((line) => `  ${visible(line)}`)]);
}

export const STATUSES = ['ok', 'skipped', 'warning', 'problem'] as const;
const STYLES = { ok: 'good', skipped: undefined, warning: 'warning', problem: 'bad' } as const;

export function statusOf({ isProblem, isWarning, isSkipped }: Finding): (typeof STATUSES)[number] {
  if (isProblem === true) return 'problem';
  if (isSkipped === true) return 'skipped';
  return isWarning === true ? 'warning' : 'ok';
}

export function markOf(finding: Finding, color: boolean): string {
  return styled(statusOf(finding).padEnd(7), STYLES[statusOf(finding)], color);
}

export function replacedCertificate(id: string): Finding {
  return problem('certificate', `is refused by another cluster (certificate_replaced): ${replacement(id)}`);
}

export function revocation(id: string): Finding {
  const text = `this cluster is revoked, or was removed, so other members refuse it: ${readmission(id)}`;
  return { ...problem('revocation', text), isRevocation: true };
}
