import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { warn } from '../../terminal/complain.ts';
import { LoopbackKubeconfig } from './loopback-kubeconfig.ts';
import { LoopbackProxy } from './loopback-proxy.ts';
import { proxyFolder } from './paths.ts';

interface TemporaryOptions {
  /** The user's kubeconfigs, whose contexts are copied. Default: none. */
  readonly personal?: readonly string[];
  readonly context?: string | undefined;
  readonly port?: number | undefined;
}

/**
 * Serves the tunnels while `use` runs, with a kubeconfig that is deleted afterwards.
 *
 * @param command as typed, for messages
 */
export async function withTemporaryProxy<Value>(
  command: string,
  { personal = [], context, port }: TemporaryOptions,
  use: (kubeconfig: LoopbackKubeconfig) => Promise<Value>,
): Promise<Value> {
  const kubeconfig = new LoopbackKubeconfig(join(proxyFolder(process.env), randomUUID()), personal, context);
  const proxy = await LoopbackProxy.start(kubeconfig, { port, report: (line) => warn(command, line) });
  try {
    return await use(kubeconfig);
  } finally {
    await proxy.close();
    await rm(kubeconfig.path, { force: true });
  }
}
