import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';

const UNIT = 'deploy/systemd/muster.service';

/** Runs a tool of systemd. Fails if it is missing. */
function run(tool: string, ...args: readonly string[]) {
  const { error, status, stdout, stderr } = spawnSync(tool, args, { encoding: 'utf8' });
  expect(error).toBeUndefined();
  return { status, stdout, stderr };
}

test('systemd-analyze verify finds no mistake in the unit', () => {
  expect(run('systemd-analyze', 'verify', UNIT)).toEqual({ status: 0, stdout: '', stderr: '' });
});

test('systemd-analyze security rates the unit below 2.0', () => {
  const { status, stdout } = run('systemd-analyze', 'security', '--offline=true', '--threshold=19', UNIT);
  expect(stdout).toContain('Overall exposure level for muster.service');
  expect(status, stdout).toBe(0);
});

test('systemd-sysusers creates the user of the unit', () => {
  const { status, stderr } = run('systemd-sysusers', '--dry-run', resolve('deploy/systemd/muster.conf'));
  expect(status, stderr).toBe(0);
});
