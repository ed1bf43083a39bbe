import { toApiMessage } from '../../base/metadata.ts';
import type { CoreDriver } from '../../driver/core-driver.ts';
import { type ConfigInput, configFileOf } from '../../platform/config/read.ts';
import type { RunningConfig } from '../../platform/process/reload.ts';
import { everySecond } from '../../platform/timers/every-second.ts';
import type { MeshTls } from '../../transport/tls/mesh-tls.ts';

interface RestartCheckOptions {
  readonly driver: Pick<CoreDriver, 'observe'>;
  readonly tls: Pick<MeshTls, 'fileProblem'> | undefined;
  readonly running: Pick<RunningConfig<object>, 'input' | 'problems' | 'needRestart'>;
  /** The other files that were changed and refused, each in a sentence that anybody may read. */
  readonly refusedFiles: () => readonly string[];
}

/**
 * Publishes why a restarted agent would fail or be refused (docs/operate/troubleshooting.md, "A restart would fail"). A
 * running agent keeps the last usable content of its files, so it survives a bad change that would stop its successor.
 *
 * @returns a function that stops the checks
 */
export function publishRestartProblem(options: RestartCheckOptions): () => void {
  return everySecond(() => options.driver.observe({ restartProblem: restartProblemOf(options) }));
}

/**
 * Returns why a restart would fail, if it would. The text quotes no file, because all members can read it. Pods of
 * different releases compare these texts, so see `saysTheSame` before you reword one.
 */
function restartProblemOf({ tls, running, refusedFiles }: RestartCheckOptions): string | undefined {
  const { input, problems, needRestart } = running;
  if (problems.length > 0 && lacksFile(input)) {
    return 'its configuration file is missing: put it back (in Kubernetes, its Secret), and do not restart it before that';
  }
  if (problems.length > 0) return 'its changed configuration is invalid: see RELOAD_REFUSED in its log';
  if (needRestart.includes('nodeId') || needRestart.includes('mesh')) {
    return 'its configuration now has another id or mesh: check that it has the file of this cluster';
  }
  if (needRestart.includes('gossip.tls.cert')) {
    return 'its configuration has gained or lost the certificate for gossip, so its present peers would refuse it';
  }
  if (tls?.fileProblem === 'older') {
    return 'its certificate file is older than the certificate in use, so peers would refuse it: install the file of its latest invitation, and do not restart it before that';
  }
  if (tls?.fileProblem === 'unusable') {
    return 'its changed certificate for gossip cannot be used: see GOSSIP_CERTIFICATE_UNUSABLE in its log';
  }
  const [refused] = refusedFiles();
  return refused && toApiMessage(refused.charAt(0).toLowerCase() + refused.slice(1).replace(/\.$/, ''));
}

/** Whether the configuration file is gone. The kubelet removes it from running pods when their Secret is deleted. */
function lacksFile(input: ConfigInput): boolean {
  const path = configFileOf(input);
  return path !== undefined && input.exists?.(path) === false;
}
