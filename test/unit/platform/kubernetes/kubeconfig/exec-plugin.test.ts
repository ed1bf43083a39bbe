import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { findAccess } from '../../../../../src/platform/kubernetes/find-access.ts';
import { commandLine } from '../../../../../src/platform/kubernetes/kubeconfig/plugin-process.ts';
import { kubeconfigFor } from '../../../../helpers/general/server-process.ts';
import { makeCertificate } from '../../../../helpers/platform/certificates.ts';
import { certificateStatus, credentialPlugin, EXEC_V1 } from '../../../../helpers/platform/credential-plugin.ts';

const HOUR_MS = 3_600_000;
const ended = new AbortController().signal;
const [mine, other] = await Promise.all([makeCertificate(), makeCertificate()]);
let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-plugin-'));
});

afterEach(async () => {
  vi.useRealTimers();
  await rm(folder, { recursive: true });
});

async function credentialsOf(exec: object) {
  const kubeconfig = join(folder, 'config');
  await writeFile(kubeconfig, kubeconfigFor({ server: 'https://hub.example.com' }, { exec }));
  return (await findAccess({ kubeconfig }, {})).credentials;
}

const script = (text: string) => ({ apiVersion: EXEC_V1, command: process.execPath, args: ['-e', text] });

describe('an exec plugin', () => {
  it.each([
    ['a token for an hour', { token: 'a' }, HOUR_MS, HOUR_MS - 61_000, HOUR_MS - 59_000],
    ['a token for 40 s', { token: 'a' }, 40_000, 19_000, 21_000],
    [
      'a certificate for a day, without expirationTimestamp',
      certificateStatus(mine),
      undefined,
      23 * HOUR_MS,
      24 * HOUR_MS,
    ],
  ])('runs again shortly before its credentials expire: %s', async (_, status, lifeMs, keptMs, renewedMs) => {
    vi.useFakeTimers({ toFake: ['Date'] });
    const now = Date.now();
    const expirationTimestamp = lifeMs && new Date(now + lifeMs);
    const { exec } = await credentialPlugin(folder, { ...status, expirationTimestamp }, { token: 'new' });
    const credentials = await credentialsOf(exec);
    const first = await credentials(ended);
    vi.setSystemTime(now + keptMs);
    expect(await credentials(ended)).toBe(first);
    vi.setSystemTime(now + renewedMs);
    expect(await credentials(ended)).toMatchObject({ token: 'new' });
  });

  it('runs once for requests at the same time, and once more when all of them are refused', async () => {
    const { exec, runs } = await credentialPlugin(folder, { token: 'a', expirationTimestamp: null }, { token: 'b' });
    const credentials = await credentialsOf(exec);
    for (const refused of await Promise.all([credentials(ended), credentials(ended), credentials(ended)])) {
      refused.discard?.();
      expect([refused.token, (await credentials(ended)).token]).toEqual(['a', 'b']);
    }
    expect(await runs()).toHaveLength(2);
  });

  it('that returns a certificate gets its env, and may be relative to the kubeconfig', async () => {
    const { exec, runs } = await credentialPlugin(folder, certificateStatus(mine));
    await symlink(process.execPath, join(folder, 'plugin'));
    const credentials = await credentialsOf({ ...exec, command: './plugin', env: [{ name: 'WHO', value: 'me' }] });
    expect(await credentials(ended)).toMatchObject({ token: undefined, certificate: mine });
    const info = { kind: 'ExecCredential', apiVersion: EXEC_V1, spec: { interactive: false } };
    expect(await runs()).toEqual([{ info, who: 'me' }]);
  });

  it.each([
    ['returned no token or client certificate', {}],
    ['returned only one of clientCertificateData and clientKeyData', { clientKeyData: mine.key }],
    ['the client key belongs to another certificate', certificateStatus({ ...mine, key: other.key })],
    ['returned an expirationTimestamp that is no time', { token: 'a', expirationTimestamp: 'soon' }],
  ])('is refused, and runs again for the next request: %s', async (reason, status) => {
    const credentials = await credentialsOf((await credentialPlugin(folder, status, { token: 'b' })).exec);
    await expect(credentials(ended)).rejects.toThrow(reason);
    expect(await credentials(ended)).toMatchObject({ token: 'b' });
  });

  it('that is missing is reported with its installHint', async () => {
    const installHint = 'Install it:\n  brew install it\n';
    const credentials = await credentialsOf({ apiVersion: EXEC_V1, command: 'no-such-plugin', installHint });
    await expect(credentials(ended)).rejects.toThrow(/^no-such-plugin is not installed: Install it: brew install it$/);
  });

  it('that reads standard input without a terminal does not wait', async () => {
    const credentials = await credentialsOf(script('fs.readFileSync(0); console.error("no input"); process.exit(3)'));
    await expect(credentials(ended)).rejects.toThrow('failed with exit code 3: no input');
  });

  it('that hangs is not awaited when the command ends, or after 30 s', async () => {
    const credentials = await credentialsOf(script('process.on("SIGTERM", () => {}); setInterval(() => {}, 1_000)'));
    const stop = new AbortController();
    const asked = credentials(stop.signal);
    stop.abort();
    await expect(asked).rejects.toThrow('aborted');
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const overdue = credentials(ended);
    vi.advanceTimersByTime(30_000);
    await expect(overdue).rejects.toThrow('did not end within 30 s');
  });
});

describe('the command of an exec plugin on Windows', () => {
  const programs = new Set([
    'C:\\Cloud SDK\\gcloud',
    'C:\\Cloud SDK\\gcloud.CMD',
    'C:\\bin\\aws.EXE',
    'C:\\bin\\login.bat',
  ]);
  const windows = {
    platform: 'win32',
    env: { PATH: 'C:\\bin;;C:\\Cloud SDK' },
    isProgram: (path: string) => programs.has(path),
  } as const;

  it.each([
    ['aws', ['a b'], 'C:\\bin\\aws.EXE', ['a b']],
    ['missing', [], 'missing', []],
    ['C:\\bin\\login.bat', [], 'cmd.exe', ['/d', '/s', '/c', '""C:\\bin\\login.bat""']],
    [
      'gcloud',
      ['config', 'a&b', '', 'C:\\a b\\'],
      'cmd.exe',
      ['/d', '/s', '/c', '""C:\\Cloud SDK\\gcloud.CMD" config "a&b" "" "C:\\a b\\\\""'],
    ],
  ])('is found with PATHEXT, and a .cmd file runs in cmd.exe: %s', (command, given, file, args) => {
    expect(commandLine({ command, args: given }, windows)).toEqual({ file, args, isVerbatim: file === 'cmd.exe' });
  });

  it('is refused if cmd.exe would misread an argument', () => {
    expect(() => commandLine({ command: 'gcloud', args: ['a"b'] }, windows)).toThrow('cannot contain quotes');
  });
});
