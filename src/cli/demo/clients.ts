/** Which server the clients of each cluster get: the first entry of its agent's `/services`. */
import { observers, type View } from './view.ts';

/** Stands in for a cluster's name if `/services` is empty, or begins with a server that has failed. */
const NO_SERVER = 'no working server';

/** A server that clients get, and the number of clusters in which they do. */
export interface Share {
  readonly server: string;
  readonly clusters: number;
}

/** The agents whose `/services` is current. */
export function servingViews(views: readonly View[]): readonly View[] {
  return observers(views).filter(({ services }) => services !== undefined);
}

/** The servers that clients get, the most common first. It is empty if no agent has returned `/services`. */
export function sharesOf(views: readonly View[]): readonly Share[] {
  const groups = Map.groupBy(servingViews(views), ({ services }) => {
    const first = services?.at(0);
    return first === undefined || first.responds === false ? NO_SERVER : first.id;
  });
  return [...groups]
    .map(([server, group]) => ({ server, clusters: group.length }))
    .toSorted((a, b) => b.clusters - a.clusters);
}

/**
 * Returns a text such as `prod-us-east in all 5 clusters` or `staging-eu in 3 of 5 clusters, prod-ap-tokyo in 2`.
 *
 * @param total the number of clusters in the demo
 */
export function sharesText(shares: readonly Share[], total: number): string {
  const parts = shares.map(({ server, clusters }, at) => {
    if (total === 1) return server;
    if (at > 0) return `${server} in ${clusters}`;
    return `${server} in ${clusters === total ? 'all' : `${clusters} of`} ${total} clusters`;
  });
  return parts.join(', ');
}

/** Returns a line that says which servers clients get now, with their roles. */
export function clientsText(views: readonly View[]): string | undefined {
  const shares = sharesOf(views).map(({ server, clusters }) => {
    const role = views.find(({ cluster }) => cluster.name === server)?.cluster.labels['role'];
    return { server: role === undefined ? server : `the ${role} ${server}`, clusters };
  });
  return shares.length === 0 ? undefined : `Clients get ${sharesText(shares, views.length)}`;
}
