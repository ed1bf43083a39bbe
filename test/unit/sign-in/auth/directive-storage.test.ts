import { describe, expect, it } from 'vitest';
import { directiveJson } from '../../../../src/directives/json.ts';
import { createLogger } from '../../../../src/platform/observability/logger.ts';
import { recordDirectives } from '../../../../src/sign-in/auth/policy/directive-records.ts';
import type { PolicyInForce } from '../../../../src/sign-in/auth/policy/effective-policy.ts';
import { HeldDirectives } from '../../../../src/sign-in/auth/policy/held.ts';
import { DirectiveStorage } from '../../../../src/sign-in/auth/policy/storage.ts';
import { type Directive, MAX_DIRECTIVE_BYTES } from '../../../../src/store/directive.ts';
import { MESH, PolicyAuthor } from '../../../helpers/directives/policy-author.ts';
import { auditLog } from '../../../helpers/platform/audit-log.ts';
import { FakeCluster } from '../../../helpers/sign-in/fake-cluster.ts';

const [author, other] = [new PolicyAuthor(), new PolicyAuthor()];

interface ReplicaOptions {
  readonly authors?: readonly PolicyAuthor[];
  readonly former?: Pick<PolicyInForce, 'fallback' | 'restore'>;
  readonly now?: () => number;
}

function replicaOf(api: FakeCluster, { authors = [author], former, now }: ReplicaOptions = {}) {
  const held = new HeldDirectives({ mesh: MESH, keys: authors.map(({ publicKey }) => publicKey) }, now);
  const log: unknown[] = [];
  const logger = createLogger({ level: 'info', format: 'json' }, { write: (line) => log.push(JSON.parse(line)) });
  let passed: (() => void) | undefined;
  const storage = new DirectiveStorage({ api, held, logger, passed: () => passed?.(), ...(former && { former }) });
  /** Adds directives, and runs a pass. */
  const store = async (...directives: readonly Directive[]): Promise<readonly string[]> => {
    await held.add(directives);
    await new Promise<void>((resolve) => {
      passed = resolve;
      storage.wake();
    });
    return Array.from(held.current.values(), ({ name, version }) => `${name}@${version}`).toSorted();
  };
  return { held, storage, log, store };
}

const note = (name: string, version: number, by = author): Directive => by.sign(name, { version });
const policy = (version: number): Directive => author.sign('', { kind: 'policy', version });
const textsIn = ({ objects }: FakeCluster): string => [...objects.values()].map((each) => each.directives).join('');

describe('the storage of directives', () => {
  it('gives them to a later process, also if its clock is far behind', async () => {
    const cluster = new FakeCluster();
    const first = replicaOf(cluster);
    const version = Date.now();
    const largest = author.sign('', { kind: 'policy', version, content: new Uint8Array(MAX_DIRECTIVE_BYTES) });
    await first.store(largest, note('a', version));
    expect(first.storage.stored).toBe(first.held.current.checksum);
    const later = replicaOf(cluster, { now: () => 0 });
    expect(later.held.isLoaded).toBe(false);
    const before = [...cluster.objects];
    expect(await later.store()).toEqual([`@${version}`, `a@${version}`]);
    expect(later.held.isLoaded).toBe(true);
    expect([...cluster.objects]).toEqual(before);
  });

  it('never goes back to an older one when replicas write at once', async () => {
    const cluster = new FakeCluster();
    const replicas = [1, 2, 3].map(() => replicaOf(cluster));
    await Promise.all(replicas.map(async ({ store }, index) => store(note('a', 3 - index), note(`own${index}`, 1))));
    await replicas[0]?.store(note('a', 9));
    expect(await replicas[2]?.store(note('a', 5))).toContain('a@9');
    expect(await replicaOf(cluster).store()).toEqual(['a@9', 'own0@1', 'own1@1', 'own2@1']);
  });

  it('ignores damaged, forged and foreign lines with a warning, and removes them', async () => {
    const cluster = new FakeCluster();
    await replicaOf(cluster).store(note('a', 1));
    const intact = textsIn(cluster);
    const bad = [{ ...note('a', 1), version: 2 }, note('b', 1, other), author.sign('c', {}, 'other-mesh')];
    const lines = ['{"kind":', intact, ...bad.map((each) => JSON.stringify(directiveJson(each)))];
    for (const [path, object] of cluster.objects)
      cluster.objects.set(path, { ...object, directives: lines.join('\n') });
    const { store, log } = replicaOf(cluster);
    expect(await store()).toEqual(['a@1']);
    expect(log).toMatchObject([{ code: 'STORED_DIRECTIVES_IGNORED', damaged: 1, untrusted: 3 }]);
    expect(textsIn(cluster)).toBe(intact);
  });

  it('discards those of a removed key, also of the last one', async () => {
    const cluster = new FakeCluster();
    const { held, store } = replicaOf(cluster, { authors: [author, other] });
    await store(note('a', 1), note('b', 1, other));
    held.setKeys([author.publicKey]);
    expect(await store()).toEqual(['a@1']);
    expect(textsIn(cluster)).not.toContain(other.publicKey);
    held.setKeys([]);
    await store();
    expect(textsIn(cluster)).toBe('');
  });

  it.each(['reload', 'restart'])(
    'a discarded directive gets one audit record after a %s, and a forged one none',
    async (how) => {
      const cluster = new FakeCluster();
      const running = replicaOf(cluster, { authors: [author, other] });
      const block = other.sign('mallory', { kind: 'block' });
      await running.store(note('a', 1), block);
      const forged = [
        { ...block, name: 'eve' },
        { ...block, signer: 'no key' },
      ].map((each) => JSON.stringify(directiveJson(each)));
      for (const [path, object] of cluster.objects)
        cluster.objects.set(path, { ...object, directives: [object.directives, ...forged].join('\n') });
      const { held, store } = how === 'reload' ? running : replicaOf(cluster);
      const { logger, records } = auditLog();
      recordDirectives(held, logger);
      held.setKeys([author.publicKey]);
      expect(await store()).toEqual(['a@1']);
      expect(records.filter(({ audit }) => audit === 'discard')).toMatchObject([
        { code: 'DIRECTIVE_DISCARDED', of: 'block', name: 'mallory', signer: other.publicKey },
      ]);
    },
  );

  it('keeps what a replica with a new key has stored', async () => {
    const cluster = new FakeCluster();
    const old = replicaOf(cluster);
    await old.store(note('a', 1));
    await replicaOf(cluster, { authors: [author, other] }).store(note('a', 3, other));
    await old.store(note('a', 2));
    expect(await replicaOf(cluster, { authors: [author, other] }).store()).toEqual(['a@3']);
  });

  it('creates an object again that somebody has deleted', async () => {
    const cluster = new FakeCluster();
    const { store } = replicaOf(cluster);
    await store(note('a', 1), note('b', 1));
    cluster.objects.clear();
    await store(note('a', 2));
    expect(await replicaOf(cluster).store()).toEqual(['a@2', 'b@1']);
  });

  it('keeps the former policy beside one that is unusable', async () => {
    const cluster = new FakeCluster();
    const restored: number[] = [];
    const restore = async ({ version }: Directive): Promise<void> => void restored.push(version);
    await replicaOf(cluster, { former: { fallback: policy(1), restore } }).store(policy(2));
    expect(await replicaOf(cluster, { former: { fallback: undefined, restore } }).store()).toEqual(['@2']);
    expect(restored).toEqual([1]);
  });
});
