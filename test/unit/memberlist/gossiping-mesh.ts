import { unixMillis } from '../../../src/base/brands.ts';
import { invariant } from '../../../src/base/invariant.ts';
import type { NodeMetadata } from '../../../src/base/metadata.ts';
import { DEFAULT_GOSSIP_CONFIG, type GossipConfig } from '../../../src/gossip/contract/config.ts';
import type { MemberView } from '../../../src/gossip/contract/view.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';
import { encodeMetadata, validMetadataOf } from '../../../src/wire/metadata.ts';
import { isReadyQuestioned } from '../../../src/wire/replica-notes.ts';
import { RelayedMesh } from '../../helpers/gossip/relayed-mesh.ts';
import { EPOCH, type NodeOptions } from '../../helpers/gossip/virtual-mesh.ts';
import { Rig } from './rig.ts';

export const READY = { status: 'READY', since: unixMillis(EPOCH), message: '' } as const;
export const SIGNED: Partial<GossipConfig> = { signed: true };
export const REPLICATED: Partial<GossipConfig> = { signed: true, replicated: true };
const POLL_MS = 250;

export function metadataOf(name: string, changes: Partial<NodeMetadata> = {}): Uint8Array {
  const service = { serviceUrl: `https://${name}.example.com`, service: READY };
  const relay = name.startsWith('r') ? { relaysGossip: true } : {};
  return encodeMetadata({ apiEndpoint: '', apiPort: 443, labels: { name }, ...service, ...relay, ...changes });
}

export const named = (kind: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${kind}${at}`);

/** A mesh in virtual time, and a reader beside its first member that takes every list. */
export class Stage {
  readonly mesh = new RelayedMesh(Number(process.env['FUZZ_SEED'] ?? 1));
  readonly own: string;
  /** The agent of the first member. A restart replaces it. */
  rig: Rig;
  /** The members in whose record a question is open. */
  readonly questioned = new Set<string>();
  expiry: string | undefined;
  warning: string | undefined;
  /** The most URLs that have had requests open at once. */
  mostOpen = 0;
  readonly #options: NodeOptions;
  #held = '';

  constructor(names: readonly string[], config = SIGNED) {
    this.own = names[0] ?? '';
    const { deadRetention, leftRetention } = DEFAULT_GOSSIP_CONFIG;
    const join = names
      .filter((name) => name.startsWith('r'))
      .slice(0, 3)
      .map((name) => `${name}:1`);
    this.#options = { join, config: { deadRetention, leftRetention, ...config } };
    for (const name of names) this.start(name);
    this.rig = this.#follow();
    this.read(30);
  }

  start(name: string, options: NodeOptions = {}): void {
    this.mesh.start(name, {
      ...this.#options,
      address: this.mesh.addressOf(name),
      metadata: metadataOf(name),
      ...options,
    });
  }

  restart(hasState: boolean): void {
    const core = this.mesh.core(this.own);
    const pending = core.pendingMembers();
    const state = {
      remembered: [...core.otherRecords(), ...pending.remembered],
      localDeaths: new Map([...core.localDeaths(), ...pending.localDeaths]),
    };
    this.mesh.kill(this.own);
    this.start(this.own, hasState ? state : {});
    this.rig = this.#follow(this.rig);
  }

  block(how: 'drops' | 'refuses' = 'drops'): void {
    const address = this.mesh.addressOf(this.own);
    if (how === 'drops') this.mesh.cut((one) => one === this.own);
    else this.mesh.refuses = (from, to) => from === address || to === address;
  }

  heal(): void {
    this.mesh.cut(() => false);
    this.mesh.refuses = () => false;
  }

  /** Lets time pass without a request. */
  wait(seconds: number): void {
    for (let passed = 0; passed < seconds * 1_000; passed += POLL_MS) {
      const ms = Math.min(POLL_MS, seconds * 1_000 - passed);
      this.mesh.run(ms);
      this.rig.wait(ms / 1_000);
      this.mostOpen = Math.max(this.mostOpen, new Set([...this.rig.open].map(({ name }) => name)).size);
    }
  }

  /** Returns the different lists that the reader has held. */
  read(seconds: number): readonly string[] {
    const lists: string[] = [];
    for (let passed = 0; passed < seconds * 1_000; passed += POLL_MS) {
      if ((this.rig.list.outage() ?? this.rig.list.joining()) === undefined) {
        const { services, warning } = this.rig.list.services({ selector: [], prefer: [] });
        this.#held = services
          .map(({ id }) => id)
          .toSorted()
          .join(' ');
        this.warning = warning;
      }
      if (lists.at(-1) !== this.#held) lists.push(this.#held);
      this.wait(POLL_MS / 1_000);
    }
    return lists;
  }

  #follow(before?: Rig): Rig {
    const { mesh, own } = this;
    const shown = (view: MemberView): SourceMember => {
      const decoded = validMetadataOf(view.metadata);
      invariant(decoded !== undefined, 'the metadata are valid');
      return Object.assign(view, {
        decoded,
        isQuestioned: isReadyQuestioned(view.metadata),
        gossipedState: mesh.core(own).record(view.id)?.state,
      });
    };
    const member = (id: string): SourceMember | undefined => {
      const view = mesh.shown(own, id);
      return view && shown(view);
    };
    const rig: Rig = new Rig([], {
      node: {
        nodeId: own,
        members: () => mesh.members(own).map(shown),
        member,
        revision: () => mesh.core(own).revision,
        status: () => ({ ...mesh.status(own), ...rig.status }),
        lastContact: () => mesh.core(own).lastContact,
        listening: () => true,
        expiry: () => this.expiry,
      },
    });
    Object.assign(rig.urls, before?.urls);
    rig.reliesOnCalls = before?.reliesOnCalls === true;
    mesh.watch = (name, effect) => {
      if (name !== own || effect.kind !== 'event' || effect.event.kind !== 'memberChanged') return;
      rig.list.memberChanged(effect.event.id);
      rig.list.update();
    };
    rig.list.port.subscribe((id) => {
      if (member(id)?.isQuestioned === true) this.questioned.add(id);
      else this.questioned.delete(id);
    });
    for (const { id } of mesh.members(own)) rig.list.memberChanged(id);
    rig.list.update();
    return rig;
  }
}
