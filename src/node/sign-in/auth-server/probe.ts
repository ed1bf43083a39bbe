import * as z from 'zod';
import { type AuthServerHealth, toApiMessage } from '../../../base/metadata.ts';
import { Overdue, type TlsOptions } from '../../../platform/net/dial.ts';
import { timeoutReason } from '../../../platform/net/dial-step.ts';
import { REASONS, UNKNOWN_AUTHORITY } from '../../../platform/net/failure-reason.ts';
import { type HttpResponse, sendRequest } from '../../../platform/net/http-client.ts';
import { jsonIn } from '../../../platform/net/json-client.ts';

const TIMEOUT_MS = 4_000;
const MAX_BYTES = 16 << 10;

const READINESS = z.object({
  status: z.enum(['ready', 'not_ready']),
  message: z.string().optional(),
  signInError: z.string().optional(),
  warnings: z.array(z.string()).default([]),
});

export type AuthFinding = Pick<AuthServerHealth, 'status' | 'message'>;

/**
 * Requests `/readyz` of an auth server. Sends no credentials, and never rejects.
 *
 * @param ca the CAs of the mesh, in PEM. They serve only to detect an expired certificate, because a certificate from
 *   another authority is accepted too
 */
export async function probeAuthServer(origin: string, ca: string | undefined): Promise<AuthFinding> {
  const get = async (tls: TlsOptions): Promise<HttpResponse> =>
    sendRequest(new URL('/readyz', origin), { maxBytes: MAX_BYTES, timeoutMs: TIMEOUT_MS }, { tls, isDirect: true });
  try {
    const verified = { ...(ca === undefined ? {} : { ca }), checkServerIdentity: () => undefined };
    const response = await get(verified).catch(async (error: NodeJS.ErrnoException) => {
      if (UNKNOWN_AUTHORITY.has(error.code)) return get({ rejectUnauthorized: false });
      throw error;
    });
    return findingOf(response);
  } catch (error) {
    if (error instanceof Overdue) return { status: 'UNREACHABLE', message: timeoutReason(error.step) };
    const { code }: { readonly code?: unknown } = Object(error);
    const message = REASONS.get(code) ?? 'the request failed';
    return { status: String(code).startsWith('CERT_') ? 'NOT_READY' : 'UNREACHABLE', message };
  }
}

function findingOf({ status, body }: HttpResponse): AuthFinding {
  const readiness = READINESS.safeParse(jsonIn(body)).data;
  if (readiness === undefined) return { status: 'UNREACHABLE', message: `another server returned ${status}` };
  const { message, warnings } = readiness;
  const cause =
    readiness.status === 'ready'
      ? readiness.signInError
      : (message ?? 'it cannot read its sessions or policy from the API server: see its log');
  return {
    status: cause === undefined ? 'READY' : 'NOT_READY',
    message: toApiMessage(cause ?? warnings[0] ?? ''),
  };
}
