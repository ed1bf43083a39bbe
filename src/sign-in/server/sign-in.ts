import type { Reloaded } from '../../platform/files/reloaded-file.ts';
import { IdentitySources } from '../auth/identity/identity.ts';
import type { Access } from '../auth/identity/parse-access.ts';
import { checkAdmission } from '../auth/operator/admission.ts';
import { CreationCheck } from '../auth/operator/creation-check.ts';
import { Operator } from '../auth/operator/operator.ts';
import { EffectiveSources } from '../auth/policy/effective.ts';
import { Blocks } from '../auth/sessions/blocks.ts';
import { SessionWatch } from '../auth/sessions/session-watch.ts';
import { Sessions } from '../auth/sessions/sessions.ts';
import { SessionStore } from '../auth/sessions/store.ts';
import type { ServerContext } from './context.ts';

export type SignInParts = Awaited<ReturnType<typeof openSignIn>>;

/** Wires the parts that decide who may sign in, and that keep the sessions in the cluster in line with those rules. */
export async function openSignIn(
  { config, held, api, logger, ended }: ServerContext,
  usersFile: Reloaded<Access> | undefined,
) {
  const blocks = new Blocks(held);
  const isReady = (): boolean => operator.isReady;
  const creation = new CreationCheck({ api, settings: config, isReady, logger, ended });
  const store = new SessionStore(creation.observedApi);
  const sessions: Sessions = new Sessions(
    store,
    () => operator.wake(),
    config,
    () => operator.canImpersonate,
    () => operator.setupProblem,
  );
  const effective = await EffectiveSources.open({ config, held, logger, ended, usersFile, sessions });
  const sources = new IdentitySources(effective, blocks);
  const ofSessions = {
    get current() {
      return effective.ofSessions;
    },
  };
  const operator = new Operator({
    store,
    sources: new IdentitySources(ofSessions, blocks),
    settings: config,
    logger,
    admission: async () => checkAdmission(api, config),
    directives: () => (held.isLoaded ? held.current.checksum : undefined),
  });
  const watch = new SessionWatch(store, sources);
  for (const rules of [effective, blocks]) {
    rules.onChange(() => {
      operator.wake();
      void watch.check();
    });
  }
  return { blocks, creation, sessions, effective, sources, operator, watch };
}
