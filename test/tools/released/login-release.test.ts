import { expect, test } from 'vitest';
import { runMuster } from '../../helpers/general/program.ts';
import { lastRelease, programOf } from '../../helpers/released/release.ts';
import { expectBlockByAuditLog } from '../../helpers/sign-in/printed-names.ts';
import { CREDENTIAL, EDIT, VIEW, withServer } from '../../helpers/sign-in/token-login.ts';

test('overlap: a used session of the last release is kept, and that release uses the new profile and ends both', async () => {
  const release = await programOf(lastRelease());
  const { env, loginArgs, login, sessions } = await withServer([VIEW, EDIT]);
  const released = async (...args: readonly string[]): Promise<void> =>
    expect(await runMuster(args, { ...release, env })).toMatchObject({ code: 0 });
  await released(...loginArgs);
  await released(...CREDENTIAL);
  const before = sessions();
  const second = await login();
  expect(sessions()).toEqual([...before, second]);
  await released(...CREDENTIAL);
  await released('logout');
  expect(sessions()).toEqual([]);
});

test('overlap: at an auth server of the last release, the used session goes on until the logout', async () => {
  const { login, use, sessions, expectLogoutEndsAll } = await withServer([VIEW], await programOf(lastRelease()));
  const first = await login();
  await use();
  await login();
  expect(sessions()).toContain(first);
  expect(sessions()).toHaveLength(2);
  await expectLogoutEndsAll();
});

test('block: a sign-in server of the last release refuses the user of a subject from the audit log', async () => {
  await expectBlockByAuditLog(await programOf(lastRelease()));
});
