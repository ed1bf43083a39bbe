import { Node } from './node.ts';

/** Starts the nodes `eu` and `us`, or those that `LAB_NODES` names. They end with the namespaces of laptop.sh. */
export default async function startNodes(): Promise<void> {
  const names = (process.env['LAB_NODES'] ?? 'eu us').split(' ');
  // k3s, RKE2 and Talos refuse anonymous requests too.
  await Promise.all(names.map(async (name) => new Node(name).start('--anonymous-auth=false')));
}
