// Signs in at the readers' port of a release, and keeps the tokens that it accepted and the cookie that it set.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { eventually } from '../../test/helpers/general/eventually.ts';
import { reservePorts } from '../../test/helpers/general/ports.ts';
import type { ProgramOptions } from '../../test/helpers/general/program.ts';
import { TOKENS, writeTokens } from '../../test/helpers/http/readers-port.ts';
import { AgentProcess } from '../../test/helpers/node/agent-process.ts';
import { Agents } from '../../test/helpers/node/agents.ts';

export async function writeReleasedReaders(program: ProgramOptions, target: string): Promise<void> {
  const [agents, [port = 0], tokens] = [new Agents(), await reservePorts(1), resolve(target, 'tokens')];
  const url = `http://127.0.0.1:${port}`;
  mkdirSync(tokens, { recursive: true });
  await writeTokens(tokens);
  try {
    const flags = [`--http-readers-bind=127.0.0.1:${port}`, '--http-readers-dir', tokens];
    await agents.add(new AgentProcess('node', flags, program)).ready();
    await eventually({ what: `${url} listens`, read: async () => (await fetch(`${url}/livez`)).ok, until: Boolean });
    const { headers, status } = await fetch(`${url}/login`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ token: TOKENS.people }),
      redirect: 'manual',
    });
    const [cookie] = headers.getSetCookie();
    if (cookie === undefined) throw new Error(`POST /login responded with ${status} and without a cookie`);
    writeFileSync(join(target, 'cookie.txt'), `${headers.get('date')}\n${cookie}\n`);
  } finally {
    await agents.dispose();
  }
}
