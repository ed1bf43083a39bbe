import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '../general/eventually.ts';
import { reservePorts } from '../general/ports.ts';
import type { Agents } from '../node/agents.ts';

export const TOKENS = { apps: 'a1'.repeat(32), people: 'b2'.repeat(32) };

export function bearer(token: string): Record<string, string> {
  return { authorization: `Bearer ${token}` };
}

/** Writes {@link TOKENS} as `echo` does, with a final newline. */
export async function writeTokens(folder: string): Promise<void> {
  for (const [name, token] of Object.entries(TOKENS)) await writeFile(join(folder, name), `${token}\n`);
}

/** Starts an agent, and waits until its readers' port is open. */
export async function startWithReaders(agents: Agents, id: string, ...flags: readonly string[]) {
  const [folder, [port = 0]] = await Promise.all([agents.directory(), reservePorts(1)]);
  await writeTokens(folder);
  const agent = await agents.start(id, `--http-readers-bind=127.0.0.1:${port}`, '--http-readers-dir', folder, ...flags);
  const url = `http://127.0.0.1:${port}`;
  await eventually({ what: `${url} listens`, read: async () => (await fetch(`${url}/livez`)).ok, until: Boolean });
  return { agent, port, url, folder };
}
