import { ExplainedError } from '../../base/text.ts';
import { lastKeyOf } from '../../login/profile/last-key.ts';
import { Profiles } from '../../login/profile/profile.ts';
import { wishOf } from '../../login/wish.ts';
import { parseSelector } from '../../terminal/flags.ts';
import { logIn } from './login.ts';

/**
 * Repeats the last login to a mesh that was no elevation, with the same kind of credentials, and prints nothing on standard output. It also
 * renews the sessions that have ended in other clusters, and leaves running elevations alone.
 *
 * @param program the entry point of the command `muster`
 * @param cluster the id of one whose session has ended, perhaps before its time
 * @throws {Error} if it has begun no session
 */
export async function repeatLogin(mesh: string, program: string, cluster?: string): Promise<void> {
  const profile = await new Profiles().of(mesh);
  const { user, clusters, kubeconfigs, request } = profile;
  const { selector: text, role = [], for: period, browser = true, key } = request ?? {};
  if (user.type === 'key' && lastKeyOf(profile) === undefined)
    throw new ExplainedError('your key can not be read again');
  const flags = {
    browser,
    role,
    ...(text === undefined ? {} : { selector: text }),
    ...(period === undefined ? {} : { for: period }),
    ...(key === undefined ? {} : { key }),
  };
  const [selector, wish] = [parseSelector(text), wishOf(flags)];
  if (!selector.ok || !wish.ok) throw new ExplainedError('your last login can not be repeated; run "muster login"');
  const now = Date.now();
  const over = clusters.filter(({ id, until = 0 }) => id === cluster || until <= now);
  const elevated = clusters.filter(({ id, elevatedUntil = 0 }) => id !== cluster && elevatedUntil > now);
  const scope = {
    // Released versions have stored neither a selector nor the ends of sessions, so all their clusters are included.
    selector: request === undefined ? undefined : selector.value,
    including: new Set(over.map(({ id }) => id)),
    excluding: new Set(elevated.map(({ id }) => id)),
  };
  const token = user.type === 'token' ? user : undefined;
  const ended = new AbortController();
  try {
    await logIn({ known: [profile], program, flags, scope, wish: wish.value, token, kubeconfigs }, ended.signal);
  } finally {
    ended.abort();
  }
}
