import { inviteCluster } from '../../../src/admin/invitation/invite.ts';
import { DAY_MS } from '../../../src/base/duration.ts';
import { type InviteFlags, parseInviteFlags } from '../../../src/cli/invite/flags.ts';
import { invokedAt } from './recording-invocation.ts';

/**
 * Runs `muster invite ID --days 1` as if it were almost a day ago.
 *
 * @param endsAt the end of the certificates, as wall time in milliseconds
 * @param flags their paths must be absolute
 * @returns the configuration file, or the Helm values
 */
export async function inviteBriefly(folder: string, id: string, flags: InviteFlags, endsAt: number): Promise<string> {
  const parsed = parseInviteFlags(id, { ...flags, days: '1' });
  if (!parsed.ok) throw new Error(parsed.error.join('; '));
  const invited = await inviteCluster(folder, parsed.value, invokedAt(endsAt - DAY_MS));
  if (!invited.ok) throw new Error(invited.error);
  return invited.value.config;
}
