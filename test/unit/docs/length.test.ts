import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const MAX_WORDS = 83_000;
/** The tests' own pages do not count, and neither do the folders that Git ignores. */
const UNCOUNTED = ['test/**', '**/node_modules/**', 'dist/**', 'artifacts/**', 'coverage/**'];

/** Counts as `wc -w` does. */
const wordsIn = (file: string): number => readFileSync(file, 'utf8').match(/\S+/g)?.length ?? 0;

it('all Markdown outside test has at most 83,000 words', () => {
  const files = globSync('**/*.md', { exclude: UNCOUNTED });
  expect(files).toEqual(expect.arrayContaining(['README.md', 'docs/sign-in/README.md', 'src/wire/README.md']));
  const words = files.reduce((sum, file) => sum + wordsIn(file), 0);
  expect(words, 'Drop a topic that few need, and do not compress sentences').toBeLessThanOrEqual(MAX_WORDS);
});
