import { type Finding, notChecked, problem, warning } from '../base/finding.ts';
import { ok } from '../base/result.ts';
import { short } from '../base/text.ts';
import {
  describeQuotedNulls,
  fieldsOf,
  findSidecars,
  InvalidManifests,
  parseManifests,
} from '../manifests/manifests.ts';
import { LiveNamespace, refusalText } from '../manifests/namespace.ts';
import {
  AUTOSCALER,
  agentIn,
  NETWORK_POLICY,
  OBJECT,
  SIDECAR_LABEL,
  type Sidecar,
  WORKLOAD,
} from '../manifests/objects.ts';
import type { KubernetesApi } from '../platform/kubernetes/client.ts';
import { checkAdmission } from './admission.ts';
import type { Surroundings } from './agent-input.ts';
import { unchecked } from './findings.ts';
import { checkServiceType } from './gossip-port.ts';
import { checkHelmFolder } from './helm-folder.ts';
import { checkImage } from './image.ts';
import { checkMember } from './member.ts';
import { agentFlows, checkIstio, checkPolicies, NAME_LABEL } from './network.ts';
import { checkAutoscaler, checkPod } from './pod.ts';
import { checkQuotas } from './quota.ts';
import { checkReferences } from './references.ts';
import { checkReservation, estimated } from './reservation.ts';
import { unroutedUrl } from './routes.ts';
import { checkScraping } from './scraping.ts';
import { checkReleaseSelectors } from './selectors.ts';
import { checkSettings } from './settings.ts';

interface Target {
  /** The value of `--namespace`. */
  readonly namespace?: string | undefined;
  /** The cluster to check against, with the namespace of its context. */
  readonly cluster?: { readonly api: KubernetesApi; readonly name: string; readonly namespace: string } | undefined;
}

/**
 * Runs all checks on the text of rendered manifests, and returns the findings.
 *
 * @throws {InvalidManifests} if the text cannot be used
 * @throws {ExplainedError} if the API server cannot be reached or refuses the credentials
 */
export async function checkManifests(text: string, { namespace: flag, cluster }: Target): Promise<readonly Finding[]> {
  const all = parseManifests(text);
  const sidecars = findSidecars(all);
  const [sidecar] = sidecars;
  if (sidecar === undefined || sidecars.length > 1) return [checkHelmFolder(all) ?? aboutCount(sidecars)];
  const { workload } = sidecar;
  const namespace = workload.metadata.namespace || (flag ?? cluster?.namespace);
  if (flag !== undefined && flag !== namespace) {
    throw new InvalidManifests(`${titleOf(sidecar)} is in the namespace ${namespace}, but --namespace is ${flag}`);
  }
  const manifests = all.filter((each) => namespace === undefined || (each.namespace ?? namespace) === namespace);
  const live = cluster && new LiveNamespace(cluster.api, namespace ?? cluster.namespace);
  const { settings, url, findings: ofSettings } = await checkSettings(sidecar, { manifests, live });
  const place = cluster === undefined ? '' : `, in the namespace ${namespace} of ${cluster.name}`;
  const findings: Finding[] = [{ what: 'workload', text: `${titleOf(sidecar)} has the agent${place}` }, ...ofSettings];
  findings.push(...(await checkMember(sidecar, { manifests, live })));
  findings.push(...(await checkReferences(sidecar, { manifests, live }, all)));
  findings.push(...checkImage(sidecar, manifests), ...(await checkServiceType({ manifests, live })));
  findings.push(...(await checkOtherWorkloads(sidecar, url, { manifests, live })));
  findings.push(...checkReleaseSelectors(sidecar, manifests), ...checkScraping(sidecar, manifests));
  const unrouted = unroutedUrl(url, all);
  if (unrouted !== undefined) findings.push(warning('service URL', unrouted));
  if (sidecar.isPatch === true) {
    const remedy = 'check the output of "helm template" with the post-renderer in deploy/sidecar/helm';
    return [...findings, notChecked('pod', `only Flux renders the pod of a HelmRelease: ${remedy}`)];
  }
  findings.push(...checkPod(sidecar, settings));
  const rendered = manifests.find(({ kind, name }) => kind === workload.kind && name === workload.metadata.name);
  const quoted = describeQuotedNulls(rendered?.content);
  if (quoted !== undefined) findings.push(warning('workload', quoted));
  const own = manifests.filter(({ kind }) => kind === 'HorizontalPodAutoscaler').map(({ content }) => content);
  const stored = (await live?.list(AUTOSCALER, 'HorizontalPodAutoscaler')) ?? ok([]);
  findings.push(...checkAutoscaler(workload, [...own, ...(stored.ok ? stored.value : [])]));
  if (!stored.ok) findings.push(unchecked('autoscaler', refusalText(stored.error)));
  const found = await live?.get(OBJECT, 'Namespace', namespace ?? '');
  const labels = { [NAME_LABEL]: namespace ?? '', ...(found?.ok && found.value?.metadata.labels) };
  const flows = agentFlows(settings, url);
  const policies = (await live?.list(NETWORK_POLICY, 'NetworkPolicy')) ?? ok([]);
  if (!policies.ok) findings.push(unchecked('network', refusalText(policies.error)));
  const added = manifests.filter(({ kind }) => kind === 'NetworkPolicy').map((each) => fieldsOf(NETWORK_POLICY, each));
  findings.push(...checkPolicies(sidecar, flows, policies.ok ? [...policies.value, ...added] : added, labels));
  if (live === undefined) {
    findings.push(...(await checkReservation(workload, estimated(workload.spec.template, []))));
    const skipped = notChecked('admission', 'quotas, LimitRanges, policies and service meshes need --cluster');
    return [...findings, ...checkIstio(workload.spec.template, flows, labels, false), skipped];
  }
  const { findings: ofAdmission, next } = await checkAdmission(sidecar, manifests, live);
  findings.push(...ofAdmission, ...checkIstio(next.pod, flows, labels, next.isAdmitted));
  return [...findings, ...(await checkQuotas(next, manifests, live))];
}

/**
 * Reports other workloads in the namespace that have the agent too. All agents of a namespace share the same Services,
 * so the mesh would see those workloads as one server.
 */
async function checkOtherWorkloads(own: Sidecar, url: string | undefined, around: Surroundings): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const kind of WORKLOAD.shape.kind.options) {
    const listed = (await around.live?.list(WORKLOAD.omit({ kind: true }), kind)) ?? ok([]);
    if (!listed.ok) findings.push(unchecked('workload', refusalText(listed.error)));
    for (const { metadata, spec } of listed.ok ? listed.value : []) {
      const agent = agentIn(spec.template);
      const isInInput = around.manifests.some((each) => each.kind === kind && each.name === metadata.name);
      const release = own.isPatch && metadata.labels?.['helm.toolkit.fluxcd.io/name'];
      if (agent === undefined || isInInput || release === own.workload.metadata.name) continue;
      const other = { agent, workload: { kind, metadata, spec } };
      const { url: theirs } = await checkSettings(other, { ...around, manifests: [] });
      const text = `${titleOf(other)} has the agent too, so both would count as one server`;
      const remedy = 'give this one its own namespace and invitation';
      const differs = url !== undefined && theirs !== undefined && url !== theirs;
      if (differs) findings.push(problem('workload', `${text}. Only one of their service URLs is listed: ${remedy}`));
      else findings.push(warning('workload', `${text}. Unless that is intended, as with a canary, ${remedy}`));
    }
  }
  return findings;
}

function titleOf({ workload, isPatch }: Sidecar): string {
  return `the ${isPatch === true ? 'HelmRelease' : workload.kind} ${short(workload.metadata.name)}`;
}

function aboutCount(sidecars: readonly Sidecar[]): Finding {
  if (sidecars.length === 0) {
    const remedy = `give your workload itself the label ${SIDECAR_LABEL}: "true", and render it with the component`;
    return problem('workload', `none has the agent: ${remedy}`);
  }
  const names = sidecars.slice(0, 5).map(titleOf).join(', ');
  const remedy = `keep the label ${SIDECAR_LABEL} on only one`;
  return problem('workload', `${sidecars.length} have the agent (${names}), and would count as one server: ${remedy}`);
}
