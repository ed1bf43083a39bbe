/** The tasks of docs/operate/everyday.md, for the sites of invited-sites.ts. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { codeBlock, OWN_FOLDER } from '../../cluster/lab/manual.ts';
import { PATIENTLY, untilShown } from './alarms.ts';
import type { InvitedSites } from './invited-sites.ts';
import type { SidecarWorkload } from './sidecar-workload.ts';

export const PAGE = 'operate/everyday.md';
export const MAINTENANCE = 'Take a cluster out for maintenance';

/** Returns the text below a heading of the page. */
export function sectionOf(heading: string): string {
  return (
    readFileSync(`docs/${PAGE}`, 'utf8')
      .split('\n## ')
      .find((text) => text.startsWith(`${heading}\n`)) ?? ''
  );
}

export async function changeLabels(
  sites: InvitedSites,
  site: SidecarWorkload,
  id: string,
  labels: object,
): Promise<void> {
  site.edit({ labels });
  site.apply();
  await untilShown(sites, id, { state: { labels } });
}

/** The steps of "Move the primary" are prose, so this takes each step's cluster and role from its words. */
export async function movePrimary(sites: InvitedSites): Promise<void> {
  for (const step of sectionOf('Move the primary').match(/^\d\. .*/gm) ?? []) {
    const [, role] = /`role: (\w+)`/.exec(step) ?? [];
    const [site, id] = step.includes('the old primary') ? [sites.ap, 'prod-ap'] : [sites.eu, 'prod-eu'];
    await changeLabels(sites, site, id, { role });
  }
}

export async function beginMaintenance(sites: InvitedSites, site: SidecarWorkload, id: string): Promise<void> {
  const { cluster } = parse(codeBlock(OWN_FOLDER, MAINTENANCE, 'yaml')) as { cluster: { serviceMaintenance: string } };
  const { serviceMaintenance } = cluster;
  site.edit({ serviceMaintenance });
  await sites.follow(site, codeBlock(OWN_FOLDER, MAINTENANCE, 'sh', 'kubectl apply'));
  const describe = codeBlock(PAGE, MAINTENANCE, 'sh', 'muster describe').replace('prod-ap', id);
  await expect.poll(async () => sites.follow(site, describe), PATIENTLY).toContain(serviceMaintenance);
}
