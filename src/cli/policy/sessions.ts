/** Implements `muster sessions`, which lists who is signed in to which cluster. */

import { setMaxListeners } from 'node:events';
import { folderHas, POLICY_KEY } from '../../admin/folder/files.ts';
import { findMeshFolder } from '../../admin/folder/find.ts';
import { byCause, namesOf } from '../../admin/names.ts';
import { selects } from '../../base/label-selector.ts';
import { err, ok } from '../../base/result.ts';
import { ExplainedError, quote, shortMessage } from '../../base/text.ts';
import { BlockIndex, blockName } from '../../directives/block.ts';
import { revokedInReports } from '../../directives/revocation.ts';
import { ExitCode } from '../../platform/process/exit-code.ts';
import {
  type ClusterFilter,
  isSessionOf,
  type ListedSession,
  listSessions,
  listWithLogin,
  type SessionLists,
} from '../../sign-in/entry/admin.ts';
import { storedLogins } from '../../sign-in/entry/reader.ts';
import { attempt, failed, misused, warn } from '../terminal/complain.ts';
import { documentText } from '../terminal/document.ts';
import { allValid, parseOutput, parseSelector } from '../terminal/flags.ts';
import { standardOutput } from '../terminal/standard-output.ts';
import { asLines } from '../terminal/text.ts';
import { type SessionRow, sessionsTable } from './sessions-table.ts';
import { type PolicyFlags, withTarget } from './target.ts';
import { adminTerminal } from './terminal.ts';

const COMMAND = 'muster sessions';
const FORMS = ['table', 'wide', 'json', 'yaml'] as const;

interface SessionsFlags extends Pick<PolicyFlags, 'dir' | 'key' | 'server' | 'ca'> {
  readonly mesh?: string | undefined;
  readonly user?: readonly string[] | undefined;
  readonly cluster?: readonly string[] | undefined;
  readonly selector?: string | undefined;
  readonly output?: string | undefined;
}

export async function runSessions(flags: SessionsFlags): Promise<ExitCode> {
  const { mesh, cluster: ids = [] } = flags;
  const namesKey = (flags.dir ?? flags.key ?? flags.server ?? flags.ca) !== undefined;
  const parsed = allValid({
    form: parseOutput(flags.output, FORMS),
    selector: parseSelector(flags.selector),
    one:
      mesh === undefined || !namesKey
        ? ok(true)
        : err('--mesh uses a login: leave out --dir, --key, --server and --ca'),
  });
  if (!parsed.ok) return misused(parsed.error);
  const { form, selector } = parsed.value;
  const isWanted: ClusterFilter = (id, labels) =>
    (ids.length === 0 || ids.includes(id)) && (labels === undefined || selects(selector, labels));
  return attempt(COMMAND, async (ended) => {
    setMaxListeners(0, ended);
    if (namesKey || (mesh === undefined && (await hasKeyHere()))) {
      return withTarget(COMMAND, flags, async (target, invocation) => {
        const withoutHttp = { ...target, isUrgent: true, spareAgent: undefined, commandWithAgent: undefined };
        const listed = await listSessions(withoutHttp, isWanted, invocation);
        if (!listed.ok) return failed(COMMAND, listed.error);
        const { lists, directives } = listed.value;
        const code = show(lists, revokedInReports(directives), flags, form);
        warnOfBlocked(lists, new BlockIndex(directives));
        return code;
      });
    }
    const profile = (await storedLogins()).find((each) => mesh === undefined || each.mesh === mesh);
    if (profile !== undefined) {
      const revoked = (profile.revoked ?? [])
        .filter(({ from, removed }) => from === undefined && !removed)
        .map(({ id }) => id);
      return show(await listWithLogin(profile, isWanted, { ...adminTerminal(COMMAND), ended }), revoked, flags, form);
    }
    const which = mesh === undefined ? '' : ` to ${quote(mesh)}`;
    throw new ExplainedError(
      `you are not signed in${which}: run "muster login" as an auditor, or name the folder of the policy key with --dir`,
    );
  });
}

async function hasKeyHere(): Promise<boolean> {
  return folderHas(await findMeshFolder(undefined), POLICY_KEY);
}

function show(
  lists: SessionLists,
  revoked: readonly string[],
  { user: users = [], cluster: ids = [] }: SessionsFlags,
  form: (typeof FORMS)[number],
): ExitCode {
  if (lists.size === 0 && ids.length === 0)
    throw new ExplainedError('no cluster with these labels has a sign-in server');
  const isOfUser = (session: ListedSession): boolean =>
    users.length === 0 || users.some((user) => isSessionOf(session, user));
  const rowsOf = (cluster: string, listed: readonly ListedSession[]): SessionRow[] =>
    listed.filter(isOfUser).map((each) => Object.assign({ cluster }, each));
  const sessions = [...lists]
    .flatMap(([cluster, list]) => (list.ok ? rowsOf(cluster, list.value.sessions) : []))
    .toSorted((one, other) => (orderOf(one) < orderOf(other) ? -1 : 1));
  const missing = [...new Set([...lists.keys(), ...ids])].toSorted().flatMap((cluster) => {
    const list =
      lists.get(cluster) ??
      err(revoked.includes(cluster) ? 'it is revoked' : 'no selected cluster with a sign-in server has this id');
    const cause = list.ok ? list.value.problem && shortMessage(list.value.problem) : list.error;
    return cause === undefined ? [] : [{ cluster, cause }];
  });
  const output = standardOutput();
  if (form === 'json' || form === 'yaml') output.write(documentText({ sessions, missing }, form));
  else if (sessions.length > 0) output.write(asLines(sessionsTable(sessions, form === 'wide', output)));
  else if (missing.length === 0)
    warn(
      COMMAND,
      `${users.length === 0 ? 'nobody is' : `${users.map((user) => quote(user)).join(' or ')} is not`} signed in`,
    );
  for (const [isListed, lack] of [
    [false, 'no list'],
    [true, 'an incomplete list'],
  ] as const) {
    const causes = missing.filter(({ cluster }) => (lists.get(cluster)?.ok ?? false) === isListed);
    for (const { names, cause } of byCause(causes.map((each) => [each.cluster, each.cause]))) {
      warn(COMMAND, `${lack} from ${names}: ${cause}`);
    }
  }
  const unasked = revoked.filter((id) => ids.length === 0 || ids.includes(id));
  if (unasked.length > 0) {
    warn(
      COMMAND,
      `revoked clusters are not asked: ${namesOf(unasked)}. "kubectl get signins" there lists their sessions`,
    );
  }
  return missing.length === 0 ? ExitCode.ok : ExitCode.unmet;
}

function warnOfBlocked(lists: SessionLists, blocks: BlockIndex): void {
  const causes = [...lists].flatMap(([cluster, list]) => {
    const names = new Set(list.ok ? list.value.sessions.flatMap((session) => blocks.blocking(session)) : []);
    return names.size === 0 ? [] : [[cluster, namesOf([...names].toSorted())] as const];
  });
  for (const { names, cause } of byCause(causes)) {
    warn(COMMAND, `blocked, but still signed in to ${names}: ${cause}. "muster policy status" says why`);
  }
}

function orderOf({ username, cluster, since }: SessionRow): string {
  return [blockName(username), cluster, since].join('\0');
}
