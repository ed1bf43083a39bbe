import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { AuthServer } from '../../auth-server/server.ts';
import { type AuthConfig, loadAuthConfig, needsRestart } from '../../config/auth.ts';
import type { FlagValues } from '../../config/layer.ts';
import { findAccess } from '../../kubernetes/find-access.ts';
import { createLogger } from '../../observability/logger.ts';
import { createServerMetrics } from '../../observability/server-metrics.ts';
import { configInput } from '../../process/config-input.ts';
import type { ExitCode } from '../../process/exit-code.ts';
import { misconfigured, runService, type Service } from '../../process/life-cycle.ts';
import { version } from '../../process/version.ts';
import { printManifest } from './print-manifest.ts';

/** How long the requests in progress may take after a signal. */
const STOP_MS = 4_000;
const RELOAD_WARNING =
  'the changed configuration is refused, and the former one stays in use: see RELOAD_REFUSED in the log';
const MISREAD_WARNING =
  'it has started with a setting that does not mean what it seems to: see MUSTER_CONFIG_MISREAD in the log';

/** `muster auth-server`: lets people sign in to this cluster, until a signal. */
export async function runAuthServer(flags: FlagValues): Promise<ExitCode> {
  const source = configInput(flags);
  if (flags['printManifest'] === true) return printManifest(source);
  const loaded = loadAuthConfig(source);
  if (!loaded.ok) return misconfigured(loaded.error);
  const logger = createLogger(loaded.value.log);
  const open = async (): Promise<Service<AuthConfig>> => openAuthServer(loaded.value, logger);
  return runService({
    command: 'muster auth-server',
    source,
    load: loadAuthConfig,
    warnings: loaded.value.warnings,
    logger,
    open,
  });
}

async function openAuthServer(config: AuthConfig, logger: Logger): Promise<Service<AuthConfig>> {
  let isReloadRefused = false;
  const warnings = (): readonly string[] => [
    ...(isReloadRefused ? [RELOAD_WARNING] : []),
    ...(config.warnings === undefined ? [] : [MISREAD_WARNING]),
  ];
  const { kubeconfig, nodeId } = config;
  const access = await findAccess(kubeconfig === undefined ? {} : { kubeconfig }, process.env);
  for (const problem of access.warnings ?? []) logger.warn({ code: 'KUBECONFIG_IGNORED', problem }, problem);
  const server = await AuthServer.start({
    config,
    access,
    logger,
    warnings,
    metrics: createServerMetrics({ version }),
  });
  return {
    start: async () => Promise.resolve({ nodeId, authAddress: server.address }),
    reload: (loaded) => {
      isReloadRefused = !loaded.ok;
      if (!loaded.ok) return;
      server.reload(loaded.value);
      if (needsRestart(config, loaded.value)) {
        logger.warn({ code: 'RESTART_NEEDED' }, 'some changed settings of the auth server need a restart');
      }
    },
    stopping: 'stopping',
    // Clients that never finish, and agents that never answer, must not hold the process.
    stop: async () => Promise.race([server.stop(), delay(STOP_MS)]),
  };
}
