// oxlint-disable-next-line no-restricted-imports -- The session is given a connection of the dialer.
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { status } from '@grpc/grpc-js';
import { joinBuffered } from '../../../platform/net/buffered.ts';
import { addressOf, dial, type TlsOptions } from '../../../platform/net/dial.ts';
import { namingStalls } from '../../../platform/net/limits.ts';
import { GrpcCall } from '../../../transport/grpc/call.ts';
import { decodeHealthResponse, encodeHealthRequest, ServingStatus } from '../../../wire/health.ts';
import type { Finding } from '../api-server/probe.ts';

const HEADERS = {
  ':method': 'POST',
  ':path': '/grpc.health.v1.Health/Check',
  'content-type': 'application/grpc',
  'user-agent': 'muster',
  te: 'trailers',
} as const;

const NOT_GRPC: Finding = {
  status: 'UNREACHABLE',
  message: 'it sent no gRPC response; use grpcs:// for a port with TLS, and grpc:// for one without',
};

const HINTS: Partial<Record<status, string>> = {
  [status.UNIMPLEMENTED]: ', so it lacks the health service of gRPC; use tcp://',
  [status.NOT_FOUND]: ', so it does not know the service in the URL of the check',
};

interface HealthOptions {
  readonly host: string;
  /** The TLS options, which are used only for `grpcs:`. */
  readonly tls: TlsOptions;
  readonly signal: AbortSignal;
}

/**
 * Calls the standard gRPC health service, for the service that the URL's path names. It uses `node:http2` directly,
 * because a grpc-js client would open its own connection instead of using `dial`.
 *
 * @throws {Error} as `dial` does
 */
export async function askGrpcHealth(url: URL, { host, tls, signal }: HealthOptions): Promise<Finding> {
  const isTls = url.protocol === 'grpcs:';
  const socket = await dial(addressOf(url), { tls: isTls ? { ...tls, ALPNProtocols: ['h2'] } : undefined, signal });
  let session: ClientHttp2Session | undefined;
  const ask = async (): Promise<Finding> => {
    const origin = `${isTls ? 'https' : 'http'}://${host}`;
    session = connectHttp2(origin, { createConnection: () => socket, settings: { enablePush: false } });
    joinBuffered(socket);
    return callHealth(session, host, url.pathname.slice(1), signal);
  };
  try {
    return await namingStalls(signal, () => ({ kind: 'response' }), ask);
  } finally {
    session?.destroy();
    socket.destroy();
  }
}

async function callHealth(
  session: ClientHttp2Session,
  host: string,
  service: string,
  signal: AbortSignal,
): Promise<Finding> {
  return new Promise((resolve, reject) => {
    const refuse = (): void => resolve(NOT_GRPC);
    let response: Buffer | undefined;
    const message = (bytes: Buffer): void => {
      if (response !== undefined) refuse();
      response = bytes;
    };
    const call = new GrpcCall(
      { ...HEADERS, ':authority': host },
      { message, ended: (code) => resolve(judge(code, response)) },
      { over: () => undefined, unasked: refuse, misbehaved: refuse },
    );
    call.write(encodeHealthRequest({ service }));
    call.finish();
    signal.addEventListener('abort', () => reject(signal.reason));
    // Give up on an ORIGIN frame too, because Node.js keeps every origin that a server announces in memory.
    session.on('error', refuse).on('close', refuse).on('origin', refuse);
    session.once('remoteSettings', () => (session.closed || session.destroyed ? refuse() : call.begin(session)));
  });
}

function judge(code: status, response: Buffer | undefined): Finding {
  if (code !== status.OK)
    return { status: 'NOT_READY', message: `the health check failed with ${status[code]}${HINTS[code] ?? ''}` };
  const serving = response && decodeHealthResponse(response);
  if (serving === undefined) return NOT_GRPC;
  if (serving === ServingStatus.SERVING) return { status: 'READY', message: '' };
  const [name = 'UNKNOWN'] = Object.entries(ServingStatus).find(([, value]) => value === serving) ?? [];
  return { status: 'NOT_READY', message: `the health check returned ${name}` };
}
