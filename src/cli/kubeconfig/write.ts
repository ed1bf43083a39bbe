import { isDeepStrictEqual } from 'node:util';
import { err, ok, type Result } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { readIfExists } from '../../platform/files/read.ts';
import { replaceFile } from '../../platform/files/write.ts';
import type { Entry, KubeconfigDocument } from '../../platform/kubernetes/kubeconfig/document.ts';
import { KubeconfigFiles } from '../../platform/kubernetes/kubeconfig/files.ts';
import {
  applyEntries,
  freshDocument,
  type MergePlan,
  planMerge,
  type Replacement,
  removeMembers,
} from '../../platform/kubernetes/kubeconfig/merge.ts';
import { fetchRemoved, isConclusive, type Mesh } from '../../remote/agent-api.ts';
import type { NodeAccess } from '../../remote/node-access.ts';
import { certificateTexts } from '../describe/text.ts';
import { warn } from '../terminal/complain.ts';
import { confirm } from '../terminal/confirm.ts';
import { counted, visible } from '../terminal/text.ts';
import type { KubeconfigRequest } from './flags.ts';

export const COMMAND = 'muster kubeconfig';

/** The paths with a summary of what was written, or an error message; safe to print. */
type Outcome = Promise<Result<string, string>>;

/**
 * Adds entries to a kubeconfig, and removes the entries of removed members if requested. Asks before it replaces any.
 */
export async function mergeInto(
  paths: readonly [string, ...string[]],
  entries: readonly Entry[],
  mesh: Mesh,
  { node, prune, yes }: KubeconfigRequest,
): Outcome {
  const files = new KubeconfigFiles(paths);
  const read = await files.read();
  if (!read.ok) return read;
  const { replaced } = planMerge(read.value, entries);
  const where = printable(paths.join(', '));
  if (replaced.length > 0 && !yes) {
    for (const replacement of replaced) process.stderr.write(`${replacementText(replacement)}\n`);
    const refusal = await consent(`Replace the entries with these names in ${where}?`);
    if (refusal !== undefined) return err(refusal);
  }
  const { removed: gone = new Set<string>(), unclear = [] } = prune ? await findMissing(read.value, mesh, node) : {};
  if (unclear.length > 0) {
    const names = printable(unclear.join(', '));
    warn(COMMAND, `not in the memberlist, but kept because this agent may not know them yet: ${names}`);
  }
  // Plan the merge again under the lock. The files were not locked while the command waited for the user or the agent,
  // so they may have changed.
  const changed = await files.change((document) => {
    const plan = planMerge(document, entries);
    if (!yes && plan.replaced.length > 0 && !isDeepStrictEqual(plan.replaced, replaced)) {
      return err(`${where} was changed by another program meanwhile; nothing was written`);
    }
    applyEntries(document, entries);
    return ok({ plan, removed: [...removeMembers(document, mesh.name, gone)], current: document.currentContext });
  });
  if (!changed.ok) return changed;
  const { plan, removed, current } = changed.value.value;
  if (removed.includes(current)) warn(COMMAND, `the current context ${printable(current)} is removed`);
  explainUsers(plan.added);
  return ok(`${printable(changed.value.paths.join(', '))}: ${summary(plan, prune ? removed : undefined)}`);
}

/** Writes a kubeconfig with only these entries. Asks before it replaces a file. */
export async function replaceWhole(
  path: string,
  entries: readonly Entry[],
  { yes }: Pick<KubeconfigRequest, 'yes'>,
): Outcome {
  const read = await readIfExists(path, undefined, { mayConflict: true });
  if (!read.ok) return read;
  const text = freshDocument(entries).toString();
  if (read.value !== undefined && read.value !== text && !yes) {
    const refusal = await consent(`Replace the whole file ${printable(path)}? --merge keeps its other entries.`);
    if (refusal !== undefined) return err(refusal);
  }
  const written = await replaceFile(path, read.value, text);
  if (!written.ok) return written;
  explainUsers(entries.map(({ name }) => name));
  return ok(`${printable(path)}: ${counted(entries.length, 'cluster')}`);
}

/** Describes a replacement in one line, safe to print. */
export function replacementText({ kind, name, from, to }: Replacement): string {
  const shown = (text: string): string =>
    text !== '' && kind === 'certificate authority of cluster'
      ? certificateTexts(Buffer.from(text, 'base64').toString()).join('; ')
      : text;
  return visible(`${kind} ${name}: ${shown(from) || 'none'} -> ${shown(to) || 'none'}`);
}

/**
 * Warns of new contexts that have no user. With such a context, kubectl asks for a name and a password, which no
 * cluster accepts.
 */
function explainUsers([first]: readonly string[]): void {
  if (first === undefined) return;
  warn(COMMAND, `new contexts have no user yet: run muster login, or kubectl config set-context ${first} --user=USER`);
}

/** Asks for confirmation. Returns undefined for yes, else an error message. */
async function consent(question: string): Promise<string | undefined> {
  const answer = await confirm(question);
  if (answer === 'yes') return undefined;
  return answer === 'no'
    ? 'nothing was changed'
    : `${question} Without a terminal, confirm with --yes; nothing was changed`;
}

function summary({ added, replaced, unchanged }: MergePlan, removed: readonly string[] | undefined): string {
  const names = new Set(replaced.map(({ name }) => name));
  const changes = `${added.length} added, ${names.size} replaced, ${unchanged.length} unchanged`;
  if (removed === undefined) return changes;
  return `${changes}, ${removed.length} removed${removed.length === 0 ? '' : `: ${printable(removed.join(', '))}`}`;
}

/** After this uptime, an agent is assumed to know all members of its mesh that have not been removed. */
const SETTLED_MS = 600_000;

/** Members that Muster has written into a kubeconfig and that are missing in the memberlist. */
export interface Missing {
  readonly removed: ReadonlySet<string>;
  /** The missing members that are not known to be removed. The agent may not have heard of them yet. */
  readonly unclear: readonly string[];
}

/**
 * Finds the members in a kubeconfig that are missing in the memberlist, and which of them were removed from the mesh.
 */
export async function findMissing(document: KubeconfigDocument, mesh: Mesh, node: NodeAccess): Promise<Missing> {
  const { name, members, warning, uptime } = mesh;
  const listed = new Set(members.map(({ id }) => id));
  const written = document.clusters.names.flatMap((cluster) => document.clusters.originOf(cluster) ?? []);
  const ids = new Set(written.filter((origin) => origin.mesh === name).map(({ member }) => member));
  const missing = [...ids.difference(listed)];
  if (missing.length === 0 || warning !== undefined) return { removed: new Set(), unclear: missing };
  const reported = isConclusive(mesh) && uptime >= SETTLED_MS ? new Set(missing) : await fetchRemoved(node);
  const removed = new Set(missing.filter((id) => reported.has(id)));
  return { removed, unclear: missing.filter((id) => !removed.has(id)) };
}
