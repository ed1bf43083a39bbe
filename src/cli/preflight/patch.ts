import { stringifyYaml } from '../../config/yaml-writer.ts';
import type { Finding } from '../doctor/finding.ts';
import { AGENT_CONTAINER, SIDECAR_LABEL, type Workload } from './objects.ts';

/** Adds to a finding the entry of a kustomization that sets these fields of the agent's container. */
export function withAgentPatch(finding: Finding, { kind, metadata }: Workload, fields: object): Finding {
  const { name, labels = {} } = metadata;
  // Under a name prefix, a patch sees another name than the rendered one.
  const target = SIDECAR_LABEL in labels ? `labelSelector: ${SIDECAR_LABEL}` : `name: "${name}"`;
  const spec = { template: { spec: { initContainers: [{ name: AGENT_CONTAINER, ...fields }] } } };
  const patch = stringifyYaml({ apiVersion: 'apps/v1', kind, metadata: { name }, spec }).trimEnd().split('\n');
  return {
    ...finding,
    text: `${finding.text}, add this to "patches" in kustomization.yaml:`,
    snippet: [`- target: { kind: ${kind}, ${target} }`, '  patch: |', ...patch.map((line) => `    ${line}`)],
  };
}
