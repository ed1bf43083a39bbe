import type { NodeId } from '../../base/brands.ts';
import type { DuplicateId, MemberView } from '../../gossip/contract/view.ts';
import { MAX_LISTED_DUPLICATES } from '../../gossip/members/duplicate-id.ts';
import { everySecond } from '../../platform/timers/every-second.ts';
import { validMetadataOf } from '../../wire/metadata.ts';

interface DuplicateReportsOptions {
  readonly id: NodeId;
  /** The duplicates that the core of this node has detected. */
  readonly detected: () => readonly DuplicateId[];
  readonly member: (id: NodeId) => MemberView | undefined;
  /** Sets `hasDuplicate` in the metadata of this node. */
  readonly publish: (hasDuplicate: boolean) => void;
  /** Called when another member begins to report a duplicate of itself. */
  readonly reported: (duplicate: DuplicateId) => void;
}

/**
 * Publishes and collects reports of duplicate ids. Two agents with the same id and address, such as an outbound cluster
 * and a clone of its VM, look like one agent to all other members. Only the two detect each other, so they report the
 * duplicate in their record (docs/internals/gossip.md, "Duplicate node ids").
 */
export class DuplicateReports {
  readonly #options: DuplicateReportsOptions;
  /** The other live members whose record has `hasDuplicate`. */
  readonly #reported = new Map<NodeId, DuplicateId>();
  #stopReviews: (() => void) | undefined;

  constructor(options: DuplicateReportsOptions) {
    this.#options = options;
  }

  /** Adds the reports of other members to the duplicates that the core has detected. */
  with(detected: readonly DuplicateId[]): readonly DuplicateId[] {
    const others = [...this.#reported.values()].filter(({ id }) => !detected.some((known) => known.id === id));
    return [...detected, ...others.slice(0, MAX_LISTED_DUPLICATES)];
  }

  memberChanged(id: NodeId): void {
    if (id !== this.#options.id) this.#readRecord(id);
    // Check every second while this node has a duplicate. The core detects one when it refutes the duplicate's record,
    // but emits no event when the duplicate is gone.
    else if (this.#hasDuplicate) this.#stopReviews ??= everySecond(() => this.#review());
  }

  stop(): void {
    this.#stopReviews?.();
    this.#stopReviews = undefined;
  }

  get #hasDuplicate(): boolean {
    return this.#options.detected().some(({ id, addresses }) => id === this.#options.id && addresses.length === 1);
  }

  #review(): void {
    const hasDuplicate = this.#hasDuplicate;
    this.#options.publish(hasDuplicate);
    if (!hasDuplicate) this.stop();
  }

  #readRecord(id: NodeId): void {
    const member = this.#options.member(id);
    if (member === undefined || member.state === 'DEAD' || validMetadataOf(member.metadata)?.hasDuplicate !== true) {
      this.#reported.delete(id);
    } else if (!this.#reported.has(id)) {
      const duplicate = { id, addresses: [member.address] };
      this.#reported.set(id, duplicate);
      this.#options.reported(duplicate);
    }
  }
}
