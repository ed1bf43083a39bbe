// @module-tag long
import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { version } from '../../../src/platform/process/version.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { releasesWith } from '../../helpers/released/saved-files.ts';
import { SitesFolder, siteKeys } from '../../helpers/sites/sites-folder.ts';

interface Manifest {
  readonly kind: string;
  readonly data?: Readonly<Record<string, string>>;
}

const IMAGE = 'registry.example.com/muster';
const OWN = 'apps/web/prod-ap';
const UPGRADE = codeBlock('install/own-folders.md', 'Upgrade your folder', 'sh');

const build = (path: string) => execFileSync('kubectl', ['kustomize', path], { encoding: 'utf8' });
const objectsOf = (text: string) => parseAllDocuments(text).map((each) => each.toJS() as Manifest);
const withoutOverrides = (text: string) => objectsOf(text).filter(({ kind }) => kind !== 'ConfigMap');
const overridesIn = (text: string) => objectsOf(text).flatMap(({ data }) => data?.['overrides.yaml'] ?? []);

/** The component sets the tag of the image, and no longer declares the gossip port. */
const comparable = (text: string) =>
  objectsOf(
    text
      .replaceAll(/(?<=example\.com\/muster):\S+/g, '')
      .replace(/^ +- containerPort: 7946\n +name: muster-gossip\n/m, ''),
  );

function upgrade(folder: SitesFolder): void {
  const npm = `mkdir global; ln -s ${resolve('.')} global/muster-mesh; npm() { echo global; }`;
  execFileSync('bash', ['-ec', `${npm}\n${UPGRADE}`], { cwd: folder.at('.') });
}

describe.each(releasesWith('kustomization'))('the folder that `muster sidecar` of $release wrote', ({ path }) => {
  function saved(): SitesFolder {
    const folder = new SitesFolder();
    cpSync(path, folder.at('apps/web'), { recursive: true });
    cpSync(`${path}/../throwaway-sidecar/component`, folder.at('apps/web/muster'), { recursive: true });
    return folder;
  }

  test("gives the same objects with today's image after the manual's upgrade", () => {
    const folder = saved();
    const before = build(folder.at(OWN));
    upgrade(folder);
    const after = build(folder.at(OWN));
    expect(after).toContain(`image: ${IMAGE}:${version}\n`);
    expect(comparable(after)).toMatchObject(comparable(before));
    expect(overridesIn(after)).toEqual([expect.stringContaining('https://shop.ap.example.com')]);
  });

  test("then moves over to sites.yaml, and only the text of the overrides' ConfigMap changes", async () => {
    const folder = saved();
    upgrade(folder);
    folder.put('base/web/server.yaml', folder.read(`${OWN}/server.yaml`));
    folder.put('base/web/kustomization.yaml', 'resources: [server.yaml]');
    const overrides = parse(folder.read(`${OWN}/overrides.yaml`));
    const site = { context: 'prod-ap', host: 'muster.ap.example.com', ...overrides };
    const sites = { 'prod-ap': site, eu: siteKeys('eu', {}, { labels: { role: 'primary' } }) };
    folder.describe({ image: `${IMAGE}:${version}`, workload: 'base/web', sites });
    expect(await folder.render()).toMatchObject({ code: 0, stderr: '' });
    const [own, moved] = [build(folder.at(OWN)), build(folder.at('sites/prod-ap'))];
    expect(withoutOverrides(moved)).toEqual(withoutOverrides(own));
    expect(overridesIn(moved).map((text) => parse(text))).toEqual([overrides]);
  });
});
