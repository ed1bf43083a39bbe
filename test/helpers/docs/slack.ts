import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'vitest';

export interface Webhook {
  readonly url: string;
  /** The text of each message that it has accepted, or that of its attachment. */
  readonly messages: readonly string[];
  isDown: boolean;
  /** How many requests came while it was down. */
  refused: number;
}

interface Payload {
  readonly text?: string;
  readonly attachments?: readonly { readonly text: string }[];
}

/** Runs a stand-in for an incoming webhook of Slack on loopback, until the test ends. */
export async function startWebhook({ onTestFinished }: TestContext): Promise<Webhook> {
  const webhook = { messages: [] as string[], isDown: false, refused: 0 };
  const take = (body: string): number => {
    if (webhook.isDown) {
      webhook.refused += 1;
      return 503;
    }
    const payload = JSON.parse(body) as Payload;
    webhook.messages.push(payload.attachments?.[0]?.text ?? payload.text ?? '');
    return 200;
  };
  const server = createServer((request, response) => {
    void text(request)
      .then(take)
      .catch(() => 400)
      .then((status) => response.writeHead(status).end(status === 200 ? 'ok' : 'error'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return Object.assign(webhook, { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/services/T0/B0/x` });
}
