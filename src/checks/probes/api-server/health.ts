import { type CheckResult, isFailing } from '../../../base/steady-health.ts';

/**
 * Combines the check at the API server's published address with the check inside the cluster. The worse result counts:
 * a load balancer may respond for an API server that is down, and a working API server may be unreachable from outside.
 * `UNKNOWN` yields to any other result, because a proxy such as Rancher refuses a token that the API server behind it
 * accepts.
 */
export function combined(published: CheckResult, inside: CheckResult | undefined): CheckResult {
  if (inside === undefined || isFailing(published) === isFailing(inside)) {
    // If both addresses refuse the check, the refusal inside the cluster is shown. It is easier to remedy, and one
    // accepted check is enough.
    return published.status === 'UNKNOWN' ? (inside ?? published) : published;
  }
  if (isFailing(inside)) {
    return {
      status: inside.status,
      message: `responds at the address that others use, but not inside the cluster: ${inside.message}`,
    };
  }
  return {
    status: published.status,
    message: `responds inside the cluster, but not at the address that others use: ${published.message}`,
  };
}
