import { X509Certificate } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { DAY_MS } from '../../src/base/duration.ts';
import { fetchMemberlist } from '../../src/remote/agent/agent-api.ts';
import { eventually } from '../helpers/eventually.ts';
import { runMuster } from '../helpers/program.ts';
import { daysLeft, startFleet } from '../helpers/renewal-fleet.ts';

const kept = (each: X509Certificate) => [each.publicKey.export({ format: 'jwk' }), each.validFrom, each.subjectAltName];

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
  const [empty, wrong] = await Promise.all([
    renew(['--ca-key', '-', '--yes']),
    renew(['--ca-key', `${folder}/policy.key`]),
  ]);
  expect(empty).toMatchObject({ code: 1, stderr: 'muster renew: the key of --ca-key is empty\n' });
  expect(wrong).toMatchObject({ code: 1, stderr: expect.stringContaining('--ca-key is not the private key of') });
  const unasked = await renew(['--ca-key', key, '--days', '90']);
  expect(unasked).toMatchObject({ code: 1, stdout: expect.stringMatching(/^Extend until [\d-]+: eu, kiosk\n$/) });

  const first = await renew(['--ca-key', '-', '--days', '90', '--yes'], key);
  expect(first).toMatchObject({ code: 0, stderr: '', stdout: expect.stringContaining('Renewed in 2 of 2 clusters.') });
  const after = await presented();
  expect(after.map(daysLeft)).toEqual([90, 90, 90]);
  expect(after.map(kept)).toEqual(before.map(kept));
  expect(new X509Certificate(await readFile(`${folder}/certificates/kiosk.auth.crt`)).raw).toEqual(after[2]?.raw);

  const second = await renew(['--ca-key', '-', '--yes'], key);
  expect(second).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^Already valid until \S+ eu, kiosk\nNothing was extended\. Up to date in 2 of 2/),
  });
  expect(await renew(['--ca-key', key, '--dry-run'])).toMatchObject({ code: 0, stderr: '' });
});

it('muster renew: refuses flags that cannot work together, before it reads a key', async () => {
  const { code, stderr } = await runMuster(['renew', '--ca-key', '-', '--key', '-', '--days', '0']);
  expect(code).toBe(2);
  expect(stderr).toMatch(/^--days: .*\nonly one of --ca-key and --key .*\n--ca-key - needs --yes/);
});
