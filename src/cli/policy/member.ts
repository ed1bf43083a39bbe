import * as z from 'zod';
import { authServerPresence } from '../../fleet/auth-server.ts';
import { RECEIVED_MEMBER } from '../../remote/agent/shapes.ts';

export const MEMBERLIST = z.array(RECEIVED_MEMBER);

/** Its strings are untrusted. */
export type Member = z.infer<typeof RECEIVED_MEMBER>;

/** Whether people may sign in at a member, also if only from its own host. */
export function signsUsersIn(member: Member): boolean {
  return authServerPresence(member) !== 'none';
}
