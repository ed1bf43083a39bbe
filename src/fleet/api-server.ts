import { API_SERVER_STATUSES, type ApiServerHealth, type ApiServerStatus } from '../base/metadata.ts';
import type { ShownMember } from './port.ts';

/** The status of a cluster's API server in the memberlist. `UNKNOWN`: the member has published none. */
export type ShownApiStatus = ApiServerStatus | 'UNKNOWN';

/** All statuses, in display order. */
export const API_STATUSES: readonly ShownApiStatus[] = [...API_SERVER_STATUSES, 'UNKNOWN'];

/** The health that a member has published. Undefined if it has none, or if its agent is dead: then nobody checks the API server. */
export function apiServerOf({ state, decoded }: ShownMember): ApiServerHealth | undefined {
  return state === 'DEAD' ? undefined : decoded.apiServer;
}

/** Why the live agent of a member can not check its API server, with the remedy. Undefined if it can, or has not tried. */
export function apiRefusalOf({ state, decoded }: ShownMember): string | undefined {
  if (state === 'DEAD' || decoded.apiServer !== undefined) return undefined;
  return decoded.apiServerUnknown || undefined;
}

export function apiStatusOf(member: ShownMember): ShownApiStatus {
  return apiServerOf(member)?.status ?? 'UNKNOWN';
}

/** Whether a cluster counts for `muster wait`: its agent answers and has not found its API server failing. */
export function isHealthy(agent: ShownMember['state'], apiServer: ShownApiStatus): boolean {
  return agent === 'HEALTHY' && isServing(apiServer);
}

/** Whether an API server is not known to fail. */
export function isServing(status: ShownApiStatus): boolean {
  return status === 'READY' || status === 'UNKNOWN';
}
