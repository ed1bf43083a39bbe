import * as z from 'zod';

const LISTED_SESSION = z.object({
  /** The name of the `SignIn`. */
  id: z.string(),
  username: z.string(),
  source: z.string(),
  subject: z.string(),
  /**
   * The claims `email` and `sub`, or the public key, by which a block matches the user too. They are absent if there
   * are none.
   */
  aliases: z.array(z.string()).readonly().optional(),
  /** The name of the service account. */
  account: z.string(),
  /** The grants in force. */
  grants: z.array(
    z.object({
      role: z.string().optional(),
      namespaces: z.array(z.string()).readonly().optional(),
      until: z.iso.datetime(),
      isElevated: z.boolean().optional(),
    }),
  ),
  impersonation: z.object({ user: z.string() }).optional(),
  reason: z.string().optional(),
  since: z.iso.datetime(),
  until: z.iso.datetime(),
});

/** The response to `GET /api/v1alpha1/sessions`. It has no secret of a login, and of its claims only the aliases. */
export const SESSION_LIST = z.object({
  cluster: z.string(),
  sessions: z.array(LISTED_SESSION),
  /** A warning that the tokens of ended sessions may still work, if that is so. */
  problem: z.string().optional(),
});

export type ListedSession = z.infer<typeof LISTED_SESSION>;
