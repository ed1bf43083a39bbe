/** `--reason` of `muster block`, `unblock`, `revoke` and `remove`. */
import { err, ok, type Result } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { DIRECTIVE_REASON, reasonOf } from '../../policy/reason.ts';
import { hasPrivateKey } from '../../security/user-key.ts';
import type { Directive } from '../../store/directive.ts';
import { warn } from '../../terminal/complain.ts';
import type { PolicyContext, PolicyFlags } from './context.ts';
import { say } from './publish.ts';

export interface ReasonFlags extends PolicyFlags {
  readonly reason?: string | undefined;
}

export function parseReason(given: string | undefined): Result<string | undefined, string> {
  if (given === undefined) return ok(undefined);
  if (hasPrivateKey(given)) return err('--reason: has a private key, and all clusters can read a reason');
  const parsed = DIRECTIVE_REASON.safeParse(given);
  return parsed.success ? ok(parsed.data) : err(`--reason: ${parsed.error.issues[0]?.message}`);
}

/** Whether a reason is given, and the directive has another one or none. */
export function isNewReason(given: string | undefined, directive: Directive | undefined): boolean {
  return given !== undefined && given !== (directive && reasonOf(directive));
}

/**
 * Chooses the reason to sign, and shows it.
 *
 * @param standing the block or revocation that stays in force, and so keeps its reason unless another one is given
 */
export function announceReason(given: string | undefined, standing?: Directive): string | undefined {
  const reason = given ?? (standing && reasonOf(standing));
  if (reason !== undefined) say(`Reason: ${printable(reason)}`);
  return reason;
}

/** For a directive that admits somebody. Signed again for its reason alone, it would undo a later refusal that only a cut-off cluster has. */
export function warnOfUnusedReason(
  { command }: PolicyContext,
  given: string | undefined,
  directive: Directive | undefined,
): void {
  if (isNewReason(given, directive)) warn(command, '--reason is not recorded, because there is nothing to sign');
}
