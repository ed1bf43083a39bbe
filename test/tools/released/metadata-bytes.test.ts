import { join } from 'node:path';
import { expect, test } from 'vitest';
import { encodeMetadata } from '../../../src/wire/metadata.ts';
import { PRECEDENCE_RULES } from '../../../src/wire/replica-precedence.ts';
import { AS_TYPED } from '../../helpers/memberlist/annotations.ts';
import { buildRelease, lastRelease } from '../../helpers/released/release.ts';

// Snapshots hold these bytes with a signature, and pods of two releases compare them.
test.for([{}, { annotations: AS_TYPED }])(
  'metadata with %j have the bytes of the last release, also with the hashes of replaced settings',
  async (more) => {
    const release = await buildRelease(lastRelease());
    const today = { encodeMetadata, PRECEDENCE_RULES };
    const released: typeof today = {
      ...(await import(join(release, 'src/wire/metadata.ts'))),
      ...(await import(join(release, 'src/wire/replica-precedence.ts'))),
    };
    const bytesOf = (build: typeof today) => {
      const of = (env: string) =>
        build.encodeMetadata({
          apiEndpoint: '',
          apiPort: 443,
          labels: { env },
          serviceUrl: `https://${env}.example.com`,
          ...more,
        });
      return [of('prod'), build.PRECEDENCE_RULES.withNotes(of('prod'), of('dev'), [])];
    };
    expect(bytesOf(today)).toEqual(bytesOf(released));
  },
);
