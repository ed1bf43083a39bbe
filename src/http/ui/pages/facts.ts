import type { UnixMillis } from '../../../base/brands.ts';
import { LISTED_FIELDS } from '../../../base/member-fields.ts';
import { showsPolicy } from '../../../memberlist/verdict/features.ts';
import type { JudgedMember } from '../../../memberlist/verdict/member-facts.ts';
import { timeLeftText } from '../../../memberlist/verdict/problems.ts';
import { marksText } from '../../../memberlist/verdict/service.ts';
import { signInWord } from '../../../memberlist/verdict/verdict.ts';
import type { Sort } from './page-query.ts';
import { withUnits } from './time.ts';

/** Data for the template `fact`. */
interface Fact {
  readonly text: string;
  /** A second, smaller line. */
  readonly note?: string | undefined;
  readonly title?: string | undefined;
  /** The style in which the text is shown. */
  readonly tone?: 'quiet' | 'lacking' | 'failing' | undefined;
}

export interface FactColumn {
  /** The end of the column's CSS class. */
  readonly key: string;
  readonly title: string;
  readonly sort?: Sort;
  /** Returns the column's content for a member, or undefined if the member has no value. */
  readonly of: (member: JudgedMember, now: UnixMillis) => Fact | undefined;
}

/** The optional columns of the table. A column is shown only if some member has a value for it. */
const COLUMNS: readonly FactColumn[] = [
  ...LISTED_FIELDS.map(
    ({ key, title }): FactColumn => ({
      key: title.toLowerCase().replaceAll(/\W+/g, '-'),
      title,
      sort: key,
      of: ({ state }) => valueFact(state[key]),
    }),
  ),
  { key: 'signIn', title: 'Sign-in', of: signInFact },
  { key: 'service', title: 'Service', of: serviceCell },
  { key: 'certificate', title: 'Gossip certificate', sort: 'certificateExpiresAt', of: certificateFact },
  { key: 'policy', title: 'Policy', of: policyFact },
];

/** Returns the optional columns in which at least one member has a value other than "none". */
export function factColumns(members: readonly JudgedMember[], now: UnixMillis): readonly FactColumn[] {
  const used = COLUMNS.filter(({ key }) => key !== 'policy' || members.some(showsPolicy));
  return used.filter(({ of }) => members.some((member) => (of(member, now) ?? NONE) !== NONE));
}

/**
 * Returns the keys of the columns that give their room to the service if the window is not wide: those that say the
 * same of every member, and warn of nothing.
 */
export function spareColumns(members: readonly JudgedMember[], now: UnixMillis): ReadonlySet<string> {
  if (members.every(({ verdict }) => verdict.service === undefined)) return new Set();
  const uniform = COLUMNS.filter(({ key, of }) => key !== 'service' && isUniform(members.map((each) => of(each, now))));
  return new Set(uniform.map(({ key }) => key));
}

function isUniform(facts: readonly (Fact | undefined)[]): boolean {
  const [first] = facts;
  const warns = facts.some((fact) => fact?.tone === 'lacking' || fact?.tone === 'failing');
  return !warns && facts.every((fact) => fact?.text === first?.text && fact?.note === first?.note);
}

const NONE: Fact = { text: 'none', tone: 'quiet' };

/** The suffix of a version, as in `v1.33.4-eks-e386d34`, gets a line of its own. */
function valueFact(value: string | undefined): Fact | undefined {
  if (value === undefined) return undefined;
  const [, text = value, note] = /^(v?[\d.]+)[+-](.+)$/.exec(value) ?? [];
  return { text, note };
}

export function signInFact({ verdict }: JudgedMember): Fact | undefined {
  const text = signInWord(verdict);
  if (text === 'unknown') return undefined;
  if (text === 'none') return NONE;
  return text === 'works' ? { text } : { text, title: verdict.authServer.message, tone: 'failing' };
}

const SERVICE_WORDS = {
  READY: 'ready',
  NOT_READY: 'not ready',
  UNREACHABLE: 'unreachable',
  UNKNOWN: 'unknown',
  NONE: 'none',
};

export function serviceFact({ listing, verdict: { service, category } }: JudgedMember): Fact {
  if (service === undefined) return NONE;
  const { status, message, url, maintenance, lastKnown, responds } = service;
  // The service's warnings are left out, because the pages show them with the member's state.
  const marks = marksText({ lastKnown, responds });
  const tone = listing === 'last' ? 'failing' : 'lacking';
  if (marks !== undefined) return { text: marks, title: url, tone: category === 'UNKNOWN' ? 'quiet' : tone };
  if (maintenance !== undefined) return { text: `maintenance: ${maintenance}`, title: maintenance };
  if (status === 'READY' && url !== undefined && !URL.canParse(url))
    return { text: 'invalid URL', title: url, tone: 'lacking' };
  const text = SERVICE_WORDS[status];
  if (status === 'READY') return { text, title: url };
  return status === 'UNKNOWN' ? { text, title: url, tone: 'quiet' } : { text, title: message, tone: 'failing' };
}

function serviceCell(member: JudgedMember): Fact {
  const { service } = member.verdict;
  return service === undefined ? NONE : { ...serviceFact(member), note: service.url };
}

export function certificateFact(
  { certificateExpiresAt: at, refusedCertificate, verdict }: JudgedMember,
  now: UnixMillis,
): Fact | undefined {
  if (at === undefined) return undefined;
  const note = new Date(at).toISOString().slice(0, 10);
  if (at <= now) return { text: 'expired', note, tone: 'failing' };
  if (refusedCertificate !== undefined) return { text: 'refused', tone: 'lacking' };
  const text = `${withUnits(timeLeftText(at - now))} left`;
  return { text, note, tone: verdict.problems.some(({ kind }) => kind === 'certificate') ? 'lacking' : undefined };
}

export function policyFact({ verdict: { policy } }: JudgedMember): Fact | undefined {
  const { status, checksum, message: title } = policy;
  if (status === 'UNKNOWN') return undefined;
  if (status === 'NONE') return title === undefined ? NONE : { text: 'none', title, tone: 'lacking' };
  const note = checksum?.slice(0, 8);
  return status === 'IN_FORCE' ? { text: 'in force', note, title } : { text: 'behind', note, title, tone: 'lacking' };
}

const PATH_MEANINGS = {
  local: 'This is the agent that shows the list',
  direct: 'Reached directly',
  indirect: 'Reached only through other agents',
  relay: 'Reached through a relay',
};

/**
 * Describes how this node reaches a member. The relays of an outbound member are left out, because the template
 * `relays` shows them.
 */
export function pathFact({ outbound, verdict: { path } }: JudgedMember): Fact {
  if (path.kind === 'none') return NONE;
  const via = outbound === true ? [] : (path.via ?? []);
  const note = via.length === 0 ? undefined : `via ${via.join(', ')}`;
  return { text: path.kind, note, title: note ?? PATH_MEANINGS[path.kind] };
}
