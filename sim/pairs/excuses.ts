/**
 * The reasons for which a rule of the pairs, or the invariant of a checker, may be broken. Each is a thing that no
 * agent can know, or a rare pair that is not worth a special case in the product. A test checks that the page has the
 * sentence that tells users so. An excuse covers only what its sentence says, so another situation needs its own.
 */
export const EXCUSES = {
  standIn: {
    page: 'docs/limits.md',
    says: 'If a CDN responds for a lost site from a cache that ignores queries, or with a challenge, that site keeps its place',
  },
  cachedRoot: {
    page: 'docs/limits.md',
    says: 'A cache that ignores queries hides a broken URL from the agents.',
  },
  changedRoot: {
    page: 'docs/limits.md',
    says: 'A root that begins to return 404 or 500 at a working site looks like a fault, unless the agent gets the same new status from all other sites.',
  },
  rootInDoubt: {
    page: 'docs/limits.md',
    says: 'Even a shared 404 or 500, or a new redirect, looks like a fault if the site fails, or contact with its agent is lost, within half a minute of the change.',
  },
  gatewayRoot: {
    page: 'docs/limits.md',
    says: 'A root that always returns 502 or 504 at a working site looks like a fault',
  },
  unroutedRoot: {
    page: 'docs/limits.md',
    says: 'One that always returns 503 does so when that site has just failed, or contact with its agent is lost.',
  },
  newFirewall: {
    page: 'docs/limits.md',
    says: 'A new firewall between an agent and a URL looks like a fault too',
  },
  lossyLink: {
    page: 'docs/limits.md',
    says: 'as does a link that drops large packets, or heavy packet loss while contact is lost',
  },
  unwatchable: {
    page: 'docs/limits.md',
    says: 'A URL that stops responding goes unnoticed by a cluster whose requests reach no third site either or, if there is none, not even its own URL.',
  },
  ownUrl: {
    page: 'docs/limits.md',
    says: 'A pod also ignores a silence at its own URL if it has never reached it',
  },
  neverWorked: {
    page: 'docs/limits.md',
    says: 'At a URL that has never worked for an agent, only 502, 504, 52x and an expired certificate count. So an ingress that has returned 503 from the start keeps its place',
  },
  replacedUrl: {
    page: 'docs/limits.md',
    says: 'A URL that has replaced another is judged in the same way after a maintenance, and by a new pod whose cluster has not stored its fault yet.',
  },
  forgottenFault: {
    page: 'docs/limits.md',
    says: 'A URL that has never worked can lead for some seconds after a maintenance, until the agent has found its fault again.',
  },
  firstRedirect: {
    page: 'docs/limits.md',
    says: 'A mistyped URL counts as working once it redirects, even to the status page of a lost site.',
  },
  noneWorked: {
    page: 'docs/limits.md',
    says: 'Until any URL has worked, not even those replies count',
  },
  shared404: {
    page: 'docs/limits.md',
    says: 'A broken ingress goes unnoticed if its 404 is new at every site that responds',
  },
  usual404: {
    page: 'docs/limits.md',
    says: 'So does the 404 of a broken ingress at a site whose root has always returned 404.',
  },
  refused: {
    page: 'docs/limits.md',
    says: 'An ingress that refuses the agents, as for a client certificate, hides a new fault from them',
  },
  onlyPeer: {
    page: 'docs/limits.md',
    says: 'An agent with one peer left cannot tell whether that peer or its own uplink is gone',
  },
  allSilent: {
    page: 'docs/limits.md',
    says: 'If all other sites fall silent together, it records its own failure instead of theirs.',
  },
  agentFoundDead: {
    page: 'docs/limits.md',
    says: 'a cluster whose gossip alone is blocked counts as failed',
  },
  failsOwnCheck: {
    page: 'docs/limits.md',
    says: 'A server that fails its check counts as failed, even if its users are served.',
  },
  heldAfterTwoCauses: {
    page: 'docs/limits.md',
    says: 'One outage can count as two if a server seems to recover from another fault just before its failing check counts.',
  },
  heldAfterHiddenFault: {
    page: 'docs/limits.md',
    says: 'The same happens if a fault is hidden for a while, as when all other sites begin to return the 404 of a broken ingress too.',
  },
  heldAfterLimit: {
    page: 'docs/limits.md',
    says: "It also happens if a rate limit rejects the agents' requests with 503 while contact with the site's agent is lost.",
  },
  heldForCopy: {
    page: 'docs/limits.md',
    says: 'A server can also be held back for the failures of a restored copy that has taken its place in the list.',
  },
  silenceAfterRefusal: {
    page: 'docs/limits.md',
    says: 'The memberlist can name an outdated cause for almost a minute if a broken URL first refuses the agents, as with 403, and then times out.',
  },
  storedFault: {
    page: 'docs/limits.md',
    says: 'A new pod can report a failure that is already over, because it starts with the faults that its cluster has stored. Its first requests correct that.',
  },
  limitedReturn: {
    page: 'docs/limits.md',
    says: "A site can show as failed for some seconds after a maintenance if its rate limit rejects the agents' requests with 503.",
  },
  noNews: {
    page: 'docs/internals/services.md',
    says: 'Without gossip, an agent learns of no recovery and of no start or end of a maintenance.',
  },
  openQuestion: {
    page: 'docs/internals/services.md',
    says: "If a member's pods were just asking each other whether any server works, the answer never arrives, so the agent takes it for a no.",
  },
  startingReader: {
    page: 'docs/internals/services.md',
    says: 'A pod whose server is still starting leaves its own cluster out of its list while the other pods fail a check',
  },
} as const;

export type Excuse = keyof typeof EXCUSES;
