/**
 * Builds the patches that the preflight suggests and `muster render` writes. They are JSON patches, because a
 * strategic merge would drop ports that the server declares twice.
 */
import { AGENT_CONTAINER } from './objects.ts';

export const POD_SPEC = '/spec/template/spec';

/** An operation of a JSON patch. The value of `copy` is the path to copy from. */
export type Operation = readonly [op: 'add' | 'copy' | 'remove' | 'replace' | 'test', path: string, value?: unknown];

/** Formats an operation in the style that Muster's manual uses. */
export function formatOperation([op, path, value]: Operation): string {
  const rest = value === undefined ? '' : `, ${op === 'copy' ? 'from' : 'value'}: ${JSON.stringify(value)}`;
  return `- { op: ${op}, path: ${path}${rest} }`;
}

/**
 * Turns steps whose paths begin at the agent's container into operations on the workload.
 *
 * @param position the agent's index among the init containers
 */
export function onAgent(position: number, ...steps: readonly Operation[]): readonly Operation[] {
  const all: readonly Operation[] = [['test', 'name', AGENT_CONTAINER], ...steps];
  return all.map(([op, path, value]) => [op, `${POD_SPEC}/initContainers/${position}/${path}`, value]);
}
