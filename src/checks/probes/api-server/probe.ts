import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { type ApiServerStatus, MAX_API_MESSAGE_BYTES } from '../../../base/metadata.ts';
import { err, type Result } from '../../../base/result.ts';
import { readSmallFile } from '../../../platform/files/read.ts';
import { tokenIn } from '../../../platform/files/token.ts';
import { Overdue } from '../../../platform/net/dial.ts';
import { type DialStep, timeoutReason } from '../../../platform/net/dial-step.ts';
import { connectionFailure, NOT_HTTP, REASONS, UNKNOWN_AUTHORITY } from '../../../platform/net/failure-reason.ts';
import { sendRequest } from '../../../platform/net/http-client.ts';
import { derChainOf } from '../../../platform/net/peer-certificate.ts';
import { kubectlTls, WRONG_NAME } from '../../../platform/security/api-server-tls.ts';
import { versionIn } from './version.ts';

/** The most bytes to read of a `/version` response, which normally has about 400. */
const MAX_VERSION_BYTES = 16 << 10;

/** The result of checking one URL of an API server. */
export interface Finding {
  /**
   * The result of the check. `UNKNOWN` means that the server refused the request, which says nothing about its
   * readiness.
   */
  readonly status: ApiServerStatus | 'UNKNOWN';
  /** Why the server is not `READY`, as part of a sentence. It is empty if the server is ready. */
  readonly message: string;
  /** Present if the check of a service has timed out. */
  readonly isTimeout?: true;
  /**
   * The server's certificate and its issuers, in DER. Present only if the given certificate authority has verified the
   * server.
   */
  readonly chain?: readonly Buffer[] | undefined;
}

export interface ProbeOptions {
  /** The CA certificates, in PEM, with which to verify the server. The CAs that Node.js trusts are accepted too. */
  readonly authority: string | undefined;
  /** The name in the server's certificate. Default: the host of the URL. */
  readonly tlsServerName?: string | undefined;
  readonly token: Token;
  /** The time limit for all requests together. */
  readonly timeoutMs: number;
}

interface Attempt {
  readonly url: URL;
  /** When the attempt must end, on the clock of `performance.now()`. */
  readonly deadline: number;
  readonly ca?: string | undefined;
  readonly tlsServerName?: string | undefined;
  readonly token?: string;
  /** The most bytes of the body to read. By default the body is not read, since it may have no end. */
  readonly maxBytes?: number;
}

interface Outcome {
  /** The HTTP status, or the code of the error. */
  readonly result: number | string;
  readonly stalledIn?: DialStep | undefined;
  readonly body?: Buffer | undefined;
  readonly chain?: Finding['chain'];
}

/** Requests a URL of an API server over a new connection, as its clients do. Follows no redirect, and never rejects. */
export async function probe(text: string, options: ProbeOptions): Promise<Finding> {
  const { token } = options;
  const url = URL.parse(text);
  if (url === null) return findingOf({ result: 'its URL is not valid' });
  const isTls = url.protocol === 'https:';
  const attempt = attemptAt(url, options);
  if (!token.ok || !isTls) {
    const outcome = await askWithEitherTrust(attempt);
    if (!isRefused(outcome)) return findingOf(outcome);
    const remedy = isTls && !token.ok ? token.error : '--api-token-file works only with an https:// address';
    return unknown(outcome, `without a token; ${remedy}`);
  }
  const outcome = await askWithEitherTrust({ ...attempt, token: token.value });
  if (!isRefused(outcome)) return findingOf(outcome);
  // Retry without the token, because an API server refuses an unknown token even on a path that needs none.
  const anonymous = await askWithEitherTrust(attempt);
  if (!isRefused(anonymous)) return findingOf(anonymous);
  const remedy =
    outcome.result === 401
      ? 'replace it with a valid one of this cluster or, if a proxy refuses it, set --api-check-url'
      : 'allow its account to get /readyz or, if a proxy refuses it, set --api-check-url';
  return unknown(outcome, `to the token of --api-token-file; ${remedy}`);
}

/**
 * Requests `/version`, with the same CAs and credentials as {@link probe}. Returns undefined if that fails in any way.
 */
export async function probeVersion(text: string, options: ProbeOptions): Promise<string | undefined> {
  if (!URL.canParse(text)) return undefined;
  const { token } = options;
  const attempt = { ...attemptAt(new URL(text), options), maxBytes: MAX_VERSION_BYTES };
  const hasToken = token.ok && attempt.url.protocol === 'https:';
  let outcome = await askWithEitherTrust(hasToken ? { ...attempt, token: token.value } : attempt);
  if (hasToken && isRefused(outcome)) outcome = await askWithEitherTrust(attempt);
  return outcome.result === 200 ? versionIn(outcome.body) : undefined;
}

/** Whether the server responds to the token with 401. {@link probe} hides that if the URL needs no token. */
export async function isTokenInvalid(text: string, options: ProbeOptions): Promise<boolean> {
  const { token } = options;
  const url = URL.parse(text);
  if (!token.ok || url?.protocol !== 'https:') return false;
  const outcome = await askWithEitherTrust({ ...attemptAt(url, options), token: token.value });
  return outcome.result === 401;
}

function attemptAt(url: URL, { authority, tlsServerName, timeoutMs }: ProbeOptions): Attempt {
  const ca = url.protocol === 'https:' ? authority : undefined;
  return { url, deadline: performance.now() + timeoutMs, ca, tlsServerName };
}

/** Tries the given certificate authority, and then the authorities that Node.js trusts. */
async function askWithEitherTrust(attempt: Attempt): Promise<Outcome> {
  if (attempt.ca !== undefined) {
    const outcome = await ask(attempt);
    if (!UNKNOWN_AUTHORITY.has(outcome.result)) return outcome;
  }
  return { ...(await ask({ ...attempt, ca: undefined })), chain: undefined };
}

async function ask(attempt: Attempt): Promise<Outcome> {
  const { url, deadline, ca, tlsServerName, token, maxBytes = 0 } = attempt;
  const { checkServerIdentity: checkName = checkServerIdentity, ...authorities } = kubectlTls({ ca, tlsServerName });
  let chain: Outcome['chain'];
  const trust = {
    ...authorities,
    checkServerIdentity: (host: string, certificate: PeerCertificate) => {
      chain = derChainOf(certificate);
      return checkName(host, certificate);
    },
  };
  // Require verification explicitly when sending a token, because NODE_TLS_REJECT_UNAUTHORIZED=0 turns off the default.
  const verification = token === undefined ? {} : { rejectUnauthorized: true };
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const request = { headers, maxBytes, timeoutMs: Math.max(deadline - performance.now(), 0) };
  return sendRequest(url, request, { tls: { ...trust, ...verification } }).then(
    ({ status, body }) => ({ result: status, body, chain }),
    (error: NodeJS.ErrnoException) => ({
      result: error instanceof Overdue ? 'ETIMEDOUT' : (error.code ?? error.message),
      stalledIn: error instanceof Overdue ? error.step : undefined,
    }),
  );
}

function isRefused({ result }: Outcome): boolean {
  return result === 401 || result === 403;
}

function unknown({ result, chain }: Outcome, why: string): Finding {
  return { status: 'UNKNOWN', message: `the health check returned ${result} ${why}`, chain };
}

export function findingOf({ result, stalledIn, chain }: Outcome): Finding {
  if (result === 200) return { status: 'READY', message: '', chain };
  if (typeof result === 'number') return { status: 'NOT_READY', message: `the health check returned ${result}`, chain };
  return {
    status: 'UNREACHABLE',
    message: stalledIn === undefined ? errorCodeMessage(result) : timeoutReason(stalledIn),
    chain,
  };
}

function errorCodeMessage(code: string): string {
  if (UNKNOWN_AUTHORITY.has(code)) return 'its certificate is signed by an unknown authority: see --api-ca-file';
  if (code === WRONG_NAME) return 'its certificate is for another host name: see --api-tls-server-name';
  if (connectionFailure({ code }, false) === 'not_tls') return 'the TLS handshake failed; it may serve plain HTTP';
  // The error codes of OpenSSL begin with ERR_SSL_ and end in the reason, such as CERTIFICATE_REQUIRED. Those of the
  // HTTP parser begin with HPE_.
  const [, why] = /^ERR_SSL_(?:.*ALERT_|TLSV1_)?(\w{1,60})$/.exec(code) ?? [];
  if (why !== undefined) return `the TLS handshake failed: ${why.toLowerCase().replaceAll('_', ' ')}`;
  if (code === 'EPROTO') return 'the TLS handshake failed';
  if (code.startsWith('HPE_')) return NOT_HTTP;
  return REASONS.get(code) ?? code.replaceAll(/[^\x20-\x7e]/g, '?').slice(0, MAX_API_MESSAGE_BYTES / 2);
}

/**
 * The bearer token for a check, or the reason why there is none. The reason is part of a sentence, names the remedy,
 * and can be read by all members.
 */
export type Token = Result<string, string>;

/**
 * The reason why an endpoint that was set over HTTP gets no token. Somebody who may set the endpoint must not be able
 * to obtain the token that way.
 */
export const NOT_CONFIGURED: Token = err(
  'the token is sent only to configured addresses: set this one as --api-endpoint, or set --api-check-url',
);

/**
 * Reads the file of `--api-token-file`. It never rejects, because the file may still be missing or empty: Kubernetes
 * fills a token's Secret only some time after creating it.
 */
export async function readToken(path: string | undefined): Promise<Token> {
  if (path === undefined) return err('set --api-token-file to the token of a service account without bindings');
  let text: string;
  try {
    text = (await readSmallFile(path, 'token file')).trim();
  } catch (error) {
    if (!isMissing(error))
      return err('--api-token-file cannot be read: check its permissions, and that it is UTF-8 with LF or CRLF');
    return err('--api-token-file does not exist yet: if this lasts, check its path and that its Secret has a token');
  }
  if (text === '') return err('--api-token-file is still empty: if this lasts, check that its Secret has a token');
  const token = tokenIn(text);
  return token.ok ? token : err('--api-token-file must contain one token and nothing else');
}

function isMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}
