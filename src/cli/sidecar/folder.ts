/** Reads Muster's Kustomize component, and writes new files without replacing any. */
import { existsSync } from 'node:fs';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ExplainedError, printable } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { leaveToOwner, makeFolder } from '../../platform/files/owner.ts';
import { fileErrorReason, readIfExists, readSmallFile } from '../../platform/files/read.ts';

/** The build has a copy at the same place. */
export const OWN_COMPONENT = fileURLToPath(new URL('../../../deploy/sidecar', import.meta.url));

export interface Component {
  /** The name of its image, which `images` in a kustomization replaces. */
  readonly image: string;
  readonly release: string;
  /** The texts that are still to be written, by their paths. */
  readonly files: ReadonlyMap<string, string>;
}

/**
 * Returns the copy of the component in a folder, or the one to put there.
 *
 * @param options the subfolders that it must have
 */
export async function componentAt(folder: string, options: readonly string[]): Promise<Component> {
  const source = (await readdir(folder).catch(() => [])).length > 0 ? folder : OWN_COMPONENT;
  const text = await readIfExists(join(source, 'kustomization.yaml'));
  const [, image, release] = /- name: muster\s+image: (\S+):(\S+)/.exec((text.ok && text.value) || '') ?? [];
  if (image === undefined || release === undefined) {
    throw new ExplainedError(`${printable(folder)} is not Muster's component: move it, or choose another --output`);
  }
  const missing = options.find((name) => !existsSync(join(source, name, 'kustomization.yaml')));
  if (missing !== undefined) {
    const fact = `the component in ${printable(folder)} is from ${printable(release)}, and has no folder ${missing}`;
    throw new ExplainedError(`${fact}: replace it by a copy of ${printable(OWN_COMPONENT)}`);
  }
  const files = new Map<string, string>();
  for (const found of source === folder ? [] : await readdir(source, { recursive: true, withFileTypes: true })) {
    const path = join(found.parentPath, found.name);
    if (found.isFile()) files.set(join(folder, relative(source, path)), await readSmallFile(path, 'component'));
  }
  return { image, release, files };
}

/** Writes all files or none. A file that already has its text is no obstacle, so the command can be repeated. */
export async function writeNew(files: ReadonlyMap<string, string>): Promise<void> {
  const missing = new Map<string, string>();
  for (const [path, text] of files) {
    const found = await readIfExists(path, MAX_BYTES.manifests);
    if (!found.ok) throw new ExplainedError(found.error);
    if (found.value === undefined) missing.set(path, text);
    else if (found.value !== text)
      throw new ExplainedError(
        `${printable(path)} exists, so nothing was written: edit it, or choose another --output`,
      );
  }
  const written: string[] = [];
  for (const [path, text] of missing) {
    try {
      makeFolder(dirname(path), 0o777);
      await writeFile(path, text, { flag: 'wx', mode: text.startsWith('#!') ? 0o777 : 0o666 });
    } catch (error) {
      await Promise.all(written.map(async (each) => rm(each)));
      throw new ExplainedError(`${printable(path)} cannot be written: ${fileErrorReason(error)}`);
    }
    written.push(path);
    leaveToOwner(path);
  }
}
