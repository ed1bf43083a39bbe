import { type MeshSnapshot, readMesh } from '../../admin/directives/status.ts';
import { findMeshFolder } from '../../admin/folder/find.ts';
import { byCause, namesOf } from '../../admin/names.ts';
import { formatDuration } from '../../base/duration.ts';
import { ExplainedError, quote, shortMessage } from '../../base/text.ts';
import { authServerPresence } from '../../memberlist/verdict/auth-server.ts';
import { LABELS } from '../../platform/config/kinds.ts';
import { ExitCode } from '../../platform/process/exit-code.ts';
import type { ListedMember } from '../../remote/agent-api.ts';
import {
  type ExplainedGrant,
  type Explanation,
  explainPerson,
  needsGrantableRoles,
  type Person,
  type Place,
  type Policy,
  policyInForce,
} from '../../sign-in/entry/admin.ts';
import { attempt, failed, misused, warn } from '../terminal/complain.ts';
import { standardOutput } from '../terminal/standard-output.ts';
import { renderTable } from '../terminal/table.ts';
import { asLines, visible } from '../terminal/text.ts';
import { readPolicyFile } from './check.ts';
import { type PersonFlags, personProblem, readPerson } from './explain-person.ts';
import { type PolicyFlags, withTarget } from './target.ts';

const COMMAND = 'muster policy explain';
const COLUMNS = ['CLUSTER', 'ROLE', 'NAMESPACES', 'PERIOD', 'GIVEN', 'BY'].map((title) => ({ title }));
const GIVEN = {
  default: 'by default',
  role: 'with --role',
  reason: 'with --role and --reason',
  outranked: 'replaced by another grant',
} as const;

interface ExplainFlags extends PolicyFlags, PersonFlags {
  readonly label?: readonly string[];
  readonly cluster?: string;
}

interface Cluster extends Place {
  /** Why the policy grants nothing in this cluster, whatever its rules say. */
  readonly whyNoSignIn?: string | undefined;
  /**
   * A problem that the cluster's auth server reports, such as differing labels. With a problem, the server may decide
   * differently from this command.
   */
  readonly problem?: string | undefined;
}

/**
 * `muster policy explain`: says which roles a person gets in each cluster, under a policy file or the policy in force.
 */
export async function runExplain(path: string | undefined, flags: ExplainFlags): Promise<ExitCode> {
  const texts = (flags.label ?? []).flatMap((each) => each.split(',')).map((text) => ({ at: '--label', text }));
  const labels = LABELS.read(texts, quote);
  if (!labels.ok) return misused(labels.error.map(({ message }) => `--label: ${message}`));
  const isInputShared = [path, flags.claims, flags.key].filter((each) => each === '-').length > 1;
  const problem = isInputShared ? 'only one file can be the standard input' : personProblem(flags);
  if (problem !== undefined) return misused([problem]);
  const byHand = { id: flags.cluster ?? '', labels: labels.value };
  const hasPolicyContext = [flags.dir, flags.key, flags.server, flags.ca, flags.http].some(
    (flag) => flag !== undefined,
  );

  return attempt(COMMAND, async () => {
    const file = path === undefined ? undefined : (await readPolicyFile(COMMAND, path)).policy;
    const isByHand = flags.label !== undefined || flags.cluster !== undefined;
    if (file !== undefined && !hasPolicyContext && (isByHand || (await findMeshFolder(undefined)) === undefined)) {
      return show(file, await readPerson(flags, file), [byHand], undefined);
    }
    return withTarget(COMMAND, flags, async (target, invocation) => {
      const read = await readMesh({ ...target, isUrgent: true }, {}, invocation);
      if (!read.ok) return failed(COMMAND, read.error);
      const context = read.value;
      const policy = file ?? (await policyInForce(context.directives));
      const clusters = flags.label === undefined ? membersOf(context, flags.cluster) : [byHand];
      return show(policy, await readPerson(flags, policy), clusters, context);
    });
  });
}

function membersOf({ members }: MeshSnapshot, only: string | undefined): readonly Cluster[] {
  const chosen = members.filter(({ id }) => id === (only ?? id));
  if (chosen.length === 0) throw new ExplainedError('--cluster: no member has this id; give its labels with --label');
  return chosen.map((member) => ({
    id: member.id,
    labels: member.state.labels,
    whyNoSignIn: whyNoSignInAt(member),
    problem: member.state.policy?.problem,
  }));
}

function whyNoSignInAt(member: ListedMember): string | undefined {
  const { policy } = member.state;
  if (authServerPresence(member) === 'none') return 'no sign-in server';
  return (policy?.keys.length ?? 0) === 0 ? 'it obeys no policy key' : undefined;
}

async function show(
  policy: Policy,
  person: Person,
  clusters: readonly Cluster[],
  context: MeshSnapshot | undefined,
): Promise<ExitCode> {
  const { explanations, blocking, keyNotes } = await explainPerson(policy, person, clusters, context?.directives);
  const [first] = explanations;
  if (first === undefined) return ExitCode.ok;
  const rows = explanations.flatMap(({ cluster, grants }) => rowsOf(cluster, grants));
  const cells = rows.map((row) => row.map((text) => ({ text })));
  const verdict = `is BLOCKED and gets nothing. After "muster unblock" of ${namesOf(blocking)}:`;
  const unknown = [
    'the users file, provider settings and auth.grantableRoles of each cluster',
    context === undefined
      ? 'blocks, for which it needs --dir'
      : 'whether a label was changed over HTTP, which the policy ignores',
  ];
  standardOutput().write(
    asLines([
      visible(`${first.username} ${blocking.length > 0 ? verdict : 'gets:'}`),
      ...renderTable(COLUMNS, cells, { color: false }),
      '',
      ...[...keyNotes, ...notesOn(explanations), ...notesOnPerson(policy, person, first)].map(visible),
      `This command cannot see ${unknown.join(', nor ')}.`,
    ]),
  );
  const problems = clusters.flatMap(({ id, problem }) =>
    problem === undefined ? [] : [[id, shortMessage(problem)] as const],
  );
  for (const { names, cause } of byCause(problems)) warn(COMMAND, `warning: this may be wrong for ${names}: ${cause}`);
  return ExitCode.ok;
}

function rowsOf(
  { id, labels, whyNoSignIn }: Cluster,
  grants: readonly ExplainedGrant[],
): readonly (readonly string[])[] {
  const labelled = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const name = id === '' ? labelled.join(',') || '(without labels)' : id;
  const here = whyNoSignIn === undefined ? grants.filter(({ only }) => only !== 'elsewhere') : [];
  if (here.length === 0)
    return [[name, '-', '-', '-', `nothing: ${whyNoSignIn ?? 'no grant is for this cluster'}`, '-']];
  return here.map((grant) => {
    const { role = '(impersonation)', namespaces, period, given, line, ruleLine } = grant;
    const rule = ruleLine === line ? `rule in line ${line}` : `rule in line ${ruleLine}, grant in line ${line}`;
    const by = ruleLine === undefined ? `own grant in line ${line}` : rule;
    if (given === undefined) return [name, '(auditor)', '-', '-', 'for muster sessions', by];
    return [name, role, namespaces?.join(',') ?? 'all', formatDuration(period), GIVEN[given], by];
  });
}

function* notesOn(explanations: readonly Explanation[]): Generator<string> {
  const grants = explanations.flatMap((each) => each.grants);
  const capped = new Set(grants.filter((grant) => grant.given && needsGrantableRoles(grant)).map(({ role }) => role));
  if (capped.size > 0)
    yield `A cluster grants ${[...capped].join(', ')} only if its auth.grantableRoles lists the role.`;
  // Find the grants that apply to none of the clusters. They can be compared by index, because every cluster lists them
  // in the same order.
  const unused = explanations[0]?.grants.filter((_, at) =>
    explanations.every((each) => each.grants[at]?.only === 'elsewhere'),
  );
  const lines = [...new Set(unused?.map(({ line }) => line))];
  if (lines.length > 0) yield `For other clusters: line ${lines.join(', ')}.`;
}

function* notesOnPerson(
  { oidc, users }: Policy,
  person: Person,
  { username, grants, whyNotMore }: Explanation,
): Generator<string> {
  if ('user' in person) {
    if (users.some(({ name, keys }) => name === username && keys.length === 0)) {
      yield 'The user has no publicKey, and so cannot sign in.';
    }
    return;
  }
  if (person.claims['iss'] !== oidc?.issuer) {
    const cause = oidc === undefined ? 'The policy has no provider' : `The claims are not from ${oidc.issuer}`;
    yield `${cause}: they count only in clusters that configure their provider themselves.`;
  }
  yield `${grants.length === 0 ? 'No rule fits' : 'If a rule is missing'}: ${whyNotMore}.`;
}
