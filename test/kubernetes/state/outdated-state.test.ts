import { beforeAll, expect, test } from 'vitest';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { SidecarMesh } from './sidecar-mesh.ts';

let api: ApiAdmin;
beforeAll(async () => {
  api = await sharedApiServer();
});

test.each(['remove', 'revoke'])('state: one from before muster %s does not bring the cluster back', async (command) => {
  const mesh = await SidecarMesh.of(api, 'us', 'ap', 'other');
  const [secret, disk] = [mesh.secretOf('ap'), `--data-dir=${mesh.files.path('kept')}`];
  const us = await mesh.startAll('us', 'other');
  await (await mesh.start('ap', disk)).waitFor(allHealthy('ap', 'other', 'us'), HANG_MS, 'all have joined');
  await mesh.end('SIGTERM', 'ap');
  await secret.untilItHas('other');
  const outdated = await secret.value();
  await mesh.end('SIGKILL', 'other');
  await us.waitFor(
    (members) => members.every(({ isLocal, peerState }) => isLocal || peerState === 'DEAD'),
    HANG_MS,
    'is alone',
  );
  expect((await mesh.command(us, command, 'other', '--timeout=2s')).stdout).toContain('Sent to');

  for (const source of ['snapshot', 'Secret', 'late Secret']) {
    await secret.put(source === 'snapshot' ? undefined : outdated);
    secret.way = source === 'late Secret' ? 'down' : 'open';
    const ap = await mesh.start('ap', ...(source === 'snapshot' ? [disk] : []));
    secret.way = 'open';
    await secret.untilItHas('revocation/other');
    // An agent lists the members of its state after a few cycles.
    await ap.handshakes(8);
    expect
      .soft(
        (await ap.memberlist()).map(({ id }) => id),
        source,
      )
      .toEqual(['ap', 'us']);
    expect.soft((await ap.get('/api/v1alpha1/services')).headers.get('warning'), source).toBeNull();
    await mesh.end('SIGTERM', 'ap');
    expect
      .soft(
        (await secret.state()).records.map(({ id }) => id),
        source,
      )
      .not.toContain('other');
  }
});
