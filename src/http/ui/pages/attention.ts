import type { UnixMillis } from '../../../base/brands.ts';
import type { JudgedMember } from '../../../fleet/fleet.ts';
import { linkSentences } from '../../../fleet/links.ts';
import { memberHref } from './frame.ts';
import { byHealth, causesOf, shownState, stateSince } from './member-state.ts';
import { filterLink, type PageQuery } from './page-query.ts';
import { sinceText } from './time.ts';

/** Members in the list. The table has the others. */
const MAX_LISTED = 8;
const MAX_LINK_SENTENCES = 3;

/** The members that are not healthy with their causes, the worst first, and the broken links that those causes do not name. */
export function attention(members: readonly JudgedMember[], query: PageQuery, now: UnixMillis) {
  const troubled = members.filter(({ verdict }) => verdict.health !== 'HEALTHY').toSorted(byHealth);
  const listed = new Set(troubled.slice(0, MAX_LISTED));
  const links = linkSentences(
    members.flatMap((member) =>
      member.verdict.brokenLinks.filter(({ severity }) => severity === 'info' || !listed.has(member)),
    ),
  );
  return {
    items: [...listed].map((member) => {
      const { kind, name } = shownState(member);
      const since = stateSince(member);
      return {
        id: member.id,
        href: memberHref(member.id),
        kind,
        state: name,
        since: since === undefined ? undefined : sinceText(since, now),
        cause: causesOf(member).join(' '),
      };
    }),
    more: troubled.length - listed.size,
    moreHref: filterLink({ ...query, filters: {} }, 'problem', 'any').href,
    links: links.slice(0, MAX_LINK_SENTENCES).map(({ text }) => text),
    moreLinks: Math.max(0, links.length - MAX_LINK_SENTENCES),
  };
}
