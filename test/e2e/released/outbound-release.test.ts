import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import type { ProgramOptions } from '../../helpers/general/program.ts';
import { buildRelease, programIn, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';
import { idsOf } from '../lab/lab.ts';
import { AFTERMATH_MS, keepUp, lasting } from '../lab/lengths.ts';
import { OutboundMesh } from '../lab/outbound-mesh.ts';
import { NOT_HEALTHY } from '../lab/record.ts';

let released: ProgramOptions;

beforeAll(async () => {
  released = programIn(await buildRelease('deddb0c'));
}, RELEASE_BUILD_MS);

test('an agent of the release deddb0c works with relays as before; an outbound member names it in its log and in muster doctor', async (context) => {
  const mesh = new OutboundMesh({ relays: 3, outbound: 1, exit: { natIdleSeconds: 30 } }).shownIfFailed(context);
  context.onTestFinished(async () => mesh.dispose());
  const { lab } = mesh;
  const [relays, old, member] = [mesh.relays.slice(0, 2), lab.host(2), mesh.spoke(0)];
  await mesh.prepare();
  for (const host of relays) await mesh.start(host);
  await mesh.start(old, released);
  await mesh.linked(mesh.relays);
  await keepUp(AFTERMATH_MS);
  const formedAt = performance.now();
  await keepUp(lasting({ ci: 6, full: 60 }));
  expect(mesh.logSince(formedAt, mesh.relays)).toStrictEqual([]);

  const agent = await mesh.start(member);
  await mesh.linked([...relays, member], relays);
  await eventually({
    what: `the log of ${member.name} names ${old.name}`,
    read: () => agent.logged('MEMBERS_TOO_OLD'),
    until: (lines) => lines.some(({ msg }) => msg.includes(`"${old.name}"`)),
  });
  const { code, stdout } = await mesh.doctor(member);
  expect(stdout).toContain(`Upgrade Muster in "${old.name}"`);
  expect(code).toBe(3);
  await keepUp(lasting({ ci: 0, full: 120 }));
  expect(lab.record.showings({ members: idsOf(mesh.relays), states: NOT_HEALTHY })).toStrictEqual([]);

  await mesh.stop([old], 'SIGTERM');
  await mesh.start(old);
  await mesh.linked(mesh.members, relays);
  const after = await mesh.doctor(member);
  expect(after.code, after.stdout).toBe(0);
});
