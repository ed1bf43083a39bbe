import { eventually } from '../general/eventually.ts';
import { measured } from '../general/measured.ts';
import type { AgentProcess } from './agent-process.ts';

const MIB = 2 ** 20;

/** The environment of an agent for {@link memoryInUse}. */
export const MEASURABLE = { NODE_OPTIONS: `--import=${new URL('collect-garbage.mjs', import.meta.url).href}` };

/**
 * The objects and buffers that an agent holds after a garbage collection, MiB. Unlike resident memory, this does not
 * depend on what V8 and the allocator keep.
 */
export async function memoryInUse(agent: AgentProcess): Promise<number> {
  const collections = (): number => agent.logged('GARBAGE_COLLECTED').length;
  const before = collections();
  agent.kill('SIGUSR2');
  await eventually({
    what: `${agent.id} collects garbage`,
    read: collections,
    until: (count) => count > before,
  });
  return Number(agent.logged('GARBAGE_COLLECTED').at(-1)?.['bytes']) / MIB;
}

/**
 * Waits until an agent holds at most `growthMib` more than {@link memoryInUse} gave before. A leak never gets there.
 */
export async function expectMemoryBack(agent: AgentProcess, beforeMib: number, growthMib: number): Promise<void> {
  await eventually({
    what: `${agent.id} holds less than ${growthMib} MiB more than before`,
    read: async () => measured('held more than before', (await memoryInUse(agent)) - beforeMib, 'MiB'),
    until: (grown) => grown < growthMib,
  });
}
