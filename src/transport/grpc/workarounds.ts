import type { ServerHttp2Stream } from 'node:http2';
import type { Server, ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { invariant } from '../../base/invariant.ts';
import { remoteOf } from '../../platform/net/connections.ts';

// This file has the only uses of private members of grpc-js, which offers no options for these two needs. Each
// workaround has a test in test/integration/transport/health.test.ts that fails if an upgrade renames the member.

/** Errors need no handling: a broken stream also emits `close`. */
const ignore = (): void => undefined;

/**
 * Makes the server skip calls whose stream is already closed, because one packet both started and reset it. Responding
 * to such a call throws an exception that nobody can catch, and grpc-js responds to every call of an unknown method.
 * This must be called before the server gets a connection injector.
 *
 * @param admit asked for every call, with the remote address and port; false drops the call
 * @param received called when a part of a message has arrived
 */
export function skipClosedStreams(server: Server, admit: (remote: string) => boolean, received: () => void): void {
  const handle: unknown = Reflect.get(server, '_streamHandler');
  invariant(typeof handle === 'function', 'grpc-js handles streams by this method');
  Reflect.set(server, '_streamHandler', (interceptors: unknown, stream: ServerHttp2Stream, headers: unknown) => {
    const { session } = stream;
    const isAdmitted = session !== undefined && !session.destroyed && admit(remoteOf(session.socket));
    if (!isAdmitted || stream.closed || stream.destroyed) {
      stream.on('error', ignore);
      return;
    }
    Reflect.apply(handle, server, [interceptors, stream, headers]);
    // Because grpc-js has added its own listener first, this one does not make the stream flow.
    stream.on('data', received);
  });
}

/**
 * Refuses compressed messages of a call with UNIMPLEMENTED, as if their encoding were unknown. No peer compresses, and
 * 5 KB could become 5 MB before this node counts them.
 */
export function refuseCompressed(call: ServerInterceptingCallInterface): void {
  Reflect.set(call, 'incomingEncoding', 'none is taken');
}
