/** Finds a server that obeys the key, and reads what it holds. */

import type { KeyObject } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import { err, ok, type Result } from '../../base/result.ts';
import { ExplainedError, errorMessage, quote, short } from '../../base/text.ts';
import { isRevoked, refusedUpTo, wasRemoved } from '../../directives/revocation.ts';
import { type PolicyTrust, verifyDirective } from '../../directives/signature.ts';
import { showsAuthServer } from '../../memberlist/verdict/auth-server.ts';
import { publicKeyOf } from '../../platform/security/user-key.ts';
import type { ListedMember } from '../../remote/agent-api.ts';
import type { AuthServerAddress } from '../../remote/auth-server/client.ts';
import { fetchSignInInfo, isAuthServerOf, originOf } from '../../remote/auth-server/identify.ts';
import { NOT_OBEYED, PolicyServer } from '../../remote/auth-server/policy-server.ts';
import { type Search, searchServers } from '../../remote/auth-server/search.ts';
import { type NodeAccess, nodeName } from '../../remote/node-access.ts';
import { type Directive, hashOf } from '../../store/directive.ts';
import { DirectiveSet, type Directives } from '../../store/directive-set.ts';
import { authAddressesOf, type ClusterList, type InvitedCluster } from '../folder/cluster-list.ts';
import { ADMINS, CLUSTER_LIST } from '../folder/files.ts';
import { readTrustedCas } from '../folder/trusted-cas.ts';
import { type AdminInvocation, ErrorWithCommand, withCommand } from '../invocation.ts';
import { byCause, namesOf } from '../names.ts';
import { whyReportedRevoked } from './reported-revocation.ts';

/** How long to keep searching for a better server after finding one that reaches no more than half of the mesh. */
const SECOND_OPINION_MS = 3_000;
/** How many signatures are checked concurrently. More would delay timers, responses and DNS lookups. */
const CHECKS_AT_ONCE = 64;
const USE_AGENT = "In a mesh without sign-in, forward an agent's HTTP port, and give it with --http";
const NAME_AGENT = 'cannot reach the mesh. Name one of its agents (see docs/operate/everyday.md#reach-an-agent)';
const INVALID_SIGNATURE = 'it has sent entries whose signature is invalid';

/** A server that obeys the policy key, with the directives and members that it had when the command began. */
export interface Opened {
  readonly server: PolicyServer;
  readonly mesh: string;
  /** The id of the server's cluster. */
  readonly id: string;
  /** The address and the CA of the auth server. They are absent with `--http`. */
  readonly authServer: { readonly url: string; readonly ca: string } | undefined;
  /** The public keys that the server says it obeys. */
  readonly keys: readonly string[];
  /**
   * The server's directives, each signed by one of `keys`. The server could have made up such a key, so sign a
   * directive's content again only if the user sees it, or if its signer is in `ownKeys`.
   */
  readonly directives: Directives;
  readonly members: readonly ListedMember[];
}

/** A running operation that may have open connections. */
export interface Connected extends AdminInvocation {
  /** Aborted when the operation ends, which closes the connections that are still open. */
  readonly ended: AbortSignal;
}

interface Requirements {
  readonly key: KeyObject;
  /** A second key for a command that only reads. It is tried if a server does not obey `key`. */
  readonly spareKey?: KeyObject | undefined;
  /** The id of the cluster that the command acts on, such as the cluster to revoke. Its reports are not trusted. */
  readonly excluding?: string | undefined;
  /** The clusters that must not be used as the server, with the cause. */
  readonly refused: ReadonlyMap<string, string>;
  readonly acceptsExpired?: boolean | undefined;
  /** Whether `key` belongs to an administrator in admins.json. */
  readonly isNamed?: boolean;
}

/** @throws {Error} */
export async function openAgent(
  agent: NodeAccess,
  mesh: string | undefined,
  requirements: Requirements,
  run: Connected,
  source = '--http',
): Promise<Opened> {
  const opened = await openWithAnyKey(() => PolicyServer.ofAgent(agent, run.ended), { mesh }, requirements);
  if (opened.ok && (await hasValidSignatures(opened.value, run))) return { ...opened.value, authServer: undefined };
  throw new ExplainedError(`the agent of ${source} cannot be used: ${opened.ok ? INVALID_SIGNATURE : opened.error}`);
}

interface ServerSources {
  readonly folder?: string | undefined;
  /** The value of `--ca`. Default: the `ca.crt` of the folder. */
  readonly caFile?: string | undefined;
  /** The folder's list of clusters. It is absent without a folder. */
  readonly list: ClusterList | undefined;
  /** The value of `--server`. */
  readonly named?: string | undefined;
  readonly commandWithAgent?: string | undefined;
  /** Is called for each server that presents a certificate of the mesh, even if that server is not usable. */
  readonly onResponse?: () => void;
}

/** @throws {Error} */
export async function openAuthServer(
  { folder, caFile, list, named, commandWithAgent, onResponse }: ServerSources,
  requirements: Requirements,
  run: Connected,
): Promise<Opened> {
  const { ended } = run;
  const { ca, name: caName } = await readTrustedCas(folder, caFile);
  const listed = list?.clusters ?? [];
  const chosen = named === undefined ? undefined : await namedServer(named, list, ca, ended);
  const mesh = chosen?.mesh ?? list?.mesh ?? '';
  const candidates = chosen ? [chosen] : listed.filter(({ id }) => !requirements.refused.has(id)).flatMap(addressOf);
  const advice = 'name a sign-in server with --server, or an agent with --http';
  if (candidates.length === 0) {
    throw new ExplainedError(
      onlyReachableProblem(listed, requirements) ?? `${CLUSTER_LIST} has no cluster to send to: ${advice}`,
    );
  }
  const tryOne = async (candidate: AuthServerAddress): Promise<Result<Opened, string>> => {
    const { id, url } = candidate;
    const invited = requirements.acceptsExpired === true ? listed.find((cluster) => cluster.id === id) : undefined;
    const address = { ...candidate, ca, mayHaveExpired: invited && Date.parse(invited.notBefore) };
    let server: PolicyServer | undefined;
    // The server that is found must outlive the search, so it gets the signal of the command.
    const serverFor = (key: KeyObject) => (server = PolicyServer.ofAuthServer(address, key, ended));
    const opened = await openWithAnyKey(serverFor, { mesh, id }, requirements);
    if (server?.certificate !== undefined) onResponse?.();
    if (!opened.ok) return opened;
    const usable = { ...opened.value, authServer: { url, ca } };
    // If clusters.yaml does not list this server, ask other servers whether it is revoked. It cannot tell by itself,
    // because a revoked cluster does not receive its own revocation.
    const why = listed.some((cluster) => cluster.id === id)
      ? undefined
      : await whyReportedRevoked(usable, requirements.excluding, ended);
    return why === undefined ? ok(usable) : err(why);
  };
  const { found, tried, failures } = await search({ candidates, trust: { mesh, ca } }, tryOne, listed, run);
  const before = found === undefined ? tried : candidates.findIndex(({ id }) => id === found.id);
  const removed = listed.filter((cluster) => found !== undefined && isRemovedEntry(found.directives, cluster));
  const causes = candidates
    .slice(0, before)
    .filter(({ id }) => !removed.some((cluster) => cluster.id === id))
    .map((each) => [each.id, failures.get(each) ?? 'it did not respond in time'] as const);
  for (const { names, cause } of byCause(causes)) run.warn(`found no usable sign-in server at ${names}: ${cause}`);
  if (found !== undefined) return found;
  if (causes.some(([, cause]) => cause === NOT_OBEYED)) {
    const remedy = requirements.isNamed
      ? `${ADMINS} has it, but a cluster obeys it only after you invite it again with --keep-keys and install the cluster's new file. If the key was removed meanwhile, "git pull" shows that`
      : 'a cluster must have it in policy.keys ("muster key show FILE" prints it). After a rotation, use the new key';
    throw new ExplainedError(`the mesh refused this key: ${remedy}`);
  }
  if (commandWithAgent !== undefined) throw new ErrorWithCommand(withCommand(NAME_AGENT, commandWithAgent));
  throw new ExplainedError(`cannot reach the mesh through a sign-in server that ${caName} verifies. ${USE_AGENT}`);
}

/**
 * Opens an auth server or the agent of MUSTER_HTTP. The folder does not say whether a mesh has auth servers, so they
 * are tried first unless `asksAgentFirst` is set. The agent is not used if its memberlist shows an auth server, because
 * a command can confirm less through an agent.
 *
 * @throws {Error}
 */
export async function openAuthServerOrAgent(
  { asksAgentFirst = false, ...sources }: ServerSources & { readonly asksAgentFirst?: boolean | undefined },
  agent: Result<NodeAccess, readonly string[]> | undefined,
  requirements: Requirements,
  run: Connected,
): Promise<Opened> {
  const openSpare = async () => openSpareAgent(agent, sources.list?.mesh, requirements, run);
  const early = asksAgentFirst ? await openSpare() : undefined;
  if (early?.ok === true) return early.value;
  const warnings: string[] = [];
  const found = await openAuthServer(sources, requirements, { ...run, warn: (text) => void warnings.push(text) }).then(
    ok,
    err,
  );
  if (!found.ok) {
    const spare = early ?? (await openSpare());
    if (spare.ok) return spare.value;
    warnings.push(...spare.error);
  }
  for (const text of warnings) run.warn(text);
  if (found.ok) return found.value;
  throw found.error;
}

/** Opens the agent of MUSTER_HTTP. The error is an empty list if there is none, or if the mesh has auth servers. */
async function openSpareAgent(
  agent: Result<NodeAccess, readonly string[]> | undefined,
  mesh: string | undefined,
  requirements: Requirements,
  run: Connected,
): Promise<Result<Opened, readonly string[]>> {
  if (agent?.ok !== true) return agent ?? err([]);
  const opened = await openAgent(agent.value, mesh, requirements, run, 'MUSTER_HTTP').then(ok, err);
  if (!opened.ok) return err([errorMessage(opened.error)]);
  if (opened.value.members.some(showsAuthServer)) return err([]);
  run.warn(`using the agent of MUSTER_HTTP, ${nodeName(agent.value)}`);
  return opened;
}

interface SearchOutcome {
  readonly found: Opened | undefined;
  /** How many of the candidates were tried. */
  readonly tried: number;
  readonly failures: ReadonlyMap<Candidate, string>;
}

/**
 * Finds the first server that reaches most of the mesh, or else the one that reaches the most. Signatures are checked
 * after the search, because its time limits are for the servers and not for this machine. If one is invalid, the search
 * is repeated without that server.
 */
async function search(
  servers: Pick<Search<Candidate>, 'candidates' | 'trust'>,
  tryOne: (candidate: AuthServerAddress) => Promise<Result<Opened, string>>,
  listed: readonly InvitedCluster[],
  run: Connected,
): Promise<SearchOutcome> {
  let tried = 0;
  const cutOff: Opened[] = [];
  const enough = new AbortController();
  const attempt: typeof tryOne = async (candidate) => {
    tried += 1;
    const opened = await tryOne(candidate);
    if (!opened.ok || 2 * reachOf(opened.value) > sizeOf(opened.value, listed)) return opened;
    // Keep this server only as a fallback, because a change sent to a cut-off cluster would not reach the rest of the
    // mesh.
    if (cutOff.push(opened.value) === 1) setTimeout(() => enough.abort(), SECOND_OPINION_MS).unref();
    return err('it reaches no more than half of the clusters');
  };
  const signal = AbortSignal.any([run.ended, enough.signal]);
  const { winner, failures } = await run.withProgress(
    () => 'Connecting to the mesh',
    async () => searchServers({ ...servers, ended: signal }, attempt),
  );
  const usable = winner === undefined ? cutOff.toSorted((a, b) => reachOf(b) - reachOf(a)) : [winner.value];
  for (const [at, one] of usable.entries()) {
    if (await hasValidSignatures(one, run, usable[at - 1])) continue;
    const tryOthers: typeof tryOne = async (each) => (each.id === one.id ? err(INVALID_SIGNATURE) : tryOne(each));
    return search(servers, tryOthers, listed, run);
  }
  const isTrusted = (one: Opened): boolean =>
    !usable.some(({ directives }) => isRevoked(directives, one.id, one.server.certificate));
  return { found: usable.find(isTrusted), tried, failures };
}

/** @param checked a server with valid signatures, whose directives need no second check */
async function hasValidSignatures(
  opened: Omit<Opened, 'authServer'>,
  run: Connected,
  checked?: Opened,
): Promise<boolean> {
  const { directives, keys } = opened;
  const unchecked = [...directives.values()].filter(
    (each) => !keys.includes(each.signer) || !isDeepStrictEqual(each, checked?.directives.get(each.kind, each.name)),
  );
  return (await verified(unchecked, opened, run)).size === unchecked.length;
}

/**
 * Explains why the list has no cluster to send to, if the cause is that the command is about the only reachable one.
 * Otherwise it returns undefined.
 */
function onlyReachableProblem(
  clusters: readonly InvitedCluster[],
  { excluding, refused }: Requirements,
): string | undefined {
  if (!clusters.flatMap(addressOf).some(({ id }) => id === excluding)) return undefined;
  const others = clusters.map(({ id }) => id).filter((id) => !refused.has(id));
  const loss = others.length === 0 ? '' : `, and without it ${namesOf(others)} would be cut off`;
  const remedy = `First add another with "muster invite ID --host HOST", and start it with a sign-in server; see "The only reachable cluster" in docs/sign-in/stolen-key.md`;
  return `${excluding} is the only reachable cluster: no other can take this change${loss}. Nothing was sent. ${remedy}`;
}

function reachOf({ members }: Opened): number {
  return members.filter(({ peerState }) => peerState === 'HEALTHY').length;
}

/**
 * Estimates the number of clusters in the mesh. It also counts clusters.yaml, because a server that has never met the
 * others lists only itself.
 */
function sizeOf({ members, directives }: Opened, listed: readonly InvitedCluster[]): number {
  const staying = members.filter(({ left }) => left !== true);
  const expected = listed.filter((cluster) => cluster.revoked !== true && !isRemovedEntry(directives, cluster));
  return Math.max(staying.length, expected.length);
}

/**
 * Whether an entry of clusters.yaml predates `muster remove` of its id, as happens if a colleague ran that command in
 * another copy of the folder.
 */
export function isRemovedEntry(directives: Directives, { id, notBefore }: InvitedCluster): boolean {
  return wasRemoved(directives, id) && Date.parse(notBefore) <= refusedUpTo(directives, id);
}

interface Candidate {
  readonly id: string;
  readonly url: string;
}

function addressOf(cluster: InvitedCluster): Candidate[] {
  return authAddressesOf(cluster).map((address) => ({ id: cluster.id, url: `https://${address}` }));
}

/**
 * Resolves the value of `--server`, which is the id of a cluster or an address. At an address, such as a forwarded
 * port, the certificate says which cluster responds and, without a list, to which mesh it belongs.
 */
async function namedServer(
  named: string,
  list: ClusterList | undefined,
  ca: string,
  ended: AbortSignal,
): Promise<Candidate & { readonly mesh: string }> {
  const listed = list?.clusters.find(({ id }) => id === named);
  if (list !== undefined && listed !== undefined) {
    const [candidate] = addressOf(listed);
    if (candidate !== undefined) return { ...candidate, mesh: list.mesh };
    throw new ExplainedError(`--server: ${named} is outbound; forward the port of its sign-in server, and give that`);
  }
  const url = originOf(/^[^/]+:\d+$/.test(named) ? `https://${named}` : named);
  const useHttp = `--server needs a sign-in server with HTTPS. For an agent or a sidecar, use --http ${url?.replace('https:', 'http:')}`;
  if (url?.startsWith('http:') === true) throw new ExplainedError(useHttp);
  if (url === undefined) {
    const id = list === undefined ? '' : `an id in ${CLUSTER_LIST}, `;
    throw new ExplainedError(`--server must be ${id}an https:// URL or HOST:PORT, got ${quote(named)}. ${USE_AGENT}`);
  }
  const info = await fetchSignInInfo(url, { ca }, ended, 'it');
  if (!info.ok && info.error.failure === 'not_tls') throw new ExplainedError(useHttp);
  if (!info.ok) throw new ExplainedError(`--server: ${info.error.message}. ${USE_AGENT}`);
  const { mesh } = list ?? info.value;
  if (isAuthServerOf(mesh, info.value)) return { id: info.value.cluster, url, mesh };
  throw new ExplainedError(`--server: ${url} has no certificate of a sign-in server of the mesh ${mesh}`);
}

async function openWithAnyKey(
  serverFor: (key: KeyObject) => PolicyServer,
  expected: Parameters<typeof open>[1],
  requirements: Requirements,
): ReturnType<typeof open> {
  const { key, spareKey } = requirements;
  const opened = await open(serverFor(key), expected, requirements);
  if (opened.ok || opened.error !== NOT_OBEYED || spareKey === undefined) return opened;
  return open(serverFor(spareKey), expected, { ...requirements, key: spareKey });
}

/**
 * Reads a server's directives and members, and checks its mesh, keys and revocation. It does not verify signatures, so
 * the caller must call {@link hasValidSignatures}.
 *
 * @param expected the server's mesh and id, as far as they are known without asking it
 */
async function open(
  server: PolicyServer,
  expected: { readonly mesh: string | undefined; readonly id?: string },
  { key, refused }: Requirements,
): Promise<Result<Omit<Opened, 'authServer'>, string>> {
  const known = refused.get(expected.id ?? '');
  if (known !== undefined) return err(known);
  const held = await server.held();
  if (!held.ok) return held;
  const { keys } = held.value;
  const { mesh = held.value.mesh, id = held.value.cluster } = expected;
  const cause = refused.get(id);
  if (cause !== undefined) return err(cause);
  if (mesh !== held.value.mesh) return err(`it belongs to the mesh ${quote(held.value.mesh)}, not to ${mesh}`);
  if (!keys.includes(publicKeyOf(key))) return err(NOT_OBEYED);
  const directives = new DirectiveSet(held.value.directives);
  if (isRevoked(directives, id, server.certificate)) return err('it is revoked');
  const members = await server.members();
  if (!members.ok) return err(members.error.message);
  return ok({ server, mesh, id: expected.id ?? short(id), keys, directives, members: members.value });
}

/**
 * Returns the directives that one of the trusted keys has signed for this mesh, keeping only the latest of each kind
 * and name.
 *
 * @param known directives that are already verified, so that identical copies from many clusters need no further check
 */
export async function verified(
  directives: readonly Directive[],
  trust: PolicyTrust,
  run: AdminInvocation,
  known: Pick<DirectiveSet, 'get'> = new DirectiveSet(),
): Promise<DirectiveSet> {
  let begun = 0;
  const check = async (directive: Directive): Promise<readonly Directive[]> => {
    begun += 1;
    const same = known.get(directive.kind, directive.name);
    if (same !== undefined && hashOf(same) === hashOf(directive)) return [same];
    return (await verifyDirective(directive, trust)) ? [directive] : [];
  };
  const checked = await run.withProgress(
    () => `Checking signatures: ${begun} of ${directives.length}`,
    async () => pLimit(CHECKS_AT_ONCE).map(directives, check),
  );
  return new DirectiveSet(checked.flat());
}
