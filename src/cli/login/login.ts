import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { resolve } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { KubeconfigFiles } from '../../kubernetes/kubeconfig/files.ts';
import { findClusters, type Scope } from '../../login/clusters.ts';
import { authenticate, type CredentialFlags, needsFile } from '../../login/credentials/authenticate.ts';
import { nameOf, type User } from '../../login/credentials/user.ts';
import { type LoginContext, loginKubeconfigs } from '../../login/profile/contexts.ts';
import { lastKeyOf } from '../../login/profile/last-key.ts';
import { type KnownMesh, type Profile, Profiles } from '../../login/profile/profile.ts';
import { programOf, thisInstallation } from '../../login/profile/program.ts';
import { isElevation, storeLogin, storeRefusals } from '../../login/profile/store-login.ts';
import { usesOnlyProxy } from '../../login/proxy/paths.ts';
import { withUniqueUrls } from '../../login/routes/api-route.ts';
import { chooseServer } from '../../login/routes/choose-server.ts';
import { adviseProxy } from '../../login/routes/tunnel.ts';
import type { SignedIn } from '../../login/sign-in.ts';
import { type Outcomes, signInToAll } from '../../login/sign-in-all.ts';
import { checkGateway, checkHost } from '../../login/trust/host-check.ts';
import { pinnedProvider, providerIn } from '../../login/trust/provider-pin.ts';
import { missingRoles, notGranted, type Wish, type WishFlags, wishOf } from '../../login/wish.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { attempt, failed, misused, warn } from '../../terminal/complain.ts';
import { parseSelector } from '../../terminal/flags.ts';
import { standardOutput } from '../../terminal/standard-output.ts';
import { showClaims, showRefusals } from './refusals.ts';
import { sessionTable } from './session-table.ts';

const COMMAND = 'muster login';

export interface LoginFlags extends CredentialFlags, WishFlags {
  readonly ca?: string;
  readonly selector?: string;
}

/** A login whose flags are valid. */
interface LoginTask {
  /** The address of an auth server; default: that of the first of `known`. */
  readonly given?: string | undefined;
  readonly known: readonly KnownMesh[];
  /** The entry point of the command `muster`. */
  readonly program: string;
  readonly flags: LoginFlags;
  readonly scope: Scope;
  readonly wish: Wish;
  /** A static token of an earlier login, in place of the flags. */
  readonly token?: User | undefined;
  /** Default: those of the environment. */
  readonly kubeconfigs?: Profile['kubeconfigs'];
}

type Row = Pick<SignedIn, 'cluster' | 'session'> & { readonly context: string | undefined };

/**
 * `muster login`: signs in to all clusters that grant something, and adds a context for each to the kubeconfig.
 *
 * @param given the address of an auth server; default: that of the last sign-in
 * @param program the entry point of the command `muster`
 */
export async function runLogin(given: string | undefined, program: string, flags: LoginFlags): Promise<ExitCode> {
  const selector = parseSelector(flags.selector);
  if (!selector.ok) return misused([selector.error]);
  const wish = wishOf(flags);
  if (!wish.ok) return misused([wish.error]);
  const output = standardOutput();
  return attempt(COMMAND, async (ended) => {
    const known = await new Profiles().known();
    // With an address or --no-browser, the user of a key can change to the provider.
    const credentials = given === undefined && flags.browser ? withLastKey(flags, known[0]) : flags;
    const task = { given, known, program, flags: credentials, scope: { selector: selector.value }, wish: wish.value };
    const sessions = await logIn(task, ended, (rows) => output.write(sessionTable(rows, output)));
    const missing = missingRoles(wish.value, sessions);
    if (missing.length === 0) return ExitCode.ok;
    return failed(
      COMMAND,
      `no cluster has granted ${missing.join(' or ')}; you are signed in with the roles in the table`,
    );
  });
}

/**
 * @param show gets the new sessions: that of the cluster where the login has begun first, then the others by name
 * @returns the new sessions
 * @throws {Error} if it has begun none
 */
export async function logIn(
  task: LoginTask,
  ended: AbortSignal,
  show?: (rows: readonly Row[]) => void,
): Promise<readonly Row['session'][]> {
  setMaxListeners(0, ended);
  const { given, known, wish } = task;
  const hasToken = task.flags.tokenFile !== undefined || task.token !== undefined;
  const server = await chooseServer({ given, flags: task.flags, hasToken, known }, ended);
  const { place, info, named, former } = server;
  const { mesh, ca, revoked } = place;
  const kubeconfigs = task.kubeconfigs ?? loginKubeconfigs((former ?? known[0])?.kubeconfigs);
  const kubeconfig = new KubeconfigFiles(kubeconfigs);
  const readable = await kubeconfig.read();
  if (!readable.ok) throw new ExplainedError(readable.error);
  await checkHost(server, hasToken);
  // Another CA means another mesh of the same name.
  const flags = !hasToken && needsFile(info) && former?.ca === ca ? withLastKey(task.flags, former) : task.flags;
  const user = task.token ?? (await authenticate(info, flags));

  const { gateway, clusters, members, gateways, hasMatch } = await findClusters(place, user, task.scope, former, ended);
  if (!hasMatch) throw new ExplainedError(`no cluster of ${mesh} has these labels`);
  const outcomes = await signInToAll(clusters, { ...gateway, login: randomUUID() }, user, wish, ended);
  if (outcomes.signedIn.length === 0 && former?.user !== undefined)
    await storeRefusals(mesh, user, { ...outcomes, wish, members });
  await checkOutcomes(outcomes, { mesh, user, wish }, former);

  const signedIn = outcomes.signedIn.toSorted(
    (one, other) => Number(other.cluster.id === place.id) - Number(one.cluster.id === place.id),
  );
  const routes = signedIn.map(({ entry, session: { apiServer } }) => ({ entry, apiServer }));
  const entries = withUniqueUrls(routes, readable.value);
  const profile: Profile = {
    mesh,
    url: gateway.url,
    named,
    ca,
    revoked,
    user,
    kubeconfigs,
    provider: user.type === 'oidc' ? providerIn(info) : await pinnedProvider(former ?? {}),
    gateways: gateways ?? former?.gateways,
    clusters: signedIn.map(({ cluster }) => cluster),
    request: requestOf(flags, wish),
    signedInAt: Date.now(),
  };
  const command = await programOf(thisInstallation(task.program));
  const contexts = await storeLogin({ ...outcomes, profile, wish, members, entries, kubeconfig, command });
  adviseContexts(contexts, kubeconfigs);
  show?.(signedIn.map(({ cluster, session }) => ({ cluster, session, context: contexts.get(cluster.id)?.name })));
  adviseProxy(entries);
  checkGateway(server, entries);
  return signedIn.map(({ session }) => session);
}

/** Adds the key of the last login to flags that name no credentials, and says so. */
function withLastKey(flags: LoginFlags, last: KnownMesh | undefined): LoginFlags {
  const key = flags.key === undefined && flags.tokenFile === undefined ? lastKeyOf(last) : undefined;
  if (key === undefined) return flags;
  warn(COMMAND, `using the key of your last login, ${printable(key)}`);
  return { ...flags, key };
}

/**
 * Names the clusters that refuse a role. A cluster that grants nothing is normal, and named only if all do so.
 *
 * @throws {Error} if no session has begun
 */
async function checkOutcomes(
  { signedIn, leftOut }: Outcomes,
  { mesh, user, wish }: { readonly mesh: string; readonly user: User; readonly wish: Wish },
  former: KnownMesh | undefined,
): Promise<void> {
  const hasRoles = wish.role !== undefined || wish.roles !== undefined;
  const namesAll = hasRoles || signedIn.length === 0;
  const refusals = leftOut.filter(({ kind }) => kind === 'declined' || (kind === 'refused' && namesAll));
  const isSame = former?.user !== undefined && (await nameOf(former.user)) === (await nameOf(user));
  const running = isSame && hasRoles ? former.clusters.filter(({ until = 0 }) => until > Date.now()) : [];
  showRefusals(refusals, (id) => running.some((cluster) => cluster.id === id));
  if (signedIn.length > 0) return;
  if (leftOut.length === 0)
    throw new ExplainedError(`no cluster of ${mesh} with these labels is up and has an auth server`);
  if (leftOut.some(({ kind }) => kind === 'refused')) await showClaims(user);
  throw new ExplainedError(notGranted(mesh, wish));
}

/** What `muster credential` needs to repeat a login. It never repeats an elevation. */
function requestOf({ selector, role, for: period, browser, key }: LoginFlags, wish: Wish): Profile['request'] {
  const rights = isElevation(wish) ? {} : { role: role && [...role], for: period };
  return { selector, ...rights, browser, key: key && resolve(key) };
}

function adviseContexts(contexts: ReadonlyMap<string, LoginContext>, kubeconfigs: readonly string[]): void {
  if (usesOnlyProxy(process.env)) {
    const where = printable(kubeconfigs.join(', '));
    warn(COMMAND, `the contexts are written to ${where}, because KUBECONFIG names only the file of "muster proxy"`);
  }
  for (const [id, { name, isRenamed }] of contexts) {
    if (isRenamed) warn(COMMAND, printable(`the name ${id} is taken in your kubeconfig, so its context is ${name}`));
  }
}
