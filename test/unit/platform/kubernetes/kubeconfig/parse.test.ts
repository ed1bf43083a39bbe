import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { kubeconfigAccess } from '../../../../../src/platform/kubernetes/kubeconfig/credentials.ts';
import { KubeconfigFiles } from '../../../../../src/platform/kubernetes/kubeconfig/files.ts';

const HUB = `current-context: hub
contexts:
- name: hub
  context: { cluster: hub, user: me }
clusters:
- name: hub
  cluster:
    server: https://hub.example.com
`;

let folder: string;
let path: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-kubeconfig-'));
  path = join(folder, 'config');
});

afterEach(async () => rm(folder, { recursive: true }));

/** The error for credentials and that for a change; empty if there is none. */
async function problems(): Promise<readonly [string, string]> {
  const opened = await new KubeconfigFiles([path]).read();
  const read = await kubeconfigAccess(path, undefined).catch((error: Error) => error);
  return [read instanceof Error ? read.message : '', opened.ok ? '' : opened.error];
}

describe('a kubeconfig for credentials and for a change', () => {
  it.each([
    ['a: [', 'is no YAML'],
    ["clusters:\n- name: 'a\nusers:\n", 'at line 4'],
    ['a: 1\na: 2\n', 'is no YAML'],
    ['a: *b\n', 'is no YAML: Unresolved alias'],
    ['kind: Config\n---\nkind: Config\n', 'is no YAML'],
    ['just a text', 'is no kubeconfig: it is no map (line 1)'],
    ['- 1\n', 'is no kubeconfig: it is no map'],
    ['users: []\nkind: Pod\n', 'is no kubeconfig: its kind is not Config (line 2)'],
    ['clusters: {}\n', 'is no kubeconfig: clusters is no list (line 1)'],
    ['contexts:\n- name: a\n- 5\n', 'is no kubeconfig: entry 2 of contexts has no name (line 3)'],
    [`a: ${'['.repeat(100)}${']'.repeat(100)}`, 'is no YAML: it nests lists and maps deeper than 100'],
  ])('gets the same message with file, line and cause: %j', async (text, message) => {
    await writeFile(path, text);
    const [read, opened] = await problems();
    expect(read).toContain(`${path} is no `);
    expect(read).toContain(message);
    expect(opened).toBe(`${read}; the file was not changed`);
  });

  it('may have 32 MiB', async () => {
    await writeFile(path, `${HUB}# ${'x'.repeat(2 ** 20)}\n`);
    expect(await problems()).toEqual(['', '']);
    await truncate(path, 32 * 2 ** 20 + 1);
    const message = `${path} is no kubeconfig: it is no file of up to 32 MiB`;
    expect(await problems()).toEqual([message, message]);
  });

  it('is not awaited from a pipe', async () => {
    execFileSync('mkfifo', [path]);
    const message = expect.stringContaining('it is no file');
    expect(await problems()).toEqual([message, message]);
  });

  it('has no entries if it is the null device', async () => {
    path = devNull;
    expect(await problems()).toEqual([`${devNull} has no current context`, '']);
  });

  it('must exist only for credentials', async () => {
    expect(await problems()).toEqual([`the kubeconfig ${path} cannot be read: ENOENT`, '']);
  });

  it('may have aliases', async () => {
    await writeFile(
      path,
      HUB.replace('current-context: hub', 'current-context: &hub hub').replaceAll('name: hub', 'name: *hub'),
    );
    expect(await problems()).toEqual(['', '']);
  });

  it.each([
    [HUB.replace('cluster: hub', 'cluster: other'), /has no cluster "other"$/],
    [HUB.replace('cluster: hub,', ''), /has an invalid context "hub": cluster: .* \(line 4\)$/],
    [`${HUB}users:\n- name: me\n  user:\n    token: 5\n`, /has an invalid user "me": token: .* \(line 12\)$/],
    [HUB.replace('context: hub', 'context: []'), /current-context is no text \(line 1\)$/],
  ])('needs valid entries only where they are used: %#', async (text, message) => {
    await writeFile(path, text);
    expect(await problems()).toEqual([expect.stringMatching(message), '']);
  });
});
