import { isRecord } from '../../../base/json.ts';
import { EntryList, type Origin } from './entry-list.ts';
import { KubeconfigFile } from './file.ts';
import type { Fields } from './yaml-edit.ts';

/** What Muster writes into a kubeconfig for one member: the data of a cluster and a context. */
export interface Entry {
  /** The member's id. */
  readonly name: string;
  readonly server: string;
  /** The certificates that the server is verified with, as Base64 of PEM. */
  readonly authority?: string;
  /**
   * Whether the server's certificate is from a public authority. The entry must then have no CA, because kubectl would
   * trust only that CA.
   */
  readonly isPublic?: boolean;
  /** The name in the server's certificate, if that is not the host of `server`. */
  readonly tlsServerName?: string;
  /**
   * The URL of the gateway that tunnels to the server. It contains a ticket, the secret that admits the user to the
   * tunnel.
   */
  readonly proxy?: string;
  /**
   * For an entry with a `proxy`, the same entry without the tunnel. It is used if the kubeconfig's owner has set their
   * own proxy for the cluster.
   */
  readonly direct?: Entry;
  readonly mesh: string;
  /** The default namespace of the context. It does not replace a namespace that the kubeconfig's owner has set. */
  readonly namespace?: string | undefined;
  /** The user and the groups that kubectl impersonates after a login. */
  readonly impersonation?: { readonly user: string; readonly groups: readonly string[] } | undefined;
}

/** What the entries for a member are called in a kubeconfig. */
export interface Names {
  readonly cluster: string;
  readonly context: string;
  /** The name of the user entry. Only `muster login` adds such an entry. */
  readonly user: string;
}

/** kubectl prints this if it does not find the command on the PATH. */
const INSTALL_HINT =
  'muster was not found. After a change of Node.js, install it again with "npm install -g", then run "muster login".';

/**
 * The older API version of credential plugins. It is kept if the kubeconfig's owner has set it, perhaps for an old
 * client.
 */
const EXEC_V1BETA1 = 'client.authentication.k8s.io/v1beta1';

const SESSION_GROUP = /session:signin-[0-9a-f]{32}$/;

/** The name of the user that `muster login` adds for a cluster. */
export function loginUserOf(cluster: string): string {
  return `muster-${cluster}`;
}

/** Returns the default names of the cluster, context and user entries for a member or context name. */
export function namesAfter(name: string): Names {
  return { cluster: name, context: name, user: loginUserOf(name) };
}

export interface Variable {
  readonly name: string;
  readonly value: string;
  /** The name of another variable, which is removed when this one is set. */
  readonly replaces?: string;
}

function isNamed(variable: unknown, name: string | undefined): boolean {
  return name !== undefined && isRecord(variable) && variable['name'] === name;
}

/**
 * Returns a user's `exec` section with the variable added or updated, and without the variable that `replaces` names.
 */
export function withVariable(exec: Fields, { replaces, ...variable }: Variable): Fields {
  const env: readonly unknown[] = Array.isArray(exec['env']) ? exec['env'] : [];
  const isSame = (each: unknown): boolean => isNamed(each, variable.name);
  const kept = env.filter((each) => !isNamed(each, replaces));
  return {
    ...exec,
    env: kept.some(isSame) ? kept.map((each) => (isSame(each) ? variable : each)) : [...kept, variable],
  };
}

/** The variables in the `exec` of a user, by name. */
export function variablesIn({ exec }: Fields): ReadonlyMap<unknown, unknown> {
  const env: readonly unknown[] = isRecord(exec) && Array.isArray(exec['env']) ? exec['env'] : [];
  return new Map(env.filter(isRecord).map(({ name, value }) => [name, value]));
}

export function originOf({ mesh, name }: Pick<Entry, 'mesh' | 'name'>): Origin {
  return { mesh, member: name };
}

/**
 * A merged view of the files of a kubeconfig, as kubectl sees them. An entry is normally changed in the file that
 * contains it.
 */
export class KubeconfigDocument {
  readonly clusters: EntryList;
  readonly contexts: EntryList;
  readonly users: EntryList;
  readonly #files: readonly KubeconfigFile[];
  readonly #target: KubeconfigFile;

  /**
   * @param target the file for new entries; default: one without content
   * @param files all files, in the order of KUBECONFIG
   */
  constructor(target = new KubeconfigFile(), files: readonly KubeconfigFile[] = [target]) {
    this.clusters = new EntryList('cluster', files, target);
    this.contexts = new EntryList('context', files, target);
    this.users = new EntryList('user', files, target);
    this.#files = files;
    this.#target = target;
  }

  get currentContext(): string {
    return this.#files.find(({ currentContext }) => currentContext !== '')?.currentContext ?? '';
  }

  set currentContext(name: string) {
    this.#target.currentContext = name;
  }

  /**
   * Returns the names of the clusters that a context pairs with a user, whether or not those clusters exist. A server
   * under such a name would receive that user's credentials.
   */
  usedClusters(): ReadonlySet<string | undefined> {
    const { contexts } = this;
    const used = contexts.names.filter((name) => contexts.textOf(name, 'user') !== '');
    return new Set(used.map((name) => contexts.textOf(name, 'cluster')));
  }

  /**
   * Adds the cluster of an entry, or changes the existing one. If the entry does not say how to verify the server, the
   * certificate authority of the existing cluster is kept, so the new server must have a certificate from it.
   */
  setCluster(entry: Entry, { cluster }: Names = namesAfter(entry.name)): void {
    const hasOwnProxy = this.#hasOwnProxy(cluster);
    const { server, authority, isPublic = false, tlsServerName, proxy } = (hasOwnProxy && entry.direct) || entry;
    // kubectl refuses a cluster with several settings for the verification of its server.
    const others = { 'certificate-authority': undefined, 'insecure-skip-tls-verify': undefined };
    const keepsName = tlsServerName === undefined && this.clusters.textOf(cluster, 'server') === server;
    const fields = {
      server,
      ...(authority !== undefined || isPublic ? { 'certificate-authority-data': authority } : {}),
      ...(authority === undefined ? {} : others),
      ...(keepsName ? {} : { 'tls-server-name': tlsServerName }),
      // An entry with a tunnel gets no `tls-server-name`, because kubectl would also verify the proxy against that
      // name.
      ...(proxy === undefined || hasOwnProxy ? {} : { 'tls-server-name': undefined }),
    };
    this.clusters.write(cluster, fields, originOf(entry));
  }

  /**
   * Adds or replaces the context of an entry. It has no user: the owner of the kubeconfig must choose which credentials
   * the cluster receives.
   */
  setContext(entry: Entry, { cluster, context }: Names = namesAfter(entry.name)): void {
    this.contexts.write(context, { cluster, user: '', namespace: undefined }, originOf(entry));
  }

  /**
   * Whether a cluster's `proxy-url` is a tunnel that `muster login` has set. Such a URL has the member's id as its user
   * name.
   */
  hasTunnel(cluster: string): boolean {
    const proxy = this.clusters.textOf(cluster, 'proxy-url') ?? '';
    const member = this.clusters.originOf(cluster)?.member ?? cluster;
    return URL.parse(proxy)?.username === encodeURIComponent(member);
  }

  /**
   * Adds or replaces the context of an entry, with a user whose credentials kubectl gets from a command. A proxy that
   * the owner of the kubeconfig has set stays, and so do the owner's namespace, impersonation and variables for the
   * command.
   *
   * @param command the program and its arguments
   * @param variable one that the command needs
   */
  setLogin(
    entry: Entry,
    [command = '', ...args]: readonly string[],
    { cluster, context, user }: Names = namesAfter(entry.name),
    variable?: Variable,
  ): void {
    const origin = originOf(entry);
    const { exec: found } = this.users.fieldsOf(user);
    const former = isRecord(found) ? found : {};
    // An existing `provideClusterInfo: false` is kept, because kubectl writes this default whenever it saves the file.
    const withoutInfo = former['provideClusterInfo'] === false ? false : undefined;
    const fields = {
      ...former,
      apiVersion: former['apiVersion'] === EXEC_V1BETA1 ? EXEC_V1BETA1 : 'client.authentication.k8s.io/v1',
      command,
      args,
      installHint: INSTALL_HINT,
      // The plugin needs the terminal for a new login when the session has ended.
      interactiveMode: 'IfAvailable',
      // With a tunnel, kubectl passes the cluster's settings to `muster credential`, which so learns which gateway this
      // kubectl uses.
      provideClusterInfo: entry.proxy === undefined ? withoutInfo : true,
    };
    const exec = variable === undefined ? fields : withVariable(fields, variable);
    if (!this.#hasOwnProxy(cluster)) {
      const file = this.clusters.write(cluster, { 'proxy-url': entry.proxy }, origin);
      if (entry.proxy !== undefined) file.hasSecret = true;
    }
    const { impersonation, namespace } = entry;
    if (this.#hasOwnImpersonation(user, entry)) this.users.write(user, { exec }, origin);
    else this.users.write(user, { 'as-groups': impersonation?.groups, exec }, origin, { as: impersonation?.user });
    const defaults = this.contexts.hasOwn(context, 'namespace') ? {} : { namespace };
    this.contexts.write(context, { cluster, user }, origin, defaults);
  }

  /**
   * The text of the file for new entries.
   *
   * @throws {Error} if its aliases prevent the changes
   */
  toString(): string {
    const text = this.#target.render();
    if (!text.ok) throw new Error(`the kubeconfig ${text.error}`);
    return text.value;
  }

  /**
   * Whether the kubeconfig's owner, and not Muster, has set `as` for a user. Muster notes its own value in its
   * extension, but a stored kubeconfig may have Muster's `as` without that note. So the value also counts as Muster's
   * if it is the name of this login, or if `as-groups` has the group of a session.
   */
  #hasOwnImpersonation(user: string, { impersonation }: Entry): boolean {
    const { as, 'as-groups': groups } = this.users.fieldsOf(user);
    const isOfSession = Array.isArray(groups) && groups.some((group) => SESSION_GROUP.test(String(group)));
    return this.users.hasOwn(user, 'as') && as !== impersonation?.user && !isOfSession;
  }

  #hasOwnProxy(cluster: string): boolean {
    return (this.clusters.textOf(cluster, 'proxy-url') ?? '') !== '' && !this.hasTunnel(cluster);
  }
}
