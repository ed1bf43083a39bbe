import type * as z from 'zod';
import { err, ok, type Result } from '../../base/result.ts';
import { DIRECTIVE_REASON } from '../../directives/reason.ts';
import { hasPrivateKey } from '../../platform/security/user-key.ts';
import type { PolicyFlags } from './target.ts';

export interface ReasonFlags extends PolicyFlags {
  readonly reason?: string | undefined;
}

/** @param shape what this kind of reason must look like */
export function parseReason(
  given: string | undefined,
  shape: z.ZodString = DIRECTIVE_REASON,
): Result<string | undefined, string> {
  if (given === undefined) return ok(undefined);
  if (hasPrivateKey(given)) return err('--reason: has a private key, and all clusters can read a reason');
  const parsed = shape.safeParse(given);
  return parsed.success ? ok(parsed.data) : err(`--reason: ${parsed.error.issues[0]?.message}`);
}
