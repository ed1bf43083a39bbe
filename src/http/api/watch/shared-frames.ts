import type { JudgedMember } from '../../../fleet/fleet.ts';
import type { MemberChange } from './change-feed.ts';
import type { ChangeType, EncodeEvent } from './watch-event.ts';

/** Member events, encoded for one transport. Each is encoded once and shared by all watchers, whatever their queries are. */
export class SharedFrames {
  readonly encode: EncodeEvent;
  readonly #frames = new WeakMap<JudgedMember | MemberChange, Map<ChangeType, Buffer>>();

  constructor(encode: EncodeEvent) {
    this.encode = encode;
  }

  /** For a member of the initial list, or a change before the list is complete. The event has no id: a client cannot resume there. */
  ofMember(member: JudgedMember, type: ChangeType): Buffer {
    return this.#shared(member, type, () => this.encode({ type, member }));
  }

  ofChange(change: MemberChange, type: ChangeType, id: string): Buffer {
    return this.#shared(change, type, () => this.encode({ type, member: change.member }, id));
  }

  #shared(source: JudgedMember | MemberChange, type: ChangeType, encode: () => Buffer): Buffer {
    const known = this.#frames.get(source) ?? new Map<ChangeType, Buffer>();
    const frame = known.get(type) ?? encode();
    this.#frames.set(source, known.set(type, frame));
    return frame;
  }
}
