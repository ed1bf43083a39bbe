import type { UnixMillis } from '../../../base/brands.ts';
import type { JudgedMember } from '../../../fleet/fleet.ts';
import { timeLeftText } from '../../../fleet/problems.ts';
import { signInWord } from '../../../fleet/verdict.ts';

/** Data for the template `fact`. */
interface Fact {
  readonly text: string;
  /** A second, smaller line. */
  readonly note?: string | undefined;
  readonly title?: string | undefined;
  /** The style. */
  readonly tone?: 'quiet' | 'lacking' | 'failing' | undefined;
}

interface FactColumn {
  readonly title: string;
  /** Undefined if the member has no value. */
  readonly of: (member: JudgedMember, now: UnixMillis) => Fact | undefined;
}

/** The columns that only some fleets have values for. */
export const FACTS = {
  kubernetes: { title: 'Kubernetes', of: ({ decoded }) => versionFact(decoded.kubernetesVersion) },
  muster: { title: 'Muster', of: ({ decoded }) => versionFact(decoded.musterVersion) },
  signIn: { title: 'Sign-in', of: signInFact },
  certificate: { title: 'Certificate', of: certificateFact },
  policy: { title: 'Policy', of: policyFact },
} as const satisfies Record<string, FactColumn>;

type FactName = keyof typeof FACTS;

/** The columns in which some member has more to say than "none". */
export function factColumns(members: readonly JudgedMember[], now: UnixMillis): readonly FactName[] {
  return (Object.keys(FACTS) as FactName[]).filter((name) =>
    members.some((member) => (FACTS[name].of(member, now) ?? NONE) !== NONE),
  );
}

const NONE: Fact = { text: 'none', tone: 'quiet' };

/** The suffix of a distribution, as in `v1.33.4-eks-e386d34`, gets a line of its own. */
function versionFact(version: string | undefined): Fact | undefined {
  if (version === undefined) return undefined;
  const [, text = version, note] = /^(v?[\d.]+)[+-](.+)$/.exec(version) ?? [];
  return { text, note };
}

function signInFact({ verdict }: JudgedMember): Fact | undefined {
  const text = signInWord(verdict);
  if (text === 'unknown') return undefined;
  if (text === 'none') return NONE;
  return text === 'works' ? { text } : { text, title: verdict.authServer.message, tone: 'failing' };
}

function certificateFact({ certificateExpiresAt: at, verdict }: JudgedMember, now: UnixMillis): Fact | undefined {
  if (at === undefined) return undefined;
  const note = new Date(at).toISOString().slice(0, 10);
  if (at <= now) return { text: 'expired', note, tone: 'failing' };
  const text = `${timeLeftText(at - now)} left`;
  return { text, note, tone: verdict.problems.some(({ kind }) => kind === 'certificate') ? 'lacking' : undefined };
}

function policyFact({ verdict: { policy } }: JudgedMember): Fact | undefined {
  const { status, checksum, message: title } = policy;
  if (status === 'UNKNOWN') return undefined;
  if (status === 'NONE') return title === undefined ? NONE : { text: 'none', title, tone: 'lacking' };
  const note = checksum?.slice(0, 8);
  return status === 'IN_FORCE' ? { text: 'in force', note, title } : { text: 'behind', note, title, tone: 'lacking' };
}

/** How this node reaches a member. The template `relays` names the relays of an outbound one. */
export function pathFact({ outbound, verdict: { path } }: JudgedMember): Fact {
  if (path.kind === 'none') return NONE;
  const via = outbound === true ? [] : (path.via ?? []);
  const note = via.length === 0 ? undefined : `via ${via.join(', ')}`;
  return { text: path.kind, note, title: note };
}
