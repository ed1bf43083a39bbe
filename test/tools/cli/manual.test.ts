import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

it('mandoc finds no errors in the manual page', () => {
  const { stdout, stderr, error } = spawnSync('mandoc', ['-T', 'lint', '-W', 'warning', 'man/muster.1'], {
    encoding: 'utf8',
  });
  expect(error).toBeUndefined();
  const findings = `${stdout}${stderr}`.split('\n').filter((line) => line !== '');
  // The page has a version and no date.
  expect(findings.filter((line) => !line.includes('missing date'))).toEqual([]);
});
