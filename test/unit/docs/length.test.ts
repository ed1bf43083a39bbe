import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

/** These pages had 42,607 words in 0.14.0. They may grow by 3 %, so that a newcomer can still read them. */
const MAX_WORDS = 43_885;
/** People look things up in these pages. A limit on them would drive contracts for users into source comments. */
const UNCOUNTED = ['docs/**/reference/**', 'docs/internals/**'];

/** Counts as `wc -w` does. */
const wordsIn = (file: string): number => readFileSync(file, 'utf8').match(/\S+/g)?.length ?? 0;

it('the README and the pages of docs outside reference and internals have at most 43,885 words', () => {
  const files = globSync(['README.md', 'docs/**/*.md'], { exclude: UNCOUNTED });
  expect(files).toEqual(expect.arrayContaining(['README.md', 'docs/install/sidecar.md', 'docs/sign-in/README.md']));
  const words = files.reduce((sum, file) => sum + wordsIn(file), 0);
  expect(words, 'Drop a topic that few need, and do not compress sentences').toBeLessThanOrEqual(MAX_WORDS);
});
