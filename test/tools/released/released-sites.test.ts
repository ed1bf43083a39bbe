// @module-tag long
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { version } from '../../../src/platform/process/version.ts';
import { releasesWith } from '../../helpers/released/saved-files.ts';
import { SitesFolder } from '../../helpers/sites/sites-folder.ts';

/** What Kustomize makes of each site's folder and of its extras, by the folder's path. */
function manifestsOf(folder: SitesFolder): Readonly<Record<string, string>> {
  const paths = readdirSync(folder.at('sites')).flatMap((site) => [`sites/${site}`, `sites/${site}/extras`]);
  const build = (path: string): string => execFileSync('kubectl', ['kustomize', folder.at(path)], { encoding: 'utf8' });
  return Object.fromEntries(paths.filter((path) => existsSync(folder.at(path))).map((path) => [path, build(path)]));
}

const objectsOf = (manifests: Readonly<Record<string, string>>, edit = (text: string): string => text) =>
  Object.entries(manifests).map(([path, text]) => [path, parseAllDocuments(edit(text)).map((each) => each.toJS())]);

describe.for(releasesWith('sites'))('the sites.yaml and the tree of $release', ({ path }) => {
  function copy(): SitesFolder {
    const folder = new SitesFolder();
    cpSync(path, folder.at('.'), { recursive: true });
    return folder;
  }

  test("today's command finds nothing to change while the image names that release", async () => {
    expect(await copy().render('--check')).toMatchObject({ code: 0 });
  });

  test("with today's image, the objects differ only as the changelog says", async () => {
    const folder = copy();
    const saved = manifestsOf(folder);
    expect(Object.keys(saved)).toEqual(['sites/prod-ap', 'sites/prod-ap/extras', 'sites/prod-eu', 'sites/store']);
    const savedImage: string = parse(folder.read('sites.yaml')).image;
    const withNewImage = (text: string): string => text.replaceAll(savedImage, savedImage.replace(/[^:]+$/, version));
    folder.put('sites.yaml', withNewImage(folder.read('sites.yaml')));

    expect(await folder.render()).toMatchObject({ code: 0 });
    expect(objectsOf(manifestsOf(folder))).toEqual(objectsOf(saved, withNewImage));
  });
});
