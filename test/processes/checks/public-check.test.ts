import { createServer } from 'node:https';
import { expect, test } from 'vitest';
import { InvitedMesh } from '../../helpers/admin/invited-mesh.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';

test('a verified check at the public URL follows the ingress, and doctor reports it and the siblings', async () => {
  const [mesh, ca] = await Promise.all([InvitedMesh.init({}), makeCa()]);
  const certificate = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '127.0.0.1' }] });
  const { url, stop } = await listen(
    createServer(certificate, (_, response) => response.end()),
    'https',
  );
  const cluster = { serviceUrl: url, serviceCheckUrl: url, serviceCheckVerify: true, serviceTolerance: '0s' };
  const env = {
    MUSTER_CONFIG: await mesh.invite('shop', {}),
    MUSTER_OVERRIDES_FILE: await mesh.write('overrides.yaml', JSON.stringify({ cluster })),
    MUSTER_REPLICATED: 'true',
    MUSTER_SIBLINGS: 'localhost',
    NODE_EXTRA_CA_CERTS: await mesh.write('ingress.crt', ca.cert),
  };
  const agent = await mesh.start('shop', { env });
  const places = { MUSTER_HTTP: agent.http, MUSTER_GOSSIP_BIND: agent.gossip };
  const doctor = async () => (await runMuster(['doctor'], { env: { ...env, ...places } })).stdout;
  await agent.waitFor(([own]) => own?.service?.status === 'READY', HANG_MS, 'its service is READY');
  const report = await doctor();
  expect(report).toMatch(/^ok +service URL .* returned 200$/m);
  expect(report).toMatch(/^ok +siblings .*\(this pod\) responds/m);

  stop();
  expect(await doctor()).toMatch(/^warning +service URL .*connection refused/m);
  await agent.waitFor(([own]) => own?.service?.status !== 'READY', 2 * HANG_MS, 'its service has left');
});
