import { copyFileSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { maintenancesOf } from '../../../src/directives/maintenance.ts';
import { verifyDirective } from '../../../src/directives/signature.ts';
import { outagesJson } from '../../../src/memberlist/json/outage-text.ts';
import { decodeHistory } from '../../../src/state/history/stored-history.ts';
import { readSnapshot } from '../../../src/state/snapshot/snapshot.ts';
import { DirectiveSet } from '../../../src/store/directive-set.ts';
import { releasesWith } from '../../helpers/released/saved-files.ts';

const REASON = 'Umzug nach Zürich: #7';

describe.for(releasesWith('maintenance'))('the maintenances of release $release', ({ path }) => {
  it('the snapshot has one that stands and one that has ended, with valid signatures', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'muster-released-'));
    copyFileSync(join(path, 'snapshot.txt'), join(folder.path, 'snapshot.json'));
    const reading = await readSnapshot(folder.path, 'acme', nodeId('eu'), new Date('2100-01-01'));
    assert(reading.kind === 'found');
    const { directives = [] } = reading.snapshot;
    expect(directives.map(({ name }) => name).toSorted()).toEqual(['ap', 'us']);

    for (const directive of directives)
      expect(await verifyDirective(directive, { mesh: 'acme', keys: [directive.signer] })).toBe(true);
    expect(Object.fromEntries(maintenancesOf(new DirectiveSet(directives)))).toEqual({ us: REASON });
  });

  it('the history has both, with their reasons', async () => {
    const stored = await decodeHistory(readFileSync(join(path, 'history.json.gz')), 'acme');
    assert(stored.kind === 'found');
    const { members, until } = stored.history;
    const outages = [...members].map(([id, timeline]) => [id, outagesJson(id, timeline, until).outages]);
    expect(Object.fromEntries(outages)).toMatchObject({
      eu: [],
      us: [{ kind: 'maintenance', cause: REASON }],
      ap: [{ kind: 'maintenance', cause: 'INC-42' }],
    });
  });
});
