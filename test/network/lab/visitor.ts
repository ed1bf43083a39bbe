import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { responseOf } from '../../helpers/general/http-messages.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';

const MAX_REDIRECTS = 10;
/** This is the limit of Chromium. That of fetch is 16 KiB. */
const MAX_HEADER_BYTES = 256 * 1024;

/** A person at one origin, with the cookies and redirects of a browser. */
export class Visitor {
  readonly #origin: string;
  readonly #cookies = new Map<string, string>();

  constructor(origin: string) {
    this.#origin = origin;
  }

  get cookie(): string {
    return [...this.#cookies].map((pair) => pair.join('=')).join('; ');
  }

  /** Sends one request, and follows no redirect. */
  async request(path: string): Promise<IncomingMessage> {
    const url = new URL(path, this.#origin);
    if (url.origin !== this.#origin) throw new Error(`${path} leaves the shared address`);
    const options = { agent: false, maxHeaderSize: MAX_HEADER_BYTES, signal: AbortSignal.timeout(HANG_MS) };
    const response = await responseOf(get(url, { ...options, headers: { cookie: this.cookie } }));
    await text(response);
    for (const line of response.headers['set-cookie'] ?? []) {
      const [, name = '', value = ''] = /^(.*?)=([^;]*)/.exec(line) ?? [];
      if (value === '') this.#cookies.delete(name);
      else this.#cookies.set(name, value);
    }
    return response;
  }

  async open(path: string, redirects = MAX_REDIRECTS): Promise<IncomingMessage> {
    const response = await this.request(path);
    const { location } = response.headers;
    return location === undefined || redirects === 0 ? response : this.open(location, redirects - 1);
  }
}
