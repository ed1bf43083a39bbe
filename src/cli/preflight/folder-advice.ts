import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../admin/invitation/advice.ts';
import { printable } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { readIfExists } from '../../platform/files/read.ts';
import { helmPreflight } from '../../preflight/helm-folder.ts';

/** Where Helm's post-renderer lies, seen from the folder of a site and from a folder without sites.yaml. */
const RENDERERS = ['generated/muster/helm/run', '../muster/helm/run'];

/** Says how to run the preflight on a Kustomize folder. The text is safe to print. */
export async function folderAdvice(folder: string, namespace = 'NAMESPACE'): Promise<string> {
  const text = await readIfExists(join(folder, 'kustomization.yaml'), MAX_BYTES.configuration);
  const isComponent = text.ok && /^kind: *["']?Component\b/m.test(text.value ?? '');
  const renderer = RENDERERS.map((path) => join(folder, path)).find((path) => existsSync(path));
  if (!isComponent || renderer === undefined) {
    return 'it is a folder: run "kubectl kustomize FOLDER | muster preflight -"';
  }
  const command = helmPreflight({ folder: shellWord(folder), renderer: shellWord(renderer), namespace });
  return ['it is a folder for Helm. With your release, chart and values, run:', ...command.map(printable)].join('\n  ');
}
