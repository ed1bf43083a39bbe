import { join } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { REVOCATION, revocationOf } from '../../directives/revocation.ts';
import { dateTime } from '../../memberlist/verdict/local-time.ts';
import { readSmallFile } from '../../platform/files/read.ts';
import { validityOf } from '../../platform/security/certificate.ts';
import { parseCertificates } from '../../platform/security/credentials.ts';
import { type ClusterList, withCluster } from '../folder/cluster-list.ts';
import { CLUSTER_LIST } from '../folder/files.ts';
import { changeClusterList } from '../folder/list-file.ts';
import type { AdminInvocation } from '../invocation.ts';
import { type CaughtUp, catchUp } from './catch-up.ts';
import { type MeshResult, type MeshTarget, type PolicyContext, withMesh } from './context.ts';
import { storageWarning } from './coverage.ts';
import { type Outcome, publish } from './publish.ts';
import { announceReason, isNewReason, warnOfUnusedReason } from './reason.ts';
import {
  latestStart,
  outagesNotice,
  reaffirmRevocation,
  revocationDraft,
  warnOfStranded,
  whyUnknown,
  yieldingToLater,
} from './revocations.ts';

interface RevokeRequest {
  readonly id: string;
  /** Whether to proceed even if the id is not a known cluster. */
  readonly isForced?: boolean;
  readonly reason?: string | undefined;
}

/** Makes all clusters refuse the certificates of the cluster `id`. */
export async function revokeCluster(
  target: MeshTarget,
  { id, isForced = false, reason }: RevokeRequest,
  invocation: AdminInvocation,
): Promise<MeshResult<Outcome>> {
  const action = async (context: PolicyContext): Promise<Outcome> => {
    const outcome = await revoke(await catchUp(context, REVOCATION, id), id, isForced, reason);
    await markInList(context, id, true);
    return outcome;
  };
  return withMesh(target, invocation, action, { excluding: id });
}

/** Makes all clusters accept the new certificates of a revoked cluster. */
export async function readmitCluster(
  target: MeshTarget,
  {
    id,
    certificateFiles = [],
    isForced = false,
    reason,
  }: RevokeRequest & { readonly certificateFiles?: readonly string[] },
  invocation: AdminInvocation,
): Promise<MeshResult<Outcome>> {
  const action = async (context: PolicyContext): Promise<Outcome> => {
    const outcome = await readmit(await catchUp(context, REVOCATION, id), id, certificateFiles, isForced, reason);
    await markInList(context, id, false);
    return outcome;
  };
  return withMesh(target, invocation, action, { excluding: id });
}

async function revoke(context: CaughtUp, id: string, isForced: boolean, reason: string | undefined): Promise<Outcome> {
  const invited = context.invited.find((cluster) => cluster.id === id);
  const latest = invited === undefined ? 0 : Date.parse(invited.notBefore);
  const directive = context.directives.get(REVOCATION, id);
  const previous = directive && revocationOf(directive);
  const unkept = storageWarning(
    context.members.filter((member) => member.id !== id),
    'revocation',
  );
  if (unkept !== undefined) context.warn(unkept);
  // The existing revocation is enough only if the cluster has not been invited since. Otherwise revoke it again, so
  // that --undo cannot readmit the keys of that invitation.
  if (directive !== undefined && previous?.revoked === true && latest <= (previous.issued ?? 0)) {
    context.say(`${id} is revoked already.`);
    if (isNewReason(reason, directive)) {
      return publish(
        context,
        revocationDraft(id, previous, announceReason(context, reason)),
        'Sign the revocation again with this reason?',
      );
    }
    return reaffirmRevocation(context, directive);
  }
  const unknown = isForced ? undefined : whyUnknown(context, id);
  if (unknown !== undefined) throw new ExplainedError(`${unknown} To revoke this id anyway, add --force`);
  const strands = warnOfStranded(context, id);
  const issued = latestStart(context, id);
  const signedReason = announceReason(context, reason, previous?.revoked === true ? directive : undefined);
  const draft = revocationDraft(id, { revoked: true, issued }, signedReason);
  return publish(context, draft, `${outagesNotice(id)} Revoke all certificates of ${id}${strands}?`);
}

/** @param files the files with the new certificates. The default is the certificates of the latest invitation. */
async function readmit(
  context: CaughtUp,
  id: string,
  files: readonly string[],
  isForced: boolean,
  reason: string | undefined,
): Promise<Outcome> {
  // Do not wait for the readmitted cluster to confirm, because it can join only after the readmission.
  const others = { ...context, invited: context.invited.filter((cluster) => cluster.id !== id) };
  const directive = context.directives.get(REVOCATION, id);
  if (directive === undefined)
    throw new ExplainedError(`${id} is not revoked; "muster policy status" lists those that are`);
  const previous = revocationOf(directive);
  if (!previous.revoked) {
    context.say(
      previous.removed
        ? `${id} was removed, and is not revoked: a new invitation is enough.`
        : `${id} is readmitted already.`,
    );
    warnOfUnusedReason(context, reason, directive);
    return reaffirmRevocation(others, directive);
  }
  const notBefore = context.invited.find((cluster) => cluster.id === id)?.notBefore;
  const invitedFrom = notBefore === undefined ? undefined : Date.parse(notBefore);
  const from = files.length === 0 ? invitedFrom : await earliestStart(files, id);
  const { version } = directive;
  const { issued = version } = previous;
  const admit = async (start: number): Promise<Outcome> => {
    const question = `Readmit ${id} with certificates that start at ${dateTime(new Date(start))} or later?`;
    return publish(
      yieldingToLater(others, directive, start),
      revocationDraft(id, { revoked: false, from: start }, announceReason(context, reason)),
      question,
    );
  };
  if (from === undefined) {
    // Without a known certificate, admit all that start after the revoked ones, as any later invitation does.
    if (isForced) return admit(issued + 1);
    throw new ExplainedError(
      `${id} is not in ${CLUSTER_LIST}: run "muster invite ${id}", or give its new certificates with --cert. If the id was a mistake, add --force`,
    );
  }
  const revokedAt = dateTime(new Date(version));
  if (from === invitedFrom && from <= issued) {
    throw new ExplainedError(
      `the latest invitation of ${id} is from before its revocation at ${revokedAt}, so its keys may be stolen: run "muster invite ${id}" first`,
    );
  }
  // Require a certificate from another CA to start after the revocation. It is unknown how far that CA backdates, so
  // any earlier start could be the stolen certificate's.
  if (from !== invitedFrom && from <= Math.max(version, issued)) {
    throw new ExplainedError(
      `a certificate of --cert starts at ${dateTime(new Date(from))}, before the revocation at ${revokedAt}, as the stolen one does: issue one with a new key that starts later`,
    );
  }
  return admit(from);
}

/** @throws {Error} if a file has no certificate of this cluster */
async function earliestStart(files: readonly string[], id: string): Promise<number> {
  const starts = await Promise.all(
    files.map(async (file) => {
      const [certificate] = parseCertificates(await readSmallFile(file, 'certificate')) ?? [];
      // Only check that the URI contains the id, because the mesh may have its own template for identities.
      const uri = certificate?.subjectAltName?.split(', ').find((name) => name.startsWith('URI:'));
      if (certificate !== undefined && !certificate.ca && uri?.includes(id) === true)
        return validityOf(certificate).from;
      throw new ExplainedError(`--cert: ${printable(file)} does not begin with a certificate of ${id} in PEM`);
    }),
  );
  return Math.min(...starts);
}

/**
 * Sets or clears `revoked` in clusters.yaml. Later commands do not send to a marked cluster, and invitations omit its
 * address. A failure is only a warning, because a CI job may have a list that it cannot change.
 */
async function markInList({ folder, invited, warn }: PolicyContext, id: string, isMarked: boolean): Promise<void> {
  const listed = invited.find((cluster) => cluster.id === id);
  if (folder === undefined || listed === undefined || (listed.revoked === true) === isMarked) return;
  const path = join(folder, CLUSTER_LIST);
  const mark = async (list: ClusterList): Promise<ClusterList> => {
    const present = list.clusters.find((cluster) => cluster.id === id);
    if (present === undefined) return list;
    const { revoked: _, ...unmarked } = present;
    return withCluster(list, isMarked ? { ...unmarked, revoked: true } : unmarked);
  };
  const problem = await changeClusterList(folder, mark, id);
  const change = isMarked ? `add "revoked: true" to ${id}` : `delete "revoked" of ${id}`;
  if (problem !== undefined) warn(`${change} in ${printable(path)} yourself: ${problem}`);
}
