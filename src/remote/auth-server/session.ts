import * as z from 'zod';

const RIGHTS = z.object({ role: z.string().optional(), namespaces: z.array(z.string()).optional() });
const GRANT = RIGHTS.extend({ until: z.string(), isElevated: z.boolean().optional() });

/** A session as auth servers describe it. Those of eb0c813 have only one grant, in `role`, `namespaces` and `until`. */
export const SESSION = RIGHTS.extend({
  username: z.string(),
  until: z.string(),
  /** The grants that are in force. */
  grants: z.array(GRANT).optional(),
  /** What the cluster refuses: a grant or, without a role, the impersonation. */
  refused: z.array(RIGHTS.extend({ message: z.string() })).optional(),
  reason: z.string().optional(),
  impersonation: z.object({ user: z.string(), groups: z.array(z.string()) }).optional(),
});

export type Session = z.infer<typeof SESSION>;
export type SessionGrant = z.infer<typeof GRANT>;

export function grantsOf({ grants = [], role, namespaces, until }: Session): readonly SessionGrant[] {
  return grants.length > 0 ? grants : [{ role, namespaces, until }];
}
