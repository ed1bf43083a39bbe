import { expect, it } from 'vitest';
import { newUserKey } from '../../../../src/platform/security/user-key.ts';
import { runInProcess } from '../../../helpers/cli/in-process.ts';

it.each([
  [['wren@example.com\u200b'], 'the user has the invisible character U+200B'],
  [['wren\u00a0smith'], 'the user has the invisible character U+00A0'],
  [['wren', '--subject', '\u202a42'], '--subject: has the invisible character U+202A'],
])('muster block %j names the character that would make it miss the user', async (args, message) => {
  const ran = await runInProcess(['block', ...args, '--yes']);
  expect(ran).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
});

it('muster block neither publishes nor prints a private key', async () => {
  const [, line = ''] = newUserKey().pem.split('\n');
  const { code, stderr } = await runInProcess(['block', 'wren', '--subject', line, '--yes']);
  expect([code, stderr]).toEqual([2, expect.stringContaining('is a private key')]);
  expect(stderr).not.toContain(line);
});
