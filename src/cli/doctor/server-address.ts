/**
 * Detects a server that listens only on the pod's IP address. Such a server passes the kubelet's probe, but refuses the
 * agent's check on loopback.
 */
import { open } from 'node:fs/promises';
import { endianness } from 'node:os';
import ipaddr from 'ipaddr.js';
import { type Finding, warning } from '../../base/finding.ts';
import { probeService } from '../../checks/probes/service/probe.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { checkedAddress } from '../../platform/config/self-check.ts';
import { formatHostPort, isLoopback, isUnspecified } from '../../platform/net/address.ts';
import { REASONS } from '../../platform/net/failure-reason.ts';
import type { NodeInfo } from '../../remote/agent-api.ts';

const TIMEOUT_MS = 2_000;
const MAX_ADDRESSES = 4;
/** Linux lists the sockets of the whole pod in these files. */
const SOCKET_TABLES = ['/proc/net/tcp', '/proc/net/tcp6'];
/** Matches a row of a socket table in the state LISTEN (0A). The groups are the local address and port. */
const LISTENER = /^ *\d+: ([\dA-F]{8}|[\dA-F]{32}):([\dA-F]{4}) \S+ 0A /;

/**
 * Checks whether the failing server responds at another address than loopback. The finding is only a warning, because
 * it explains a failure that the check of the agent already reports.
 */
export async function checkServerAddress(
  { serviceCheckUrl = '', serviceCheckHost }: Partial<EffectiveConfig['cluster']>,
  service: NodeInfo['service'],
): Promise<readonly Finding[]> {
  const checked = checkedAddress(serviceCheckUrl);
  if (service === undefined || service.status === 'READY' || checked === undefined || !isLoopback(checked.host))
    return [];
  const hosts = (await listenersOn(checked.port)).filter((host) => host !== checked.host && !isUnspecified(host));
  if (hosts.length === 0) return [];
  const options = { host: serviceCheckHost };
  const { message } = await probeService(serviceCheckUrl, TIMEOUT_MS, options);
  if (message !== REASONS.get('ECONNREFUSED')) return [];
  for (const host of hosts.slice(0, MAX_ADDRESSES)) {
    const address = formatHostPort({ host, port: checked.port });
    const { status } = await probeService(
      Object.assign(new URL(serviceCheckUrl), { host: address }).href,
      TIMEOUT_MS,
      options,
    );
    if (status === 'UNREACHABLE') continue;
    const text = `responds at ${address}, but refuses connections at ${formatHostPort(checked)}, where the agent checks it`;
    return [warning('service', text, `Let your server listen on 0.0.0.0, or also on ${checked.host}`)];
  }
  return [];
}

/** Returns the local addresses at which a socket listens on a port. The result is empty on systems other than Linux. */
async function listenersOn(port: number): Promise<readonly string[]> {
  const hosts = new Set<string>();
  for (const table of SOCKET_TABLES) {
    const file = await open(table).catch(() => undefined);
    // Read line by line, because the table of a busy server is very large.
    for await (const row of file?.readLines() ?? []) {
      const [, host, rowPort = ''] = LISTENER.exec(row) ?? [];
      if (host !== undefined && Number.parseInt(rowPort, 16) === port) hosts.add(addressIn(host));
    }
  }
  return [...hosts];
}

/**
 * Decodes an IP address from a socket table. The kernel prints it as 32-bit words, each in the byte order of the
 * machine.
 */
function addressIn(hex: string): string {
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  return ipaddr.process(ipaddr.fromByteArray([...bytes]).toString()).toString();
}
