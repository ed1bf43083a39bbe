import type { ServerState } from '../engine/host.ts';
import type { Action, Timed } from '../faults/action.ts';

/** How a pod ends. A pod that vanishes with its machine stays in the balancer. */
export type Ending = 'leave' | 'crash' | 'vanish';

/** The time from the start of an agent until its server listens, ms. */
const SERVER_START_MS = 2_300;
/** The server of a pod stops this long before its agent, ms. */
const SERVER_STOP_MS = 50;

type Template = Omit<Extract<Action, { kind: 'replica' }>, 'kind' | 'host'>;

/** The pods of one member in a generated case, and the actions that start and end them. */
export class Deployment {
  readonly actions: Timed[] = [];
  /** All pods, including those that have ended. */
  readonly names: string[] = [];
  running: readonly string[] = [];
  readonly id: string;
  /** What new pods start with. */
  template: Template;
  #revisions = 0;
  readonly #isNextFailurePublic: () => boolean;

  /** @param isNextFailurePublic decides for each server that is to fail whether it fails only its public check */
  constructor(id: string, template: Template, isNextFailurePublic = (): boolean => false) {
    this.#isNextFailurePublic = isNextFailurePublic;
    this.id = id;
    this.template = { ...template, revision: 0 };
  }

  /** Gives new pods labels that the member has never had. */
  relabel(): void {
    this.#revisions += 1;
    this.template = { ...this.template, revision: this.#revisions };
  }

  /** The time of its last action. */
  get busyUntil(): number {
    return Math.max(0, ...this.actions.map(({ at }) => at));
  }

  add(at: number, action: Action): void {
    this.actions.push({ at, action });
  }

  /** @returns the name of the new pod */
  start(at: number, state: ServerState = 'ready', more: Template = {}): string {
    const host = `${this.id}${this.names.length + 1}`;
    this.names.push(host);
    this.running = [...this.running, host];
    const sidecar = { ...this.template.sidecar, ...more.sidecar };
    this.add(at, { kind: 'replica', host, ...this.template, ...more, sidecar });
    const varied = this.#varied(state);
    if (varied !== 'failing') this.add(at + SERVER_START_MS, { kind: 'server', host, state: varied });
    return host;
  }

  setServers(at: number, hosts: readonly string[], state: ServerState): void {
    for (const host of hosts) this.add(at, { kind: 'server', host, state: this.#varied(state) });
  }

  failAllBut(at: number, survivor: string): void {
    for (const host of this.running) this.setServers(at, [host], host === survivor ? 'ready' : 'failing');
  }

  end(at: number, host: string, ending: Ending): void {
    this.running = this.running.filter((other) => other !== host);
    if (ending === 'leave') {
      this.add(at, { kind: 'server', host, state: 'failing' });
      this.add(at + SERVER_STOP_MS, { kind: 'leave', host });
    } else this.add(at, { kind: 'crash', host, withMachine: ending === 'vanish' });
  }

  #varied(state: ServerState): ServerState {
    return state === 'failing' && this.#isNextFailurePublic() ? 'unexposed' : state;
  }
}
