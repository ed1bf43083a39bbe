import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from 'jose';

/** `undefined` removes a default claim. */
export type Claims = { readonly [Name in keyof JWTPayload]?: JWTPayload[Name] | undefined };
type KeyPair = Awaited<ReturnType<typeof generateKeyPair>>;

/** An OpenID issuer on loopback, with a discovery document and keys. */
export class Issuer {
  readonly #server: Server;
  keys: KeyPair[] = [];
  /** How often its keys were asked for. */
  asked = 0;
  /** How often it was asked for anything. */
  requests = 0;
  broken = false;
  /** If set, it sends nothing, and keeps the responses here. */
  silent: ServerResponse[] | undefined;
  /** Sends a document of 100 MB instead of its keys. */
  endless = false;
  sentBytes = 0;

  constructor() {
    this.#server = createServer((request, response) => {
      this.requests += 1;
      if (this.silent !== undefined) this.silent.push(response);
      else if (this.broken) response.writeHead(500).end();
      else if (this.endless && request.url === '/keys') this.#sendMuch(response);
      else if (request.url === '/keys') void this.#sendKeys().then((body) => response.end(body));
      else response.end(JSON.stringify({ issuer: this.url, jwks_uri: `${this.url}/keys` }));
    });
  }

  #sendMuch(response: ServerResponse): void {
    const chunk = Buffer.alloc(100_000, ' ');
    const send = (): void => {
      while (this.sentBytes < 100_000_000 && !response.destroyed) {
        this.sentBytes += chunk.length;
        if (!response.write(chunk)) return void response.once('drain', send);
      }
      response.end();
    };
    send();
  }

  async #sendKeys(): Promise<string> {
    this.asked += 1;
    const keys = this.keys.map(async ({ publicKey }, index) => {
      return { ...(await exportJWK(publicKey)), kid: `key-${index}`, alg: 'ES256' };
    });
    return JSON.stringify({ keys: await Promise.all(keys) });
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async start(): Promise<void> {
    this.keys = [await generateKeyPair('ES256')];
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
  }

  async stop(): Promise<void> {
    await new Promise((resolve) => this.#server.close(resolve));
  }

  /** A token of this issuer, good for five minutes from now unless the claims say otherwise. */
  async token(claims: Claims = {}, keyIndex = 0): Promise<string> {
    const key = this.keys[keyIndex]?.privateKey;
    if (key === undefined) throw new Error(`the issuer has no key ${keyIndex}`);
    const iat = Math.floor(Date.now() / 1_000);
    return new SignJWT({ iss: this.url, aud: 'muster', sub: 'somebody', iat, exp: iat + 300, ...claims } as JWTPayload)
      .setProtectedHeader({ alg: 'ES256', kid: `key-${keyIndex}` })
      .sign(key);
  }
}
