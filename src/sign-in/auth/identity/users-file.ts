import type { FastifyRequest } from 'fastify';
import { bearerToken } from '../../../http/middleware/access.ts';
import { HttpError } from '../../../http/middleware/errors.ts';
import { NEGATION_DROPPED } from '../../../platform/config/yaml.ts';
import { atOnce, type CredentialFileKind, withPauses } from '../../../platform/files/credential-file.ts';
import { MAX_BYTES } from '../../../platform/files/limits.ts';
import { digestOf } from '../../../platform/security/tokens.ts';
import { NO_ACCESS } from '../policy/effective-access.ts';
import type { Identity, IdentitySource } from './identity.ts';
import { ListedUsers } from './listed-users.ts';
import { type Access, parseAccess } from './parse-access.ts';
import { remainingAccess } from './remaining-access.ts';

/** @param grantableRoles `auth.grantableRoles` of the installation */
export function usersFileFor(grantableRoles?: readonly string[]): CredentialFileKind<Access> {
  return {
    name: 'users file',
    what: 'users',
    maxBytes: MAX_BYTES.users,
    parse: (text) => atOnce(parseAccess(text, grantableRoles)),
    parseInSteps: (text) => parseAccess(text, grantableRoles),
    stillIn: async (former, text) => withPauses(remainingAccess(former, text)),
    nobody: (current) => ({ ...NO_ACCESS, suspended: current.suspended ?? current }),
    reloaded: ({ byName }) => ({ code: 'USERS_RELOADED', count: byName.size }),
    unusable: { code: 'USERS_UNUSABLE' },
    warningOf: ({ negationLine: line }) =>
      line === undefined
        ? undefined
        : { code: 'NEGATION_DROPPED', problem: `line ${line} of the users file: ${NEGATION_DROPPED}` },
  };
}

/** Users with bearer tokens, from a file that may change. */
export class UsersFileSource extends ListedUsers implements IdentitySource {
  readonly info = { type: 'token' } as const;

  async identify({ headers }: FastifyRequest): Promise<Identity | undefined> {
    const token = bearerToken(headers.authorization ?? '');
    if (token === undefined) return undefined;
    const identity = this.identityWith({ digest: digestOf(token).toString('base64url') });
    if (identity !== undefined) return identity;
    throw new HttpError(
      'UNAUTHENTICATED',
      'The bearer token is not that of a user. Check it, or ask an administrator for a new one.',
      {
        'www-authenticate': 'Bearer realm="muster", error="invalid_token"',
      },
    );
  }
}
