// @module-tag long
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { lastRelease } from '../../helpers/released/release.ts';
import { releasesWith } from '../../helpers/released/saved-files.ts';

const CHART = 'deploy/helm/muster';
/** Both charts get today's version, alert rules and dashboard, which do not depend on the values. */
const SHARED = ['Chart.yaml', 'files/muster.rules.yaml', 'files/dashboard.json'];
const OWN_CA = '--set=gossip.tls.ca=-----BEGIN CERTIFICATE-----';
const SYNC = '--set-json=kubernetes.sync={"controller":"flux","url":"https://eu.test:8443","keySecret":"deployer"}';

interface Manifest {
  readonly kind: string;
  readonly spec?: { readonly endpoints?: { interval?: string }[] };
}

/** Adds the one difference that the changelog announces: the interval of each scraped endpoint. */
function addInterval(manifests: readonly Manifest[]): void {
  for (const endpoint of manifests.find(({ kind }) => kind === 'ServiceMonitor')?.spec?.endpoints ?? [])
    endpoint.interval = '15s';
}

function render(chart: string, flags: readonly string[]): readonly Manifest[] {
  const printed = execFileSync('helm', ['template', 'muster', chart, '--namespace=muster', ...flags]);
  return parseAllDocuments(printed.toString()).map((each) => each.toJS() as Manifest);
}

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'muster-released-chart-'));
  execFileSync('tar', ['-x', '-C', folder], { input: execFileSync('git', ['archive', lastRelease(), CHART]) });
  for (const file of SHARED) cpSync(join(CHART, file), join(folder, CHART, file));
});
afterAll(() => rmSync(folder, { recursive: true }));

describe.for(releasesWith('throwaway-mesh'))(
  "values of $release give the same objects with the last release's chart and today's",
  ({ release }) => {
    const invited = (name: string): string => `--values=test/released/${release}/throwaway-mesh/${name}.yaml`;
    const everyOption = (): string => `--values=test/released/${release}/chart/every-option-values.yaml`;

    test.for(
      Object.entries({
        'an invitation with the sync': () => [invited('eu'), '--set=kubernetes.authServer.enabled=true', SYNC],
        'an outbound cluster': () => [invited('store')],
        'keys in a Secret': () => [invited('ap'), OWN_CA],
        'every option, with cert-manager': () => [everyOption()],
        'cert-manager, with which gossip.tls.ca admits nobody': () => [everyOption(), OWN_CA],
      }),
    )('%s', ([, flags]) => {
      const before = render(join(folder, CHART), flags());
      expect(before.map(({ kind }) => kind)).toContain('Deployment');
      addInterval(before);
      expect(render(CHART, flags())).toEqual(before);
    });
  },
);
