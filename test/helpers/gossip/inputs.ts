import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { Effect } from '../../../src/gossip/contract/effect.ts';
import type { Input } from '../../../src/gossip/contract/input.ts';
import type { Diff, Heartbeat } from '../../../src/gossip/contract/messages.ts';
import type { MemberRecord } from '../../../src/store/record.ts';
import { digestOf } from '../store/records.ts';
import { EPOCH, type VirtualMesh } from './virtual-mesh.ts';

type InputOf<Kind extends Input['kind']> = Extract<Input, { kind: Kind }>;

/** A broadcast from `source` with these records. */
export function receivedBroadcast(
  records: readonly MemberRecord[],
  source = 'peer',
  mesh = 'default',
): InputOf<'diffReceived'> {
  return { kind: 'diffReceived', call: -1, message: { ...diffFrom(source, { delta: records, pushOnly: true }), mesh } };
}

/** A heartbeat from `source`. Missing fields are omitted, as by a peer that does not support the extension fields. */
export function receivedHeartbeat(
  source: string,
  fields: Partial<Heartbeat> = {},
  call = -1,
): InputOf<'heartbeatReceived'> {
  const message = {
    source: nodeId(source),
    mesh: 'default',
    sentAt: unixMillis(EPOCH),
    digest: digestOf([]),
    ...fields,
  };
  return { kind: 'heartbeatReceived', call, message };
}

/** A diff that is empty except for the given fields. */
export function diffFrom(source: string, fields: Partial<Diff> = {}): Diff {
  return { source: nodeId(source), mesh: 'default', delta: [], digest: digestOf([]), pushOnly: false, ...fields };
}

/** Passes an input to a node and returns the immediate effects. */
export function effectsOf(mesh: VirtualMesh, name: string, input: Input): readonly Effect[] {
  const effects: Effect[] = [];
  mesh.watch = (by, effect) => {
    if (by === name) effects.push(effect);
  };
  mesh.poke(name, input);
  mesh.watch = () => {};
  return effects;
}

/** An effect of a node, and its virtual time in ms. */
export interface NodeEffect {
  readonly at: number;
  readonly by: string;
  readonly effect: Effect;
}

/** Runs a mesh for some time and returns the effects of its nodes. */
export function effectsDuring(mesh: VirtualMesh, ms: number): readonly NodeEffect[] {
  const effects: NodeEffect[] = [];
  mesh.watch = (by, effect) => effects.push({ at: mesh.now, by, effect });
  mesh.run(ms);
  mesh.watch = () => {};
  return effects;
}

/** The effects of one kind. */
export function ofKind<Kind extends Effect['kind']>(
  kind: Kind,
  effects: readonly NodeEffect[],
): readonly (NodeEffect & { readonly effect: Extract<Effect, { kind: Kind }> })[] {
  return effects.flatMap(({ effect, ...rest }) => (isKind(kind, effect) ? [{ ...rest, effect }] : []));
}

function isKind<Kind extends Effect['kind']>(kind: Kind, effect: Effect): effect is Extract<Effect, { kind: Kind }> {
  return effect.kind === kind;
}
