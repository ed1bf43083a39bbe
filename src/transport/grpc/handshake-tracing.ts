import { ServerInterceptingCall, type ServerInterceptor, status } from '@grpc/grpc-js';
import type { ServedCall, Tracing } from '../../platform/observability/tracing.ts';

/**
 * Traces the unary calls of peers to a gRPC service. The trace context travels in headers, which messages on a stream
 * do not have.
 */
export function traceCalls(tracing: Tracing, service: string): ServerInterceptor {
  return ({ path, requestStream }, call) => {
    if (requestStream || !path.startsWith(`/${service}/`)) return new ServerInterceptingCall(call);
    let served: ServedCall | undefined;
    return new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, pass) => {
            served = tracing.serve(path, metadata.getMap());
            pass(metadata);
          },
          // The half-close starts the handler of a unary call, so pass it on within the span.
          onReceiveHalfClose: (pass) => served?.run(pass),
          onCancel: () => served?.end(false),
        }),
      sendStatus: (answer, next) => {
        served?.end(answer.code === status.OK);
        next(answer);
      },
    });
  };
}
