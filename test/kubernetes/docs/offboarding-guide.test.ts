import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { GuideMesh } from '../lab/guide-mesh.ts';
import { GuidePage } from '../lab/guide-page.ts';

const ALICE = 'alice@example.com';
const page = new GuidePage('sign-in/offboarding.md');
const mesh = GuideMesh.forAllTests([ALICE]);
const step = procedure();

step('offboarding.md, "See who is signed in": lists the sessions of the user in all clusters', async () => {
  const { stdout } = await mesh.run(page.block('See who is signed in'));
  expect(stdout.match(/^\S+ +\S+/gm)?.map((row) => row.split(/ +/))).toEqual([
    ['USER', 'CLUSTER'],
    ...['prod-eu', 'prod-us', 'store-17'].map((id) => [ALICE, id]),
  ]);
});

step('offboarding.md, "Block": ends the access of the user, and of nobody else', async () => {
  expect((await mesh.kubectl(ALICE)).code).toBe(0);
  await mesh.run(page.block('Block'));
  await mesh.run(page.inline('Block', 'muster policy status'));
  await mesh.expectBlocked(ALICE);
  await mesh.expectIntact();
});

step('offboarding.md, "Unblock": lets the user in again, and keeps the other block', async () => {
  await mesh.run(page.block('Unblock'));
  await mesh.expectAdmitted(ALICE);
  await mesh.expectIntact();
});

step('offboarding.md, "Auditors": the rule lets a user list sessions without the policy key', async () => {
  const list = page.inline('Auditors', 'muster sessions');
  expect(await mesh.attempt(list, ALICE)).toMatchObject({ code: 3, stdout: '' });
  const policy = parse(await mesh.read('policy.yaml')) as {
    users: { name: string; groups: string[] }[];
    rules: object[];
  };
  policy.users.find(({ name }) => name === ALICE)?.groups.push('security');
  policy.rules.push(...(parse(codeBlock('sign-in/offboarding.md', 'Auditors', 'yaml')) as typeof policy).rules);
  await mesh.write('policy.yaml', stringify(policy));
  await mesh.run('muster policy apply policy.yaml');
  await mesh.expectAdmitted(ALICE);
  expect((await mesh.run(list, ALICE)).stdout).toMatch(/^carol +store-17 /m);
  await mesh.expectIntact();
});

step('offboarding.md has no shell block that these tests do not run', () => {
  expect(page.untested()).toEqual([]);
});
