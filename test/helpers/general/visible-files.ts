import { readdirSync } from 'node:fs';

/** The names in a folder of the checkout, without hidden files such as the `.DS_Store` that macOS leaves there. */
export function visibleFiles(folder: string): string[] {
  return readdirSync(folder).filter((name) => !name.startsWith('.'));
}
