import { type Finding, notChecked, warning } from '../base/finding.ts';
import { short } from '../base/text.ts';
import type { Manifest } from '../manifests/manifests.ts';
import { INBOUND_LABEL, OBJECT, SERVICE_PORTS, type Sidecar } from '../manifests/objects.ts';
import type { EffectiveConfig } from '../platform/config/effective.ts';
import type { Surroundings } from './agent-input.ts';

/**
 * Checks that the port of the invitation leads to the agent. It only warns, because a proxy outside the cluster may
 * forward the port.
 */
export function checkGossipPort(config: EffectiveConfig, sidecar: Sidecar, manifests: readonly Manifest[]): Finding[] {
  const { advertise, bind } = config.gossip;
  const { labels = {} } = sidecar.workload.spec.template.metadata;
  const targets = new Set([
    bind.port,
    sidecar.agent.ports.find(({ containerPort }) => containerPort === bind.port)?.name,
  ]);
  const entries = manifests
    .flatMap(({ kind, content }) => (kind === 'Service' && SERVICE_PORTS.safeParse(content['spec']).data) || [])
    .filter(({ selector }) => Object.entries(selector).every(([key, value]) => labels[key] === value))
    .flatMap(({ type, clusterIP, ports }) => ports.map((each) => ({ type, clusterIP, ...each })))
    .filter(({ port, targetPort = port }) => targetPort !== undefined && targets.has(targetPort));
  // Ignore headless Services, such as that of the component `siblings`, because other clusters do not use them.
  const inbound = entries.filter(({ clusterIP }) => clusterIP !== 'None');
  const open = inbound.flatMap(({ type, port, nodePort }) => (type === 'NodePort' ? [nodePort] : [port, nodePort]));
  if (config.outbound || entries.length === 0 || open.some((port) => port === advertise.port)) return [];
  const what = 'gossip port';
  const fact = `the invitation has the port ${advertise.port}`;
  // A ClusterIP Service, as the component `gateway` creates, is reached through a Gateway. The public port is set in
  // that Gateway, which is rarely in the input.
  if (inbound.some(({ type = 'ClusterIP' }) => type === 'ClusterIP')) {
    return [notChecked(what, `${fact}, so your gateway needs a listener on it, with a route to the agent's Service`)];
  }
  const remedy = `patch the agent's Service to use that port, add the component "gateway", or invite again with another --gossip-port`;
  return [warning(what, `${fact}, but no Service leads from it to the agent. Unless a proxy forwards it, ${remedy}`)];
}

/**
 * Warns if applying the input would turn the agent's NodePort Service into a load balancer. That happens if the user
 * has set the type by editing the component, because an upgrade overwrites that edit.
 */
export async function checkServiceType({ manifests, live }: Surroundings): Promise<readonly Finding[]> {
  const balancer = manifests.find(({ kind, content }) => {
    const service = kind === 'Service' ? OBJECT.safeParse(content).data : undefined;
    return service?.metadata.labels?.[INBOUND_LABEL] !== undefined && service.spec?.type === 'LoadBalancer';
  });
  if (balancer?.name === undefined) return [];
  const stored = await live?.get(OBJECT, 'Service', balancer.name);
  if (stored?.ok !== true || stored.value?.spec?.type !== 'NodePort') return [];
  const fact = `the Service ${short(balancer.name)} is a NodePort, and would become a load balancer`;
  const remedy = 'add the patch of "Use a NodePort" (docs/install/networking.md)';
  return [warning('gossip port', `${fact}. Unless that is intended, ${remedy}`)];
}
