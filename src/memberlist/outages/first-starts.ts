import type { NodeId } from '../../base/brands.ts';
import { hasCheckedService } from '../verdict/service.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import { unobserved } from './outage-causes.ts';
import type { Condition } from './timeline.ts';

const STARTING = unobserved('this agent had not seen its server work yet');

/**
 * Keeps the first start of a server out of the history: a service that was never `READY` has no outage until it has
 * failed.
 */
export class FirstStarts {
  /**
   * Whether each member's service has ever worked or failed. A member has no entry while this process has seen its
   * checked service do neither.
   */
  readonly #hasStarted = new Map<NodeId, boolean>();

  /**
   * Returns the condition to record, in which a failure before the server's first start counts as unobserved. It must
   * be called for each change of a member.
   *
   * @param hasPast whether an earlier process has recorded the member
   */
  excuse(member: SourceMember, condition: Condition | undefined, hasPast: boolean): Condition | undefined {
    const { id, state, decoded } = member;
    if (!hasCheckedService(member)) {
      this.#hasStarted.set(id, false);
      return condition;
    }
    if (decoded.service !== undefined || state === 'DEAD') this.#hasStarted.set(id, true);
    const hasStarted = this.#hasStarted.get(id) ?? hasPast;
    return condition?.kind === 'failure' && !hasStarted ? STARTING : condition;
  }

  forget(id: NodeId): void {
    this.#hasStarted.delete(id);
  }
}
