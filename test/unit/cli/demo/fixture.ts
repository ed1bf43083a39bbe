import { demoClusters } from '../../../../src/cli/demo/clusters.ts';
import type { View } from '../../../../src/cli/demo/view.ts';
import type { ListedServices } from '../../../../src/remote/agent-api.ts';
import { listed } from '../fixture.ts';

/** Changes to a HEALTHY member with its first labels; `null` removes it from the list. */
export type Shown = Parameters<typeof listed>[1] | null;

/** Views in which every agent lists every member as HEALTHY. */
export function fleetViews(count: number): View[] {
  const clusters = demoClusters(count);
  return clusters.map((cluster) => ({
    cluster,
    process: 'running',
    isCut: false,
    condition: 'answers',
    members: clusters.map(({ name, labels }) => listed(name, { state: { labels } })),
  }));
}

/** The same views, with one member changed in some of them. */
export function showing(views: readonly View[], by: readonly number[], name: string, shown: Shown): View[] {
  return views.map((view, at) => {
    if (!by.includes(at)) return view;
    const members = view.members.filter(({ id }) => id !== name);
    return { ...view, members: shown === null ? members : [...members, listed(name, shown)] };
  });
}

/** The same views, with one of them changed. */
export function changed(views: readonly View[], at: number, change: Partial<View>): View[] {
  return views.map((view, index) => (index === at ? { ...view, ...change } : view));
}

/** The entries of `/services` with these ids. */
export function entries(ids: readonly string[], marks: Partial<ListedServices[number]> = {}): ListedServices {
  return ids.map((id) => ({ url: `https://${id}.example.com`, labels: {}, ...marks, id }));
}
