import { failureReason, NOT_HTTP } from '../../platform/net/failure-reason.ts';
import { sendRequest } from '../../platform/net/http-client.ts';
import { GATEWAY_ERRORS, probeUrl } from '../../platform/net/url-probe.ts';
import type { ListedMember } from '../../remote/agent-api.ts';
import { type Finding, warning } from './finding.ts';

const WHAT = 'service URL';
const TIMEOUT_MS = 5_000;
const MAX_PEER_URLS = 3;
const REMEDY = 'Check its ingress, and try it from another cluster: some pods cannot reach their own public address';

/** Requests the published URL as a consumer would. A failure is only a warning, since it may be that of this pod. */
export async function checkServiceUrl(
  own: Pick<ListedMember, 'service' | 'serviceMaintenance'> | undefined,
): Promise<readonly Finding[]> {
  const url = own?.service?.url;
  // The check of the settings reports an invalid URL.
  if (url === undefined || !URL.canParse(url) || own?.serviceMaintenance !== undefined) return [];
  const remedy =
    own?.service?.message === undefined ? REMEDY : 'Your server is also failing its health check, so fix that first';
  const failed = (cause: string): Finding => warning(WHAT, `${url} fails from here: ${cause}`, remedy);
  try {
    const request = { maxBytes: 0, timeoutMs: TIMEOUT_MS };
    const { status } = await sendRequest(new URL(url), request, { tls: { rejectUnauthorized: true } });
    const text = `returned ${status}`;
    return [GATEWAY_ERRORS.has(status) ? failed(`it ${text}`) : { what: WHAT, text: `${url} ${text}` }];
  } catch (error) {
    // With the URL, the reason could have advice on the ports of an agent.
    const cause = failureReason(error, '');
    return [cause === NOT_HTTP ? { what: WHAT, text: `${url} responds, but not with HTTP/1.1` } : failed(cause)];
  }
}

/** Tries a few working services of other clusters, as the agent will once it is cut off. */
export async function checkPeerUrls(members: readonly ListedMember[]): Promise<readonly Finding[]> {
  const ownAddress = members.find(({ isLocal }) => isLocal)?.address ?? '';
  const urls = members
    .filter(({ isLocal, peerState, service }) => !isLocal && peerState === 'HEALTHY' && service?.status === 'READY')
    .flatMap(({ service }) => service?.url ?? [])
    .filter((url) => URL.canParse(url));
  const check = async (url: string): Promise<Finding> => {
    const what = 'failover';
    const { outcome, cause } = await probeUrl(url, ownAddress);
    if (outcome === 'response') return { what, text: `${url} is reachable from here` };
    if (outcome === 'gatewayError') return warning(what, `${url} fails: ${cause}`, "Check that cluster's server");
    const effect =
      outcome !== 'unknown'
        ? 'If gossip with that cluster fails, this agent lists its service last, even if it works'
        : 'If that cluster fails while this agent is cut off, its service keeps its place in the list';
    const remedy = 'Let this agent reach the URL, or turn off cluster.checkLastKnown (MUSTER_CHECK_LAST_KNOWN=false)';
    return warning(what, `${url} fails from here: ${cause}`, `${effect}. ${remedy}`);
  };
  return Promise.all(urls.slice(0, MAX_PEER_URLS).map(check));
}
