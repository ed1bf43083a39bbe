import { expect, test } from 'vitest';
import { noFolder } from '../../../../src/admin/folder/find.ts';

test.each([
  [undefined, 'no folder here has a clusters.yaml'],
  ['proto', 'proto has no clusters.yaml'],
  ['no-such-folder', 'no-such-folder does not exist'],
])('--dir %s is not the folder of a mesh, because %s', (dir, cause) => {
  expect(noFolder(dir).message).toContain(`because ${cause};`);
});
