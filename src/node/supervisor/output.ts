import { write } from 'node:fs';

const MAX_WAITING_WRITES = 64;

/**
 * Returns a function that writes to a file descriptor from the thread pool, and drops text while its queue is full. A
 * log that nobody reads thus cannot block the probes.
 */
function writerTo(descriptor: number): (text: string) => void {
  const waiting: string[] = [];
  const next = (): void => {
    const [text] = waiting;
    if (text === undefined) return;
    write(descriptor, text, () => {
      waiting.shift();
      next();
    });
  };
  return (text) => {
    if (waiting.length < MAX_WAITING_WRITES && waiting.push(text) === 1) next();
  };
}

const writeOutput = writerTo(1);
export const writeError = writerTo(2);

/** Writes a line in the format of the agent's JSON log. */
export function log(level: 'warn' | 'error', fields: Readonly<Record<string, unknown>>, msg: string): void {
  writeOutput(`${JSON.stringify({ level, time: new Date().toISOString(), ...fields, msg })}\n`);
}
