import { connect } from 'node:http2';
import {
  type ChannelCredentials,
  Client,
  credentials,
  Metadata,
  type ServiceError,
  type StatusObject,
  status,
} from '@grpc/grpc-js';
import { decodeStepResponse } from '../../../src/wire/decode.ts';
import type { Issued } from '../platform/certificates.ts';

const SERVICE = '/muster.gossip.v1alpha1.GossipService';
const CALL_MS = 20_000;
const UNLIMITED = -1;
const identity = (bytes: Buffer): Buffer => bytes;

/** A client for the gossip port that sends arbitrary bytes. */
export class RawGossip {
  readonly #client: Client;
  readonly #address: string;

  /**
   * @param address `host:port`
   * @param certificate for a server with TLS; absent: plaintext
   */
  constructor(address: string, certificate?: Issued) {
    this.#address = address;
    this.#client = new Client(
      address,
      certificate === undefined ? credentials.createInsecure() : trusting(certificate),
      {
        'grpc.max_send_message_length': UNLIMITED,
        'grpc.use_local_subchannel_pool': 1,
        'grpc.enable_http_proxy': 0,
        // TLS allows no IP address as the name of a server.
        'grpc.ssl_target_name_override': 'peer',
      },
    );
  }

  /**
   * Makes a unary call.
   *
   * @returns the name of the gRPC status
   */
  async call(
    method: 'SendHeartbeat' | 'SendDiff' | 'Probe',
    bytes: Buffer,
    deadlineMs = CALL_MS,
  ): Promise<keyof typeof status> {
    return new Promise((resolve) => {
      this.#client.makeUnaryRequest(
        `${SERVICE}/${method}`,
        identity,
        identity,
        bytes,
        new Metadata(),
        { deadline: Date.now() + deadlineMs },
        (error: ServiceError | null) => resolve(status[error?.code ?? status.OK] as keyof typeof status),
      );
    });
  }

  /**
   * Opens a stream of steps and sends one message on it.
   *
   * @returns `OK` when it is answered, else the name of the gRPC status of the refusal or of the stream
   */
  async stream(bytes: Buffer): Promise<keyof typeof status> {
    return new Promise((resolve) => {
      const deadline = Date.now() + CALL_MS;
      const stream = this.#client.makeBidiStreamRequest(`${SERVICE}/StreamSteps`, identity, identity, new Metadata(), {
        deadline,
      });
      stream.on('error', () => undefined);
      stream.on('status', ({ code }: StatusObject) => resolve(status[code] as keyof typeof status));
      stream.on('data', (answer: Buffer) => {
        const decoded = decodeStepResponse(answer);
        const refusal = decoded.ok && decoded.value.step === 'refused' ? decoded.value : undefined;
        resolve(status[refusal?.code ?? status.OK] as keyof typeof status);
      });
      // Half-closes the stream at once. Otherwise the server would count an ended stream as open until this side closes
      // it too.
      stream.end(bytes);
    });
  }

  /**
   * Sends a message many times on one stream without reading the answers. It uses HTTP/2 directly, because gRPC's
   * client would stop sending.
   *
   * @returns a function that closes the connection
   */
  flood(bytes: Buffer, times: number): () => void {
    const session = connect(`http://${this.#address}`);
    session.on('error', () => undefined);
    const stream = session.request({
      ':method': 'POST',
      ':path': `${SERVICE}/StreamSteps`,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    stream.on('error', () => undefined);
    // The prefix of a gRPC message: not compressed, and the length (gRPC over HTTP2, "Length-Prefixed-Message").
    const head = Buffer.alloc(5);
    head.writeUInt32BE(bytes.length, 1);
    stream.write(Buffer.concat(Array.from({ length: times }, () => [head, bytes]).flat()));
    return () => session.destroy();
  }

  close(): void {
    this.#client.close();
  }
}

/** Uses a certificate, and accepts that of any server. */
function trusting({ cert, key }: Issued): ChannelCredentials {
  return credentials.createSsl(null, Buffer.from(key), Buffer.from(cert), { rejectUnauthorized: false });
}
