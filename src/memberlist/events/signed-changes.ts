import type { NodeId } from '../../base/brands.ts';
import { NO_POLICY } from './change-text.ts';
import type { FieldChange } from './field-changes.ts';

/** How many checksums stand for the latest signed change. Members publish each within seconds. */
const MAX_CHECKSUMS = 16;

/**
 * Decides which new checksums of a member are worth an event. The checksum of the directives also changes with each
 * maintenance, which has events of its own, and when an agent restarts and loads them again.
 */
export class SignedChanges {
  /** The checksums that this agent has had since the latest signed change that is news. */
  #checksums: readonly string[] = [];
  /** The fields of members that have had one of these checksums. */
  readonly #reached = new Set<string>();

  /**
   * Notes a new checksum of this agent's directives.
   *
   * @param isNews whether it comes from a change that was signed while this agent ran, and is no maintenance
   */
  note(checksum: string, isNews: boolean): void {
    if (isNews) {
      this.#checksums = [checksum];
      this.#reached.clear();
    } else if (this.#checksums.length > 0) this.#checksums = [...this.#checksums, checksum].slice(-MAX_CHECKSUMS);
  }

  /** Whether to report a change of a member. A checksum is reported once, when the latest signed change reaches it. */
  admit(id: NodeId, { field, from = '', to = '' }: FieldChange): boolean {
    if (field !== 'policyHeld' && field !== 'policyEnforced') return true;
    const key = `${field} ${id}`;
    if (this.#checksums.includes(from)) this.#reached.add(key);
    const isNews = this.#checksums.includes(to) && !this.#reached.has(key);
    if (isNews) this.#reached.add(key);
    // That a sign-in server begins or ceases to enforce a policy matters, whatever was signed.
    return isNews || (field === 'policyEnforced' && (from === '' || NO_POLICY.test(to)));
  }
}
