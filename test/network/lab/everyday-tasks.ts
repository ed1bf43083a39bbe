/** The tasks of docs/operate/everyday.md, for the sites of invited-sites.ts. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { PATIENTLY, untilShown } from './alarms.ts';
import type { InvitedSites } from './invited-sites.ts';
import type { SidecarWorkload } from './sidecar-workload.ts';

export const PAGE = 'operate/everyday.md';
const MAINTENANCE = 'Take a cluster out for maintenance';

/** Returns the text below a heading of the page. */
export function sectionOf(heading: string): string {
  return (
    readFileSync(`docs/${PAGE}`, 'utf8')
      .split('\n## ')
      .find((text) => text.startsWith(`${heading}\n`)) ?? ''
  );
}

async function deploy(sites: InvitedSites, site: SidecarWorkload, id: string): Promise<void> {
  const commands = codeBlock(PAGE, 'Change labels and other settings', 'sh', 'muster deploy');
  await sites.follow(site, commands.replace('prod-ap', id));
}

export async function changeLabels(
  sites: InvitedSites,
  site: SidecarWorkload,
  id: string,
  labels: object,
): Promise<void> {
  sites.files.set('sites.yaml', { sites: { [id]: { cluster: { labels } } } });
  await deploy(sites, site, id);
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

/** Begins the kind of maintenance that stands in `sites.yaml`. */
export async function beginMaintenance(sites: InvitedSites, site: SidecarWorkload, id: string): Promise<void> {
  sites.files.edit(PAGE, MAINTENANCE, (block) => block.replace('prod-ap', id));
  await deploy(sites, site, id);
  const describe = codeBlock(PAGE, MAINTENANCE, 'sh', 'muster describe').replace('prod-ap', id);
  await expect.poll(async () => sites.follow(site, describe), PATIENTLY).toContain('database upgrade');
}

export async function endMaintenance(sites: InvitedSites, site: SidecarWorkload, id: string): Promise<void> {
  sites.files.write('sites.yaml', sites.files.read('sites.yaml').replace(/^ +serviceMaintenance: .*\n/m, ''));
  await deploy(sites, site, id);
}
