import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import type { ListedEvent, ListedMember } from '../../../src/remote/agent-api.ts';
import { changed, info } from '../../unit/cli/fixture.ts';

/** An agent whose answers a test sets. */
export class FakeAgent {
  members: readonly ListedMember[] = [];
  mesh = 'acme';
  warning: string | undefined;
  warningCode: string | undefined;
  startedAt = new Date();
  /** Ids of the members that its events report as removed. */
  removed: readonly string[] = [];
  /** Its other events. */
  events: readonly ListedEvent[] = [];
  /** Answers in place of a memberlist. */
  nonsense: string | undefined;
  url = '';

  static async start(...members: readonly ListedMember[]): Promise<FakeAgent> {
    const agent = new FakeAgent();
    agent.members = members;
    const server = createServer(({ url = '' }, response) => {
      if (agent.warning !== undefined) response.setHeader('warning', `299 - "${agent.warning}"`);
      if (agent.warningCode !== undefined) response.setHeader('x-warning-code', agent.warningCode);
      response.end(agent.#answer(url));
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => {
      server.closeAllConnections();
      server.close();
    });
    agent.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return agent;
  }

  #answer(path: string): string {
    if (path.endsWith('/info')) return JSON.stringify({ ...info(), mesh: this.mesh, startedAt: this.startedAt });
    if (path.includes('/outages')) return JSON.stringify({ observer: 'us', since: this.startedAt, members: [] });
    if (!path.endsWith('/events')) return this.nonsense ?? JSON.stringify(this.members);
    return JSON.stringify([...this.events, ...this.removed.map((id) => changed({ id, kind: 'removed' }))]);
  }
}
