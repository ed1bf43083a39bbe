import { nodeId } from '../../../src/base/brands.ts';
import type { Input } from '../../../src/gossip/contract/input.ts';

/** After this time both ends close a link that carries nothing, ms. */
const SILENCE = 10_000;

interface Wiring {
  readonly now: () => number;
  readonly later: (delay: number, action: () => void) => void;
  /** Whether both nodes run, and packets pass between them. */
  readonly connects: (member: string, relay: string) => boolean;
  readonly acceptsLinks: (relay: string) => boolean;
  readonly input: (name: string, input: Input) => void;
}

interface Link {
  readonly member: string;
  readonly relay: string;
  heardAt: number;
}

/** The links between the outbound members of a `VirtualMesh` and their relays. The name of a node must be its id. */
export class VirtualLinks {
  readonly #wiring: Wiring;
  readonly #links = new Set<Link>();

  constructor(wiring: Wiring) {
    this.#wiring = wiring;
  }

  has(member: string, relay: string): boolean {
    return [...this.#links].some((link) => link.member === member && link.relay === relay);
  }

  open(member: string, relay: string): void {
    const { now, later, connects, acceptsLinks, input } = this.#wiring;
    later(10, () => {
      if (!connects(member, relay) || !acceptsLinks(relay)) {
        input(member, { kind: 'linkClosed', peer: nodeId(relay) });
        return;
      }
      const link = { member, relay, heardAt: now() };
      this.#links.add(link);
      input(relay, { kind: 'linkOpened', peer: nodeId(member) });
      input(member, { kind: 'linkOpened', peer: nodeId(relay) });
      this.#check(link);
    });
  }

  /** Closes the links of a node, or only that to another one. The other ends notice it unless packets are lost. */
  close(name: string, other?: string): void {
    for (const link of this.#links) {
      const ends = [link.member, link.relay];
      const far = ends.find((end) => end !== name);
      if (far === undefined || !ends.includes(name) || (other !== undefined && far !== other)) continue;
      this.#links.delete(link);
      this.#wiring.later(2, () => this.#wiring.input(far, { kind: 'linkClosed', peer: nodeId(name) }));
    }
  }

  /** Ends all links of a node at both ends, as a proxy does that restarts. */
  reset(name: string): void {
    for (const link of this.#links) if (link.member === name || link.relay === name) this.#end(link);
  }

  #check(link: Link): void {
    const { now, later, connects } = this.#wiring;
    if (!this.#links.has(link)) return;
    if (connects(link.member, link.relay)) link.heardAt = now();
    if (now() - link.heardAt >= SILENCE) this.#end(link);
    else later(1_000, () => this.#check(link));
  }

  #end(link: Link): void {
    this.#links.delete(link);
    this.#wiring.input(link.member, { kind: 'linkClosed', peer: nodeId(link.relay) });
    this.#wiring.input(link.relay, { kind: 'linkClosed', peer: nodeId(link.member) });
  }
}
