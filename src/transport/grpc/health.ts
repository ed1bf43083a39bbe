import {
  type handleServerStreamingCall,
  type handleUnaryCall,
  type Server,
  type ServerWritableStream,
  status,
} from '@grpc/grpc-js';
import { decodeHealthRequest, encodeHealthResponse, type HealthRequest, ServingStatus } from '../../wire/health.ts';
import { asIs } from './service.ts';

const SERVICE = 'grpc.health.v1.Health';

type Watch = ServerWritableStream<HealthRequest, Buffer>;

/**
 * Implements `grpc.health.v1.Health` for probes and load balancers. All services have the same status, since the node
 * serves as a whole. Nothing is stored for unknown service names.
 */
export class Health {
  readonly #services: readonly string[];
  readonly #watches = new Set<Watch>();
  #status: ServingStatus = ServingStatus.NOT_SERVING;

  /** @param service the name that clients can query, besides `''` for the whole server */
  constructor(service: string) {
    this.#services = ['', service];
  }

  addToServer(server: Server): void {
    const check: handleUnaryCall<HealthRequest, Buffer> = ({ request }, callback) => {
      if (this.#services.includes(request.service)) callback(null, encodeHealthResponse(this.#status));
      else callback({ code: status.NOT_FOUND, details: 'no such service' });
    };
    const watch: handleServerStreamingCall<HealthRequest, Buffer> = (call) => {
      this.#watches.add(call);
      call.once('cancelled', () => this.#watches.delete(call));
      this.#tell(call);
    };
    server.addService(
      {
        Check: methodOf('Check'),
        Watch: { ...methodOf('Watch'), responseStream: true },
      },
      { Check: check, Watch: watch },
    );
  }

  /** Reports SERVING from now on. */
  serve(): void {
    this.#status = ServingStatus.SERVING;
    for (const watch of this.#watches) this.#tell(watch);
  }

  /** Reports NOT_SERVING to all watchers and ends their streams. */
  stop(): void {
    this.#status = ServingStatus.NOT_SERVING;
    for (const watch of this.#watches) {
      this.#tell(watch);
      watch.end();
    }
  }

  #tell(watch: Watch): void {
    const isKnown = this.#services.includes(watch.request.service);
    watch.write(encodeHealthResponse(isKnown ? this.#status : ServingStatus.SERVICE_UNKNOWN));
  }
}

function methodOf(name: string) {
  return {
    path: `/${SERVICE}/${name}`,
    requestStream: false,
    responseStream: false,
    requestSerialize: asIs,
    requestDeserialize: decodeHealthRequest,
    responseSerialize: asIs,
    responseDeserialize: asIs,
  } as const;
}
