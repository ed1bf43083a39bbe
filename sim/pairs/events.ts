/** The ordinary events that can hit a site. All times are in seconds. */

/** What can be wrong at a site. Each switch is on or off. */
export type Switch =
  | 'crash' // All servers have ended, and refuse connections.
  | 'hang' // All servers accept connections, and respond to nothing.
  | 'podDown' // The server of the first pod is down.
  | 'blip' // The health path returns 503 while users are served.
  | 'slow' // The health path takes 400 ms.
  | 'ingress' // The ingress returns 503 for everything.
  | 'redirect' // The ingress redirects the health path while users are served.
  | 'lost' // All machines with pods are gone.
  | 'cdn' // A CDN returns 522 for the lost site.
  | 'cached' // A cache returns 200 for the lost site.
  | 'empty404' // The ingress outlasts the site's pods, and returns 404 while none is ready.
  | 'empty500' // The same with the status 500.
  | 'gossipCut' // Only gossip with the other sites is dropped.
  | 'uplink' // Nothing passes between this site and the others. Its own URL works from within.
  | 'maintenance'
  | 'zero' // The Deployment has no pods.
  | 'rollout'; // A rollout begins each time this is switched on.

/** A switch that is on between two times. */
export interface Span {
  readonly name: Switch;
  readonly from: number;
  readonly to: number;
}

export interface EventKind {
  /** Returns the switches of an event that is to take so many seconds, with times from its start. */
  readonly spans: (seconds: number) => readonly Span[];
  /** Whether it can hit all sites at once. */
  readonly isShared?: boolean;
  /** Whether it has a short length of its own. */
  readonly isShort?: boolean;
}

export type EventKinds = Readonly<Record<string, EventKind>>;

function lasting(...names: readonly Switch[]): EventKind {
  return { spans: (seconds) => names.map((name) => ({ name, from: 0, to: seconds })) };
}

function short(name: Switch, seconds: number): EventKind {
  return { spans: () => [{ name, from: 0, to: seconds }], isShort: true };
}

function shared(kind: EventKind): EventKind {
  return { ...kind, isShared: true };
}

/** A maintenance in which the Deployment is scaled to zero. The pods return `lead` seconds before its end. */
function scaledToZero(lead: number): EventKind {
  return {
    spans: (seconds) => [
      { name: 'maintenance', from: 0, to: seconds },
      { name: 'zero', from: 5, to: seconds - lead },
    ],
  };
}

/** The events that are played alone and in pairs. */
export const PAIRED_EVENTS: EventKinds = {
  crash6: shared(short('crash', 6)),
  crash: shared(lasting('crash')),
  hang: shared(lasting('hang')),
  podDown: lasting('podDown'),
  blip2: shared(short('blip', 2)),
  blip6: short('blip', 6),
  slow: lasting('slow'),
  ingress: shared(lasting('ingress')),
  redirect: shared(lasting('redirect')),
  lost: lasting('lost'),
  lostCdn: lasting('lost', 'cdn'),
  lost404: lasting('lost', 'empty404'),
  lost500: lasting('lost', 'empty500'),
  gossipCut: lasting('gossipCut'),
  uplink: lasting('uplink'),
  maint: lasting('maintenance'),
  // As the manual says, the maintenance ends when the pods are ready.
  maintZero: scaledToZero(30),
  rollout: shared(short('rollout', 1)),
};

/** Crashes of 1 to 39 s, which end around each of the agent's time limits. */
const CRASH_SECONDS = Array.from({ length: 20 }, (_, index) => 2 * index + 1);

/** The events that are played only alone. */
export const SINGLE_EVENTS: EventKinds = {
  maintZeroEarly: scaledToZero(0),
  lostCached: lasting('lost', 'cached'),
  ...Object.fromEntries(CRASH_SECONDS.map((seconds) => [`crash${seconds}`, short('crash', seconds)])),
};
