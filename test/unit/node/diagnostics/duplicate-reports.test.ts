import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { DuplicateReports } from '../../../../src/node/diagnostics/duplicate-reports.ts';
import { encodeMetadata } from '../../../../src/wire/metadata.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { metadataWith, RelayedMesh } from '../../../helpers/gossip/relayed-mesh.ts';

const MEMBER = nodeId('o0');
const REPORTING = encodeMetadata({ apiEndpoint: '', apiPort: 443, labels: {}, hasDuplicate: true });

/** Runs the reports of the node `name` beside its simulated core. */
function reportsOf(mesh: RelayedMesh, name: string) {
  freeze('setInterval', 'clearInterval');
  const published = new Set<boolean>();
  const reported: string[] = [];
  const reports = new DuplicateReports({
    id: nodeId(name),
    detected: () => mesh.status(name).duplicateIds,
    member: (id) => mesh.shown(name, id),
    publish: (hasDuplicate) => published.add(hasDuplicate),
    reported: ({ id }) => reported.push(id),
  });
  onTestFinished(() => reports.stop());
  const run = (seconds: number): void => {
    for (let second = 0; second < seconds; second += 1) {
      mesh.run(1_000);
      reports.memberChanged(MEMBER);
      vi.advanceTimersByTime(1_000);
    }
  };
  return { reports, published, reported, run };
}

describe('duplicate id of an outbound member', () => {
  it.each([1, 2, 4])('is published within a minute of cloning, until the clone has stopped (%i relays)', (r) => {
    const mesh = RelayedMesh.of({ r, o: 1 });
    const { published, run } = reportsOf(mesh, 'o0');
    mesh.add('clone', { id: 'o0', address: mesh.addressOf('o0') });
    run(60);
    expect([...published]).toEqual([true]);
    mesh.kill('clone');
    run(150);
    expect([...published]).toEqual([true, false]);
  });

  it.each([
    [
      'restarts with other labels',
      (mesh: RelayedMesh, round: number) => {
        mesh.kill('o0');
        mesh.add('o0', { metadata: metadataWith({ round: String(round % 2) }) });
      },
    ],
    ['loses its connections, as with a new NAT address', (mesh: RelayedMesh) => mesh.links.reset('o0')],
  ])('is not published by a member that every 5 s %s', (_, disturb) => {
    const mesh = RelayedMesh.of({ r: 2, o: 1 });
    const { published, run } = reportsOf(mesh, 'o0');
    for (let round = 0; round < 24; round += 1) {
      disturb(mesh, round);
      run(5);
    }
    expect([mesh.statesOf('o0'), published.size, mesh.status('r0').duplicateIds]).toEqual([['HEALTHY'], 0, []]);
  });

  it('is listed and logged once by a relay, until the member is dead', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 0 });
    const { reports, reported, run } = reportsOf(mesh, 'r0');
    mesh.add('o0', { metadata: REPORTING });
    run(5);
    expect([reports.with([]), reported]).toEqual([[{ id: 'o0', addresses: [mesh.addressOf('o0')] }], ['o0']]);
    mesh.kill('o0');
    run(30);
    expect(reports.with([])).toEqual([]);
  });
});
