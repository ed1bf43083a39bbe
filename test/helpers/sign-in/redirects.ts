import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { get as getPlain } from 'node:http';
import { get as getSecure } from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { responseOf } from '../general/http-messages.ts';

/**
 * Follows redirects with cookies, as a browser that trusts `ca`. It stops before an address that begins with `until`.
 */
export async function followRedirects(start: string, ca: string, until?: string) {
  const cookies = new Map<string, string>();
  for (let url = start; ;) {
    if (until !== undefined && url.startsWith(until)) return { url, status: 0, page: '' };
    const headers = { accept: 'text/html', cookie: [...cookies].map((pair) => pair.join('=')).join('; ') };
    const asked = (url.startsWith('https:') ? getSecure : getPlain)(url, { headers, ca, agent: false });
    const response = await responseOf(asked);
    for (const line of response.headers['set-cookie'] ?? []) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      cookies.set(name, value);
    }
    const page = await text(response);
    if (response.headers.location === undefined) return { url, status: response.statusCode, page };
    url = new URL(response.headers.location, url).href;
  }
}

/** Runs `muster login`, and opens the addresses that it prints. */
export async function loginInBrowser(flags: readonly string[], home: string, ca: string) {
  const env = { HOME: home, PATH: process.env['PATH'], BROWSER: 'true' };
  const child = spawn(process.execPath, ['dist/src/cli/main.js', 'login', ...flags], { env });
  onTestFinished(() => void child.kill('SIGKILL'));
  const [closed, stdout] = [once(child, 'close'), text(child.stdout)];
  const isPasted = flags.includes('--no-browser');
  let stderr = '';
  let last: Awaited<ReturnType<typeof followRedirects>> | undefined;
  for await (const line of createInterface({ input: child.stderr })) {
    stderr += `${line}\n`;
    if (!line.startsWith('https://')) continue;
    last = await followRedirects(line, ca, isPasted ? 'http://localhost' : undefined);
    if (isPasted) child.stdin.write(`${last.url}\n`);
  }
  const [code] = (await closed) as [number];
  return { code, stdout: await stdout, stderr, last };
}
