import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Entry, variablesIn } from '../../../../../src/platform/kubernetes/kubeconfig/document.ts';
import { profileFolder } from '../../../../../src/sign-in/login/profile/credential-file.ts';
import { afterLogin, documentOf } from '../../../../helpers/platform/kubeconfig-document.ts';

const EU: Entry = { name: 'eu', server: 'https://eu', mesh: 'acme' };
const PLAIN = afterLogin('', EU);

function as(user: string, session: string, ...groups: readonly string[]): Entry {
  return { ...EU, impersonation: { user, groups: [...groups, `muster:session:signin-${session.repeat(32)}`] } };
}

const userIn = (text: string) => documentOf(text).users.fieldsOf('muster-eu');
const namespaceIn = (text: string) => documentOf(text).contexts.textOf('eu', 'namespace');

describe('the impersonation of a login in a kubeconfig', () => {
  const first = afterLogin(PLAIN, as('muster:bob', 'a', 'muster:pay', 'muster:shop'));

  it.each([
    ['fewer groups', as('muster:bob', 'b')],
    ['more groups', as('muster:bob', 'b', 'muster:a', 'muster:Küche, "1"', 'muster:pay', 'muster:shop')],
    ['another name', as('oidc:alice', 'b', 'oidc:pay')],
  ])('follows a later login with %s, and goes with one that has none', (_, entry) => {
    const text = afterLogin(first, entry);
    expect(userIn(text)).toMatchObject({ as: entry.impersonation?.user, 'as-groups': entry.impersonation?.groups });
    expect(afterLogin(text, entry)).toBe(text);
    expect(afterLogin(text, EU)).toBe(PLAIN);
  });

  it('goes also after an earlier release has rewritten the mark', () => {
    const rewritten = first.replace(/^ {8}as: .*\n/m, '');
    expect(rewritten).not.toBe(first);
    expect(afterLogin(rewritten, EU)).toBe(PLAIN);
  });

  it('leaves one that the user has typed', () => {
    const typed = PLAIN.replace('    exec:\n', '    as: deployer # mine\n    as-groups: [ci]\n$&');
    expect(afterLogin(typed, EU)).toBe(typed);
    expect(afterLogin(typed, as('muster:bob', 'a'))).toBe(typed);
  });
});

describe('the default namespace of a login in a kubeconfig', () => {
  const shop = afterLogin(PLAIN, { ...EU, namespace: 'shop' });

  it('follows later logins', () => {
    expect(namespaceIn(shop)).toBe('shop');
    expect(namespaceIn(afterLogin(shop, { ...EU, namespace: 'pay' }))).toBe('pay');
    expect(afterLogin(shop, EU)).toBe(PLAIN);
  });

  it('leaves one that the user has set, also after a login with the same one', () => {
    let text = shop.replace(/^ {4}namespace: "shop"/m, '    namespace: mine');
    for (const namespace of ['shop', 'mine', 'pay', undefined]) {
      text = afterLogin(text, { ...EU, namespace });
      expect(namespaceIn(text)).toBe('mine');
    }
  });
});

it('the command of a login may use the terminal, also in an entry of an earlier release', () => {
  const released = PLAIN.replace('"IfAvailable"', '"Never"');
  expect(userIn(afterLogin(released, EU))).toMatchObject({ exec: { interactiveMode: 'IfAvailable' } });
});

it("a login names its folder in place of an earlier one, and keeps the owner's variables and v1beta1", () => {
  const edited = PLAIN.replace('k8s.io/v1"', 'k8s.io/v1beta1"').replace(
    /^( *)- name: "MUSTER_LOGIN_DIR"\n.*/m,
    '$1- {name: MUSTER_LOGIN_DIR, value: /earlier}\n$1- {name: BROWSER, value: firefox}',
  );
  expect(userIn(afterLogin(edited, EU))['exec']).toMatchObject({
    apiVersion: 'client.authentication.k8s.io/v1beta1',
    env: [
      { name: 'MUSTER_LOGIN_DIR', value: profileFolder(process.env) },
      { name: 'BROWSER', value: 'firefox' },
    ],
  });
});

const newFolder = async () => mkdtemp(join(tmpdir(), 'muster-folder-'));
const variablesAfter = (...folders: readonly string[]) => {
  let text = '';
  for (const folder of folders) {
    vi.stubEnv('MUSTER_LOGIN_DIR', folder);
    text = afterLogin(text, EU);
  }
  return Object.fromEntries(variablesIn(userIn(text)));
};

it('an entry that logins in two folders have written names neither, also after further logins', async () => {
  const [one, other] = [await newFolder(), await newFolder()];
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await Promise.all([one, other].map(async (folder) => rm(folder, { recursive: true })));
  });
  const link = join(other, 'link');
  await symlink(one, link, 'junction');
  expect(variablesAfter(one, one)).toEqual({ MUSTER_LOGIN_DIR: one });
  expect(variablesAfter(one, link)).toEqual({ MUSTER_LOGIN_DIR: link });
  expect(variablesAfter(one, other)).toEqual({ MUSTER_SHARED_CONTEXT: '1' });
  expect(variablesAfter(one, other, other, one)).toEqual({ MUSTER_SHARED_CONTEXT: '1' });
});
