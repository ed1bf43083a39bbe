import { expect, test } from 'vitest';
import { analyse } from '../../../src/cli/kubectl/arguments.ts';

const of = (line: string) => analyse(line.split(' '));

test.each([
  ['get pods', true],
  ['-n shop get pods', true],
  ['--namespace=shop -v 6 --request-timeout 5s describe pod web', true],
  ['-nshop logs web', true],
  ['-n shop rollout status deployment/web', true],
  ['auth -n shop can-i delete pods', true],
  ['-n get delete pods --all', false],
  ['--selector get delete pods', false],
  ['rollout restart deployment/status', false],
  ['auth reconcile -f whoami', false],
  ['exec web -- get', false],
  ['-n shop', false],
])('muster kubectl takes "%s" as reading: %s', (line, isReading) => {
  expect(of(line).isReading).toBe(isReading);
});

test.each([
  ['apply -f -', true],
  ['apply -f-', true],
  ['diff --filename=-', true],
  ['exec -i web -- sh', true],
  ['exec --stdin web -- sh', true],
  ['exec web -- cat -', false],
  ['exec --stdin=false web -- sh', false],
  ['apply -f quota.yaml', false],
])('muster kubectl reads standard input for "%s": %s', (line, readsInput) => {
  expect(of(line).readsInput).toBe(readsInput);
});

test.each([
  ['get pods -w', true],
  ['logs -f web', true],
  ['get -f pod.yaml', false],
  ['get pods --watch=false', false],
])('muster kubectl starts all at once for "%s": %s', (line, isEndless) => {
  expect(of(line).isEndless).toBe(isEndless);
});

test.each([
  ['get pods --context=eu', '--context'],
  ['-s https://other get pods', '-s'],
  ['exec web -- tool --context eu', undefined],
  ['get pods --server-print=false', undefined],
  ['get pods --kubeconfig admin.yaml', undefined],
])('in "%s", the flag that names one cluster is %s', (line, flag) => {
  expect(of(line).clusterFlag).toBe(flag);
});

test.each([
  ['get pods --kubeconfig admin.yaml', true],
  ['--kubeconfig=admin.yaml get pods', true],
  ['exec web -- tool --kubeconfig admin.yaml', false],
])('"%s" reads and names its own kubeconfig: %s', (line, expected) => {
  expect(of(line)).toMatchObject({ hasKubeconfig: expected, isReading: expected });
});

test('the file after --kubeconfig is not taken for the subcommand', () => {
  expect(of('--kubeconfig admin.yaml get pods').isReading).toBe(true);
  expect(of('--kubeconfig get delete pods').isReading).toBe(false);
});
