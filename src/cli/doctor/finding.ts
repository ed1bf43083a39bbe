import { type Finding, problem } from '../../base/finding.ts';
import { asLines, visible } from '../../base/text.ts';
import { readmission } from '../../directives/revocation.ts';
import { styled } from '../../platform/observability/colors.ts';
import { replacement } from '../../transport/tls/refusals.ts';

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
