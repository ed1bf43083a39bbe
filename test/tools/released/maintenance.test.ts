import { expect, test } from 'vitest';
import { idsAt, servingMesh } from '../../helpers/admin/serving-mesh.ts';
import { lastRelease, programOf } from '../../helpers/released/release.ts';

test('muster maintenance names a cluster of the last release, which passes it on but does not obey', async () => {
  const { agent, admin } = await servingMesh({ us: await programOf(lastRelease()), eu: {} });
  expect(await admin('maintenance', 'start', 'eu', '--reason=INC-42')).toMatchObject({
    code: 3,
    stdout: expect.stringMatching(/1 of 2 clusters.*\n {2}us: does not obey "muster maintenance"/),
  });
  expect([await idsAt(agent('eu')), await idsAt(agent('us'))]).toEqual(['us', 'eu us']);
  expect(await admin('maintenance', 'end', 'eu')).toMatchObject({ code: 0 });
});
