// @module-tag long
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { createFolder } from '../../../../src/admin/folder/create.ts';
import { listNewPolicyKey } from '../../../../src/admin/folder/new-policy-key.ts';
import { inviteCluster } from '../../../../src/admin/invitation/invite.ts';
import { type InviteFlags, parseInviteFlags } from '../../../../src/cli/invite/flags.ts';
import { createAuthority } from '../../../../src/platform/security/authority.ts';
import { newUserKey } from '../../../../src/platform/security/user-key.ts';
import { recordingInvocation } from '../../../helpers/admin/recording-invocation.ts';

const [OLD, NEW, OTHER] = [newUserKey(), newUserKey(), newUserKey()];
const REFUSAL = /^eu would lose the policy key \S{8}, .*--policy-key.*--drop-policy-keys$/;

let parent = '';
let invocation = recordingInvocation();
const path = (name: string): string => join(parent, name);
const read = async (name: string): Promise<string> => readFile(path(name), 'utf8');

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'muster-policy-keys-'));
  invocation = recordingInvocation();
  await createFolder(path('acme'), 'acme', await createAuthority('acme', new Date()), { 'policy.key': OLD.pem });
  await invite({ output: path('eu.yaml') });
});
afterEach(async () => {
  await rm(parent, { recursive: true });
});

/** @returns the policy keys that the cluster gets */
async function invite(flags: InviteFlags = {}, id = 'eu'): Promise<readonly string[] | undefined> {
  const given = parseInviteFlags(id, { host: `${id}.example.com`, ...flags });
  if (!given.ok) throw new Error(given.error.join());
  const invited = await inviteCluster(path('acme'), given.value, invocation);
  if (!invited.ok) throw new Error(invited.error);
  return (parse(invited.value.config) as { policy?: { keys: string[] } }).policy?.keys;
}

async function policyInit(name: 'policy.key' | 'policy.next.key'): Promise<void> {
  await writeFile(path(`acme/${name}`), NEW.pem);
  await listNewPolicyKey(path('acme'), NEW.publicKey, name === 'policy.next.key', invocation);
}

const finishRotation = async (): Promise<void> => rename(path('acme/policy.next.key'), path('acme/policy.key'));

async function forgetListedKeys(): Promise<void> {
  const list = parse(await read('acme/clusters.yaml')) as object;
  await writeFile(
    path('acme/clusters.yaml'),
    stringify(list, (key, value: unknown) => (key === 'policyKeys' ? undefined : value)),
  );
}

describe.each([
  { known: 'clusters.yaml', isListed: true, hasFile: false },
  { known: 'clusters.yaml and the file of --output', isListed: true, hasFile: true },
  { known: 'the file of --output, in a folder whose list has no keys', isListed: false, hasFile: true },
])('muster invite, if $known has the policy keys of the cluster,', ({ isListed, hasFile }) => {
  const again = async (flags: InviteFlags = {}) => invite({ ...(hasFile && { output: path('eu.yaml') }), ...flags });
  beforeEach(async () => (isListed ? undefined : forgetListedKeys()));

  it('refuses a folder with another key, and changes nothing', async () => {
    await writeFile(path('acme/policy.key'), NEW.pem);
    const before = [await read('eu.yaml'), await read('acme/clusters.yaml')];
    await expect(again()).rejects.toThrow(REFUSAL);
    expect([await read('eu.yaml'), await read('acme/clusters.yaml')]).toEqual(before);
  });

  it('keeps a key of --policy-key until --drop-policy-keys takes it away', async () => {
    await writeFile(path('acme/policy.key'), NEW.pem);
    expect(await again({ policyKey: [OLD.publicKey] })).toEqual([NEW.publicKey, OLD.publicKey]);
    await expect(again()).rejects.toThrow(REFUSAL);
    expect(await again({ dropPolicyKeys: true })).toEqual([NEW.publicKey]);
    expect(await again()).toEqual([NEW.publicKey]);
  });

  it('takes the last key away only with --drop-policy-keys', async () => {
    await rm(path('acme/policy.key'));
    expect(await again().then(String, String)).toContain(hasFile ? OLD.publicKey : 'would lose');
    expect(await again({ dropPolicyKeys: true })).toBeUndefined();
    expect(await again()).toBeUndefined();
  });

  it('needs no flag after "muster policy init" has replaced the key', async () => {
    await policyInit('policy.key');
    expect(String(invocation.warnings).includes('new invitations take away the policy key')).toBe(isListed);
    expect(await again()).toEqual([NEW.publicKey]);
  });

  it.each([true, false])('needs no flag after a rotation; invited during it: %s', async (isInvited) => {
    await policyInit('policy.next.key');
    if (isInvited) await again();
    await finishRotation();
    expect(await again()).toEqual([NEW.publicKey]);
  });

  it('refuses to take a lost key away before its rotation has ended', async () => {
    await rm(path('acme/policy.key'));
    await policyInit('policy.next.key');
    await expect(again()).rejects.toThrow(REFUSAL);
    await finishRotation();
    expect(await again()).toEqual([NEW.publicKey]);
  });

  it('refuses a copy of the folder that still has the key from before a rotation', async () => {
    await policyInit('policy.next.key');
    await finishRotation();
    await again();
    await writeFile(path('acme/policy.key'), OLD.pem);
    await expect(again()).rejects.toThrow(REFUSAL);
  });
});

it('muster invite refuses to take away a key that the user has added to the file', async () => {
  await writeFile(path('eu.yaml'), `${await read('eu.yaml')}    - ${OTHER.publicKey}\n`);
  await expect(invite({ output: path('eu.yaml') })).rejects.toThrow(OTHER.publicKey.slice(16, 24));
});

it('--drop-policy-keys for one cluster does not count for the next', async () => {
  await invite({}, 'us');
  await writeFile(path('acme/policy.key'), NEW.pem);
  await invite({ dropPolicyKeys: true }, 'us');
  await expect(invite()).rejects.toThrow(REFUSAL);
});

it('--policy-key refuses a private key, and does not print it', async () => {
  await expect(invite({ policyKey: [OLD.pem] })).rejects.toThrow(/^--policy-key: is a private key[^\n]*$/);
});
