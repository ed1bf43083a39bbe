import { FullScreen } from '../terminal/full-screen.ts';
import type { StandardOutput } from '../terminal/standard-output.ts';
import type { ActionName } from './action.ts';
import { DEMO_PREFER } from './clusters.ts';
import { type DemoDisplay, stamped } from './display.ts';
import { FailoverStory } from './failover-story.ts';
import { frameLines } from './frame.ts';
import { Choice } from './keys.ts';
import type { DemoNode } from './node.ts';
import { DemoStory } from './story.ts';
import type { View } from './view.ts';

const REDRAW_MS = 1_000;
/**
 * How long the screen collects the agents' responses before it processes them together. In a large demo, responses
 * arrive too often to redraw for each.
 */
const GATHER_MS = 100;
const KEPT_EVENTS = 20;

/** The display for an interactive terminal: a live table, and below it the changes that the agents notice. */
export class DemoScreen implements DemoDisplay {
  readonly choice: Choice;
  showsHelp = false;
  readonly #nodes: readonly DemoNode[];
  readonly #output: StandardOutput;
  readonly #screen: FullScreen;
  readonly #timer: NodeJS.Timeout;
  readonly #story = new DemoStory();
  readonly #failover = new FailoverStory();
  #views: readonly View[] = [];
  #events: readonly string[] = [];
  #isOpen = true;
  #gathering: NodeJS.Timeout | undefined;

  /** @param nodes at least one */
  constructor(output: StandardOutput, nodes: readonly DemoNode[]) {
    this.choice = new Choice(nodes.length);
    this.#nodes = nodes;
    this.#output = output;
    this.#screen = new FullScreen(output);
    this.#timer = setInterval(() => this.draw(), REDRAW_MS);
    output.onResize(() => this.draw());
  }

  get chosen(): DemoNode {
    const node = this.#nodes[this.choice.at];
    if (node === undefined) throw new Error('a node is chosen');
    return node;
  }

  did(cluster: string, action: ActionName): void {
    this.#failover.did(cluster, action, performance.now());
    this.#story.did(cluster, action, performance.now());
  }

  say(line: string): void {
    // Pending updates are older than the message, so they are processed first.
    if (this.#gathering !== undefined) this.#look();
    this.#add([line]);
    this.draw();
  }

  update(views: readonly View[]): void {
    this.#views = views;
    // A failover is so short that its time must not include the gathering.
    this.#add(this.#failover.saw(views, performance.now()));
    this.#gathering ??= setTimeout(() => this.#look(), GATHER_MS);
  }

  draw(): void {
    if (!this.#isOpen || this.#views.length === 0) return;
    const { columns = 80, rows = 24 } = this.#output.size() ?? {};
    const { pid, addresses } = this.chosen;
    const details = `its page: ${addresses.http.href}?prefer=${DEMO_PREFER}  pid ${pid}`;
    const keys = { chosen: this.choice.at, details, help: this.showsHelp };
    const scene = { views: this.#views, events: this.#events, keys };
    this.#screen.draw(frameLines(scene, { columns, rows, color: this.#output.color }));
  }

  /** Restores the terminal. Later messages are discarded. */
  close(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#gathering);
    this.draw();
    this.#isOpen = false;
    this.#screen.close();
  }

  #look(): void {
    clearTimeout(this.#gathering);
    this.#gathering = undefined;
    this.#add(this.#story.saw(this.#views, performance.now()));
    this.draw();
  }

  #add(lines: readonly string[]): void {
    this.#events = [...this.#events, ...lines.map(stamped)].slice(-KEPT_EVENTS);
  }
}
