import { type Entry, KubeconfigDocument, type Names, namesAfter } from './document.ts';
import { writtenNames } from './names.ts';

/**
 * A change that needs confirmation: it replaces an entry, or changes which server receives a user's credentials. Its
 * strings are untrusted.
 */
export interface Replacement {
  readonly kind: 'cluster' | 'context' | 'certificate authority of cluster' | 'TLS server name of cluster';
  readonly name: string;
  /** The current server, cluster, name or certificates (Base64 of PEM); empty if there is none. */
  readonly from: string;
  readonly to: string;
}

/** The changes that a merge would make. */
export interface MergePlan {
  /** Names of new or partly new entries that replace nothing. */
  readonly added: readonly string[];
  readonly replaced: readonly Replacement[];
  /** The names of the entries that are already correct. */
  readonly unchanged: readonly string[];
}

/**
 * Compares entries with a kubeconfig. A cluster with the same server and a context with the same cluster stay
 * unchanged, including their user and namespace. Only a cluster that Muster has written gets the new certificate
 * authority or TLS server name of its member.
 */
export function planMerge(document: KubeconfigDocument, entries: readonly Entry[]): MergePlan {
  const added: string[] = [];
  const unchanged: string[] = [];
  const replaced: Replacement[] = [];
  const used = document.usedClusters();
  for (const [entry, { cluster, context }] of namesFor(document, entries)) {
    const changes = clusterChanges(document, entry, cluster);
    const isMoved = changes[0]?.kind === 'cluster' && document.clusters.has(cluster);
    const asked = changes.filter(({ from }) => from !== '' || used.has(cluster) || isMoved);
    const from = document.contexts.textOf(context, 'cluster');
    if (from !== undefined && from !== cluster) asked.push({ kind: 'context', name: context, from, to: cluster });
    if (asked.length > 0) replaced.push(...asked);
    else if (changes.length === 0 && from === cluster) unchanged.push(context);
    else added.push(context);
  }
  return { added, replaced, unchanged };
}

/** Adds or updates entries. Entries that are already correct stay unchanged. */
export function applyEntries(document: KubeconfigDocument, entries: readonly Entry[]): void {
  for (const [entry, names] of namesFor(document, entries)) {
    if (clusterChanges(document, entry, names.cluster).length > 0) document.setCluster(entry, names);
    if (document.contexts.textOf(names.context, 'cluster') !== names.cluster) document.setContext(entry, names);
  }
}

/**
 * Returns the kubeconfig names for each entry: those under which Muster has already written it, even if they were
 * changed since, or else the member's id.
 */
function namesFor(document: KubeconfigDocument, entries: readonly Entry[]): ReadonlyMap<Entry, Names> {
  const written = writtenNames(document);
  return new Map(entries.map((entry) => [entry, written(entry)[0] ?? namesAfter(entry.name)]));
}

/**
 * Lists how a cluster in the kubeconfig differs from its member's entry. A cluster with a tunnel is skipped, because
 * `muster login` maintains it and gives it a different server and CA.
 */
function clusterChanges(document: KubeconfigDocument, entry: Entry, name: string): readonly Replacement[] {
  const { clusters } = document;
  const isOurs = clusters.originOf(name)?.mesh === entry.mesh;
  if (isOurs && document.hasTunnel(name)) return [];
  const change = (kind: Replacement['kind'], key: string, to: string | undefined): readonly Replacement[] => {
    const from = clusters.textOf(name, key) ?? '';
    return to === undefined || to === from ? [] : [{ kind, name, from, to }];
  };
  const authority = (to: string | undefined) =>
    change('certificate authority of cluster', 'certificate-authority-data', to);
  const moved = change('cluster', 'server', entry.server);
  if (moved.length > 0) return [...moved, ...authority(entry.isPublic === true ? '' : undefined)];
  if (!isOurs) return [];
  return [
    ...authority(entry.authority),
    ...change('TLS server name of cluster', 'tls-server-name', entry.tlsServerName),
  ];
}

/** A kubeconfig with only these entries. */
export function freshDocument(entries: readonly Entry[]): KubeconfigDocument {
  const document = new KubeconfigDocument();
  applyEntries(document, entries);
  return document;
}

/**
 * Removes the contexts that Muster has written for members of a mesh, and their clusters unless another context refers
 * to them.
 *
 * @returns the names of the removed entries
 */
export function removeMembers(
  document: KubeconfigDocument,
  mesh: string,
  ids: ReadonlySet<string>,
): ReadonlySet<string> {
  const { clusters, contexts, users: logins } = document;
  const removed = new Set<string>();
  const contextsOf = new Map<string | undefined, string[]>();
  for (const name of contexts.names) {
    const cluster = contexts.textOf(name, 'cluster');
    contextsOf.getOrInsert(cluster, []).push(name);
  }
  for (const cluster of clusters.names) {
    const origin = clusters.originOf(cluster);
    if (origin?.mesh !== mesh || !ids.has(origin.member)) continue;
    const named = contextsOf.get(cluster) ?? [];
    const written = named.filter((name) => contexts.originOf(name)?.mesh === mesh);
    for (const name of written) {
      const login = contexts.textOf(name, 'user') ?? '';
      if (logins.originOf(login) !== undefined) logins.remove(login);
      contexts.remove(name);
      removed.add(name);
    }
    if (written.length < named.length) continue;
    clusters.remove(cluster);
    removed.add(cluster);
  }
  return removed;
}
