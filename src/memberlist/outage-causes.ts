import type { Condition } from './outages.ts';
import { hasCheckedService, listedUrl, marksOf, serviceOf } from './service.ts';
import type { SourceMember } from './source-member.ts';

/** Says why readers do not get a member of the judged list as working. It is undefined if they do. */
export function outageOf(member: SourceMember): Condition | undefined {
  const { state, left, decoded } = member;
  const works = hasCheckedService(member)
    ? listedUrl(member) !== undefined && marksOf(member).responds !== false
    : state !== 'DEAD';
  if (works) return undefined;
  if (decoded.serviceMaintenance !== undefined) return { kind: 'maintenance', cause: decoded.serviceMaintenance };
  return left ? { kind: 'stopped', cause: 'its agent was shut down' } : { kind: 'failure', ...causeOf(member) };
}

function causeOf(member: SourceMember): Omit<Condition, 'kind'> {
  const { state, lastKnown, orphaned, lastError, unconfirmed, failsUrlTest, isQuestioned, lastCheckFailure } = member;
  if (lastKnown !== undefined && !member.isLocal) return { cause: 'neither its agent nor its URL responded' };
  if (state === 'DEAD' || unconfirmed === true) {
    const detail = orphaned === true ? 'its relays were down' : lastError;
    return { cause: `its agent did not respond${detail === undefined ? '' : ` (${detail})`}` };
  }
  if (!URL.canParse(member.decoded.serviceUrl ?? '')) return { cause: 'its service URL was invalid' };
  const message = serviceOf(member)?.message ?? '';
  const failure = message === '' ? lastCheckFailure : message;
  if (failure !== undefined) return { cause: failure };
  // A member publishes the cause only after half a minute, because its server may just be stopping.
  const isOnlyUrl = lastKnown !== undefined || (failsUrlTest === true && isQuestioned !== true);
  return isOnlyUrl
    ? { cause: 'its URL did not respond', vagueness: 2 }
    : { cause: 'failed its health check', vagueness: 1 };
}
