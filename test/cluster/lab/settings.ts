import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { codeBlocks } from './manual.ts';
import type { Terminal } from './terminal.ts';

export const STORE_SETTINGS = 'acme/values-without-keys/store-settings.yaml';

const isSection = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function merged(old: unknown, added: unknown): unknown {
  if (!(isSection(old) && isSection(added))) return added;
  return { ...old, ...Object.fromEntries(Object.entries(added).map(([key, value]) => [key, merged(old[key], value)])) };
}

/**
 * Does what a person does in an editor: merges the blocks below a heading into the files that their first lines name.
 */
export function editSettings(
  terminal: Pick<Terminal, 'folder' | 'write'>,
  page: string,
  heading: string,
  adapt = (block: string) => block,
): void {
  for (const block of codeBlocks(page, heading, 'yaml')) mergeBlock(terminal, adapt(block));
}

/** Merges a block into the file that its first line names, if it names one. */
export function mergeBlock(terminal: Pick<Terminal, 'folder' | 'write'>, block: string): void {
  const [, name] = /^# (\S+\.yaml)\n/.exec(block) ?? [];
  if (name !== undefined) mergeInto(terminal, name, parse(block));
}

/** Merges values into a YAML file. A key whose value is undefined is deleted. */
export function mergeInto(terminal: Pick<Terminal, 'folder' | 'write'>, name: string, values: unknown): void {
  const path = join(terminal.folder, name);
  mkdirSync(dirname(path), { recursive: true });
  const old: unknown = existsSync(path) ? parse(readFileSync(path, 'utf8')) : {};
  terminal.write(name, stringify(merged(old, values)));
}
