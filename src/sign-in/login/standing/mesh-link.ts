import type { KeyObject } from 'node:crypto';
import { err, ok, type Result } from '../../../base/result.ts';
import { ExplainedError, errorMessage, printable, short } from '../../../base/text.ts';
import { isPermanent, type RequestError, type Requested } from '../../../platform/net/json-client.ts';
import { readKeyFile } from '../../../platform/security/key-file.ts';
import { fetchMesh, fetchRemoved, type Mesh } from '../../../remote/agent-api.ts';
import {
  authoritiesOfFile,
  checkServer,
  type Demands,
  type Identified,
  originOf,
  type Refusal,
} from '../../../remote/auth-server/identify.ts';
import { whyRevoked, withReport } from '../../../remote/auth-server/revocations.ts';
import { searchAddresses } from '../../../remote/auth-server/search.ts';
import type { SignInInfo } from '../../../remote/auth-server/sign-in-info.ts';
import type { NodeAccess } from '../../../remote/node-access.ts';
import { AuthApi } from '../../api-client/auth-api.ts';
import { isAboutClock, isBlocked } from '../../api-client/refusals.ts';
import { BLOCKED_MESSAGE } from '../../protocol/paths.ts';
import { gatewaysAmong } from '../clusters.ts';
import { signInWithKey } from '../credentials/authenticate.ts';
import { credentialsOf } from '../credentials/user.ts';
import type { Gateway } from '../routes/contact.ts';
import { type KnownGateways, LoginRoutes, otherGatewayWarning } from '../routes/login-routes.ts';
import { askForRevocations, withReportOf } from '../trust/learn-revocations.ts';
import { checkHost, type FoundServer, findServer, foundAt } from '../trust/trust.ts';
import { parseReceipt } from './receipt.ts';
import { scopeIn, type Unattended, unattended } from './scope.ts';

/**
 * How long a connection is used. After this time, the files are read again, and other gateways are asked whether the
 * present one is revoked.
 */
const RECONNECT_MS = 60_000;
/** The most gateways that a search tries. */
const MAX_GATEWAYS = 32;

export interface LinkOptions {
  /** The address of an auth server. */
  readonly url: string;
  readonly caFile: string;
  readonly keyFile: string;
  /**
   * Returns the stored receipts of an earlier run, which name other gateways. It is called only if the given server
   * fails before any gateway has been reached.
   */
  readonly storedReceipts?: () => Promise<Iterable<string>>;
}

export interface MeshProblem {
  /** What has gone wrong. The text is safe to print. */
  readonly message: string;
  readonly isTemporary: boolean;
  readonly isBlocked?: boolean;
}

/** A connection to an auth server that has accepted the user's key and returned the memberlist. */
export interface Connection extends FoundServer {
  readonly key: KeyObject;
  readonly api: AuthApi;
  readonly scope: AbortController;
  readonly openedAt: number;
}

type Attempt = Result<{ readonly connection: Connection; readonly mesh: Mesh }, MeshProblem>;

/**
 * Reads the memberlist through one gateway for as long as that works, and then changes to another. It writes no files.
 */
export class MeshLink {
  readonly #options: LinkOptions;
  readonly #program: Unattended;
  readonly #now: () => number;
  #connection: Connection | undefined;
  #known: KnownGateways | undefined;
  #ticket: Requested<string | undefined> | undefined;

  constructor(options: LinkOptions, program: Unattended, now: () => number) {
    this.#options = options;
    this.#program = program;
    this.#now = now;
  }

  /** The present connection, or undefined if the last {@link read} has failed. */
  get connection(): Connection | undefined {
    return this.#connection;
  }

  /** What the last successful {@link read} has found. */
  get known(): KnownGateways | undefined {
    return this.#known;
  }

  /** Reads the mesh through the present gateway, or searches for another one. It never rejects. */
  async read(): Promise<Result<Mesh, MeshProblem>> {
    const present = this.#connection;
    if (present !== undefined && this.#now() - present.openedAt < RECONNECT_MS) {
      const [mesh, info] = await Promise.all([listAt(present), present.api.signInInfo()]);
      if (mesh.ok && info.ok) return ok(this.#learn(present, mesh.value, info.value));
    }
    const found = await this.#search().catch((error: unknown) => err(problemOf(error)));
    // Close the previous connection only after its pending ticket request has ended, because sign-ins may be waiting
    // for that ticket.
    void Promise.resolve(this.#ticket).then(() => present?.scope.abort());
    this.#ticket = undefined;
    this.#connection = found.ok ? found.value.connection : undefined;
    return found.ok ? ok(this.#learn(found.value.connection, found.value.mesh)) : found;
  }

  /** The ids of the members that are revoked, or that the gateway has seen removed. Never rejects. */
  async removed(): Promise<ReadonlySet<string>> {
    const seen = this.#connection === undefined ? [] : await fetchRemoved(nodeOf(this.#connection));
    const revoked = this.#known?.revoked?.filter(({ from }) => from === undefined) ?? [];
    return new Set([...seen, ...revoked.map(({ id }) => id)]);
  }

  /** The gateway, with a ticket for tunnels to the auth servers of other clusters if it gives one. Never rejects. */
  async gateway(): Promise<Gateway | undefined> {
    const connection = this.#connection;
    if (connection === undefined) return undefined;
    this.#ticket ??= connection.api.ticket();
    const ticket = await this.#ticket;
    if (!ticket.ok) this.#ticket = undefined;
    return { ...connection.server, revoked: this.#known?.revoked, ticket: ticket.ok ? ticket.value : undefined };
  }

  #learn({ server: { id, url, mesh: name, ca }, info }: Connection, mesh: Mesh, report?: SignInInfo): Mesh {
    const earlier = this.#known?.revoked;
    const revoked =
      report?.revoked === undefined ? withReportOf(info, name, earlier) : withReport(earlier, id, report.revoked);
    const members = mesh.members.filter((member) => whyRevoked(revoked, member.id) === undefined);
    const gateways = [{ id, url }, ...(gatewaysAmong(members) ?? [])];
    this.#known = { mesh: name, url, ca, revoked, gateways, clusters: [] };
    return { ...mesh, members };
  }

  /**
   * Searches for an auth server that returns the memberlist: the last gateway, the given address, and then the other
   * known gateways.
   *
   * @throws {Error} if the address or a file is invalid
   */
  async #search(): Promise<Attempt> {
    const { url, caFile, keyFile, storedReceipts } = this.#options;
    const { ended, warn } = this.#program;
    const given = originOf(url);
    if (given?.startsWith('https:') !== true)
      throw new ExplainedError(`the address must begin with https:// and have no path, got ${short(url)}`);
    if (keyFile === '-') throw new ExplainedError('the key is read again for each login, so it must be in a file');
    const [ca = '', key] = await Promise.all([authoritiesOfFile(caFile), readKeyFile(keyFile)]);
    const known = this.#known && { ...this.#known, ca };
    if (known !== undefined)
      this.#known = { ...known, revoked: (await askForRevocations(known, known.url, ended)).revoked };

    const others = this.#known === undefined ? [] : new LoginRoutes(this.#known).gateways.map((each) => each.url);
    const first = await this.#firstOf([others[0] ?? given, given, ...others], ca, key);
    if (first.ok && known === undefined) await checkHost(first.value.connection, false, unattended(this.#program));
    if (first.ok || known !== undefined || !first.error.isTemporary) return first;
    const stored = [...((await storedReceipts?.()) ?? [])].flatMap((text) => parseReceipt(text)?.gateways ?? []);
    const spare = stored.filter((each) => each.startsWith('https:') && originOf(each) === each && each !== given);
    const second = spare.length === 0 ? first : await this.#firstOf(spare, ca, key);
    if (!second.ok) return second.error.isBlocked === true ? second : first;
    warn(otherGatewayWarning(first.error.message, second.value.connection.server));
    return second;
  }

  async #firstOf(urls: readonly string[], ca: string, key: KeyObject): Promise<Attempt> {
    const { ended, warn } = this.#program;
    const candidates = [...new Set(urls)].slice(0, MAX_GATEWAYS).map((url) => ({ url }));
    const trust = { ca, mesh: this.#known?.mesh, revoked: this.#known?.revoked };
    // Each attempt has its own signal, so that the losing attempts can be cancelled while the chosen client stays in
    // use.
    const scopes: AbortController[] = [];
    const attempt = async (url: string, info: Identified, signal: AbortSignal): Promise<Attempt> => {
      const found = await serverAt(url, info, trust, { warn, ended: signal });
      if (!found.ok) return found;
      // A scope that began after the end of the search would never be aborted.
      signal.throwIfAborted();
      const scope = scopeIn(ended);
      scopes.push(scope);
      return this.#connect(found.value, key, scope);
    };
    const { winner, failures } = await searchAddresses(
      { candidates, trust, ended },
      async ({ candidate, info }, signal) =>
        attempt(candidate.url, info, signal).catch((error: unknown) => err(problemOf(error))),
    );
    for (const scope of scopes) if (scope !== winner?.value.connection.scope) scope.abort();
    const [preferred = { url: '' }] = candidates;
    const problem = failures.get(preferred) ?? {
      message: `${printable(preferred.url)} does not respond`,
      isTemporary: true,
    };
    if (winner === undefined) return err(failures.values().find((each) => each.isBlocked) ?? problem);
    if (winner.candidate !== preferred) warn(otherGatewayWarning(problem.message, winner.value.connection.server));
    return ok(winner.value);
  }

  /** @throws {Error} */
  async #connect({ server, info }: FoundServer, key: KeyObject, scope: AbortController): Promise<Attempt> {
    const revoked = this.#known?.revoked;
    const api = new AuthApi({ ...server, revoked }, credentialsOf(await signInWithKey(info, key)), scope.signal);
    const connection = { server, info, key, api, scope, openedAt: this.#now() };
    const listed = await listAt(connection);
    return listed.ok ? ok({ connection, mesh: listed.value }) : listed;
  }
}

/**
 * Returns the server that the search has identified at an address. If the address has a public certificate, it returns
 * the server to which that leads, after the same checks.
 *
 * @throws {Error} if an address with another CA's certificate leads to no server
 */
async function serverAt(
  url: string,
  info: Identified,
  demands: Demands,
  program: Unattended,
): Promise<Result<FoundServer, MeshProblem>> {
  if (info.ok) return ok(foundAt(url, demands.ca, info.value));
  const refusal = info.error;
  if (refusal.kind !== 'request' || refusal.error.failure !== 'other_authority') return err(problemOfRefusal(refusal));
  const found = await findServer(url, demands.ca, [], unattended(program));
  const checked = checkServer(found.info, demands, url);
  return checked.ok ? ok(found) : err(problemOfRefusal(checked.error));
}

function problemOfRefusal(refusal: Refusal): MeshProblem {
  if (refusal.kind === 'request') return problemOfRequest(refusal.error);
  return { message: refusal.message, isTemporary: refusal.kind === 'revoked' };
}

/** Fetches the memberlist. A list that may be outdated or incomplete counts as a failure. */
async function listAt(connection: Connection): Promise<Result<Mesh, MeshProblem>> {
  const mesh = await fetchMesh(nodeOf(connection));
  if (!mesh.ok) return err(problemOfRequest(mesh.error));
  const { warning } = mesh.value;
  return warning === undefined ? mesh : err({ message: `${connection.server.id}: ${warning}`, isTemporary: true });
}

function nodeOf({ server, api }: Connection): NodeAccess {
  return { url: new URL(server.url), cluster: server.id, read: async (path) => api.readFromAgent(path) };
}

function problemOfRequest(error: RequestError): MeshProblem {
  if (isBlocked(error)) return { message: BLOCKED_MESSAGE, isTemporary: false, isBlocked: true };
  return { message: error.message, isTemporary: !isPermanent(error) || isAboutClock(error) };
}

function problemOf(error: unknown): MeshProblem {
  return { message: printable(errorMessage(error)), isTemporary: false };
}
