import { unixMillis } from '../../../src/base/brands.ts';
import { member, NOON } from '../../unit/http/fixture.ts';

const since = unixMillis(NOON - 60_000);
export const READY = { service: { status: 'READY', since, message: '' } } as const;
const PUBLIC = { service: { status: 'NOT_READY', since, message: 'its public URL returned 302' } } as const;

/** The states in which a site can be, as far as they matter for a last resort. */
export const SITES = {
  ready: { decoded: READY },
  public: { decoded: PUBLIC },
  unrouted: { decoded: { service: { ...PUBLIC.service, message: 'its public URL returned 503' } } },
  marked: { decoded: { failsOnlyPublicCheck: true } },
  slow: { decoded: { failsOnlyByTimeout: true } },
  stuck: { decoded: { failsOnlyByTimeout: true, service: { status: 'UNREACHABLE', since, message: 'no response' } } },
  starting: { decoded: {} },
  crashed: { decoded: { service: { status: 'UNREACHABLE', since, message: 'connection refused' } } },
  maintenance: { decoded: { ...PUBLIC, serviceMaintenance: 'upgrade' } },
  dead: { state: 'DEAD', decoded: PUBLIC },
  remembered: { unconfirmed: true, decoded: PUBLIC },
  lost: { state: 'DEAD', lastKnown: true, responds: false, decoded: READY },
  behindFirewall: { state: 'DEAD', lastKnown: true, responds: true, decoded: READY },
  serviceless: { decoded: { serviceUrl: undefined } },
} as const;
export type Site = keyof typeof SITES;

/** Returns a member in such a state. Its position decides its id, which is `a`, `b` or `c`. */
export function site(kind: Site, at: number) {
  const id = ['a', 'b', 'c'][at] ?? '';
  const labels = { site: id, env: at < 2 ? 'prod' : 'dev' };
  const decoded = { apiEndpoint: '', labels, serviceUrl: `https://${id}.example.com`, ...SITES[kind].decoded };
  return member(id, { ...SITES[kind], decoded } as Parameters<typeof member>[1]);
}
