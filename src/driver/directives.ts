import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import type { NodeId } from '../base/brands.ts';
import { Listeners } from '../base/listeners.ts';
import { revocationsOf } from '../directives/revocation.ts';
import type { DirectiveOutcome } from '../gossip/contract/directive-messages.ts';
import type { Revocations } from '../gossip/contract/input.ts';
import type { CoreSetup } from '../gossip/parts.ts';
import type { EffectiveConfig } from '../platform/config/effective.ts';
import { type Directive, supersedes } from '../store/directive.ts';
import { DirectiveSet, type Directives } from '../store/directive-set.ts';
import type { MemberRecord } from '../store/record.ts';
import type { RefusalReport } from '../transport/refusal-report.ts';
import { DirectiveVerifier } from '../transport/signing/directive-verifier.ts';
import type { Clock } from './clock.ts';
import type { CoreDriver } from './core-driver.ts';

export interface NodeDirectivesOptions {
  readonly config: EffectiveConfig;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly driver: CoreDriver;
  readonly report: RefusalReport;
  /** Whether a record has a revoked certificate. */
  readonly isRevoked: (record: MemberRecord) => boolean;
}

/**
 * Manages the directives of a node, which are changes that a policy key has signed, such as revocations. It passes
 * verified directives and the policy keys to the core, and reports changes.
 */
export class NodeDirectives {
  readonly #listeners = new Listeners<Directives>();
  readonly onChange = this.#listeners.add;
  readonly verifier: DirectiveVerifier;
  readonly #options: NodeDirectivesOptions;
  #keys: readonly string[];
  /**
   * The directives that apply while there is no core: the snapshot's before the start, and the core's last ones after
   * the stop.
   */
  #last: Directives = new DirectiveSet();
  #revision: number | undefined;
  #revocations: Revocations = { revoked: [], readmitted: [] };

  constructor(options: NodeDirectivesOptions) {
    const { config, clock, report } = options;
    this.#options = options;
    this.#keys = options.config.policy.keys;
    this.verifier = new DirectiveVerifier({
      trust: () => ({ mesh: config.mesh, keys: this.#keys }),
      held: () => this.current,
      refused: report.directive,
      verified: (directives, source) => this.#reportUnwanted(directives, source),
      monotonic: () => clock().monotonic,
      // Limit verification to about half of the call's deadline, because the sender waits for the response.
      patience: config.gossip.rpcTimeout / 2,
    });
    options.driver.onStep(() => this.#noticeChange());
  }

  get current(): Directives {
    return this.#options.driver.core?.directives ?? this.#last;
  }

  get keys(): readonly string[] {
    return this.#keys;
  }

  get hasKeys(): boolean {
    return this.#keys.length > 0;
  }

  /** The part of a core's setup that concerns directives. */
  get setup(): Pick<CoreSetup, 'policyKeys' | 'directives' | 'revocations'> {
    if (this.#keys.length === 0) return {};
    // Drop the directives of removed keys, because the keys may have changed while the snapshot was verified.
    const directives = [...this.current.values()].filter(({ signer }) => this.#keys.includes(signer));
    return { policyKeys: this.#keys, directives, revocations: revocationsOf(new DirectiveSet(directives)) };
  }

  /**
   * Adds stored directives before the node starts. They are verified again, because they may predate the present keys.
   */
  async restore(stored: readonly Directive[]): Promise<void> {
    const proven = (await this.verifier.proven(stored)).filter((directive) => directive !== undefined);
    this.#last = new DirectiveSet([...this.#last.values(), ...proven]);
    if (proven.length === stored.length) return;
    this.#options.logger.warn(
      { code: 'DIRECTIVES_DISCARDED', count: stored.length - proven.length },
      'ignored saved changes, such as revocations or renewals, that no key in policy.keys has signed',
    );
  }

  /**
   * Verifies the directives that the snapshot has now, and adds those that another agent has stored there. It also
   * works after the stop, for the last write.
   */
  async adopt(stored: readonly Directive[]): Promise<void> {
    const { driver } = this.#options;
    const isNew = (one: Directive): boolean => supersedes(one, this.current.get(one.kind, one.name));
    const items = (await this.verifier.proven(stored.filter(isNew))).filter((directive) => directive !== undefined);
    if (items.length === 0) return;
    if (driver.core === undefined) this.#last = new DirectiveSet([...this.#last.values(), ...items]);
    else driver.take({ kind: 'submitDirectives', items, isStored: true });
  }

  /**
   * Verifies directives, passes the valid ones to the core, and returns the outcome of each.
   *
   * @param isStored whether they come from the state Secret, so that a wrong clock must not refuse them
   * @throws {Error} if the node does not run
   */
  async add(directives: readonly Directive[], { isStored = false } = {}): Promise<readonly DirectiveOutcome[]> {
    const { driver, clock } = this.#options;
    const proven = await this.verifier.proven(directives);
    if (driver.core === undefined) throw new Error('the agent is not running');
    const items = proven.filter((directive) => directive !== undefined);
    const outcomes = driver.core.outcomesOf(items, clock().wall, isStored).values();
    if (items.length > 0) driver.take({ kind: 'submitDirectives', items, ...(isStored && { isStored }) });
    return proven.map((directive) => (directive && outcomes.next().value) ?? 'untrusted');
  }

  setKeys(keys: readonly string[]): void {
    if (keys.join() === this.#keys.join()) return;
    this.#keys = keys;
    this.#options.driver.take({ kind: 'policyKeysChanged', keys });
  }

  /** Logs and announces a change of the core's directives, if there is one. */
  #noticeChange(): void {
    const { core } = this.#options.driver;
    if (core === undefined || core.directivesRevision === this.#revision) return;
    const isStart = this.#revision === undefined;
    this.#revision = core.directivesRevision;
    this.#last = core.directives;
    if (isStart && this.#last.size === 0) return;
    const { size: count, checksum } = this.#last;
    this.#options.logger.info(
      { code: 'DIRECTIVES_CHANGED', count, checksum },
      'updated the list of renewals, removals and other signed changes',
    );
    this.#passRevocations();
    this.#listeners.notify(this.#last);
  }

  /**
   * Reports a peer's valid directives that the core is about to drop, because their version is too far ahead or there
   * is no room.
   */
  #reportUnwanted(directives: readonly Directive[], source: NodeId): void {
    const { driver, clock, report } = this.#options;
    const outcomes = driver.core?.outcomesOf(directives, clock().wall) ?? [];
    for (const [at, directive] of directives.entries()) {
      const outcome = outcomes[at];
      if (outcome === 'ahead' || outcome === 'full') report.directive(outcome, directive, source);
    }
  }

  #passRevocations(): void {
    const { driver, isRevoked } = this.#options;
    const revocations = revocationsOf(this.#last);
    const pending = new Map(driver.core?.pendingMembers().remembered.map((record) => [record.id, record]));
    // A node that was offline may receive a readmission without the earlier revocation. Find the readmitted members
    // whose records still have the revoked certificate, and revoke them first.
    const stale = revocations.readmitted.filter((id) => {
      const record = driver.core?.record(id) ?? pending.get(id);
      return record !== undefined && isRevoked(record);
    });
    if (stale.length > 0)
      driver.take({ kind: 'revocationsChanged', revoked: [...revocations.revoked, ...stale], readmitted: [] });
    else if (isDeepStrictEqual(revocations, this.#revocations)) return;
    this.#revocations = revocations;
    driver.take({ kind: 'revocationsChanged', ...revocations });
  }
}
