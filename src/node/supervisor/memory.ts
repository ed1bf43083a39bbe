/**
 * With cgroup v2 the kernel kills all processes of a container that exceeds its memory limit. So the agent must end
 * before that.
 */
import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';

const MIB = 1 << 20;
/** V8 gives the old generation half of the container's limit, but never less than half of this. */
const SMALLEST_SCALED_LIMIT = 512 * MIB;
/** The share of the limit that the agent's private memory may take. The rest is for the supervisor and the kernel. */
const AGENT_SHARE = 0.85;

/**
 * Returns the container's memory limit in bytes, or infinity if it has none. Without a limit, Node.js reports nothing,
 * 0 or a huge number.
 */
function containerLimit(): number {
  const limit = process.constrainedMemory();
  return limit > 0 && limit < totalmem() ? limit : Number.POSITIVE_INFINITY;
}

/**
 * Returns the environment variables that limit the agent's heap to half of the container's memory. They are set only if
 * V8's default is too large, because the option makes V8 ignore the code cache.
 */
export function heapVariables(): NodeJS.ProcessEnv {
  const limit = containerLimit();
  if (limit >= SMALLEST_SCALED_LIMIT) return {};
  return { NODE_OPTIONS: `--max-old-space-size=${Math.floor(limit / MIB / 2)} ${process.env['NODE_OPTIONS'] ?? ''}` };
}

/**
 * Whether a process's private memory is close to the container's limit. The heap limit alone is not enough, because
 * buffers are outside the heap.
 */
export function isNearMemoryLimit(pid: number | undefined): boolean {
  try {
    const [, kib] = /^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1')) ?? [];
    return Number(kib) * 1_024 > AGENT_SHARE * containerLimit();
  } catch {
    return false;
  }
}
