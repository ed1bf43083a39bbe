import { spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { eventually } from '../general/eventually.ts';
import { reservePorts } from '../general/ports.ts';
import type { Issued } from '../platform/certificates.ts';

/** A `listen` section on loopback. Its mode is `tcp`, unless the rules say `mode http`. */
export interface Listener {
  /** The lines after `bind`, such as `server agent 127.0.0.1:20001 send-proxy`. */
  readonly rules: string;
  /** Default: a free one. */
  readonly port?: number;
  /** Present: haproxy terminates TLS with this certificate. */
  readonly tls?: Issued;
  /** More options of `bind`, such as `alpn h2,http/1.1`. */
  readonly bind?: string;
}

export interface Haproxy<Name extends string> {
  /** `127.0.0.1:PORT` of each listener. */
  readonly addresses: Readonly<Record<Name, string>>;
  /** Its warnings so far, and a line for each connection that has ended. */
  readonly log: () => string;
  /** Runs a command of the runtime API, such as `disable server gossip/agent`. */
  readonly command: (line: string) => Promise<string>;
  readonly stop: () => Promise<void>;
}

/**
 * Starts a real haproxy, and waits until it serves. No connection reaches a backend during that wait.
 *
 * @param listeners by name; a text stands for {@link Listener.rules}
 * @param sections more configuration, such as `backend` sections
 */
export async function startHaproxy<Name extends string>(
  listeners: Readonly<Record<Name, Listener | string>>,
  sections = '',
): Promise<Haproxy<Name>> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-haproxy-'));
  const [file, socket] = [join(folder, 'haproxy.cfg'), join(folder, 'api')];
  const entries = Object.entries<Listener | string>(listeners);
  const ports = await reservePorts(entries.length);
  const addresses: Record<string, string> = {};
  const lines = [preamble(socket)];
  for (const [index, [name, given]] of entries.entries()) {
    const {
      rules,
      port = ports[index],
      tls,
      bind = '',
    }: Listener = typeof given === 'string' ? { rules: given } : given;
    const pem = join(folder, `${name}.pem`);
    if (tls !== undefined) await writeFile(pem, `${tls.cert}\n${tls.key}\n`);
    addresses[name] = `127.0.0.1:${port}`;
    lines.push(`listen ${name}`, `bind ${addresses[name]} ${tls === undefined ? '' : `ssl crt ${pem}`} ${bind}`, rules);
  }
  await writeFile(file, [...lines, sections, ''].join('\n'));

  // Debian installs it in a folder that only root has in its PATH.
  const child = spawn('haproxy', ['-db', '-f', file], { env: { PATH: `${process.env['PATH']}${delimiter}/usr/sbin` } });
  let log = '';
  let hasEnded = false;
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (log += String(chunk)));
  child.on('error', (error) => (log += String(error)));
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  const ended = new Promise((resolve) => child.once('close', resolve)).then(() => (hasEnded = true));

  const command = async (line: string): Promise<string> => {
    const api = connect(socket);
    api.write(`${line}\n`);
    return text(api);
  };
  const stop = async (): Promise<void> => {
    process.off('exit', kill);
    kill();
    await ended;
    await rm(folder, { recursive: true, force: true });
  };
  try {
    const read = async (): Promise<boolean> => hasEnded || (await command('show info')) !== '';
    await eventually({ what: 'haproxy serves', read, until: Boolean });
    if (hasEnded) throw new Error(`haproxy has ended: ${log}`);
  } catch (error) {
    await stop();
    throw error;
  }
  return { addresses: addresses as Record<Name, string>, log: () => log, command, stop };
}

function preamble(socket: string): string {
  return `global
  nbthread 1
  maxconn 400
  log stdout format raw local0
  stats socket ${socket} level admin
defaults
  mode tcp
  log global
  option tcplog
  retries 0
  timeout connect 5s
  timeout client 10m
  timeout server 10m`;
}
