import { expect, it } from 'vitest';
import type { KubernetesApi } from '../../../src/platform/kubernetes/client.ts';
import type { Identity } from '../../../src/sign-in/auth/identity/identity.ts';
import { EDIT, Mortal, Replica, user, VIEW, type World } from './session-cases.ts';

export const IMPERSONATING = { impersonation: { prefix: 'muster:' } };

export const named = (identity: Identity, ...groups: readonly string[]): Identity => ({
  ...identity,
  source: 'file',
  person: { name: identity.subject, groups },
});

const replica = (api: KubernetesApi): Replica => new Replica(api, { settings: IMPERSONATING });

/** Sessions with several grants and impersonation. A real API server needs the manifest for that. */
export function describeImpersonation(world: () => World): void {
  it('a crash between any two writes leaves no role or binding that the next pass does not repair', async () => {
    const { api } = world();
    const [before, after] = [named(user('alice', VIEW, EDIT), 'shop'), named(user('alice', VIEW))];
    for (let writes = 0; ; writes += 1) {
      const mortal = new Mortal(api, writes);
      const dying = replica(mortal);
      const life = async (): Promise<void> => {
        await dying.signIn(before);
        await dying.signIn(after);
        await dying.sessions.signOut(after);
        await dying.operator.pass();
      };
      await life().catch(() => undefined);
      const next = replica(api);
      await next.operator.pass();
      for (const session of await next.present()) expect(session).toBe('alice view Ready');
      await next.sessions.signOut(after).catch(() => undefined);
      await next.operator.pass();
      expect(await next.present()).toEqual([]);
      if (!mortal.isAlive) continue;
      expect(writes).toBeGreaterThan(20);
      return;
    }
  });
}
