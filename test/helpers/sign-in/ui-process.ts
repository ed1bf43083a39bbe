import { type OutgoingHttpHeaders, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { eventually } from '../general/eventually.ts';
import { responseOf } from '../general/http-messages.ts';
import type { ProgramOptions } from '../general/program.ts';
import { AuthProcess } from './auth-process.ts';

const ADDRESS = /http:\/\/127\.0\.0\.1:\d+\/[0-9a-f]{32}\//;

/** Runs `muster ui` until the test ends. */
export async function startUi(flags: readonly string[], options: ProgramOptions) {
  const ui = new AuthProcess(flags, ['ui'], options);
  onTestFinished(() => ui.kill('SIGKILL'));
  const prints = async (wanted: string | RegExp): Promise<unknown> =>
    eventually({
      what: `muster ui prints ${String(wanted)}`,
      read: () => ui.output,
      until: (all) => (typeof wanted === 'string' ? all.includes(wanted) : wanted.test(all)),
    });
  await prints(ADDRESS);
  const address = ADDRESS.exec(ui.output)?.[0] ?? '';

  /** Unlike `fetch`, it sends any header. The path is relative to the address. */
  async function send(path: string, headers: OutgoingHttpHeaders = {}, body?: object) {
    const fields = body === undefined ? headers : { ...headers, 'content-type': 'application/json' };
    const sent = request(new URL(path, address), { method: body ? 'POST' : 'GET', headers: fields, agent: false });
    const response = await responseOf(sent.end(JSON.stringify(body)));
    return { status: response.statusCode, headers: response.headers, body: await text(response) };
  }
  return { process: ui, address, prints, send };
}
