import { GOSSIP_KEEP_ALIVE_MS } from '../../../src/platform/net/keep-alive.ts';
import { run } from './command.ts';
import type { Host } from './network.ts';

/** Ten probes of TCP keepalive, and some slack. */
const PROBING_MS = 15_000;

interface OpenSocket {
  /** `LOCAL REMOTE` */
  readonly ends: string;
  /** Without keepalive, an idle connection has no timer. */
  readonly hasTimer: boolean;
  readonly idleMs: number;
}

/** The open connections of a host at its address for gossip, dialled and accepted. */
export function socketsOf({ inside, address }: Host): readonly OpenSocket[] {
  const lines = run([...inside, 'ss', '-HOtnoi', 'state', 'established', 'src', address]).split('\n');
  return lines.filter(Boolean).map((line) => ({
    ends: line.split(/\s+/).slice(2, 4).join(' '),
    hasTimer: line.includes('timer:('),
    idleMs: Number(/lastrcv:(\d+)/.exec(line)?.[1] ?? 0),
  }));
}

/** Whether TCP keepalive should have closed a connection by now that a NAT has forgotten. */
export function isOverdue({ idleMs }: OpenSocket): boolean {
  return idleMs > GOSSIP_KEEP_ALIVE_MS + PROBING_MS;
}

/** The ends of {@link socketsOf}. */
export function connectionsOf(host: Host): readonly string[] {
  return socketsOf(host).map(({ ends }) => ends);
}

/** The addresses at which a host accepts TCP connections. */
export function listenersOf({ inside }: Host): readonly string[] {
  const lines = run([...inside, 'ss', '-HOtnl']).split('\n');
  return lines.flatMap((line) => line.split(/\s+/)[3] ?? []);
}
