import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';

const HEADER_BYTES = 12;
/** Type A, class IN. */
const A_RECORD = 0x0001_0001;
/** Type SRV, class IN. */
const SRV_RECORD = 0x0021_0001;
/** Response, recursion available. */
const FLAGS = 0x8180;
const ERROR_CODES = { SERVFAIL: 2, NXDOMAIN: 3 };
const TTL_SECONDS = 0;
const OWNER_IS_QUESTION = 0xc00c;

/** The answer of the name server for every name: these addresses, or an error. */
export type DnsAnswer = readonly string[] | keyof typeof ERROR_CODES;

/**
 * A name server for the hosts of a lab. Its answers have a TTL of 0, so a change applies to the next query.
 */
export class DnsServer {
  answer: DnsAnswer = [];
  /** The names that have an address of their own, in place of {@link answer}. */
  readonly names = new Map<string, string>();
  /** These names do not exist, whatever else is set. */
  readonly deletedNames = new Set<string>();
  /** For each of these addresses, a name that does not exist for queries from it. */
  readonly hiddenNames = new Map<string, string>();
  isSilent = false;
  /** Queries from these addresses get no response. */
  readonly ignoredClients = new Set<string>();
  /** Queries for these names get no response. */
  readonly silentNames = new Set<string>();
  /** The only SRV record. */
  service: { readonly name: string; readonly host: string; readonly port: number } | undefined;
  /** The number of queries for an A record. */
  asked = 0;
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('message', (query, { port, address }) => {
      const isIgnored = [...this.silentNames].some(
        (name) => query.indexOf(encodedName(name), HEADER_BYTES) === HEADER_BYTES,
      );
      if (this.isSilent || isIgnored || this.ignoredClients.has(address)) return;
      socket.send(this.#reply(query, address), port, address);
    });
  }

  /** @throws {Error} when port 53 of the address cannot be bound */
  static async listen(address: string): Promise<DnsServer> {
    const socket = createSocket('udp4');
    socket.bind(53, address);
    await once(socket, 'listening');
    return new DnsServer(socket);
  }

  close(): void {
    this.#socket.close();
  }

  #answerFor(asked: Buffer, client: string): DnsAnswer {
    const isAsked = (name: string): boolean => encodedName(name).equals(asked);
    if ([...this.deletedNames, this.hiddenNames.get(client) ?? []].flat().some(isAsked)) return 'NXDOMAIN';
    const own = [...this.names].find(([name]) => isAsked(name));
    return own === undefined ? this.answer : [own[1]];
  }

  /**
   * Echoes the question, and answers it if it is for an A record or the service. A name has no records of other types.
   */
  #reply(query: Buffer, client: string): Buffer {
    const endOfName = query.indexOf(0, HEADER_BYTES);
    const question = query.subarray(HEADER_BYTES, endOfName + 5);
    const isForAddress = query.readUInt32BE(endOfName + 1) === A_RECORD;
    if (isForAddress) this.asked += 1;
    const answer = this.#answerFor(question.subarray(0, -4), client);
    const addresses = isForAddress && typeof answer !== 'string' ? answer : [];
    const { service } = this;
    const isForService =
      service !== undefined &&
      query.readUInt32BE(endOfName + 1) === SRV_RECORD &&
      encodedName(service.name).equals(question.subarray(0, -4));
    const records = isForService ? [serviceRecord(service.host, service.port)] : addresses.map(addressRecord);
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt16BE(query.readUInt16BE(0), 0);
    header.writeUInt16BE(FLAGS | (typeof answer === 'string' ? ERROR_CODES[answer] : 0), 2);
    header.writeUInt16BE(1, 4);
    header.writeUInt16BE(records.length, 6);
    return Buffer.concat([header, question, ...records]);
  }
}

function addressRecord(address: string): Buffer {
  return recordOf(A_RECORD, Buffer.from(address.split('.').map(Number)));
}

/** Its priority and weight are 0. */
function serviceRecord(host: string, port: number): Buffer {
  return recordOf(SRV_RECORD, Buffer.concat([Buffer.of(0, 0, 0, 0, port >> 8, port & 0xff), encodedName(host)]));
}

function encodedName(name: string): Buffer {
  return Buffer.concat([...name.split('.'), ''].flatMap((label) => [Buffer.of(label.length), Buffer.from(label)]));
}

function recordOf(typeAndClass: number, data: Buffer): Buffer {
  const head = Buffer.alloc(HEADER_BYTES);
  head.writeUInt16BE(OWNER_IS_QUESTION, 0);
  head.writeUInt32BE(typeAndClass, 2);
  head.writeUInt32BE(TTL_SECONDS, 6);
  head.writeUInt16BE(data.length, 10);
  return Buffer.concat([head, data]);
}
