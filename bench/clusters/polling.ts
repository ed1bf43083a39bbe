import type { ChildProcess } from 'node:child_process';
import { get } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { DEADLINE_MS } from '../mesh/running-mesh.ts';

const POLL_MS = 50;
/** A long wait polls less often, to leave the CPU to the agents: the pause is this share of the time so far. */
const POLL_SHARE = 0.02;
const RESPONSE_MS = 2_000;

/** Waits until a process has printed a text, and discards its later output. */
export async function untilLogged(child: ChildProcess, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    let output = '';
    const fail = (cause: string): void => reject(new Error(`${child.spawnargs.join(' ')} ${cause}: ${output}`));
    const overdue = setTimeout(() => fail('has not started'), DEADLINE_MS);
    const streams = [child.stdout, child.stderr];
    const read = (chunk: Buffer): void => {
      output += String(chunk);
      if (!output.includes(text)) return;
      for (const stream of streams) stream?.off('data', read).resume();
      clearTimeout(overdue);
      resolve();
    };
    for (const stream of streams) stream?.on('data', read);
    child.once('error', reject).once('close', (code) => fail(`has ended with ${code}`));
  });
}

/** The body of a response with 200, or undefined if none comes in time. `fetch` would need more CPU time. */
export async function readJson<Body>(url: string): Promise<Body | undefined> {
  return new Promise<Body | undefined>((resolve, reject) => {
    get(url, { signal: AbortSignal.timeout(RESPONSE_MS) }, (response) => {
      json(response).then((body) => resolve(response.statusCode === 200 ? (body as Body) : undefined), reject);
    }).on('error', reject);
  }).catch(() => undefined);
}

/**
 * Polls until a condition holds. Half of the last pause is not counted: on average the condition held during it, and
 * the same delay on both sides would move a ratio towards 1.
 */
export async function secondsUntil(what: string, holds: () => Promise<boolean>): Promise<number> {
  const seconds = await secondsWithin(DEADLINE_MS, holds);
  if (seconds === Number.POSITIVE_INFINITY) throw new Error(`gave up waiting until ${what}`);
  return seconds;
}

/** Like {@link secondsUntil}, but the result is infinite if the condition does not hold within the limit. */
export async function secondsWithin(limitMs: number, holds: () => Promise<boolean>): Promise<number> {
  const start = performance.now();
  let pause = 0;
  while (!(await holds())) {
    const waited = performance.now() - start;
    if (waited > limitMs) return Number.POSITIVE_INFINITY;
    pause = Math.max(POLL_MS, POLL_SHARE * waited);
    await delay(pause);
  }
  return (performance.now() - start - pause / 2) / 1_000;
}
