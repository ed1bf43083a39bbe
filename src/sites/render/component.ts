/** Reads Muster's Kustomize component, and writes new files without replacing any. */
import { existsSync } from 'node:fs';
import { open, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ExplainedError, printable } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { leaveToOwner, makeFolder } from '../../platform/files/owner.ts';
import { fileErrorReason, readIfExists, readSmallFile } from '../../platform/files/read.ts';
import { filesBelow } from './files-below.ts';
import { KUSTOMIZATION } from './snippets.ts';

/**
 * The folder of the Kustomize component that comes with this program. The relative path is the same in the sources and
 * in a build.
 */
export const OWN_COMPONENT = fileURLToPath(new URL('../../../deploy/sidecar', import.meta.url));

export interface Component {
  /** The name of the agent's image in the component, which `images` in a kustomization replaces. */
  readonly image: string;
  readonly release: string;
  /** The content of each file to write, by its path. The map is empty if the component is already in place. */
  readonly files: ReadonlyMap<string, string>;
}

/**
 * Describes the component in a folder. If the folder has none yet, the result includes the files to copy there.
 *
 * @param options the subfolders that the component must have
 */
export async function componentAt(folder: string, options: readonly string[]): Promise<Component> {
  const source = (await isUnwritten(folder)) ? OWN_COMPONENT : folder;
  const found = await componentIn(source);
  if (found === undefined) {
    throw new ExplainedError(`${printable(folder)} is not Muster's component: move it, or choose another --output`);
  }
  const missing = missingOption(source, options);
  if (missing !== undefined) {
    const fact = `the component in ${printable(folder)} is from ${printable(found.release)}, and has no folder ${missing}`;
    throw new ExplainedError(`${fact}: replace it by a copy of ${printable(OWN_COMPONENT)}`);
  }
  const copy = source === folder ? [] : await copyOf(source);
  return { ...found, files: new Map([...copy].map(([name, text]) => [join(folder, name), text])) };
}

/** Finds the agent's image in the kustomization.yaml of a folder. It returns undefined if that is not the component. */
export async function componentIn(folder: string): Promise<Omit<Component, 'files'> | undefined> {
  const text = await readIfExists(join(folder, KUSTOMIZATION));
  const [, image, release] = /- name: muster\s+image: (\S+):(\S+)/.exec((text.ok && text.value) || '') ?? [];
  return image === undefined || release === undefined ? undefined : { image, release };
}

/** Returns the first of these subfolders that the component in a folder lacks. */
export function missingOption(folder: string, options: readonly string[]): string | undefined {
  return options.find((name) => !existsSync(join(folder, name, KUSTOMIZATION)));
}

/**
 * Reads a Kustomize folder that comes with this program. Its kustomization.yaml comes last, so that a copy that
 * contains it is known to be complete.
 */
export async function copyOf(source: string): Promise<ReadonlyMap<string, string>> {
  const names = (await filesBelow(source)).filter((name) => name !== KUSTOMIZATION).toSorted();
  const files = new Map<string, string>();
  for (const name of [...names, KUSTOMIZATION]) files.set(name, await readSmallFile(join(source, name), 'component'));
  return files;
}

/** The permissions of a new file, before the umask. */
export function modeOf(text: string): number {
  return text.startsWith('#!') ? 0o777 : 0o666;
}

/**
 * Whether the component still has to be copied to a folder: the folder is missing, or holds only a partial copy from an
 * interrupted command.
 */
async function isUnwritten(folder: string): Promise<boolean> {
  if (existsSync(join(folder, KUSTOMIZATION))) return false;
  const names = await filesBelow(folder).catch(() => []);
  return names.every((name) => existsSync(join(OWN_COMPONENT, name)));
}

/**
 * Writes all files or none, and never overwrites one. A file that already has the same content is accepted, so the
 * command can be repeated.
 */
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
  const created: string[] = [];
  const newFolders = new Set([...missing.keys()].flatMap(missingFoldersOf));
  for (const [path, text] of missing) {
    try {
      makeFolder(dirname(path), 0o777);
      const file = await open(path, 'wx', modeOf(text));
      // Record the file for the cleanup before writing to it, because on a full disk it exists although the write
      // fails.
      created.push(path);
      try {
        await file.writeFile(text);
      } finally {
        await file.close();
      }
    } catch (error) {
      await Promise.allSettled(created.map(async (each) => rm(each)));
      // Longer paths come first, so that a folder is removed before its parent. A folder that is not empty stays.
      for (const folder of [...newFolders].toSorted((one, other) => other.length - one.length))
        await rmdir(folder).catch(() => undefined);
      throw new ExplainedError(`${printable(path)} cannot be written: ${fileErrorReason(error)}`);
    }
    leaveToOwner(path);
  }
}

function missingFoldersOf(path: string): readonly string[] {
  const folder = dirname(path);
  return folder === path || existsSync(folder) ? [] : [folder, ...missingFoldersOf(folder)];
}
