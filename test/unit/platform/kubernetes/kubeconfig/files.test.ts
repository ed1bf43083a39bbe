import { chmod, mkdtemp, readdir, readFile, readlink, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ok } from '../../../../../src/base/result.ts';
import type { Entry } from '../../../../../src/platform/kubernetes/kubeconfig/document.ts';
import { KubeconfigFiles } from '../../../../../src/platform/kubernetes/kubeconfig/files.ts';
import { removeMembers } from '../../../../../src/platform/kubernetes/kubeconfig/merge.ts';
import { usualKubeconfigs, windowsHome } from '../../../../../src/platform/kubernetes/kubeconfig/paths.ts';
import { writeContexts } from '../../../../../src/sign-in/login/profile/contexts.ts';
import { asOrdinaryUser } from '../../../../helpers/general/ordinary-user.ts';
import { afterLogin, documentOf } from '../../../../helpers/platform/kubeconfig-document.ts';

const EU: Entry = { name: 'eu', server: 'https://eu', mesh: 'acme' };
const MOVED = { ...EU, server: 'https://moved' };
const THEIRS = 'kind: Config\n';
const SIGNED_IN = afterLogin('', EU).replace('    user: "muster-eu"\n', '$&    namespace: shop\n');

let [folder, a, b] = ['', '', ''];
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-kubeconfigs-'));
  await chmod(folder, 0o777);
  [a, b] = [join(folder, 'a'), join(folder, 'b')];
});
afterEach(async () => rm(folder, { recursive: true }));

const encoded = (text: string): Buffer => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');
const textOf = async (path: string): Promise<string> => readFile(path, 'utf8');
const login = async (paths: readonly [string, ...string[]], ...entries: readonly Entry[]) =>
  writeContexts(new KubeconfigFiles(paths), entries, ['muster']);

async function create(path: string, text: string, mode = 0o666): Promise<void> {
  await writeFile(path, text);
  await chmod(path, mode);
}

describe('with several files in KUBECONFIG', () => {
  it('a context in the second file is updated there and keeps its namespace; a new one goes to the first', async () => {
    await Promise.all([create(a, THEIRS), create(b, SIGNED_IN)]);
    await login([a, b], MOVED, { ...EU, name: 'us' });
    expect(await textOf(b)).toBe(SIGNED_IN.replace(EU.server, MOVED.server));
    const first = documentOf(await textOf(a));
    expect([first.contexts.names, first.currentContext]).toEqual([['us'], '']);
  });

  it('new entries go to the first file that exists, else to the last one', async () => {
    await login([a, b], EU);
    expect(await readdir(folder)).toEqual(['b']);
    await login([a, b, join(folder, 'missing', 'c')], { ...EU, name: 'us' });
    expect(await readdir(folder)).toEqual(['b']);
    expect(documentOf(await textOf(b)).contexts.names).toEqual(['eu', 'us']);
  });

  it('new entries skip a read-only file and the null device', async () => {
    await create(a, THEIRS, 0o444);
    expect(await asOrdinaryUser(async () => login([devNull, a, b], EU))).toMatchObject({ ok: true });
    expect([await textOf(a), await textOf(b)]).toEqual([THEIRS, afterLogin('', EU)]);
  });

  it('an entry in a read-only file is copied to an earlier file, or else nothing is written', async () => {
    await Promise.all([create(a, THEIRS), create(b, SIGNED_IN, 0o444)]);
    const refused = await asOrdinaryUser(async () => login([b, a], MOVED, { ...EU, name: 'us' }));
    expect(refused).toEqual({ ok: false, error: expect.stringContaining(`${b} cannot be written`) });
    expect(await textOf(a)).toBe(THEIRS);
    await asOrdinaryUser(async () => login([a, b], MOVED));
    const { clusters, contexts } = documentOf(await textOf(a));
    expect([clusters.textOf('eu', 'server'), contexts.names]).toEqual([MOVED.server, []]);
  });

  it('the first file is restored if the second can not be written', async () => {
    await Promise.all([create(a, THEIRS), create(b, SIGNED_IN, 0o444)]);
    const refused = await asOrdinaryUser(async () =>
      new KubeconfigFiles([a, b]).change((document) => {
        document.setCluster({ ...EU, name: 'us' });
        return ok(removeMembers(document, 'acme', new Set(['eu'])));
      }),
    );
    expect([refused.ok, await textOf(a), await textOf(b)]).toEqual([false, THEIRS, SIGNED_IN]);
  });

  it('a symbolic link stays, and counts as one file with its target', async () => {
    await Promise.all([create(b, THEIRS), symlink(b, a)]);
    expect(await login([a, b], EU)).toMatchObject({ ok: true });
    expect([await readlink(a), await textOf(b)]).toEqual([b, afterLogin(THEIRS, EU)]);
  });

  it('only the file that gets a ticket becomes private', async () => {
    await Promise.all([create(a, THEIRS, 0o644), create(b, SIGNED_IN, 0o644)]);
    await login([a, b], { ...EU, proxy: 'https://eu:ticket@gateway/' });
    expect([(await stat(a)).mode & 0o777, (await stat(b)).mode & 0o777]).toEqual([0o644, 0o600]);
  });

  it('pruning also removes the copy that an entry hides', async () => {
    await Promise.all([create(a, SIGNED_IN), create(b, SIGNED_IN)]);
    const pruned = await new KubeconfigFiles([a, b]).change((all) => ok(removeMembers(all, 'acme', new Set(['eu']))));
    expect(pruned).toMatchObject({ value: { paths: [a, b] } });
    expect(await textOf(b)).not.toContain('muster');
  });

  it('logins to several meshes at once lose no entry', async () => {
    await Promise.all([create(a, THEIRS), create(b, THEIRS)]);
    await Promise.all([login([a, b], EU), login([b, a], { ...EU, mesh: 'lab' }), login([a, b], { ...EU, mesh: 'x' })]);
    expect((await Promise.all([a, b].map(textOf))).join('').match(/^- context:/gm)).toHaveLength(3);
    const all = await new KubeconfigFiles([a, b]).read();
    expect(all.ok && all.value.contexts.names).toHaveLength(3);
  });
});

it('a kubeconfig in UTF-16 with CRLF, as PowerShell writes it, stays so', async () => {
  await writeFile(a, encoded(THEIRS));
  await login([a], EU);
  expect(await readFile(a)).toEqual(encoded(afterLogin(THEIRS, EU)));
});

describe('on Windows', () => {
  it('KUBECONFIG has semicolons and quotes', () => {
    const KUBECONFIG = 'C:\\a;;"D:\\b;c\\config";C:\\a';
    expect(usualKubeconfigs({ KUBECONFIG }, { home: '', delimiter: ';' })).toEqual(['C:\\a', 'D:\\b;c\\config']);
  });

  it.each([
    [['C:\\me', 'H:\\'], 'C:\\me'],
    [['C:\\me', 'H:\\', 'D:\\git'], 'D:\\git'],
    [['D:\\git', 'C:\\me\\.kube\\config'], 'C:\\me'],
    [['C:\\me\\.kube\\config', 'H:\\.kube\\config'], 'H:\\'],
    [[], undefined],
  ])("the home directory is kubectl's: with %j it is %s", (existing: readonly string[], home) => {
    const env = { HOME: 'D:\\git', HOMEDRIVE: 'H:', HOMEPATH: '\\', USERPROFILE: 'C:\\me' };
    expect(windowsHome(env, (path) => existing.includes(path))).toBe(home);
  });
});
