import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { Sites, watched } from './urls/sites.ts';

function sign(sites: Sites, ...ids: readonly string[]): void {
  sites.maintenances = new Map(ids.map((id) => [nodeId(id), 'INC-42']));
  sites.list.update();
}

describe('a signed maintenance', () => {
  it.each(['eu', 'own'])('takes %s out of the list at once, as a maintenance in the history, until it ends', (id) => {
    const sites = watched();
    sign(sites, id);
    expect(sites.order()).not.toContain(id);
    expect(sites.history.outageOf(id)).toMatchObject({ kind: 'maintenance', cause: 'INC-42' });
    sign(sites);
    sites.run(1);
    expect(sites.order()).toEqual(['eu', 'us', 'own']);
  });

  it('holds for a member that the agent has lost contact with', () => {
    const sites = watched({}, ['eu', 'own']);
    sites.isIsolated = true;
    sites.run(10);
    sign(sites, 'eu');
    expect(sites.order()).toEqual(['own']);
  });

  it("gives way to the reason in the member's overrides", () => {
    const sites = watched();
    sites.publish('eu', { serviceMaintenance: 'new disks' });
    sign(sites, 'eu');
    expect(sites.list.port.members()[0]?.service?.maintenance).toBe('new disks');
  });
});

/** An agent that has just got its members, of which `us` holds the directives with this checksum. */
function starting(held: string): Sites {
  const sites = new Sites();
  sites.checksum = 'none';
  sites.publish('us', { policy: { keys: [], held } });
  return sites;
}

describe('a starting agent', () => {
  it('serves its list at once if its peers hold the same directives', () => {
    expect(starting('none').list.joining()).toBeUndefined();
  });

  it('waits until it has the directives of a live peer', () => {
    const sites = starting('maintenance');
    sites.wait(2);
    expect(sites.list.joining()).toMatch(/signed entries/);
    sites.checksum = 'maintenance';
    expect(sites.list.joining()).toBeUndefined();
  });

  it('waits for 3 s at most', () => {
    const sites = starting('of another key');
    sites.wait(3);
    expect(sites.list.joining()).toBeUndefined();
  });
});
