import pLimit from 'p-limit';
import { millis } from '../../base/brands.ts';
import { advertisedAddress } from '../../config/advertise.ts';
import type { EffectiveConfig } from '../../config/effective.ts';
import { formatHostPort } from '../../net/address.ts';
import { ClientPool } from '../../node/grpc/client-pool.ts';
import { gossipService } from '../../node/grpc/service.ts';
import { endpointOf, parsePeerAddress } from '../../node/peer-address.ts';
import { resolveTarget } from '../../node/resolver.ts';
import type { MeshTls } from '../../node/tls/mesh-tls.ts';
import type { ListedMember } from '../../remote/agent/agent-api.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { type Finding, problem } from './finding.ts';

export const TIMEOUT = millis(5_000);
export const AT_ONCE = 10;
const WHAT = 'peer';
const OF_BOOTSTRAP =
  ' (a bootstrap address in the configuration; its cluster may not be started yet, or may have been removed)';
export const SERVICE = gossipService({ bytes: () => undefined, delta: () => undefined });

/**
 * Asks each bootstrap node and each member that has not left and is not outbound whether it reaches this agent. The answer shows that both
 * directions work.
 *
 * @param members as the agent lists them; empty if it does not run
 */
export async function checkPeers(
  config: EffectiveConfig,
  tls: MeshTls | undefined,
  members: readonly ListedMember[],
): Promise<readonly Finding[]> {
  const others = members.filter(
    ({ isLocal, left, address }) => !isLocal && left !== true && !isOutboundAddress(address),
  );
  const known = new Map(others.map((member) => [member.address, member]));
  const own = advertisedAddress(config.gossip.advertise, config.gossip.bind.port);
  const bootstrap = await bootstrapAddresses(config, (address) => address === own || known.has(address));
  const addresses = new Set([...known.keys(), ...bootstrap.addresses.filter((address) => !leadsTo(address, own))]);
  addresses.delete(own);
  const refused = new Set<string>();
  const pool = new ClientPool(TIMEOUT, {
    proxy: config.gossip.proxy,
    tls,
    distrusted: (_reason, address) => void refused.add(address),
  });
  const asked = await pLimit(AT_ONCE).map(addresses, async (address) =>
    ask(pool, address, known.get(address), config, refused),
  );
  pool.close();
  return [...bootstrap.findings, ...asked.flatMap((finding) => finding ?? [])];
}

/** Resolves the bootstrap targets. Each name without an address is a problem. */
export async function bootstrapAddresses({ gossip }: EffectiveConfig, isAdvertised: (address: string) => boolean) {
  const addresses: string[] = [];
  const findings: Finding[] = [];
  for (const { target } of gossip.bootstrapPeers) {
    const found = await resolveTarget(target, { isProxied: gossip.proxy !== undefined, isAdvertised }).catch(() => []);
    if (found.length === 0) findings.push(problem(WHAT, `${target} has no address: check the name`));
    addresses.push(...found);
  }
  return { addresses, findings };
}

function leadsTo(address: string, endpoint: string): boolean {
  const parsed = parsePeerAddress(address);
  return parsed !== undefined && formatHostPort(endpointOf(parsed)) === endpoint;
}

/**
 * Returns nothing if the address is that of this agent.
 *
 * @param refused the addresses whose certificate the pool has refused; something runs there
 */
async function ask(
  pool: ClientPool,
  address: string,
  member: ListedMember | undefined,
  { nodeId, mesh, gossip }: EffectiveConfig,
  refused: ReadonlySet<string>,
): Promise<Finding | undefined> {
  const name = member === undefined ? address : `${member.id} at ${address}`;
  const request = { source: nodeId, mesh, target: nodeId };
  const outcome = await pool.call(SERVICE.probe, address, 'fresh', request);
  const hint = member === undefined && !refused.has(address) ? OF_BOOTSTRAP : '';
  if (!outcome.ok) return problem(WHAT, `${name} can not be reached from here: ${outcome.detail}${hint}`);
  if (!outcome.answer.ok) return problem(WHAT, `${name} does not answer as an agent: ${outcome.answer.error.detail}`);
  const { source, reached } = outcome.answer.value.message;
  if (source === nodeId) return undefined;
  if (reached) return { what: WHAT, text: `${source} at ${address}: both directions work` };
  const own = advertisedAddress(gossip.advertise, gossip.bind.port);
  const checks =
    'check that it runs at this address and has joined (a peer probes only members that it knows), that its port is open, and that the clocks of both hosts agree';
  const text = `${source} at ${address} does not reach this agent at ${own}: ${checks}. The log of ${source} may have another reason`;
  return problem(WHAT, text);
}
