/** Describes Muster's Kustomize component, which adds the agent, and its options. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { readIfExists } from '../../platform/files/read.ts';
import { version } from '../../platform/process/version.ts';
import type { Site } from '../file/sites.ts';
import { KUSTOMIZATION } from './snippets.ts';

interface Component {
  /** The name of the agent's image in the component, which `images` in a kustomization replaces. */
  readonly image: string;
  readonly release: string;
}

/** The subfolders of the component that a site needs, in the order that Kustomize must run them. */
export function optionsOf({ address, gateway, chart, workload, readers }: Site): readonly string[] {
  const flux = chart !== undefined && workload !== undefined;
  const needs = { outbound: address === undefined, gateway: gateway !== undefined, flux, siblings: true, readers };
  return Object.entries(needs).flatMap(([name, isNeeded]) => (isNeeded ? [name] : []));
}

/**
 * Describes the component in a folder.
 *
 * @throws {ExplainedError} if the folder is not the component, or lacks one of the options
 */
export async function componentIn(folder: string, options: readonly string[]): Promise<Component> {
  const unusable = (fact: string): Error =>
    new ExplainedError(printable(`${folder} ${fact}: restore it from Git, or set the site's image to ${version}`));
  const text = await readIfExists(join(folder, KUSTOMIZATION));
  const [, image, release] = /- name: muster\s+image: (\S+):(\S+)/.exec((text.ok && text.value) || '') ?? [];
  if (image === undefined || release === undefined) throw unusable("is not Muster's component");
  const missing = options.find((name) => !existsSync(join(folder, name, KUSTOMIZATION)));
  if (missing !== undefined) throw unusable(`has no folder ${missing}`);
  return { image, release };
}
