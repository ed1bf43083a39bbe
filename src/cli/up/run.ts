import { setTimeout as sleep } from 'node:timers/promises';
import { runAgent } from '../../node/agent.ts';
import { hasAuthServer, loadAuthConfig } from '../../platform/config/auth.ts';
import type { Draft } from '../../platform/config/draft.ts';
import { WAIT_VARIABLE } from '../../platform/config/layer.ts';
import { loadConfig } from '../../platform/config/load.ts';
import { given, readSettings } from '../../platform/config/read.ts';
import { createLogger } from '../../platform/observability/logger.ts';
import type { Tracing } from '../../platform/observability/tracing.ts';
import { configInput } from '../../platform/process/config-input.ts';
import type { ExitCode } from '../../platform/process/exit-code.ts';
import { misconfigured } from '../../platform/process/life-cycle.ts';
import { defaultDataFolder } from '../../state/data-folder.ts';
import { AuthServerProcess } from './auth-server.ts';

/**
 * `muster up`: runs the agent in this process, and the auth server in a second one if the cluster has one.
 *
 * @param program the entry point of the command `muster`
 */
export async function runUp(file: string, program: string, tracing: Tracing | undefined): Promise<ExitCode> {
  if (process.env[WAIT_VARIABLE] === 'true') await waitForNetwork(file);
  const input = configInput({ config: file });
  const config = loadConfig(input);
  const flags = { config: file, ...(config.ok && given({ dataDir: defaultDataFolder(config.value, process.env) })) };
  const { draft } = readSettings(input, []);
  const reason = whyNoAuthServer(draft);
  if (reason !== undefined) {
    const message = `starting the agent without sign-in, because ${reason}`;
    if (config.ok) createLogger(config.value.log).info({ code: 'NO_AUTH_SERVER' }, message);
    return runAgent(flags, tracing);
  }
  const problems = [config, loadAuthConfig(input)].flatMap((loaded) => (loaded.ok ? [] : loaded.error));
  if (problems.length > 0) return misconfigured(problems);
  const authServer = new AuthServerProcess(program, file);
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => void authServer.stop());
  try {
    // Make the agent announce the auth server. If that server never starts, the cluster is then reported as not
    // enforcing the policy.
    const announced = hasAuthServer(draft) === undefined ? { hasAuthServer: 'true' } : {};
    return await runAgent({ ...flags, ...announced }, tracing, async () => authServer.stop());
  } finally {
    // The auth server is stopped even if the agent could not start.
    await authServer.stop();
  }
}

/**
 * Waits while the only problem of the configuration is that the host has no address to advertise, as before its first
 * DHCP lease.
 */
async function waitForNetwork(file: string): Promise<void> {
  const lacksOnlyAddress = (): boolean => {
    const config = loadConfig(configInput({ config: file }));
    return !config.ok && config.error.every(({ code }) => code === 'MUSTER_CONFIG_NO_ROUTABLE_ADDRESS');
  };
  if (!lacksOnlyAddress()) return;
  // Without a listener, `systemctl reload` would end the process, and systemd would not restart it.
  process.on('SIGHUP', () => undefined);
  process.stderr.write('waiting for the network: this host has no routable address, and gossip.advertise is not set\n');
  while (lacksOnlyAddress()) await sleep(1000);
}

/**
 * Policy keys alone do not ask for an auth server, because every invitation has them. Nor does kubectl's current
 * context, which may be the cluster of another mesh.
 */
function whyNoAuthServer(draft: Draft): string | undefined {
  if (draft.find('cluster.hasAuthServer') === false) return 'cluster.hasAuthServer is false';
  const isWanted = hasAuthServer(draft);
  if (isWanted === false) return 'neither auth.usersFile nor policy.keys is set';
  if (isWanted === true || draft.source('auth.kubeconfig')?.kind !== 'default') return undefined;
  return 'neither MUSTER_AUTH_KUBECONFIG nor MUSTER_HAS_AUTH_SERVER is set';
}
