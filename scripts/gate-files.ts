// Which test files the gate of .ci/run runs, besides those of `npm test`: the fixed files, and a share. A share is one
// of twenty parts into which the files of the longer suites are divided.
import { hash } from 'node:crypto';
import { LONGEST_FILES, type TestFile } from './test-files.ts';

/** Every gate runs these files. It leaves out their tests with the tag `full`, unless the file is in its share. */
export const FIXED_FILES: readonly string[] = [
  'test/browser/http/glance.test.ts',
  'test/browser/http/live.test.ts',
  'test/cluster/deploy/sidecar.test.ts',
  'test/kubernetes/deploy/helm-chart.test.ts',
  'test/kubernetes/sign-in/login.test.ts',
  'test/network/gossip/partition.test.ts',
  'test/processes/admin/openssl.test.ts',
  'test/processes/admin/short-lists.test.ts',
  'test/processes/checks/service.test.ts',
  'test/processes/cli/doctor-server-address.test.ts',
  'test/processes/cli/doctor-siblings.test.ts',
  'test/processes/http/dual-stack.test.ts',
  'test/processes/memberlist/whole-list.test.ts',
  'test/processes/node/replicas.test.ts',
  'test/processes/released/released-mesh.test.ts',
  'test/processes/sign-in/login-mesh.test.ts',
  'test/processes/sign-in/loopback-addresses.test.ts',
  'test/processes/sign-in/reused-port.test.ts',
  'test/tools/cli/completion-script.test.ts',
  'test/tools/deploy/dockerfile.test.ts',
  'test/tools/docs/examples.test.ts',
  'test/tools/http/curl.test.ts',
  'test/tools/platform/public-chain.test.ts',
  'test/tools/released/upgrade.test.ts',
  'test/unit/sim/pairs.test.ts',
  'test/unit/sim/sim-fuzz.property.test.ts',
];

const SHARES = 20;

/** The steps of the full run whose files are divided into shares. The gate has a step `share-NAME` for each. */
const DIVIDED_STEPS: readonly string[] = ['network', 'processes', 'kubernetes', 'tools', 'browser', 'long'];

/** The steps of the gate that run only the files that they are given. */
const STEPS_WITH_FILES: ReadonlySet<string> = new Set([
  'cluster',
  ...DIVIDED_STEPS.flatMap((step) => [step, `share-${step}`]),
]);

/** The share, from 0 to 19, that the text of .ci/share selects. It is undefined if the text is not a whole number. */
export function parseShare(text: string): number | undefined {
  return /^\d{1,9}$/.test(text.trim()) ? Number(text) % SHARES : undefined;
}

/** A file's share depends only on its own path, so no other file's coming or going moves a failing test away. */
function shareOf(path: string): number {
  return LONGEST_FILES.get(path) ?? hash('sha256', path, 'buffer').readUInt32BE() % SHARES;
}

/**
 * Gives each file to at most one of these steps of the gate. A step that is left without files is missing from the
 * result, because Vitest would run its whole suite. Steps such as `check`, which take no files, have an empty list.
 */
export function filesOfSteps(
  steps: readonly string[],
  files: readonly TestFile[],
  share: number,
): ReadonlyMap<string, readonly string[]> {
  function stepOf({ path, suite, tag }: TestFile): string | undefined {
    const step = tag ?? suite;
    if (shareOf(path) === share && steps.includes(`share-${step}`)) return `share-${step}`;
    return FIXED_FILES.includes(path) ? step : undefined;
  }

  const byStep = Map.groupBy(files, stepOf);
  const pathsOf = (step: string) => (byStep.get(step) ?? []).map(({ path }) => path).toSorted();
  const busy = steps.filter((step) => byStep.has(step) || !STEPS_WITH_FILES.has(step));
  return new Map(busy.map((step) => [step, pathsOf(step)]));
}
