import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { HANG_MS } from '../general/patience.ts';
import { reservePorts } from '../general/ports.ts';
import { exitOf } from '../general/program.ts';

/**
 * Runs Prometheus on loopback until the test ends. The test fails on a machine without it, so that it is not skipped
 * unnoticed.
 *
 * @returns a function that requests a path of its API. It rejects until Prometheus is ready
 */
export async function startPrometheus(
  directory: string,
  configuration: string,
): Promise<<Data>(path: string) => Promise<Data>> {
  const [port] = await reservePorts(1);
  const [listen, file] = [`127.0.0.1:${port}`, join(directory, 'prometheus.yml')];
  await writeFile(file, configuration);
  const flags = [`--config.file=${file}`, `--storage.tsdb.path=${directory}`, `--web.listen-address=${listen}`];
  const child = spawn('prometheus', flags, { stdio: 'ignore' });
  child.once('error', () => undefined);
  const ended = exitOf(child as Parameters<typeof exitOf>[0]);
  onTestFinished(async () => {
    child.kill('SIGTERM');
    await ended.catch(() => undefined);
  });
  return async <Data>(path: string): Promise<Data> => {
    const response = await fetch(`http://${listen}${path}`, { signal: AbortSignal.timeout(HANG_MS) });
    return ((await response.json()) as { data: Data }).data;
  };
}
