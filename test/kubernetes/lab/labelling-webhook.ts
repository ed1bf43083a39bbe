import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { receivedBody } from '../../helpers/general/http-messages.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import type { ApiServer } from './api-server.ts';

interface Review {
  readonly request: { readonly uid: string; readonly object: { readonly metadata: { readonly labels?: object } } };
}

/** Adds `labels` to each new object until the end of the test, as a policy engine does. The test may change them. */
export async function startLabellingWebhook(api: ApiServer): Promise<{ labels: Readonly<Record<string, string>> }> {
  const webhook = { labels: { 'example.com/cost-centre': '42' } };
  const ca = await makeCa();
  const { cert, key } = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '127.0.0.1' }] });
  const server = createServer({ cert, key }, (request, response) => {
    void receivedBody(request).then((body) => {
      const review = JSON.parse(body) as Review;
      const { uid, object } = review.request;
      const patch = [{ op: 'add', path: '/metadata/labels', value: { ...object.metadata.labels, ...webhook.labels } }];
      const verdict = { uid, allowed: true, patchType: 'JSONPatch', patch: btoa(JSON.stringify(patch)) };
      response.setHeader('content-type', 'application/json');
      return response.end(JSON.stringify({ ...review, request: undefined, response: verdict }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const resources = ['serviceaccounts', 'clusterroles', 'clusterrolebindings', 'rolebindings', 'signins'];
  const configuration = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: 'labels' },
    webhooks: [
      {
        name: 'labels.example.com',
        clientConfig: { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, caBundle: btoa(ca.cert) },
        rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE'], resources }],
        // The API server calls it for a moment after its deletion.
        failurePolicy: 'Ignore',
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  };
  await api.run('bash', '-c', 'kubectl apply -f - <<< "$1"', 'bash', JSON.stringify(configuration));
  onTestFinished(async () => {
    await api.run('kubectl', 'delete', 'mutatingwebhookconfiguration', 'labels');
    server.close().closeAllConnections();
  });
  await eventually({
    what: 'the webhook adds its label',
    read: async () => api.run('kubectl', ...'create sa other -n default --dry-run=server -o json'.split(' ')),
    until: ({ stdout }) => stdout.includes('cost-centre'),
  });
  return webhook;
}
