import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import type { PodManifest } from '../../../src/manifests/objects.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { receivedBody } from '../../helpers/general/http-messages.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import type { App } from './app.ts';

/** Returns a JSON patch, or the reason for a refusal. */
type Review = (pod: PodManifest) => readonly object[] | string;

/** Reviews the new pods of the app's namespace until the end of the test, which sets `review`. */
export async function startPodWebhook(app: App): Promise<{ review: Review }> {
  const webhook: { review: Review } = { review: () => 'it is called' };
  const ca = await makeCa();
  const issued = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '127.0.0.1' }] });
  const server = createServer(issued, (incoming, outgoing) => {
    void receivedBody(incoming).then((body) => {
      const { request, ...envelope } = JSON.parse(body) as { request: { uid: string; object: PodManifest } };
      const result = webhook.review(request.object);
      const verdict =
        typeof result === 'string'
          ? { allowed: false, status: { message: result } }
          : { allowed: true, patchType: 'JSONPatch', patch: btoa(JSON.stringify(result)) };
      outgoing.setHeader('content-type', 'application/json');
      return outgoing.end(JSON.stringify({ ...envelope, response: { uid: request.uid, ...verdict } }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  await app.apply({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: app.namespace },
    webhooks: [
      {
        name: 'pods.example.com',
        clientConfig: { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, caBundle: btoa(ca.cert) },
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': app.namespace } },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  });
  await eventually({
    what: 'the API server calls the webhook',
    read: async () => app.run('kubectl run any --image any -n $NS --dry-run=server').catch(String),
    until: (text) => text.includes('it is called'),
  });
  return webhook;
}
