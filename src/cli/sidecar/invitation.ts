import { isIP } from 'node:net';
import { err, type Result } from '../../base/result.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { loadConfig } from '../../platform/config/load.ts';
import { formatProblem } from '../../platform/config/problem.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { readInput } from '../../platform/files/read.ts';
import { podInput } from '../../preflight/settings.ts';

/** Returns the settings that an agent would take from an invitation, or the reasons why it cannot be used. */
export async function readInvitation(
  file: string,
  isForGateway: boolean,
): Promise<Result<EffectiveConfig, readonly string[]>> {
  const text = file === '-' ? err('name the file of the invitation') : await readInput(file, MAX_BYTES.configuration);
  if (!text.ok) return err([text.error]);
  const notOne = 'it is not an invitation: "muster invite --output FILE" writes one';
  if (!/\bnodeId\b/.test(text.value)) return err([notOne]);
  const loaded = loadConfig(podInput({ MUSTER_CONFIG: 'muster.yaml' }, text.value));
  if (!loaded.ok) return err(loaded.error.map(formatProblem));
  const { outbound, gossip } = loaded.value;
  if (gossip.tls.cert === undefined || (!outbound && gossip.advertise.port === 'bound')) return err([notOne]);
  if (isForGateway && (outbound || isIP(gossip.advertise.host) !== 0))
    return err(['a gateway routes by name, so --gateway needs an invitation with a DNS name as its --host']);
  return loaded;
}
