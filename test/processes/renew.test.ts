import { X509Certificate } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { DAY_MS } from '../../src/base/duration.ts';
import { presentedAt } from '../../src/cli/renew/presented.ts';
import { fetchMemberlist } from '../../src/remote/agent/agent-api.ts';
import { eventually } from '../helpers/eventually.ts';
import { inviteBriefly } from '../helpers/invite-briefly.ts';
import { InvitedMesh } from '../helpers/invited-mesh.ts';
import { HANG_MS } from '../helpers/patience.ts';
import { reservePorts } from '../helpers/ports.ts';
import { runMuster } from '../helpers/program.ts';
import { startCluster } from '../helpers/tunnel-mesh.ts';

/** The reachable cluster eu and the outbound cluster kiosk. `ports` are those of eu's agent and of both auth servers. */
async function startFleet(endsAt: number) {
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

const daysLeft = ({ validTo }: X509Certificate): number => Math.round((Date.parse(validTo) - Date.now()) / DAY_MS);

it('muster renew: learns the certificates that the folder lacks, and every port presents its extension', async () => {
  const { mesh, folder, eu, presented, renew } = await startFleet(Date.now() + DAY_MS);
  await eventually({
    what: 'a tunnel leads to kiosk',
    read: async () => fetchMemberlist(eu.agent),
    until: (list) => list.ok && list.value.members.some(({ state }) => state.tunnelRelays?.length === 1),
  });
  const key = await mesh.write('ca.key', await readFile(`${folder}/ca.key`, 'utf8'));
  await Promise.all(['certificates', 'ca.key'].map(async (name) => rm(`${folder}/${name}`, { recursive: true })));
  const before = await presented();
  const unasked = await renew(['--ca-key', key, '--days', '90']);
  expect(unasked).toMatchObject({ code: 1, stdout: expect.stringMatching(/^Extend until [\d-]+: eu, kiosk\n$/) });

  const first = await renew(['--ca-key', '-', '--days', '90', '--yes'], key);
  expect(first).toMatchObject({ code: 0, stderr: '', stdout: expect.stringContaining('Renewed in 2 of 2 clusters.') });
  const after = await presented();
  expect(after.map(daysLeft)).toEqual([90, 90, 90]);
  const kept = (each: X509Certificate) => [
    each.publicKey.export({ format: 'jwk' }),
    each.validFrom,
    each.subjectAltName,
  ];
  expect(after.map(kept)).toEqual(before.map(kept));
  expect(new X509Certificate(await readFile(`${folder}/certificates/kiosk.auth.crt`)).raw).toEqual(after[2]?.raw);

  const second = await renew(['--ca-key', '-', '--yes'], key);
  expect(second).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^Already valid until \S+ eu, kiosk\nRenewed in 2/),
  });
});

it('muster renew: brings back a fleet in which every certificate has expired, and names a cluster that is away', async () => {
  const { folder, presented, renew } = await startFleet(Date.now() - 60_000);
  await inviteBriefly(folder, 'away', { outbound: true }, Date.now() + DAY_MS);
  expect((await runMuster(['policy', 'status', '--dir', folder])).stderr).toContain('its certificate has expired');
  const { code, stdout } = await renew(['--days', '30', '--yes']);
  expect(stdout).toMatch(/Renewed in 2 of 3 clusters\. Not confirmed by:\n {2}away: not started yet/);
  expect(code).toBe(3);
  expect((await presented()).map(daysLeft)).toEqual([30, 30, 30]);
});
