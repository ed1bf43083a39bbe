import { encode } from '@msgpack/msgpack';
import { describe, expect, it } from 'vitest';
import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import { OwnMetadata } from '../../../src/driver/own-metadata.ts';
import { decodeMetadata, encodeMetadata, validMetadataOf } from '../../../src/wire/metadata.ts';
import { METADATA_RULES } from '../../../src/wire/replica-metadata.ts';
import { notesOf, withReplicaNotes } from '../../../src/wire/replica-notes.ts';
import { SETTINGS } from '../../../src/wire/replica-precedence.ts';
import { AS_TYPED, NO_LINES, numbered } from '../../helpers/memberlist/annotations.ts';
import { Pods } from '../../helpers/sim/sim-pods.ts';

const PLAIN = { apiEndpoint: '', apiPort: 443, labels: {} };
const READY = { status: 'READY', since: unixMillis(1), message: '' } as const;
const FULL = numbered(16, 'x'.repeat(125));
const LARGE_CA = `-----BEGIN CERTIFICATE-----\n${`${'A'.repeat(64)}\n`.repeat(62)}-----END CERTIFICATE-----\n`;
const FOUND = { apiServer: READY, certificateAuthority: LARGE_CA, kubernetesVersion: 'v1.34.1' };
const of = (owner: string) => ({ service: READY, annotations: { owner } });
const received = (annotations: unknown) => validMetadataOf(encode({ ...PLAIN, annotations }));

describe('annotations of a peer', () => {
  it.each([...NO_LINES, 1, null, {}, 'x'.repeat(2_048)])('lose only an invalid entry: %#', (bad) => {
    expect(received({ bad, 'bad key': '', ...AS_TYPED })).toEqual({ ...PLAIN, annotations: AS_TYPED });
  });

  it.each([['text'], [['a']], [{}], [{ a: 1 }]])('are absent if they are %j', (annotations) => {
    expect(received(annotations)).toEqual(PLAIN);
  });

  it('end at the limits', () => {
    expect(received(numbered(40))?.annotations).toEqual(numbered(16));
    expect(received(FULL)?.annotations).toEqual(FULL);
    expect(received(numbered(3, 'é'.repeat(500)))?.annotations).toEqual(numbered(2, 'é'.repeat(500)));
  });

  it('are malformed with the key __proto__, as is any map in any release', () => {
    expect(decodeMetadata(encode({ annotations: { ['__proto__']: { a: 'b' } } }))).toMatchObject({
      error: { code: 'malformed' },
    });
  });
});

describe('annotations in a full record', () => {
  it.each(['replica', 'outbound'] as const)('displace nothing, and are left out with a warning: %s', (role) => {
    const questions = [
      { topic: 'settings', id: 2 ** 40, fields: SETTINGS },
      { topic: 'service', id: 2 ** 40, fields: ['service'] },
    ] as const;
    const notes = { balanced: true, replaced: Array.from({ length: 32 }, () => 2 ** 31), questions };
    const relays = role === 'outbound' ? ['a', 'b'].map((letter) => nodeId(letter.repeat(63))) : [];
    const outcomes = Array.from({ length: 65 }, (_, count) => {
      const own = new OwnMetadata({ ...PLAIN, labels: numbered(count, 'x'.repeat(63)) }, role);
      own.observe({ ...FOUND, service: READY, authServer: READY });
      const before = validMetadataOf(own.encoded);
      own.observe({ annotations: FULL });
      expect({ ...validMetadataOf(own.encoded), annotations: undefined }).toEqual(before);
      const sent = withReplicaNotes(METADATA_RULES.withRelays(own.encoded, relays), notes);
      const outcome = validMetadataOf(sent)?.annotations ? `${notesOf(sent).questions.length} questions` : 'left out';
      return `${outcome}, ${own.warnings.length} warnings`;
    });
    expect([...new Set(outcomes)]).toEqual(['2 questions, 0 warnings', 'left out, 1 warnings']);
  });

  it('yield to what a sibling has found', () => {
    const settings = { ...PLAIN, labels: numbered(40, 'x'.repeat(63)) };
    const merged = METADATA_RULES.merge(
      encodeMetadata({ ...settings, annotations: FULL }),
      encodeMetadata({ ...settings, ...FOUND }),
    );
    expect(validMetadataOf(merged)).toEqual({ ...settings, ...FOUND });
  });
});

describe.each(['reachable', 'outbound'] as const)('annotations of two %s pods', (kind) => {
  it.each([1, 2, 3])('change once in a rollout, a rollback and a removal, seed %i', (seed) => {
    const pods = new Pods(kind, seed).start('a', 'v1', of('old')).run(3).start('b', 'v1', of('old')).run(10).watch();
    const seen = () => pods.seen(({ annotations }) => annotations?.['owner'] ?? 'none');
    pods.stop('a').start('c', 'v1', of('new')).run(90);
    expect(seen()).toEqual(['old new']);
    pods.stop('c').start('d', 'v1', of('old')).run(60);
    expect(seen()).toEqual(['old new old']);
    pods.change('b', {}, 'annotations').run(60).change('d', {}, 'annotations').run(20);
    expect(seen()).toEqual(['old new old none']);
    expect(pods.statuses).toEqual(['READY']);
    expect(pods.watch().run(60).versions).toBe(0);
  });

  it('settle if only the pod without a result of the API server has room for them', () => {
    const own = { service: READY, labels: numbered(40, 'x'.repeat(63)), annotations: FULL };
    const pods = new Pods(kind, 1)
      .start('a', 'v1', { ...own, ...FOUND })
      .run(10)
      .watch();
    pods.start('b', 'v1', own).run(20).change('b', FOUND).run(20);
    expect(pods.seen(({ apiServer, service }) => `${apiServer?.status} ${service?.status}`)).toEqual(['READY READY']);
    expect(pods.versions).toBeLessThan(5);
    expect(pods.watch().run(60).versions).toBe(0);
  });
});
