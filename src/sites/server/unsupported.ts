/** Finds objects that may run the user's server, but that the component cannot add the agent to. */
import * as z from 'zod';
import { short } from '../../base/text.ts';
import { type Manifest, parsedOnDemand } from '../../manifests/manifests.ts';
import { WORKLOAD } from '../../manifests/objects.ts';

const SUPPORTED_KINDS: readonly string[] = WORKLOAD.shape.kind.options;
/** A Job has a pod template but is no server, and a CustomResourceDefinition is too large to parse for nothing. */
const IGNORED_KINDS = new Set([...SUPPORTED_KINDS, 'CustomResourceDefinition', 'Job']);
/** The kinds from which Flux and Keycloak's operator create a workload, although they have no pod template. */
const OPERATED_KINDS = new Set(['HelmRelease', 'Keycloak']);
/** The `spec` of a workload of any kind, such as an Argo Rollout, a DeploymentConfig or a Knative Service. */
const WITH_PODS = z.object({ template: z.object({ spec: z.object({ containers: z.array(z.unknown()) }) }) });
/** The `spec` of an Argo Rollout that takes its pod template from a Deployment. */
const WITH_REFERENCE = z.object({ workloadRef: z.object({ name: z.string() }) });

/** Names the unsupported workloads of the input as kubectl would: `rollout/web`. */
export function unsupportedWorkloads(manifests: readonly Manifest[]): readonly string[] {
  const supported = new Set(manifests.filter(({ kind }) => SUPPORTED_KINDS.includes(kind)).map(({ name }) => name));
  const isUnsupported = ({ kind, content: { spec } }: Manifest): boolean => {
    // The agent reaches a Rollout through the Deployment that it refers to, if that is in the input.
    const reference = WITH_REFERENCE.safeParse(spec).data?.workloadRef;
    if (reference !== undefined) return !supported.has(reference.name);
    return OPERATED_KINDS.has(kind) || WITH_PODS.safeParse(spec).success;
  };
  return manifests
    .filter(({ kind }) => !IGNORED_KINDS.has(kind))
    .flatMap((each) => {
      const parsed = parsedOnDemand(each);
      // A workload with a syntax error may still be the server.
      if (parsed === undefined)
        return each.unparsed?.includes('containers:') === true ? [`the ${short(each.kind)} at line ${each.line}`] : [];
      return isUnsupported(parsed) ? [short(`${parsed.kind.toLowerCase()}/${parsed.name ?? ''}`)] : [];
    });
}
