import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';

/** The versions of haproxy with which a page says that its example is tested. */
export function haproxyVersions(page: string): readonly string[] {
  const versions =
    /(?:tested|works) with haproxy ([\d., ]+and [\d.]+)/.exec(readFileSync(page, 'utf8'))?.[1]?.match(/\d+\.\d+/g) ??
    [];
  if (versions.length === 0) throw new Error(`${page} names no version of haproxy`);
  return versions;
}

/** Installs a version of haproxy. @returns a PATH on which it comes first */
export async function pathWithHaproxy(version: string): Promise<string> {
  const { stdout } = await promisify(execFile)('scripts/install/haproxy.sh', [version]);
  return `${stdout.trim()}:${process.env['PATH']}`;
}
