import { LRUCache } from 'lru-cache';
import { entriesUpTo } from '../../base/cache-limit.ts';
import { shortMessage } from '../../base/text.ts';
import type { MemberView } from '../../gossip/contract/view.ts';
import type { CallOutcome } from './outcome.ts';

/** The most addresses that are remembered, which is as many as a mesh can have members. */
const MAX_ADDRESSES = 10_000;

/** Why the last call to each address has failed. */
export class LastErrors {
  readonly #errors = new LRUCache<string, string>(entriesUpTo(MAX_ADDRESSES));

  /**
   * Remembers the error of the last call to an address, or clears it.
   *
   * @param detail undefined after a success
   */
  note(address: string, detail: string | undefined): void {
    if (detail === undefined) this.#errors.delete(address);
    else this.#errors.set(address, shortMessage(detail));
  }

  noteCall(address: string, outcome: CallOutcome<unknown>): void {
    if (outcome.ok) this.note(address, outcome.answer.ok ? undefined : outcome.answer.error.detail);
    else if (outcome.wasHeldBack !== true) this.note(address, outcome.detail);
  }

  /**
   * Returns why the last call to a member has failed, safe to print. It returns undefined for a member that has left,
   * or is healthy and directly reachable: such a member may have called this node since the error, and may not be
   * called again for minutes.
   */
  of(
    member: Pick<MemberView, 'address' | 'state' | 'left' | 'reachability' | 'unreachable'> | undefined,
  ): string | undefined {
    if (member === undefined || member.left) return undefined;
    const isWell = member.state === 'HEALTHY' && member.reachability === 'direct' && member.unreachable !== true;
    return isWell ? undefined : this.#errors.peek(member.address);
  }
}
