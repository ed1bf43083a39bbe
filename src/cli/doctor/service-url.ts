import { failureReason, NOT_HTTP } from '../../net/failure-reason.ts';
import { sendRequest } from '../../net/http-client.ts';
import type { ListedMember } from '../../remote/agent/agent-api.ts';
import { type Finding, warning } from './finding.ts';

const WHAT = 'service URL';
const TIMEOUT_MS = 5_000;
/** What an ingress responds if it reaches no server. Any other status may be right for the URL's own path. */
const GATEWAY_ERRORS: ReadonlySet<number> = new Set([502, 503, 504]);
const REMEDY = 'Check its ingress, and try it from another cluster: some pods cannot reach their own public address';

/** Requests the published URL as a consumer would. A failure is only a warning, since it may be that of this pod. */
export async function checkServiceUrl(
  own: Pick<ListedMember, 'service' | 'serviceMaintenance'> | undefined,
): Promise<readonly Finding[]> {
  const url = own?.service?.url;
  // The check of the settings reports an invalid URL.
  if (url === undefined || !URL.canParse(url) || own?.serviceMaintenance !== undefined) return [];
  const failed = (cause: string): Finding => warning(WHAT, `${url} fails from here: ${cause}. ${REMEDY}`);
  try {
    const request = { maxBytes: 0, timeoutMs: TIMEOUT_MS };
    const { status } = await sendRequest(new URL(url), request, { tls: { rejectUnauthorized: true } });
    const text = `responds with ${status}`;
    return [GATEWAY_ERRORS.has(status) ? failed(`it ${text}`) : { what: WHAT, text: `${url} ${text}` }];
  } catch (error) {
    // With the URL, the reason could have advice on the ports of an agent.
    const cause = failureReason(error, '');
    return [cause === NOT_HTTP ? { what: WHAT, text: `${url} responds, but not with HTTP/1.1` } : failed(cause)];
  }
}
