import { describe, expect, it } from 'vitest';
import { Rig } from './rig.ts';

/** An agent that has just got its members, of which `us` holds the directives with this checksum. */
function starting(held: string): Rig {
  const sites = new Rig();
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
