import { existsSync } from 'node:fs';
import { access, constants, mkdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { rawMessageOf } from '../base/text.ts';
import { type EffectiveConfig, isReplica } from '../platform/config/effective.ts';
import type { Environment } from '../platform/config/layer.ts';
import { OWNER_ALL } from '../platform/files/owner.ts';
import { SNAPSHOT_FILE } from './snapshot/snapshot.ts';

/**
 * Returns the default data folder of an agent, in the user's state folder (XDG Base Directory Specification). It is
 * undefined if the configuration already says where to keep the state.
 */
export function defaultDataFolder(
  { mesh, nodeId, dataDir, stateSecret }: EffectiveConfig,
  env: Environment,
): string | undefined {
  if (dataDir !== undefined || stateSecret !== undefined) return undefined;
  const named = env['XDG_STATE_HOME'] ?? '';
  return join(isAbsolute(named) ? named : join(homeFolder(), '.local', 'state'), 'muster', mesh, nodeId);
}

interface DefaultFolder {
  readonly dataDir?: string;
  /** Why the folder cannot be written. */
  readonly problem?: string;
  /** The folder, if it cannot be written but has a snapshot. */
  readonly readOnlyDataDir?: string;
}

/**
 * Creates the default data folder for an agent with certificates, which would otherwise forget its revocations at a
 * restart. Replicas get none, because they would share it.
 */
export async function createDefaultFolder(config: EffectiveConfig, env: Environment): Promise<DefaultFolder> {
  const path = config.gossip.tls.cert === undefined || isReplica(config) ? undefined : defaultDataFolder(config, env);
  if (path === undefined) return {};
  try {
    await mkdir(path, { recursive: true, mode: OWNER_ALL });
    await access(path, constants.W_OK);
    return { dataDir: path };
  } catch (error) {
    return { problem: rawMessageOf(error), ...(existsSync(join(path, SNAPSHOT_FILE)) && { readOnlyDataDir: path }) };
  }
}

/** Returns the configuration with the default data folder, if an agent of this member has created that. */
export function withDefaultFolder(config: EffectiveConfig, env: Environment): EffectiveConfig {
  const dataDir = defaultDataFolder(config, env);
  return dataDir !== undefined && existsSync(dataDir) ? { ...config, dataDir } : config;
}

/** A user without a home gets `/`, as in Docker. The agent then runs, and warns if it cannot write there. */
function homeFolder(): string {
  try {
    return homedir() || '/';
  } catch {
    return '/';
  }
}
