import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addAdmin } from '../../../../src/admin/folder/add-admin.ts';
import { readCa } from '../../../../src/admin/folder/authority.ts';
import { CA_KEY, FIRST_POLICY, POLICY_KEY } from '../../../../src/admin/folder/files.ts';
import { initMesh } from '../../../../src/admin/folder/init.ts';
import { newUserKey } from '../../../../src/platform/security/user-key.ts';
import { recordingInvocation } from '../../../helpers/admin/recording-invocation.ts';
import { SkippingClock } from './clock.ts';
import { Clone, git } from './clone.ts';
import type { ClusterFile, ClusterKind } from './cluster.ts';
import { Ledger } from './ledger.ts';
import { Mesh } from './mesh.ts';

export const ADMINISTRATORS = ['alice', 'bob'] as const;
export type Administrator = (typeof ADMINISTRATORS)[number];

/** With `own keys` the folder has `admins.json`. With a `shared key` each clone has a copy of one `policy.key`. */
export type Setup = 'own keys' | 'shared key';

/** The clusters that differ from the default kind. */
const LAYOUTS = {
  'auth servers': {},
  'plain agents': {
    ap: { isAgentOnly: true, ownLabels: { site: 'own' } },
    edge: { isAgentOnly: true, isOutbound: true },
  },
  'outbound clusters': { ap: { isOutbound: true }, lab: { isAgentOnly: true }, edge: { isOutbound: true } },
} as const;
export type Layout = keyof typeof LAYOUTS;

/** Two administrators with a clone each, and their mesh. */
export class Team {
  readonly setup: Setup;
  readonly clock = new SkippingClock();
  readonly mesh = new Mesh();
  readonly ledger = new Ledger(this.mesh);
  readonly clones: Readonly<Record<Administrator, Clone>>;
  /** The latest invitation of each cluster, until it is installed. */
  readonly pending = new Map<string, ClusterFile>();
  /** The steps so far and their output, for the message of a failure. */
  readonly transcript: string[] = [];
  /** Runs the last interrupted command again, to its end. */
  repeat: (() => Promise<void>) | undefined;
  readonly #root: string;

  private constructor(setup: Setup, root: string) {
    this.setup = setup;
    this.#root = root;
    this.clones = { alice: new Clone(join(root, 'alice')), bob: new Clone(join(root, 'bob')) };
  }

  /** No cluster is invited yet. */
  static async create(setup: Setup, layout: Layout, ids: readonly string[]): Promise<Team> {
    const root = await mkdtemp(join(tmpdir(), 'muster-model-'));
    const team = new Team(setup, root);
    const { alice, bob } = team.clones;
    const bobsKey = newUserKey();
    const kinds: Readonly<Record<string, ClusterKind>> = LAYOUTS[layout];
    for (const id of ids) await team.mesh.add(id, kinds[id] ?? {}, root);
    await initMesh(alice.folder, { mesh: 'acme' }, recordingInvocation());
    alice.write(FIRST_POLICY, 'users: []\n');
    if (setup === 'own keys') {
      const { caKey } = await readCa(alice.folder);
      await addAdmin(alice.folder, { name: 'alice', caKey });
      await addAdmin(alice.folder, { name: 'bob', publicKey: bobsKey.publicKey, caKey });
    }
    await git(root, 'init', '--bare', '--initial-branch=main', 'origin');
    await alice.git('init', '--initial-branch=main');
    await alice.commit();
    await alice.git('remote', 'add', 'origin', join(root, 'origin'));
    await alice.git('push', '--set-upstream', 'origin', 'main');
    await git(root, 'clone', 'origin', 'bob');
    bob.write(CA_KEY, alice.read(CA_KEY));
    bob.write(POLICY_KEY, setup === 'own keys' ? bobsKey.pem : alice.read(POLICY_KEY));
    return team;
  }

  async close(): Promise<void> {
    await this.mesh.close();
    this.clock.restore();
    await rm(this.#root, { recursive: true });
  }
}
