/** What the supervisor and its agent send over their IPC channel. */
import type { Result } from '../../base/result.ts';
import type { HostPort } from '../../platform/net/address.ts';

export interface Binds {
  readonly http: HostPort;
  readonly metrics?: HostPort | undefined;
}

/** What the supervisor can request of a running agent. */
export interface Reports {
  readonly probes: {
    /** The body of `/readyz`. */
    readonly readiness: { readonly status: 'ready' | 'not_ready' };
    readonly isLinked: boolean;
  };
  readonly metrics: { readonly contentType: string; readonly text: string };
}

export type AgentMessage =
  /** The agent is about to listen. */
  | { readonly type: 'binds'; readonly binds: Binds }
  | { readonly type: 'report'; readonly name: keyof Reports; readonly report?: Reports[keyof Reports] | undefined };

export type SupervisorMessage =
  /** The HTTP port is free. `metrics` has the address at which the supervisor serves the metrics, or why it cannot. */
  | { readonly type: 'handover'; readonly metrics: Result<string | undefined, string> }
  | { readonly type: 'request'; readonly name: keyof Reports };
