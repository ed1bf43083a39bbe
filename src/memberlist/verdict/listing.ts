/** How `/services` has a member. It follows from the member's place in the table, and all views go by it. */

/**
 * Clients get a `working` server in the order that they prefer, and one that is `heldBack` after those. A server that
 * is listed `last` has failed. They get a `lastResort` only while no other works, and never one that is `out`.
 */
export type Listing = 'working' | 'heldBack' | 'last' | 'lastResort' | 'out';

/** The category of a member that has nothing else to report. With `out`, that depends on the reason. */
export const CATEGORY_OF_LISTING: Readonly<Record<Listing, 'WARNING' | 'UNUSABLE' | undefined>> = {
  working: undefined,
  heldBack: 'WARNING',
  last: 'UNUSABLE',
  lastResort: 'UNUSABLE',
  out: undefined,
};

/** Whether clients get a server as one that works. */
export function isWorking(listing: Listing): boolean {
  return listing === 'working' || listing === 'heldBack';
}

/** Whether clients get a server whatever the others do. */
export function isListed(listing: Listing): boolean {
  return isWorking(listing) || listing === 'last';
}

/** The fields by which the JSON states a listing. Programs rely on them. */
export function listingMarks(listing: Listing | undefined): { readonly heldBack?: true; readonly lastResort?: true } {
  if (listing === 'heldBack') return { heldBack: true };
  return listing === 'lastResort' ? { lastResort: true } : {};
}

interface MemberJson {
  readonly category?: string | undefined;
  readonly service?:
    | ({ readonly status: string; readonly url?: string | undefined } & {
        readonly [Mark in 'heldBack' | 'lastResort' | 'lastKnown' | 'responds']?: boolean | undefined;
      })
    | undefined;
}

/** Reads the listing back from an agent's JSON, for the commands. No other code may infer it from the marks. */
export function listingInJson({ service, category }: MemberJson): Listing {
  if (service === undefined) return 'out';
  const { status, url = '', heldBack, lastResort, lastKnown, responds } = service;
  if (lastResort === true) return 'lastResort';
  if (lastKnown !== true && (status !== 'READY' || !URL.canParse(url))) return 'out';
  if (responds === false || category === CATEGORY_OF_LISTING.last) return 'last';
  return heldBack === true ? 'heldBack' : 'working';
}
