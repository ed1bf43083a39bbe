/** Faults of the network between the sites of nginx-sites.ts. Each one replaces the previous fault of the lab. */
import type { Lab } from './lab.ts';
import type { NginxSite } from './nginx-sites.ts';

type Path = (lab: Lab, from: NginxSite, to: NginxSite) => readonly string[];

const podsOf = ({ hosts }: NginxSite): string => `{ ${hosts.map(({ management }) => management).join(', ')} }`;

const toGossip: Path = ({ network: { observer } }, from, { gossipPort }) => [
  `ip saddr ${podsOf(from)} ip daddr ${observer} tcp dport ${gossipPort}`,
  `ip daddr ${podsOf(from)} ip saddr ${observer} tcp sport ${gossipPort}`,
];

const toIngress: Path = (_lab, from, { ingressHost }) => [
  `ip saddr ${podsOf(from)} ip daddr ${ingressHost.management}`,
  `ip daddr ${podsOf(from)} ip saddr ${ingressHost.management}`,
];

function dropBetween(lab: Lab, site: NginxSite, others: readonly NginxSite[], paths: readonly Path[]): void {
  lab.network.drop(
    others.flatMap((other) => paths.flatMap((path) => [...path(lab, site, other), ...path(lab, other, site)])),
  );
}

/** Drops the gossip between a site and some others. They still reach each other's URLs. */
export function cutGossip(lab: Lab, site: NginxSite, others: readonly NginxSite[]): void {
  dropBetween(lab, site, others, [toGossip]);
}

/** Drops all packets between a site and some others. The site still reaches its own URL and its name server. */
export function cutUplink(lab: Lab, site: NginxSite, others: readonly NginxSite[]): void {
  dropBetween(lab, site, others, [toGossip, toIngress]);
}
