import { ExplainedError } from '../../base/text.ts';
import { KubeconfigDocument } from '../../kubernetes/kubeconfig/document.ts';
import { KubeconfigFiles } from '../../kubernetes/kubeconfig/files.ts';

/** A context whose cluster and user are from `muster login`. */
interface LoginContext {
  readonly name: string;
  readonly cluster: string;
  readonly user: string;
  /** From {@link keyOf}. */
  readonly key: string;
}

/** Tells the clusters of all meshes apart. The name of a mesh has no slash. */
export function keyOf(mesh: string, id: string): string {
  return `${mesh}/${id}`;
}

/** @throws {Error} if one of the files is no kubeconfig */
export async function readKubeconfigs([first, ...others]: readonly string[]): Promise<KubeconfigDocument> {
  if (first === undefined) return new KubeconfigDocument();
  const read = await new KubeconfigFiles([first, ...others]).read();
  if (!read.ok) throw new ExplainedError(read.error);
  return read.value;
}

/** Also those that the user has added for such a cluster, as for another namespace. */
export function loginContextsOf({ clusters, contexts, users }: KubeconfigDocument): readonly LoginContext[] {
  return contexts.names.flatMap((name) => {
    const [cluster = '', user = ''] = ['cluster', 'user'].map((key) => contexts.textOf(name, key));
    const origin = clusters.originOf(cluster);
    if (origin === undefined || users.originOf(user) === undefined) return [];
    return [{ name, cluster, user, key: keyOf(origin.mesh, origin.member) }];
  });
}
