import { readFileSync } from 'node:fs';

const FENCED = /^( *)```(\w*)\n(.*?)^\1```$/gms;
const SHELLS = new Set(['', 'sh', 'bash', 'shell', 'console']);

interface Block {
  readonly heading: string;
  readonly code: string;
}

/** The commands of a page in docs/, by heading. A section ends at the next heading of any level. */
export class GuidePage {
  readonly #path: string;
  /** The text of each section, without its code blocks. */
  readonly #prose = new Map<string, string>();
  readonly #blocks: Block[] = [];
  readonly #taken = new Set<Block>();

  constructor(name: string) {
    this.#path = `docs/${name}`;
    const parts = new RegExp(`${FENCED.source}|^#+ ([^\n]*)$|^[^\n]+$`, FENCED.flags);
    let heading = '';
    for (const [line, indent, language = '', code, title] of readFileSync(this.#path, 'utf8').matchAll(parts)) {
      heading = title ?? heading;
      if (code === undefined) this.#prose.set(heading, `${this.#prose.get(heading) ?? ''} ${line.trim()}`);
      else if (SHELLS.has(language)) {
        this.#blocks.push({ heading, code: code.replaceAll(new RegExp(`^${indent}`, 'gm'), '') });
      }
    }
  }

  /** The only shell block of a section that contains a text. */
  block(heading: string, containing = ''): string {
    const found = this.#blocks.filter((each) => each.heading === heading && each.code.includes(containing));
    const block = this.#only(found, `shell block with "${containing}"`, heading);
    this.#taken.add(block);
    return block.code;
  }

  /** The only text in backticks in a section that contains a text. Repetitions of it count as one. */
  inline(heading: string, containing: string): string {
    const spans = Array.from((this.#prose.get(heading) ?? '').matchAll(/`([^`]+)`/g), ([, code = '']) => code);
    const found = [...new Set(spans)].filter((code) => code.includes(containing));
    return this.#only(found.includes(containing) ? [containing] : found, `command with "${containing}"`, heading);
  }

  /** The shell blocks that no test has asked for. The last test of a file expects none. */
  untested(): readonly Block[] {
    return this.#blocks.filter((block) => !this.#taken.has(block));
  }

  #only<Item>([item, ...others]: readonly Item[], what: string, heading: string): Item {
    if (item !== undefined && others.length === 0) return item;
    throw new Error(`${this.#path} must have exactly one ${what} below "${heading}"`);
  }
}
