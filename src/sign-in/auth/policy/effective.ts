import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import { nodeId } from '../../../base/brands.ts';
import { Listeners } from '../../../base/listeners.ts';
import { AUTH_IDENTITY, nodeIdentity } from '../../../base/node-identity.ts';
import type { AuthConfig } from '../../../platform/config/auth.ts';
import type { Directive } from '../../../store/directive.ts';
import type { PageProvider } from '../browser/provider-login.ts';
import type { IdentitySource } from '../identity/identity.ts';
import { KeySource } from '../identity/keys.ts';
import { OidcSource, type ProviderSettings } from '../identity/oidc.ts';
import type { Access } from '../identity/parse-access.ts';
import { RequestProofs } from '../identity/proofs.ts';
import { checkProviderFiles, ProviderCheck } from '../identity/provider-check.ts';
import { TailscaleSource } from '../identity/tailscale.ts';
import { UsersFileSource } from '../identity/users-file.ts';
import type { Sessions } from '../sessions/sessions.ts';
import { accessAt, NO_ACCESS, withUsersFile } from './effective-access.ts';
import { PolicyInForce } from './effective-policy.ts';
import { isInScope } from './file-scope.ts';
import { claimWarning } from './file-warnings.ts';
import type { HeldDirectives } from './held.ts';

type Settings = Pick<
  AuthConfig,
  'mesh' | 'nodeId' | 'oidc' | 'oidcOverrides' | 'tailscale' | 'grantableRoles' | 'labels'
>;

interface EffectiveOptions {
  readonly config: Settings;
  readonly held: HeldDirectives;
  readonly usersFile?: { readonly current: Access; onReload(listener: () => void): unknown } | undefined;
  readonly sessions: Pick<Sessions, 'findByKey'>;
  readonly logger: Logger;
  readonly ended: AbortSignal;
}

interface Provider {
  readonly settings: ProviderSettings;
  readonly source: OidcSource;
  /** The same source with the rules for {@link EffectiveSources.ofSessions}. */
  readonly ofSessions: OidcSource;
  readonly check: ProviderCheck;
  readonly replaced: AbortController;
}

/**
 * The identity sources of an auth server, as its configuration, its users file and the policy define them at each
 * moment.
 */
export class EffectiveSources {
  readonly #listeners = new Listeners();
  /** Registers a listener that is called when the users or rules change, so that sessions may have lost a grant. */
  readonly onChange = this.#listeners.add;
  readonly #options: EffectiveOptions;
  readonly #policy: PolicyInForce;
  readonly #proven;
  readonly #tokens: readonly IdentitySource[];
  readonly #keys: IdentitySource;
  readonly #tailscale: readonly IdentitySource[];
  #labels: Settings['labels'];
  #access = NO_ACCESS;
  /** Differs from {@link #access} only while the users file is missing. */
  #sessionAccess = NO_ACCESS;
  /**
   * The inputs from which {@link #access} was last built. They save rebuilding it for directives such as blocks, which
   * do not affect it.
   */
  #inputs: readonly unknown[] = [];
  #provider: Provider | undefined;
  #claimWarning: string | undefined;

  private constructor(options: EffectiveOptions) {
    const { config, held, usersFile, sessions, logger, ended } = options;
    const { mesh, tailscale, grantableRoles } = config;
    const server = nodeIdentity(AUTH_IDENTITY, mesh, nodeId(config.nodeId));
    const users = (): Access => this.#access;
    this.#options = options;
    this.#labels = config.labels;
    this.#policy = new PolicyInForce(held, logger);
    this.#proven = { server, sessions, now: Date.now, proofs: new RequestProofs(server, Date.now) };
    this.#tokens = usersFile === undefined ? [] : [new UsersFileSource(users)];
    const awaitsPolicy = (): boolean => usersFile === undefined && held.current.get('policy', '') === undefined;
    this.#keys = new KeySource({ ...this.#proven, mesh, users, awaitsPolicy });
    this.#tailscale = tailscale === undefined ? [] : [new TailscaleSource(tailscale, ended, grantableRoles)];
    this.#update();
    held.onChange(() => this.#update());
    usersFile?.onReload(() => this.#update());
  }

  /** @throws {Error} if a file of the provider's settings cannot be used */
  static async open(options: EffectiveOptions): Promise<EffectiveSources> {
    await checkProviderFiles(options.config.oidc ?? options.config.oidcOverrides ?? {});
    return new EffectiveSources(options);
  }

  get current(): readonly IdentitySource[] {
    const { usersFile, held } = this.#options;
    const acceptsKeys = usersFile !== undefined || held.trust.keys.length > 0;
    const oidc = this.#provider === undefined ? [] : [this.#provider.source];
    return [...oidc, ...this.#tokens, ...(acceptsKeys ? [this.#keys] : []), ...this.#tailscale];
  }

  /**
   * The sources that decide which sessions are deleted. They identify nobody. While the users file is missing, they go
   * by its last content, because a mistake must not delete everybody's sessions.
   */
  get ofSessions(): readonly IdentitySource[] {
    if (this.#sessionAccess === this.#access) return this.current;
    const oidc = this.#provider === undefined ? [] : [this.#provider.ofSessions];
    return [...oidc, new UsersFileSource(() => this.#sessionAccess), ...this.#tailscale];
  }

  get provider(): ProviderSettings | undefined {
    return this.#provider?.settings;
  }

  get pageProvider(): PageProvider | undefined {
    const { source, settings } = this.#provider ?? {};
    // Offer no browser login at the provider if a local `pageClientId` equals the policy's `clientId`. The server could
    // otherwise sign in as its visitors.
    const clientId = settings?.pageClientId === settings?.clientId ? undefined : settings?.pageClientId;
    return source === undefined || clientId === undefined ? undefined : { source, clientId };
  }

  /** Why the latest policy is not in force, or does not mean what its author intended. */
  get problem(): string | undefined {
    return this.#policy.problem;
  }

  /**
   * The previous policy, while the latest one is unusable. It is stored so that a later process can {@link restore} it.
   */
  get fallback(): Directive | undefined {
    return this.#policy.fallback;
  }

  /** Why new logins fail: the identity provider is unusable, or the server knows no users. */
  get loginProblem(): string | undefined {
    if (this.#provider !== undefined) return this.#provider.check.loginProblem;
    const hasOthers = this.#policy.policy !== undefined || this.#tailscale.length > 0;
    if (!hasOthers && this.#sessionAccess !== this.#access) return 'its users file is missing, empty or unreadable';
    return hasOthers || this.#tokens.length > 0
      ? undefined
      : (this.problem ?? 'it knows no users: run "muster policy apply", or set auth.usersFile');
  }

  /** The warnings that `/readyz` shows. */
  get warnings(): readonly string[] {
    return [...(this.#provider?.check.warnings ?? []), ...(this.problem === undefined ? [] : [this.problem])];
  }

  /** The labels by which the policy selects this cluster. */
  get labels(): Settings['labels'] {
    return this.#labels;
  }

  /** Whether the same rules and grants of the policy would hold here with other labels. */
  selectsAlike(labels: Settings['labels']): boolean {
    const { users = [], rules = [] } = this.#policy.policy ?? {};
    const id = this.#options.config.nodeId;
    return [...rules, ...[...rules, ...users].flatMap(({ grants }) => grants)].every(
      (scope) => isInScope(scope, { id, labels }) === isInScope(scope, { id, labels: this.#labels }),
    );
  }

  /** Applies the labels of a new configuration. */
  setLabels(labels: Settings['labels']): void {
    if (isDeepStrictEqual(labels, this.#labels)) return;
    this.#labels = labels;
    this.#update();
  }

  /** Restores a stored {@link fallback}. Call it after the other stored directives have been added. Never rejects. */
  async restore(fallback: Directive): Promise<void> {
    await this.#policy.restore(fallback);
    this.#update();
  }

  #update(): void {
    this.#policy.update();
    const { config, held, usersFile } = this.#options;
    const { policy } = this.#policy;
    const inputs = [policy, usersFile?.current, this.#labels, held.isLoaded];
    if (inputs.every((input, at) => input === this.#inputs[at])) return;
    this.#inputs = inputs;
    const ofPolicy = policy === undefined ? NO_ACCESS : accessAt(policy, { id: config.nodeId, labels: this.#labels });
    this.#access = withUsersFile(ofPolicy, usersFile?.current ?? NO_ACCESS);
    const suspended = usersFile?.current.suspended;
    this.#sessionAccess = suspended === undefined ? this.#access : withUsersFile(ofPolicy, suspended);
    this.#use(config.oidc ?? (policy?.oidc && { ...policy.oidc, ...config.oidcOverrides }));
    if (held.isLoaded) this.#warnOfClaims();
    this.#listeners.notify();
  }

  #warnOfClaims(): void {
    const { usersFile, logger } = this.#options;
    const problem = claimWarning(usersFile?.current.rules ?? [], this.#provider !== undefined);
    if (problem !== undefined && problem !== this.#claimWarning) logger.warn({ code: 'RULE_UNFIT', problem }, problem);
    this.#claimWarning = problem;
  }

  /**
   * Switches to the provider with these settings. If they are unchanged, the provider and its cached signing keys are
   * kept.
   */
  #use(settings: ProviderSettings | undefined): void {
    if (isDeepStrictEqual(settings, this.#provider?.settings)) return;
    this.#provider?.replaced.abort();
    this.#provider = settings && this.#open(settings);
  }

  #open(settings: ProviderSettings): Provider {
    const { logger, ended } = this.#options;
    const replaced = new AbortController();
    const source = new OidcSource({ ...settings, ...this.#proven, rules: () => this.#access.rules });
    const ofSessions = new OidcSource({ ...settings, ...this.#proven, rules: () => this.#sessionAccess.rules });
    const check = new ProviderCheck(settings, logger, AbortSignal.any([ended, replaced.signal]));
    return { settings, source, ofSessions, check, replaced };
  }
}
