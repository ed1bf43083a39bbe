/**
 * The reasons for which a rule may be broken. Each is a thing that no agent can know, or a rare pair that is not worth
 * a special case in the product. A test checks that the page has the sentence that tells users so.
 */
export const EXCUSES = {
  standIn: {
    page: 'docs/limits.md',
    says: 'If a CDN responds for a lost site from a cache that ignores queries, or with a challenge, that site keeps its place',
  },
  changedRoot: {
    page: 'docs/limits.md',
    says: 'A root that begins to return 404 or 500 at one working site looks like a fault',
  },
  gatewayRoot: {
    page: 'docs/limits.md',
    says: 'A root that always returns 502 or 504 at a working site looks like a fault',
  },
  newFirewall: {
    page: 'docs/limits.md',
    says: 'A new firewall between an agent and a URL looks like a fault too',
  },
  unwatchable: {
    page: 'docs/limits.md',
    says: 'A broken URL goes unnoticed by a cluster whose requests reach no other URL either',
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
  noNews: {
    page: 'docs/internals/services.md',
    says: 'Without gossip, an agent learns of no recovery and of no start or end of a maintenance.',
  },
  startingReader: {
    page: 'docs/internals/services.md',
    says: 'A pod whose server is still starting leaves its own cluster out of its list while the other pods fail a check',
  },
} as const;

export type Excuse = keyof typeof EXCUSES;
