import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { START_MS } from '../../helpers/general/patience.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

// These inputs come from no honest agent. test/network/docs/failover.test.ts runs the follower with real ones, and with
// haproxy.

/** Runs the follower until it keeps its list, at the latest because haproxy does not run. */
async function follow(token: string, urls: readonly string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'muster-follower-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'token'), token);
  const body = JSON.stringify(urls.map((url) => ({ id: 'a\n  server b', url })));
  const agent = createServer((_request, response) => response.end(body));
  const env = { SERVICES_URL: (await listen(agent, 'http')).url, TOKEN_FILE: 'token', DOMAIN: 'example.com' };
  const child = spawn(process.execPath, [resolve('examples/failover/follow.mjs')], { cwd, env });
  let error = '';
  child.stderr.on('data', (chunk: Buffer) => (error += String(chunk)));
  await expect.poll(() => error, { timeout: START_MS }).toContain('haproxy keeps its list');
  child.kill();
  await once(child, 'exit');
  return { cwd, error };
}

test('follower: only plain https names below the domain become servers, each once', async () => {
  const { cwd } = await follow('token', [
    'HTTPS://EU.example.com:8443/path',
    'https://eu.example.com:8443/other',
    'https://a)$b.example.com',
    'https://a.example.com\n  server b 127.0.0.1',
    'https://a.example.com:0',
    'https://a.example.com@example.org',
    'https://notexample.com',
    'http://a.example.com',
  ]);
  expect(readFileSync(join(cwd, 'listed.cfg'), 'utf8').match(/^(?! {2}#).+/gm)).toEqual([
    'backend listed',
    expect.stringMatching(/^ {2}server (eu\.example\.com):8443 \1:8443 sni str\(\1\) check-sni \1 verifyhost \1$/),
  ]);
});

test('follower: the error for a malformed token does not show it', async () => {
  const { error } = await follow('secret\nsecret', []);
  expect(error).toContain('haproxy keeps its list: token must have exactly one token\n');
  expect(error).not.toContain('secret');
});
