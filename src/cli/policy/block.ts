/** Implements `muster block` and `muster unblock`. */

import { err, ok, type Result } from '../../base/result.ts';
import { invisibleCharacterIn, quote } from '../../base/text.ts';
import { BLOCKED_SUBJECT, blockName, plainName } from '../../directives/block.ts';
import type { ExitCode } from '../../platform/process/exit-code.ts';
import { hasPrivateKey } from '../../platform/security/user-key.ts';
import { blockUser, unblockUser } from '../../sign-in/entry/admin.ts';
import { misused } from '../terminal/complain.ts';
import { allValid, eachValid } from '../terminal/flags.ts';
import { parseReason, type ReasonFlags } from './reason.ts';
import { runChange } from './target.ts';

const NAME = /^[^\p{Cc}\p{Cs}]{1,253}$/u;

interface BlockFlags extends ReasonFlags {
  readonly subject?: readonly string[] | undefined;
}

export async function runBlock(user: string, flags: BlockFlags): Promise<ExitCode> {
  const parsed = allValid({
    name: parseVisibleName(user),
    subjects: eachValid(flags.subject ?? [], parseSubject),
    reason: parseReason(flags.reason),
  });
  if (!parsed.ok) return misused(parsed.error);
  return runChange('muster block', flags, async (target, invocation) => blockUser(target, parsed.value, invocation));
}

export async function runUnblock(user: string, flags: ReasonFlags): Promise<ExitCode> {
  const parsed = allValid({ name: parseName(user), reason: parseReason(flags.reason) });
  if (!parsed.ok) return misused(parsed.error);
  return runChange('muster unblock', flags, async (target, invocation) =>
    unblockUser(target, parsed.value, invocation),
  );
}

function parseName(given: string): Result<string, string> {
  const name = given.trim();
  if (NAME.test(blockName(plainName(name)))) return ok(name);
  return err(`the user must be 1 to 253 printable characters, got ${quote(given)}`);
}

function parseVisibleName(given: string): Result<string, string> {
  const problem = invisibleProblem(given.trim());
  return problem === undefined ? parseName(given) : err(`the user ${problem}`);
}

function parseSubject(given: string): Result<string, string> {
  const subject = given.trim();
  // Refuse a private key that was pasted by mistake, because all members can read a block.
  if (hasPrivateKey(subject)) return err('--subject: is a private key; "muster key show FILE" prints the public one');
  const problem = BLOCKED_SUBJECT.test(subject)
    ? invisibleProblem(subject)
    : `must be 1 to 1024 printable characters, got ${quote(given)}`;
  return problem === undefined ? ok(subject) : err(`--subject: ${problem}`);
}

function invisibleProblem(text: string): string | undefined {
  const character = invisibleCharacterIn(text);
  return character && `has the invisible character ${character}: ${quote(text)}. Type it instead of pasting it`;
}
