import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { EventSourceClient } from '../../helpers/http/event-source.ts';
import { makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';
import { AttackedMesh } from '../../helpers/transport/attacks/attacked-mesh.ts';
import { FLOODS } from '../../helpers/transport/attacks/floods.ts';
import { LIES } from '../../helpers/transport/attacks/lies.ts';

const PREVENTED = [...LIES, ...FLOODS].filter(({ certificatesPrevent }) => certificatesPrevent === true);

let mesh: AttackedMesh;
let watches: readonly EventSourceClient[] = [];

beforeAll(async () => {
  mesh = await AttackedMesh.start({ certificates: true });
  watches = mesh.all.map(({ http }) => new EventSourceClient(`http://${http}/api/v1alpha1/memberlist?watch=true`));
});

afterAll(async () => {
  for (const watch of watches) watch.close();
  await mesh.dispose();
});

/** Checks that no agent has shown anything else than the three agents as they are, at any time. */
function expectUnchanged(): void {
  for (const { events } of watches) {
    const members = events.flatMap(({ data }) => data.member ?? []);
    const shown = members.map(({ id, address, state }) => JSON.stringify({ id, address, state }));
    expect([...new Set(shown)]).toHaveLength(3);
    expect(members.filter(({ peerState }) => peerState === 'DEAD')).toEqual([]);
  }
}

describe('a mesh with certificates', () => {
  test.each([
    { who: 'in plaintext', reason: 'not_tls', isSecure: false },
    { who: 'with a certificate of another CA', reason: 'certificate_unknown_issuer', isSecure: true },
  ])('refuses every connection of a stranger $who', async ({ reason, isSecure }) => {
    const certificate = isSecure ? await makeNodeCertificate(mesh.agents.mesh, 'liar', await makeCa()) : undefined;
    const refused = /UNAVAILABLE|PERMISSION_DENIED/;
    for (const { play } of PREVENTED) {
      mesh.attackWith(certificate);
      await expect(play(mesh)).rejects.toThrow(refused);
    }
    await expect(mesh.sendHeartbeat('c')).rejects.toThrow(refused);
    const metrics = await mesh.all[0].metrics();
    expect(metrics.value('muster_messages_refused_total', { reason })).toBeGreaterThanOrEqual(PREVENTED.length);
    await mesh.expectUnharmed();
    expectUnchanged();
  });

  test.each(PREVENTED)('does not change when a compromised member sends $what', async ({ play }) => {
    mesh.attackWith(await mesh.agents.certify('liar'));
    await play(mesh);
    await mesh.expectUnharmed();
    expectUnchanged();
  });

  test('keeps no leave of an invented member', async () => {
    const leave = { id: 'invented', state: 'DEAD', left: true, forgotten: true } as const;
    mesh.attackWith(await mesh.agents.certify('liar'));
    await mesh.sendRecords([leave]);
    await expect(mesh.sendRecords([leave], 'invented')).rejects.toThrow('PERMISSION_DENIED');
    expect((await mesh.all[0].metrics()).value('muster_tombstones')).toBe(0);
  });

  test('notices a death although a compromised member sends heartbeats and records of the dead one', async () => {
    const damaged = await AttackedMesh.start({ certificates: true });
    onTestFinished(async () => damaged.dispose());
    const [a, b, c] = damaged.all;
    damaged.attackWith(await damaged.agents.certify('liar'));
    c.kill('SIGKILL');
    await eventually({
      what: 'both show the death',
      read: async () => {
        await damaged.sendRecords([{ id: 'c' }]);
        for (const agent of [a, b])
          await expect(damaged.sendHeartbeat('c', agent)).rejects.toThrow('PERMISSION_DENIED');
        return Promise.all([a, b].map(async (agent) => (await damaged.shown('c', agent))?.peerState));
      },
      until: (states) => states.every((state) => state === 'DEAD'),
    });
  });
});
