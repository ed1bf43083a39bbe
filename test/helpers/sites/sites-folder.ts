import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { version } from '../../../src/platform/process/version.ts';
import { runInProcess } from '../cli/in-process.ts';
import type { Finished } from '../general/program.ts';

export const IMAGE = 'own.test/muster';

/** The keys that the site `id` needs of its own. */
export function siteKeys(id: string, keys: object = {}, cluster: object = {}): object {
  return {
    context: id,
    host: `muster.${id}.example.com`,
    ...keys,
    cluster: { serviceUrl: `https://login.${id}.example.com`, ...cluster },
  };
}

/** A folder for a sites.yaml and its tree, which is deleted when the test ends. */
export class SitesFolder {
  readonly #root = mkdtempSync(join(tmpdir(), 'muster-sites-'));

  constructor() {
    onTestFinished(() => rmSync(this.#root, { recursive: true }));
  }

  at(path: string): string {
    return join(this.#root, path);
  }

  put(path: string, text: string | Uint8Array): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), text);
  }

  read(path: string): string {
    return readFileSync(this.at(path), 'utf8');
  }

  /** The text of each file below a folder, by its path there. */
  files(folder = 'sites'): Readonly<Record<string, string>> {
    const paths = readdirSync(this.at(folder), { recursive: true, withFileTypes: true })
      .filter((each) => each.isFile())
      .map((each) => join(each.parentPath, each.name));
    return Object.fromEntries(paths.map((path) => [relative(this.at(folder), path), readFileSync(path, 'utf8')]));
  }

  /** Writes sites.yaml with these keys. Without `sites`, it has the one site `eu`. */
  describe(keys: object): void {
    const usual = { mesh: 'acme', image: `${IMAGE}:${version}`, namespace: 'shop', sites: { eu: siteKeys('eu') } };
    this.put('sites.yaml', stringify({ ...usual, ...keys }));
  }

  async render(...flags: readonly string[]): Promise<Finished> {
    return runInProcess(['render', '--file', this.at('sites.yaml'), ...flags]);
  }
}
