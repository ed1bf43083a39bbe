import { patchLabels } from '../../remote/agent-api.ts';
import type { ActionName } from './action.ts';
import type { Fleet } from './fleet.ts';
import type { DemoAction, DemoCommand } from './keys.ts';
import { type DemoNode, StartFailed } from './node.ts';
import type { DemoScreen } from './screen.ts';
import type { DemoServers } from './servers.ts';

const TIERS = ['core', 'edge', 'batch'];

/**
 * Executes the commands that the user gives by pressing keys. Each action is reported at once, before the other agents
 * notice its effects.
 */
export class DemoShow {
  readonly #fleet: Fleet;
  readonly #servers: DemoServers;
  readonly #screen: DemoScreen;
  readonly #quit: () => void;
  /** Nodes with an action in progress. */
  readonly #busy = new Set<DemoNode>();
  readonly #tiers = new Map<DemoNode, string>();

  /** @param quit called when the user quits */
  constructor(fleet: Fleet, servers: DemoServers, screen: DemoScreen, quit: () => void) {
    this.#fleet = fleet;
    this.#servers = servers;
    this.#screen = screen;
    this.#quit = quit;
    screen.say('press s to fail the login server marked ▸, or k to kill its agent');
  }

  /** Handles a command. Longer actions continue in the background. */
  take(command: DemoCommand): void {
    switch (command.do) {
      case 'quit':
        this.#quit();
        return;
      case 'help':
        this.#screen.showsHelp = !this.#screen.showsHelp;
        break;
      case 'move':
        this.#screen.choice.move(command.by);
        break;
      case 'digit':
        this.#screen.choice.type(command.digit, performance.now());
        break;
      default:
        void this.#do(command.do);
    }
    this.#screen.draw();
  }

  async #do(action: DemoAction): Promise<void> {
    const node = this.#screen.chosen;
    const { name } = node.cluster;
    this.#screen.showsHelp = false;
    if (this.#busy.has(node)) {
      this.#screen.say(`${name} is busy: one moment`);
      return;
    }
    this.#busy.add(node);
    try {
      await this.#actions[action](node, name);
    } catch (error) {
      if (!(error instanceof StartFailed)) throw error;
      this.#screen.say([error.message, ...error.errors.slice(-1)].join(': '));
    } finally {
      this.#busy.delete(node);
    }
  }

  readonly #actions: Readonly<Record<DemoAction, (node: DemoNode, name: string) => void | Promise<void>>> = {
    server: (_node, name) => this.#servers.toggle(name),
    kill: (node, name) => {
      if (node.process === 'ended') return this.#screen.say(`${name} is not running; press r to restart it`);
      const { pid } = node;
      node.kill();
      this.#report(name, 'kill', `killed ${name}: SIGKILL to pid ${pid}`);
    },
    pause: (node, name) => {
      if (node.process === 'ended') return this.#screen.say(`${name} is not running; press r to restart it`);
      if (process.platform === 'win32') return this.#screen.say('Windows cannot pause a process');
      if (node.process === 'paused') {
        node.resume();
        this.#report(name, 'resume', `resumed ${name}: SIGCONT to pid ${node.pid}`);
      } else {
        node.pause();
        this.#report(name, 'pause', `paused ${name}: SIGSTOP to pid ${node.pid}`);
      }
    },
    cut: (node, name) => {
      const { network } = this.#fleet;
      if (network === undefined) return this.#screen.say('with so many clusters, none can be cut off');
      if (node.isCut) {
        network.mend(name);
        this.#report(name, 'reconnect', `reconnected ${name}`);
      } else {
        network.cut(name);
        this.#report(name, 'cut', `cut off ${name}: all its packets are dropped`);
      }
    },
    restart: async (node, name) => {
      const verb = node.process === 'ended' ? 'start' : 'restart';
      this.#report(name, verb, `${verb}ing ${name} …`);
      await this.#fleet.restart(node);
      this.#tiers.delete(node);
      this.#screen.say(`${name} is ready as a new process, pid ${node.pid}`);
    },
    relabel: async (node, name) => {
      const tier = this.#nextTier(node);
      // The other agents may have the label before the response arrives.
      this.#screen.did(name, 'relabel');
      const outcome = await patchLabels({ url: node.addresses.http }, { tier });
      if (!outcome.ok) return this.#screen.say(`cannot relabel ${name}: ${outcome.error.message}`);
      this.#tiers.set(node, tier);
      this.#screen.say(`${name} now has the label tier=${tier}`);
    },
  };

  #report(name: string, action: ActionName, line: string): void {
    this.#screen.did(name, action);
    this.#screen.say(line);
  }

  #nextTier(node: DemoNode): string {
    const tier = this.#tiers.get(node) ?? node.cluster.labels['tier'] ?? '';
    return TIERS[(TIERS.indexOf(tier) + 1) % TIERS.length] ?? tier;
  }
}
