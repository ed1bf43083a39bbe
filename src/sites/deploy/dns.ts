import { isIP, isIPv6 } from 'node:net';
import * as z from 'zod';
import { printable } from '../../base/text.ts';
import { kubectlCommand, type Target } from './target.ts';

const ADDRESS = z.object({ ip: z.string().optional(), hostname: z.string().optional() });
export const INBOUND_SERVICE = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({ type: z.string() }),
  status: z.object({ loadBalancer: z.object({ ingress: z.array(ADDRESS).default([]) }).prefault({}) }).prefault({}),
});

/**
 * Says how the site's host must lead to its agent, in lines that are safe to print.
 *
 * @param service the Service by which other clusters reach the agent, if it exists
 */
export function dnsLines(target: Target, service: z.infer<typeof INBOUND_SERVICE> | undefined): readonly string[] {
  if (target.address === undefined) return [];
  const { host, port } = target.address;
  const name = service?.metadata.name ?? 'muster-agent';
  if (target.hasGateway)
    return [`Point ${host} at your gateway, which needs a TLS passthrough listener on port ${port}.`];
  if (isIP(host) !== 0 || (service !== undefined && service.spec.type !== 'LoadBalancer')) {
    return [`Port ${port} of ${host} must lead to the Service ${name}.`];
  }
  const records = (service?.status.loadBalancer.ingress ?? []).flatMap(({ ip, hostname }) => {
    if (ip !== undefined) return [`${isIPv6(ip) ? 'AAAA' : 'A'} ${ip}`];
    return hostname === undefined ? [] : [`CNAME ${hostname}.`];
  });
  if (records.length > 0) {
    return ['Create this DNS record, unless it exists:', ...records.map((each) => printable(`  ${host}. ${each}`))];
  }
  return [
    `Point ${host} at the EXTERNAL-IP of the load balancer, once it has one:`,
    printable(`  ${kubectlCommand(target, 'get', 'service', name, '--namespace', target.namespace)}`),
  ];
}
