import { withoutAdvice } from '../../../base/service-causes.ts';
import { isLoopback } from '../../../platform/net/address.ts';
import { addressOf, dial, Overdue, serverNameOf, withinLimits } from '../../../platform/net/dial.ts';
import { type DialStep, hasConnected, timeoutReason } from '../../../platform/net/dial-step.ts';
import { UNKNOWN_AUTHORITY } from '../../../platform/net/failure-reason.ts';
import { WRONG_NAME } from '../../../platform/security/api-server-tls.ts';
import { type Finding, findingOf } from '../api-server/probe.ts';
import { askGrpcHealth } from './grpc-health.ts';
import { askHttpStatus, NO_PROTOCOL } from './http-status.ts';

/**
 * Matches an error code, including those of OpenSSL that contain `SSL/TLS`. Anything else is an error's text, which
 * must not be published because it may quote the URL.
 */
const ERROR_CODE = /^[A-Z][A-Z0-9_/]*$/;
/**
 * The hint for failures that suggest plain HTTP to a TLS port: such a port closes the connection, sends an alert, or
 * responds with 400.
 */
const USE_HTTPS = '; if the port has TLS, use https://';
/**
 * The TLS alerts with which nginx, haproxy and servers in Go refuse a handshake that does not ask for one of their
 * names.
 */
const NAME_ALERT = /^ERR_SSL_.*_(?:UNRECOGNIZED_NAME|ALERT_INTERNAL_ERROR)$/;
const SET_HOST = '; if it needs its public name, set serviceCheckHost';
const TOO_SLOW = 'the server is stuck, or slower than the check allows';
const NO_HTTP_1: Finding = { status: 'UNREACHABLE', message: 'it does not accept HTTP/1.1; use grpcs:// or tcp://' };
const READY: Finding = { status: 'READY', message: '' };
const UNTRUSTED: Finding = {
  status: 'UNREACHABLE',
  message: 'its certificate is signed by an unknown authority: see NODE_EXTRA_CA_CERTS',
};
const MISNAMED: Finding = { status: 'UNREACHABLE', message: 'its certificate is for another host name' };

interface CheckOptions {
  /** Replaces the URL's host in the request and in the TLS handshake. */
  readonly host?: string | undefined;
  /**
   * Whether to verify the server's certificate. It is off by default, because certificates are rarely issued for
   * `127.0.0.1`.
   */
  readonly verifies?: boolean | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/**
 * Checks a server as the kubelet does: over a new connection, and without any proxy. It judges only the response's
 * status, and never rejects.
 *
 * @returns a finding whose message has no part of the URL or of the response's text, because all members can read it
 */
export async function probeService(text: string, timeoutMs: number, options: CheckOptions = {}): Promise<Finding> {
  const url = URL.parse(text);
  if (url === null) return findingOf({ result: 'the health check URL is not valid' });
  return check(url, timeoutMs, options).catch((error: NodeJS.ErrnoException & { bytesRead?: number }) => {
    if (error instanceof Overdue)
      return { status: 'UNREACHABLE', message: timeoutCause(url, error.step), isTimeout: true };
    const { code = '' } = error;
    if (UNKNOWN_AUTHORITY.has(code)) return UNTRUSTED;
    if (code === WRONG_NAME) return MISNAMED;
    if (code.endsWith(NO_PROTOCOL)) return NO_HTTP_1;
    const found = findingOf({ result: ERROR_CODE.test(code) ? code : 'the request failed' });
    if (NAME_ALERT.test(code)) return { ...found, message: found.message + SET_HOST };
    const isUnanswered = code === 'ECONNRESET' && !error.bytesRead;
    const mayBeTls = url.protocol === 'http:' && (isUnanswered || code === 'HPE_INVALID_CONSTANT');
    return mayBeTls ? { ...found, message: found.message + USE_HTTPS } : found;
  });
}

/** Returns the cause of a timeout, with advice. On loopback, neither a firewall nor the MTU can be the cause. */
function timeoutCause(url: URL, step: DialStep | undefined): string {
  const reason = timeoutReason(step);
  if (isLoopback(addressOf(url).host)) return `${withoutAdvice(reason)} (${TOO_SLOW})`;
  return hasConnected(step) ? `${withoutAdvice(reason)} (${TOO_SLOW}, or large packets are dropped)` : reason;
}

async function check(url: URL, timeoutMs: number, options: CheckOptions): Promise<Finding> {
  const { host = url.host, verifies = false, headers: extraHeaders } = options;
  if (url.protocol === 'tcp:') {
    (await dial(addressOf(url), { timeoutMs })).destroy();
    return READY;
  }
  const tls = { rejectUnauthorized: verifies, servername: serverNameOf(addressOf(new URL(`http://${host}`)).host) };
  if (url.protocol.startsWith('grpc')) {
    return withinLimits({ timeoutMs }, async (signal) => askGrpcHealth(url, { host, tls, signal }));
  }
  const status = await withinLimits({ timeoutMs }, async (signal) =>
    askHttpStatus(url, { host, extraHeaders, tls, signal }),
  );
  if (status >= 200 && status < 300) return READY;
  if (status === 400 && url.protocol === 'http:')
    return { status: 'NOT_READY', message: `the health check returned 400${USE_HTTPS}` };
  const hint = status >= 300 && status < 400 ? ', and redirects are not followed' : '';
  return { status: 'NOT_READY', message: `the health check returned ${status}${hint}` };
}
