// @module-tag long
import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { encodeMetadata } from '../../../src/wire/metadata.ts';
import { METADATA_RULES } from '../../../src/wire/replica-metadata.ts';
import { Pods } from '../../helpers/sim/sim-pods.ts';

const READY = { service: { status: 'READY', message: '', since: unixMillis(1) } } as const;
const PASSING = { ...READY, passesPublicCheck: true } as const;

function passesIn(pods: Pods): readonly string[] {
  return pods.seen(({ passesPublicCheck }) => String(passesPublicCheck === true));
}

describe('passesPublicCheck in the record of several pods', () => {
  it('is withdrawn once if two working pods differ', () => {
    const pods = new Pods('reachable', 1).start('a', 'v1', READY).run(20).start('b', 'v1', PASSING).run(20);
    pods.watch().run(1_200);
    expect([passesIn(pods), pods.versions]).toEqual([['true false'], 1]);
    expect(passesIn(pods.change('a', PASSING).run(20).watch().run(400))).toEqual(['true']);
  });

  it('stays during a rollout', () => {
    const pods = new Pods('reachable', 1).start('a', 'v1', PASSING).run(20).watch();
    pods.start('b', 'v2').run(15).change('b', PASSING).run(5).stop('a').run(60);
    expect([pods.releases, passesIn(pods)]).toEqual([['v1 v2'], ['true']]);
  });

  it('is restored after a pod that does not know it has dropped it', () => {
    const cluster = { apiEndpoint: '', apiPort: 443, labels: {} };
    const [own, held] = [encodeMetadata({ ...cluster, ...PASSING }), encodeMetadata({ ...cluster, ...READY })];
    expect(METADATA_RULES.contradicts(own, held)).toBe(true);
  });
});
