import Fastify from 'fastify';
import { expect, it } from 'vitest';
import { registerDiscovery } from '../../../../src/sign-in/auth/discovery.ts';
import { makeCa } from '../../../helpers/platform/certificates.ts';

it('discovery publishes the CA of the mesh without a key in the same file', async () => {
  const { cert, key } = await makeCa();
  const app = Fastify();
  const server = { mesh: 'acme', nodeId: 'a', meshCa: `${key}\n${cert}`, trustedGateways: [] };
  registerDiscovery(app, server, { info: [] }, () => undefined);
  expect((await app.inject('/api/v1alpha1/sign-in')).json()).toMatchObject({ certificateAuthority: cert });
});
