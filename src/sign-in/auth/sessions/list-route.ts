import { setTimeout as delay } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../http/middleware/errors.ts';
import type { ListedSession } from '../../protocol/listing.ts';
import { SESSIONS_PATH } from '../../protocol/paths.ts';
import { aliasesIn } from '../identity/aliases.ts';
import { isAuditor } from '../identity/grants.ts';
import { described } from './description.ts';
import { accountOf } from './objects.ts';
import type { Sessions } from './sessions.ts';
import { loginOf, type SignIn } from './sign-in.ts';

/**
 * How long the route waits for the accounts of ended sessions to be deleted. It must stay below the 3 s that `muster
 * block` waits for the response.
 */
const DELETION_MS = 1_500;
const DELETION_POLL_MS = 250;

interface SessionListOptions {
  readonly server: { readonly nodeId: string };
  readonly sessions: Pick<Sessions, 'all'>;
}

/** Lists the sessions of this cluster, for auditors and for the holders of a policy key. */
export function registerSessionList(app: FastifyInstance, { server, sessions }: SessionListOptions): void {
  app.get(SESSIONS_PATH, async ({ policyKey, identity }) => {
    if (policyKey === null && (identity === null || !isAuditor(identity))) {
      throw new HttpError('FORBIDDEN', 'No rule of the policy makes you an auditor of this cluster.');
    }
    const until = performance.now() + DELETION_MS;
    let found = await sessions.all();
    // Wait briefly before reporting leftover accounts, because their session may have ended only a moment ago.
    while (found.leftAccounts > 0 && performance.now() < until) {
      await delay(DELETION_POLL_MS);
      found = await sessions.all();
    }
    const { present, leftAccounts } = found;
    const what = leftAccounts === 1 ? '1 ended session' : `${leftAccounts} ended sessions`;
    const problem = `the tokens of ${what} may still work, because the cluster has not deleted the service accounts; see /readyz of its sign-in server`;
    return { cluster: server.nodeId, sessions: present.map(listed), ...(leftAccounts > 0 ? { problem } : {}) };
  });
}

function listed(session: SignIn): ListedSession {
  const { name: id, creationTimestamp: since } = session.metadata;
  const { source, subject } = session.spec;
  const { username, grants, impersonation, reason, until } = described(session);
  const user = impersonation && { user: impersonation.user };
  const found = aliasesIn(loginOf(session).claims);
  const aliases = found.length > 0 ? found : undefined;
  const names = { id, username, source, subject, aliases, account: accountOf(session) };
  return { ...names, grants: [...grants], impersonation: user, reason, since, until };
}
