import { execFile } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Admin, parseAdmins } from '../../../../src/admin/folder/admins.ts';
import { type InvitedCluster, parseClusterList } from '../../../../src/admin/folder/cluster-list.ts';
import { ADMINS, CLUSTER_LIST, POLICY_KEY } from '../../../../src/admin/folder/files.ts';
import { parsePrivateKey, publicKeyOf } from '../../../../src/platform/security/user-key.ts';

const CONFLICT_MARKER = /^(?:<{7}|={7}|>{7}).*\n/gm;

export async function git(cwd: string, ...args: readonly string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], GIT_CONFIG_GLOBAL: devNull, GIT_CONFIG_NOSYSTEM: '1' };
  const author = ['-c', 'user.name=admin', '-c', 'user.email=admin@example.com'];
  return (await promisify(execFile)('git', [...author, ...args], { cwd, env })).stdout;
}

/** The entries of a `clusters.yaml` by id. */
export type Entries = ReadonlyMap<string, InvitedCluster>;

function entriesIn(text: string): Entries {
  const list = parseClusterList(text);
  if (!list.ok) throw new Error(`${CLUSTER_LIST} ${list.error}:\n${text}`);
  return new Map(list.value.clusters.map((entry) => [entry.id, entry]));
}

/** One administrator's clone of the mesh's folder. */
export class Clone {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  get entries(): Entries {
    return entriesIn(this.read(CLUSTER_LIST));
  }

  get admins(): readonly Admin[] {
    const admins = parseAdmins(this.has(ADMINS) ? this.read(ADMINS) : '[]');
    if (!admins.ok) throw new Error(`${ADMINS} ${admins.error}`);
    return admins.value;
  }

  get publicKey(): string {
    const key = parsePrivateKey(this.read(POLICY_KEY));
    if (!key.ok) throw new Error(key.error);
    return publicKeyOf(key.value);
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  has(name: string): boolean {
    return existsSync(this.path(name));
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  write(name: string, text: string): void {
    writeFileSync(this.path(name), text, { mode: 0o600 });
  }

  async git(...args: readonly string[]): Promise<string> {
    return git(this.folder, ...args);
  }

  async commit(message = 'Change the folder'): Promise<void> {
    await this.git('add', '--all');
    await this.git('commit', '--allow-empty', '--message', message);
  }

  /**
   * Commits and merges. In a conflict of the list the administrator accepts both sides, if Muster can read the result.
   * In any other conflict they take the colleague's file.
   *
   * @returns the entries of both sides, unless the list of one was thrown away
   */
  async pull(): Promise<readonly Entries[] | undefined> {
    await this.commit();
    const ours = this.entries;
    let isListMerged = true;
    await this.git('pull', '--no-rebase', '--no-edit').catch(async (error: unknown) => {
      const conflicts = (await this.git('diff', '--name-only', '--diff-filter=U')).split('\n').filter(Boolean);
      if (conflicts.length === 0) throw error;
      for (const name of conflicts) {
        const both = this.read(name).replaceAll(CONFLICT_MARKER, '');
        if (name === CLUSTER_LIST) isListMerged = parseClusterList(both).ok;
        if (name === CLUSTER_LIST && isListMerged) this.write(name, both);
        else this.write(name, await this.git('show', `:3:${name}`).catch(() => both));
      }
      await this.commit('Merge');
    });
    return isListMerged ? [ours, entriesIn(await this.git('show', `origin/main:${CLUSTER_LIST}`))] : undefined;
  }
}
