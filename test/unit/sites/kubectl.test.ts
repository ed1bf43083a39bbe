import { expect, test } from 'vitest';
import { errorLines } from '../../../src/sites/kubectl.ts';

test.each([
  'Error from server: error when applying patch:\n{"stringData":{"password":"hunter2"}}\nto:\nName: "db"',
  // This is how Kustomize 5.0 repeats the file of a patch.
  'error: unable to parse SM or JSON patch from [kind: Secret\nstringData:\n  password: hunter2\n]',
  'The request is invalid: patch: Invalid value: "map[stringData:map[password:hunter2]]": cannot convert "db"',
  'Secret "db" is invalid: patch: Invalid value: "{\\"stringData\\":{\\"password\\":\\"hunter2\\"}}": bad',
])("kubectl's error does not repeat an object: %#", (stderr) => {
  expect(errorLines(stderr).join()).toContain('(not shown)');
  expect(errorLines(stderr).join()).not.toContain('hunter2');
});

test("kubectl's error shows no line of a key, not even its short last one", () => {
  const lines = errorLines(`error: cannot read\n${'aB3dEf9h'.repeat(8)}\nhunter2=\n(end)`);
  expect(lines).toEqual(['error: cannot read', '(not shown)', '(end)']);
});

test("a long line of kubectl's error keeps both ends, and warnings are left out", () => {
  const [line, ...others] = errorLines(`# Warning: old field\nerror: first ${'in a folder: '.repeat(200)}last\n`);
  expect([line, others]).toEqual([expect.stringMatching(/^error: first .{200,300}….{200,300}last$/), []]);
});
