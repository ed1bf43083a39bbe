import { readFileSync } from 'node:fs';

type Language = 'sh' | 'yaml' | 'hcl' | 'promql';

/** The code blocks in one language below a heading of a page in docs/, in their order. */
export function codeBlocks(page: string, heading: string, language: Language): readonly string[] {
  // A heading follows an empty line, unlike the comment that names the file of a block.
  const sections = readFileSync(`docs/${page}`, 'utf8').split(/(?:^|\n\n)##? /);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^( *)```(\w+)\n(.*?)^\1```$/gms)].filter((match) => match[2] === language);
  if (blocks.length === 0) throw new Error(`docs/${page} has no ${language} below "${heading}"`);
  return blocks.map(([, indent = '', , code = '']) => code.replaceAll(new RegExp(`^${indent}`, 'gm'), ''));
}

/** The one block of {@link codeBlocks} that contains a text. */
export function codeBlock(page: string, heading: string, language: Language, containing = ''): string {
  const [block, ...others] = codeBlocks(page, heading, language).filter((code) => code.includes(containing));
  if (block === undefined || others.length > 0) {
    throw new Error(`docs/${page} must have exactly one block with "${containing}" below "${heading}"`);
  }
  return block;
}

/** The shell blocks in the comments of an example, where they are indented by three spaces. */
export function commandsInComments(file: string): readonly string[] {
  const blocks = readFileSync(file, 'utf8').match(/(?:^# {3}.*\n)+/gm) ?? [];
  return blocks.map((block) => block.replaceAll(/^# {3}/gm, ''));
}

/** The commands of a shell block, each with its continuation lines. */
export const commandsOf = (block: string): readonly string[] => block.trim().split(/(?<!\\)\n/);
