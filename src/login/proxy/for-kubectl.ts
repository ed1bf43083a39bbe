import { rmSync } from 'node:fs';
import type { Invocation } from '../invocation.ts';
import { Profiles } from '../profile/profile.ts';
import { whyProxyIsNeeded } from '../routes/tunnel.ts';
import { keyOf } from './login-contexts.ts';
import { withTemporaryProxy } from './serve.ts';
import { readTargets } from './targets.ts';

/** A cluster, and the context of a kubeconfig that leads to it. */
export interface KubectlContext {
  readonly mesh: string;
  readonly id: string;
  readonly kubeconfig: string;
  readonly context: string;
}

/** Runs `use` with these contexts. If kubectl can not use the tunnel of one by itself, that context leads to a port on loopback meanwhile. */
export async function withUsableTunnels<Context extends KubectlContext, Value>(
  warn: Invocation['warn'],
  contexts: readonly Context[],
  use: (contexts: readonly Context[]) => Promise<Value>,
): Promise<Value> {
  const targets = await readTargets(new Profiles());
  const helped = targets.filter(({ tunnel, authority }) => whyProxyIsNeeded(tunnel?.url, authority) !== undefined);
  const byKey = new Map(helped.map((target) => [target.key, target]));
  if (!contexts.some(({ mesh, id }) => byKey.has(keyOf(mesh, id)))) return use(contexts);
  return withTemporaryProxy(warn, {}, async (kubeconfig) => {
    process.once('SIGINT', () => {
      rmSync(kubeconfig.path, { force: true });
      process.kill(process.pid, 'SIGINT');
    });
    return use(
      contexts.map((each) => {
        const target = byKey.get(keyOf(each.mesh, each.id));
        return target ? { ...each, kubeconfig: kubeconfig.path, context: kubeconfig.nameOf(target) } : each;
      }),
    );
  });
}
