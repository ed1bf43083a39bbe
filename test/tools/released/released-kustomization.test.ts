// @module-tag long
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { agentsOf } from '../../helpers/node/agents.ts';
import { ReleasedSidecar } from '../../helpers/released/released-sidecar.ts';

interface Manifest {
  readonly data?: Readonly<Record<string, string>>;
}

const folderOf = (release: string): string => join('test/released', release, 'kustomization');

test.for(ReleasedSidecar.all.filter(({ release }) => existsSync(folderOf(release))))(
  "the folder that `muster sidecar` of $release wrote gives the same objects with today's component",
  async (sidecar, context) => {
    const render = async (component: string): Promise<readonly Manifest[]> => {
      const folder = await agentsOf(context).directory();
      await cp(folderOf(sidecar.release), folder, { recursive: true });
      await cp(component, join(folder, 'muster'), { recursive: true });
      const printed = execFileSync('kubectl', ['kustomize', join(folder, 'prod-ap')], { encoding: 'utf8' });
      // The component sets the tag of the image, and no longer declares the gossip port.
      const comparable = printed
        .replaceAll(/(?<=example\.com\/muster):\S+/g, '')
        .replace(/^ +- containerPort: 7946\n +name: muster-gossip\n/m, '');
      return parseAllDocuments(comparable).map((each) => each.toJS() as Manifest);
    };
    const objects = await render('deploy/sidecar');
    expect(objects).toMatchObject(await render(sidecar.path('component')));
    const overrides = objects.flatMap(({ data }) => data?.['overrides.yaml'] ?? []);
    expect(overrides).toEqual([expect.stringContaining('https://shop.ap.example.com')]);
  },
);
