import { expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { RecordSigner } from '../../../../src/transport/signing/signing.ts';
import { makeCa, makeNodeCertificate, parsed } from '../../../helpers/platform/certificates.ts';
import { recordOf } from '../../../helpers/store/records.ts';
import { openMeshTls } from '../../../helpers/transport/mesh-tls.ts';

it('a replica signs the versions that it has published, and not those of a sibling', async () => {
  const ca = await makeCa();
  const credentials = await makeNodeCertificate('acme', 'self', ca);
  const tls = await openMeshTls({ id: 'self', credentials, ca });
  tls.close();
  const { sign } = new RecordSigner(tls, 'acme', nodeId('self'));
  const published = recordOf({ id: 'self' });
  const proof = { certificate: Uint8Array.of(1), signature: Uint8Array.of(2) };
  expect(sign([published])[0]?.proof?.certificate).toEqual(parsed(credentials).raw);
  expect(sign([published.provenBy(proof)])[0]?.proof).toBe(proof);
});
