import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { ApiServer } from '../lab/api-server.ts';

// test/cluster runs the chart in real pods.

const CHART = 'deploy/helm/muster';

let server: ApiServer;
beforeAll(async () => {
  server = await ApiServer.start();
});
afterAll(async () => server.stop());

test('the API server admits every option that needs no other operator, and protects the namespace of the release', async () => {
  const kubectl = async (command: string) => server.run('kubectl', ...command.split(' '));
  await kubectl('create namespace platform');
  await kubectl('create namespace shop');
  // The API server then checks the pod of a Deployment too.
  await kubectl('label namespace platform pod-security.kubernetes.io/warn=restricted');
  const values = [
    'certificate.issuerRef=null',
    'existingSecret=keys',
    'serviceMonitor.enabled=false',
    'prometheusRule.enabled=false',
  ];
  const flags = [
    '--values',
    `${CHART}/ci/every-option-values.yaml`,
    ...values.map((value) => `--set=kubernetes.${value}`),
  ];
  const { stderr } = await server.run('helm', 'install', 'every', CHART, '--namespace=platform', ...flags);
  expect(stderr).toBe('');

  // Whoever may create pods in this namespace can act as the auth server.
  await kubectl(
    'create rolebinding grants -n platform --clusterrole=muster-grants --serviceaccount=platform:muster-auth-server',
  );
  const grant = `create rolebinding signin-${'0'.repeat(32)} -n platform --clusterrole=edit --serviceaccount=muster-sessions:alice`;
  await eventually({
    what: 'the auth server may grant nothing there',
    deadlineMs: 60_000,
    read: async () =>
      kubectl(`${grant} --dry-run=server --as=system:serviceaccount:platform:muster-auth-server`).then(
        () => 'granted',
        String,
      ),
    until: (response) => response.includes('the auth server grants no roles in this namespace'),
  });
  // The values list this namespace, and turn impersonation on.
  const name = `signin-${'0'.repeat(32)}`;
  const asAuthServer = '--dry-run=server --as=system:serviceaccount:platform:muster-auth-server';
  const allowed = await kubectl(
    `create rolebinding ${name} -n shop --clusterrole=edit --group=muster:session:${name} ${asAuthServer}`,
  );
  expect(allowed.stdout).toContain('created');

  // The values name this namespace as that of Argo CD.
  const rights = async (namespace: string, account: string) =>
    (await kubectl(`auth can-i --list -n ${namespace} --as=system:serviceaccount:platform:${account}`)).stdout
      .split('\n')
      .map((line) => line.replaceAll(/ +/g, ' '));
  const ofAnybody = await rights('platform', 'anybody');
  expect(await rights('platform', 'every-sync')).toEqual(ofAnybody);
  expect((await rights('shop', 'every-sync')).filter((line) => !ofAnybody.includes(line))).toEqual([
    'secrets [] [] [get list create patch delete]',
  ]);
  expect((await rights('platform', 'every-state')).filter((line) => !ofAnybody.includes(line))).toEqual([
    'secrets [] [every-state] [get update]',
  ]);
});

const inTeam = async (command: string) => (await server.run('sh', '-c', `${command} --namespace=team`)).stdout;

test('state: only it needs the right to create Roles, and it outlasts an upgrade and a rollback', {
  tags: 'full',
}, async () => {
  await inTeam('kubectl create namespace team');
  await inTeam(
    "kubectl create role installer --verb='*' --resource=secrets,services,serviceaccounts,deployments,networkpolicies",
  );
  await inTeam('kubectl create rolebinding installer --role=installer --user=installer');
  const install = `helm upgrade --install eu ${CHART} --set=nodeId=eu,gossip.advertise=eu.example.com:7946`;
  await inTeam(`${install} --set=kubernetes.state.enabled=false --kube-as-user=installer`);
  await expect(inTeam(`${install} --kube-as-user=installer`)).rejects.toThrow(/roles.* is forbidden/);

  await inTeam(install);
  await inTeam("kubectl patch secret eu-state --field-manager=muster --patch='data: { state: a2VwdA== }'");
  await inTeam(`${install} --reuse-values --set=log.level=debug`);
  await inTeam('helm rollback eu');
  expect(await inTeam('kubectl get secret eu-state --output=jsonpath={.data.state}')).toBe('a2VwdA==');
});
