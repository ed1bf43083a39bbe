import { readFileSync } from 'node:fs';
import { beforeEach, expect, test } from 'vitest';
import { version } from '../../../src/platform/process/version.ts';
import { Node } from '../lab/node.ts';
import { Terminal } from '../lab/terminal.ts';

// Not eu, where quick-start.test.ts lists all objects of Muster.
const node = new Node('us');
const admin = Terminal.open('image').with({ KUBECONFIG: node.kubeconfig });
/** Kubernetes ignores it, but Docker runs it. */
const [, healthCheck = ''] = /^HEALTHCHECK [^]*?CMD (\[.*\])$/m.exec(readFileSync('Dockerfile', 'utf8')) ?? [];

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => void process.stderr.write(node.describe('default')));
});

/**
 * Starts a pod with the image's own command on a read-only root, and waits for its health check. @returns the pod's
 * address
 */
async function startPod(name: string, variables: Readonly<Record<string, string>>): Promise<string> {
  const container = {
    name,
    image: `registry.example.com/muster:${version}`,
    env: Object.entries({ MUSTER_GOSSIP_INSECURE: 'true', ...variables }).map(([key, value]) => ({ name: key, value })),
    readinessProbe: { exec: { command: JSON.parse(healthCheck) as unknown }, periodSeconds: 2, timeoutSeconds: 30 },
    securityContext: { runAsNonRoot: true, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
  };
  const spec = { restartPolicy: 'Never', containers: [container] };
  admin.write('pod.json', JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }));
  await admin.run(`kubectl create --filename pod.json && kubectl wait pod/${name} --for condition=Ready --timeout 4m`);
  return admin.run(`kubectl get pod/${name} --output jsonpath={.status.podIP}`);
}

const memberlistAt = async (pod: string, host: string) =>
  admin.run(`kubectl exec ${pod} -- wget -qO- http://${host}:8080/api/v1alpha1/memberlist`);

test('image: without HTTP settings the agent serves only its pod, and ends on SIGTERM with status 0', async () => {
  const address = await startPod('closed', {});
  expect(JSON.parse(await memberlistAt('closed', '127.0.0.1'))).toMatchObject([{ id: 'closed' }]);
  await expect(memberlistAt('closed', address)).rejects.toThrow(/refused/);

  // The container may end before the command does.
  await admin.run('kubectl exec closed -- kill -TERM 1 || true');
  const exitCode = 'kubectl get pod/closed --output jsonpath={.status.containerStatuses[0].state.terminated.exitCode}';
  expect(await admin.until(exitCode, /\d/)).toBe('0');
});

test('image: with MUSTER_HTTP_INSECURE the agent serves the network', async () => {
  const address = await startPod('open', { MUSTER_HTTP_INSECURE: 'true' });
  expect(JSON.parse(await memberlistAt('open', address))).toMatchObject([{ id: 'open' }]);
  await admin.run('kubectl delete pod open');
});
