import type { X509Certificate } from 'node:crypto';
import { presentedAt } from '../../../src/admin/renewal/presented.ts';
import { DAY_MS } from '../../../src/base/duration.ts';
import { HANG_MS } from '../general/patience.ts';
import { reservePorts } from '../general/ports.ts';
import { runMuster } from '../general/program.ts';
import { startCluster } from '../sign-in/tunnel-mesh.ts';
import { inviteBriefly } from './invite-briefly.ts';
import { InvitedMesh } from './invited-mesh.ts';

/** The reachable cluster eu and the outbound cluster kiosk. `presented` asks eu's agent and both auth servers. */
export async function startFleet(endsAt: number) {
  const mesh = await InvitedMesh.init({});
  const folder = mesh.path('acme');
  const [gossipPort = '', authPort = ''] = (await reservePorts(2)).map(String);
  await mesh.write('users', '{"users":[]}');
  await mesh.write('eu.yaml', await inviteBriefly(folder, 'eu', { host: '127.0.0.1', gossipPort, authPort }, endsAt));
  await mesh.write('kiosk.yaml', await inviteBriefly(folder, 'kiosk', { outbound: true }, endsAt));
  const [eu, kiosk] = await Promise.all([startCluster(mesh, 'eu'), startCluster(mesh, 'kiosk')]);
  const presented = async (): Promise<readonly X509Certificate[]> =>
    Promise.all(
      [`https://127.0.0.1:${gossipPort}`, eu.url, kiosk.url].map(async (url) => {
        const certificate = await presentedAt(url, AbortSignal.timeout(HANG_MS));
        if (!certificate.ok) throw new Error(certificate.error);
        return certificate.value;
      }),
    );
  const renew = async (flags: readonly string[], input = '/dev/null') =>
    runMuster(['renew', '--dir', folder, '--timeout', `${HANG_MS / 2}ms`, ...flags], {
      inside: ['sh', '-c', 'exec "$@" < "$0"', input],
    });
  return { mesh, folder, eu, presented, renew };
}

export const daysLeft = ({ validTo }: X509Certificate): number =>
  Math.round((Date.parse(validTo) - Date.now()) / DAY_MS);
