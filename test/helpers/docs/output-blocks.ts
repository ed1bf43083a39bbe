/**
 * Compares the blocks of output in the manual with what a command has printed. Each such block follows a comment that
 * names it: `<!-- output: members -->`. With `WRITE_OUTPUT=yes`, a block that differs is rewritten.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';

/** Replaces what differs from run to run. The manual keeps the values of one real run, so that they fit together. */
function steady(text: string): string {
  return text
    .replaceAll(/\d{4}-\d\d-\d\d/g, 'DATE')
    .replaceAll(/\d\d:\d\d(?::\d\d)?/g, 'TIME')
    .replaceAll(/\b(?:\d+(?:\.\d+)? ?(?:ms|[smhd]))+\b/g, 'DURATION')
    .replaceAll(/ {2,}/g, '  ');
}

function blockIn(
  page: string,
  name: string,
): { readonly before: string; readonly shown: string; readonly after: string } {
  const text = readFileSync(`docs/${page}`, 'utf8');
  const [, before, shown = '', after = ''] =
    new RegExp(`^(.*<!-- output: ${name} -->\n\n\`\`\`text\n)(.*?)(\`\`\`.*)$`, 's').exec(text) ?? [];
  if (before === undefined) throw new Error(`docs/${page} has no block below <!-- output: ${name} -->`);
  return { before, shown, after };
}

export function expectShownOutput(page: string, name: string, printed: string): void {
  const { before, shown, after } = blockIn(page, name);
  if (process.env['WRITE_OUTPUT'] === 'yes' && steady(shown) !== steady(printed)) {
    writeFileSync(`docs/${page}`, before + printed + after);
  }
  const advice = `"${name}" in docs/${page}, which WRITE_OUTPUT=yes rewrites`;
  expect(steady(blockIn(page, name).shown), advice).toBe(steady(printed));
}
