import { patchLabels } from '../remote/agent/agent-api.ts';
import type { Fleet } from './fleet.ts';
import type { Scene } from './frame.ts';
import { Choice, type DemoAction, type DemoCommand } from './keys.ts';
import type { DemoNetwork } from './network.ts';
import { type DemoNode, StartFailed } from './node.ts';
import type { DemoScreen } from './screen.ts';

const TIERS = ['core', 'edge', 'batch'];

interface DemoParts {
  readonly fleet: Fleet;
  /** At least one. */
  readonly nodes: readonly DemoNode[];
  /** When absent, the agents connect to each other directly, and none can be cut off. */
  readonly network: DemoNetwork | undefined;
  readonly screen: DemoScreen;
  /** Called when the user quits. */
  readonly quit: () => void;
}

/** Executes the commands of the keys. Each action is reported at once, before the changes that other agents notice. */
export class DemoShow {
  readonly #parts: DemoParts;
  readonly #choice: Choice;
  /** Nodes with an action in progress. */
  readonly #busy = new Set<DemoNode>();
  readonly #tiers = new Map<DemoNode, string>();
  #help = false;

  constructor(parts: DemoParts) {
    this.#parts = parts;
    this.#choice = new Choice(parts.nodes.length);
    parts.screen.showKeys(() => this.#keys());
    parts.screen.say('press k to kill the agent marked ▸, and see how soon the others notice');
  }

  /** Handles a command. Longer actions continue in the background. */
  take(command: DemoCommand): void {
    switch (command.do) {
      case 'quit':
        this.#parts.quit();
        return;
      case 'help':
        this.#help = !this.#help;
        break;
      case 'move':
        this.#choice.move(command.by);
        break;
      case 'digit':
        this.#choice.type(command.digit, performance.now());
        break;
      default:
        void this.#do(command.do);
    }
    this.#parts.screen.draw();
  }

  get #chosen(): DemoNode {
    const node = this.#parts.nodes[this.#choice.at];
    if (node === undefined) throw new Error('a node is chosen');
    return node;
  }

  #keys(): Scene['keys'] {
    const { cluster, pid, addresses } = this.#chosen;
    const details = `${cluster.name}: its page is ${addresses.http.href}, its pid ${pid}`;
    return { chosen: this.#choice.at, details, help: this.#help };
  }

  async #do(action: DemoAction): Promise<void> {
    const node = this.#chosen;
    const { name } = node.cluster;
    this.#help = false;
    if (this.#busy.has(node)) {
      this.#parts.screen.say(`${name} is busy: one moment`);
      return;
    }
    this.#busy.add(node);
    try {
      await this.#actions[action](node, name);
    } catch (error) {
      if (!(error instanceof StartFailed)) throw error;
      this.#parts.screen.say([error.message, ...error.errors.slice(-1)].join(': '));
    } finally {
      this.#busy.delete(node);
    }
  }

  readonly #actions: Readonly<Record<DemoAction, (node: DemoNode, name: string) => void | Promise<void>>> = {
    kill: (node, name) => {
      if (node.process === 'ended') return this.#parts.screen.say(`${name} has ended already; press r to restart it`);
      const { pid } = node;
      node.kill();
      this.#report(name, 'kill', `killed ${name}: SIGKILL to pid ${pid}`);
    },
    pause: (node, name) => {
      if (node.process === 'ended') return this.#parts.screen.say(`${name} has ended; press r to restart it`);
      if (process.platform === 'win32') return this.#parts.screen.say('Windows can not pause a process');
      if (node.process === 'paused') {
        node.resume();
        this.#report(name, 'resume', `${name} goes on: SIGCONT to pid ${node.pid}`);
      } else {
        node.pause();
        this.#report(name, 'pause', `paused ${name}: SIGSTOP to pid ${node.pid}`);
      }
    },
    cut: (node, name) => {
      const { network } = this.#parts;
      if (network === undefined) return this.#parts.screen.say('with so many clusters, none can be cut off');
      if (node.isCut) {
        network.mend(name);
        this.#report(name, 'mend', `reconnected ${name}`);
      } else {
        network.cut(name);
        this.#report(name, 'cut', `cut off ${name}: all its packets are dropped`);
      }
    },
    restart: async (node, name) => {
      const verb = node.process === 'ended' ? 'start' : 'restart';
      this.#report(name, verb, `${verb}ing ${name} …`);
      await this.#parts.fleet.restart(node);
      this.#tiers.delete(node);
      this.#parts.screen.say(`${name} is ready as a new process, pid ${node.pid}`);
    },
    relabel: async (node, name) => {
      const tier = this.#nextTier(node);
      const outcome = await patchLabels({ url: node.addresses.http }, { tier });
      if (!outcome.ok) return this.#parts.screen.say(`${name} has no other label: ${outcome.error.message}`);
      this.#tiers.set(node, tier);
      this.#report(name, 'relabel', `${name} has the label tier=${tier} now`);
    },
  };

  #report(name: string, action: string, line: string): void {
    this.#parts.screen.did(name, action);
    this.#parts.screen.say(line);
  }

  #nextTier(node: DemoNode): string {
    const tier = this.#tiers.get(node) ?? node.cluster.labels['tier'] ?? '';
    return TIERS[(TIERS.indexOf(tier) + 1) % TIERS.length] ?? tier;
  }
}
