/**
 * Builds the patches that the preflight suggests and `muster render` writes. They are JSON patches, because a
 * strategic merge would drop ports that the server declares twice.
 */
import type { Finding } from '../base/finding.ts';
import { AGENT_CONTAINER, agentIn, type Resources, SIDECAR_LABEL, type Workload } from './objects.ts';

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

/** Attaches a snippet for `patches` in kustomization.yaml to a finding. */
export function withPatch(finding: Finding, { kind, metadata }: Workload, operations: readonly Operation[]): Finding {
  const { name, labels = {} } = metadata;
  // Target the workload by its label if possible. With a `namePrefix`, a patch sees a different name from the rendered
  // one.
  const target = SIDECAR_LABEL in labels ? `labelSelector: ${SIDECAR_LABEL}` : `name: "${name}"`;
  const lines = operations.map((each) => `    ${formatOperation(each)}`);
  const snippet = [`- target: { kind: ${kind}, ${target} }`, '  patch: |', ...lines];
  return { ...finding, text: `${finding.text}, add this to "patches" in kustomization.yaml:`, snippet };
}

/** Attaches a patch to a finding. The paths of the steps begin at the agent's container. */
export function withAgentPatch(finding: Finding, workload: Workload, ...steps: readonly Operation[]): Finding {
  const position = workload.spec.template.spec.initContainers.findIndex((each) => each.name === AGENT_CONTAINER);
  return withPatch(finding, workload, onAgent(position, ...steps));
}

/** Attaches a patch to a finding that sets the given requests and limits of the agent, and keeps its other ones. */
export function withResourcesPatch(finding: Finding, workload: Workload, { requests, limits }: Resources): Finding {
  const own = agentIn(workload.spec.template)?.resources;
  const resources = { ...own, requests: { ...own?.requests, ...requests }, limits: { ...own?.limits, ...limits } };
  return withAgentPatch(finding, workload, ['add', 'resources', resources]);
}
