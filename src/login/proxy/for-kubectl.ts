import { rmSync } from 'node:fs';
import { Profiles } from '../profile/profile.ts';
import { whyProxyIsNeeded } from '../routes/tunnel.ts';
import { keyOf } from './login-contexts.ts';
import { readTargets } from './targets.ts';
import { withTemporaryProxy } from './temporary.ts';

/** A cluster, and the context of a kubeconfig that leads to it. */
export interface KubectlPlace {
  readonly mesh: string;
  readonly id: string;
  readonly kubeconfig: string;
  readonly context: string;
}

/**
 * Runs `use` with these places. Those whose tunnel kubectl can not use by itself lead to a port on loopback meanwhile.
 *
 * @param command as typed, for messages
 */
export async function withUsableTunnels<Place extends KubectlPlace, Value>(
  command: string,
  places: readonly Place[],
  use: (places: readonly Place[]) => Promise<Value>,
): Promise<Value> {
  const targets = await readTargets(new Profiles());
  const helped = targets.filter(({ tunnel, authority }) => whyProxyIsNeeded(tunnel?.url, authority) !== undefined);
  const byKey = new Map(helped.map((target) => [target.key, target]));
  if (!places.some(({ mesh, id }) => byKey.has(keyOf(mesh, id)))) return use(places);
  return withTemporaryProxy(command, {}, async (kubeconfig) => {
    process.once('SIGINT', () => {
      rmSync(kubeconfig.path, { force: true });
      process.kill(process.pid, 'SIGINT');
    });
    return use(
      places.map((place) => {
        const target = byKey.get(keyOf(place.mesh, place.id));
        return target ? { ...place, kubeconfig: kubeconfig.path, context: kubeconfig.nameOf(target) } : place;
      }),
    );
  });
}
