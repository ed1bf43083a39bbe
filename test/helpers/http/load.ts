import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';

const AUTOCANNON = createRequire(import.meta.url).resolve('autocannon');

/** The results of a load test. */
export interface LoadResult {
  /** Number of requests that were answered with 2xx. */
  readonly '2xx': number;
  /** Number of requests that were answered with another status. */
  readonly non2xx: number;
  /** Number of requests without an answer, because the connection failed. */
  readonly errors: number;
  readonly timeouts: number;
}

interface Load {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly seconds: number;
  /** Number of concurrent connections. */
  readonly connections: number;
  /** Requests per second over all connections. */
  readonly rate: number;
  /** Number of requests after which a connection is reopened. */
  readonly reconnectAfter: number;
}

/** Generates load from a separate process, so that it does not delay the test's own requests. */
export async function putLoad(load: Load): Promise<LoadResult> {
  const headers = Object.entries(load.headers).flatMap(([name, value]) => ['-H', `${name}=${value}`]);
  const numbers = ['-c', load.connections, '-d', load.seconds, '-R', load.rate, '-D', load.reconnectAfter].map(String);
  const child = spawn(process.execPath, [AUTOCANNON, '-j', '-n', ...numbers, ...headers, load.url], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  await once(child, 'close');
  return JSON.parse(output) as LoadResult;
}
