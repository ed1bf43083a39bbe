import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { delimiter, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { eventually } from '../general/eventually.ts';
import { reservePorts } from '../general/ports.ts';
import { selfSigned } from '../platform/certificates.ts';

/** Runs a program until the test ends, and waits until it listens on this port of loopback. */
export async function startListener(port: number, program: string, ...args: readonly string[]): Promise<void> {
  // Debian installs servers in a folder that only root has in its PATH.
  const env = { PATH: `${process.env['PATH']}${delimiter}/usr/sbin` };
  const child = spawn(program, args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log += String(chunk)));
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  const read = async () => child.exitCode !== null || once(connect(port, '127.0.0.1').end().resume(), 'close');
  await eventually({ what: `${program} listens`, read, until: Boolean });
  if (child.exitCode !== null) throw new Error(`${program} has ended: ${log}`);
}

/**
 * Starts a real nginx that ends TLS, as an ingress does. Its certificate is `tls.crt` in the folder.
 *
 * @param rules further directives of its only location, which may use the cache `pages`
 * @returns its URL
 */
export async function startNginx(folder: string, upstream: string, rules = ''): Promise<string> {
  const [[port = 0], { cert, key }] = await Promise.all([reservePorts(1), selfSigned('localhost')]);
  const configuration = `daemon off; master_process off; pid pid; events {}
    http {
      access_log off;
      default_type text/html;
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`).join(' ')}
      proxy_cache_path cache keys_zone=pages:1m;
      server {
        listen 127.0.0.1:${port} ssl;
        ssl_certificate tls.crt;
        ssl_certificate_key tls.key;
        location / {
          proxy_pass ${upstream};
          proxy_http_version 1.1;
          proxy_set_header Host $http_host;
          proxy_set_header X-Forwarded-Proto $scheme;
          ${rules}
        }
      }
    }`;
  const files = { 'nginx.conf': configuration, 'tls.crt': cert, 'tls.key': key };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  await startListener(port, 'nginx', '-p', folder, '-c', 'nginx.conf', '-e', 'stderr');
  return `https://127.0.0.1:${port}`;
}
