import { getHeapStatistics } from 'node:v8';

/**
 * Memory per pair of nodes, in bytes, for a mesh that forms during the run and is checked. Measured with 1,000 nodes.
 */
const FORMING = 1_500;
/**
 * Memory per pair of nodes, in bytes, for a mesh that starts already formed and is not checked. Measured with 10,000
 * nodes.
 */
const FORMED = 30;
/** Memory of the program itself, in bytes. */
const PROGRAM = 200 * 2 ** 20;

/**
 * Estimates whether a mesh fits into the heap of Node.js. Otherwise the process would crash during the run.
 *
 * @param formed whether the mesh starts already formed and is not checked
 * @param limit size of the JavaScript heap in bytes
 * @returns an error message that continues the name of the flag, or undefined when the mesh fits
 */
export function lackOfMemory(
  nodes: number,
  formed: boolean,
  limit = getHeapStatistics().heap_size_limit,
): string | undefined {
  const wanted = nodes ** 2 * (formed ? FORMED : FORMING);
  if (wanted + PROGRAM <= limit) return undefined;
  const megabytes = Math.ceil((wanted + PROGRAM) / 2 ** 20);
  const instead = formed ? '' : ", or use 'muster sim size', which needs a fiftieth of that";
  return `a mesh of ${nodes} agents needs about ${megabytes} MiB of memory, and Node.js is limited to ${Math.floor(limit / 2 ** 20)}: set NODE_OPTIONS=--max-old-space-size=${megabytes}${instead}`;
}
