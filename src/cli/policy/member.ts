import * as z from 'zod';
import { hasAuthServer } from '../../gateway/tunnel/auth-url.ts';
import { RECEIVED_MEMBER } from '../../remote/agent/shapes.ts';

export const MEMBERLIST = z.array(RECEIVED_MEMBER);

/** Its strings are untrusted. */
export type Member = z.infer<typeof RECEIVED_MEMBER>;

/** Whether people may sign in at a member. An auth server without a certificate has no `authUrl`, but its agent checks it. */
export function signsUsersIn(member: Member): boolean {
  const status = member.authServer?.status ?? 'NONE';
  return hasAuthServer(member) || member.state.policy?.enforced !== undefined || !['NONE', 'UNKNOWN'].includes(status);
}
