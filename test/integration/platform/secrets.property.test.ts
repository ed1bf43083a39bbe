// @module-tag long
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Document } from 'yaml';
import { shownPath, withoutSecrets } from '../../../src/base/secrets.ts';
import { TokenSet } from '../../../src/http/access/tokens.ts';
import { ALL_SETTING_LIST } from '../../../src/platform/config/auth-settings.ts';
import { flagAttribute } from '../../../src/platform/config/layer.ts';
import { formatProblem } from '../../../src/platform/config/problem.ts';
import { readSettings } from '../../../src/platform/config/read.ts';
import { readIfExists, readPem, readSmallFile } from '../../../src/platform/files/read.ts';
import { kubeconfigAccess } from '../../../src/platform/kubernetes/kubeconfig/credentials.ts';
import { parseKubeconfigText } from '../../../src/platform/kubernetes/kubeconfig/parse.ts';
import { configInput } from '../../../src/platform/process/config-input.ts';
import { nodeAccess } from '../../../src/remote/node-access.ts';
import { usersFileFor } from '../../../src/sign-in/auth/identity/users-file.ts';
import { KEYS, leakOf, RANDOM_TOKENS, slipsOf, WORDS_TOKEN } from '../../helpers/platform/secrets.ts';
import { type Given, inputOf } from '../../unit/platform/config/inputs.ts';

const TOKENS = [...RANDOM_TOKENS, WORDS_TOKEN];
/** `--policy-key` takes no path, and only a valid public key is ever shown. */
const FILE_SETTINGS = ALL_SETTING_LIST.filter(({ flag }) => /(?<!policy)-(?:file|key|cert|ca|kubeconfig)$/.test(flag));

const folder = mkdtempSync(join(tmpdir(), 'muster-secrets-'));
afterAll(() => rmSync(folder, { recursive: true }));

// The YAML parser prints its warnings this way.
const warnings: string[] = [];
beforeEach(
  () => void vi.spyOn(process, 'emitWarning').mockImplementation((warning) => void warnings.push(String(warning))),
);
afterEach(() => {
  vi.restoreAllMocks();
});

/** Expects that some of the inputs were refused, and that no output has a part of the secret. */
function expectNoLeak(secret: { readonly hidden: string }, outputs: readonly string[]): void {
  expect(outputs.join('')).not.toBe('');
  expect(outputs.concat(warnings.splice(0)).filter((output) => leakOf(secret, output) !== undefined)).toEqual([]);
}

function configProblems(given: Given): string {
  return readSettings(inputOf(given), ALL_SETTING_LIST).problems.map(formatProblem).join('\n');
}

/** Each setting is checked by itself, so one reading gives the problems of all. */
function allVariables(value: string): Record<string, string> {
  return Object.fromEntries(ALL_SETTING_LIST.map(({ variable }) => [variable, value]));
}

function addressProblems(http: string): string {
  const access = nodeAccess({ http }, {});
  return access.ok ? '' : access.error.join('\n');
}

/** All that a log at the level debug shows of a failure. */
async function failureOf(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => '',
    (error: unknown) => inspect(error),
  );
}

function kubeconfig(user: string, cluster = ''): string {
  return `clusters:
- name: hub
  cluster:
    server: https://hub.example.com${cluster}
contexts:
- name: hub
  context: { cluster: hub, user: me }
current-context: hub
users:
- name: me
  user:
    ${user}
    as: bob
`;
}

/** What both readers of kubeconfigs say. */
async function kubeconfigProblems(text: string): Promise<string> {
  const path = join(folder, 'kubeconfig');
  writeFileSync(path, text);
  const parsed = parseKubeconfigText(text);
  const read = kubeconfigAccess(path, undefined).then(async ({ credentials }) =>
    credentials(new AbortController().signal),
  );
  return `${await failureOf(read)}${parsed.ok ? '' : parsed.error}`;
}

async function inTurn(texts: readonly string[], read: (text: string) => Promise<string>): Promise<readonly string[]> {
  const outputs: string[] = [];
  for (const text of texts) outputs.push(await read(text));
  return outputs;
}

describe('no message has 12 characters of a secret', () => {
  it.each([...KEYS, ...RANDOM_TOKENS])('$name as the value of any setting', (secret) => {
    const { text } = secret;
    const flags = Object.fromEntries(ALL_SETTING_LIST.map(({ flag }) => [flagAttribute(flag), text]));
    const file = new Document();
    for (const { key } of ALL_SETTING_LIST) file.setIn(key.split('.'), text);
    const outputs = [{ flags }, { env: allVariables(text) }, { file: JSON.stringify(file) }].map(configProblems);
    expectNoLeak(secret, [...outputs, addressProblems(text)]);
  });

  it.each([...KEYS, ...TOKENS])('$name in place of a path', async (secret) => {
    const { text } = secret;
    const fields = ['client-key', 'tokenFile'].map((field) => kubeconfig(`${field}: ${JSON.stringify(text)}`));
    expectNoLeak(secret, [
      await failureOf(readPem(text, 'private key')),
      await failureOf(readSmallFile(text, 'token file')),
      await failureOf(kubeconfigAccess(text, undefined)),
      inspect(await readIfExists(text)),
      ...(await inTurn(fields, kubeconfigProblems)),
      configProblems({ flags: { config: text }, readFile: configInput({}).readFile }),
      ...FILE_SETTINGS.map(({ kind }) => inspect(kind.show(text))),
    ]);
  });

  it.each([...KEYS, ...TOKENS])('a file with $name in place of another file', async (secret) => {
    const outputs = await inTurn([secret.text, `read ${secret.text}\n`, `${secret.text} read\n`], async (file) =>
      [
        configProblems({ file }),
        await kubeconfigProblems(file),
        inspect([usersFileFor().parse(file), TokenSet.parse(file)]),
      ].join('\n'),
    );
    expectNoLeak(secret, outputs);
  });

  it.each(KEYS)('slips around $name in the configuration', (secret) => {
    const lines = secret.text.trim().split(/\r?\n/);
    const value = lines.length === 1 ? lines.join('') : ['|', ...lines].join('\n      ');
    const file = `mesh: acme\ngossip:\n  tls:\n    key: ${value}\n    ca: ca.crt\n`;
    const slips = [lines[0], lines.at(-2), lines.at(-1)].flatMap((line) => slipsOf(file, line ?? value));
    expectNoLeak(
      secret,
      slips.map((text) => configProblems({ file: text })),
    );
  });

  it.each(TOKENS)('slips around $name in a kubeconfig', async (secret) => {
    const proxy = `\n    proxy-url: https://hub:${secret.text}@gateway.example.com:8443`;
    const files = [kubeconfig(`token: ${secret.text}`), kubeconfig('username: me', proxy)];
    const slips = files.flatMap((file) => slipsOf(file, secret.text));
    expectNoLeak(secret, await inTurn(slips, kubeconfigProblems));
  });

  it.each(TOKENS)('slips around $name in the users file', (secret) => {
    const file = `users:\n  - name: ana\n    token: ${secret.text}\n    groups: [sre]\n`;
    expect(usersFileFor().parse(file).ok).toBe(true);
    const results = slipsOf(file, secret.text).map((text) => usersFileFor().parse(text));
    expectNoLeak(
      secret,
      results.map((result) => (result.ok ? '' : result.error)),
    );
  });

  it.each(TOKENS)('$name as the password in an address', (secret) => {
    const addresses = ['https://', 'htps://', ''].map((scheme) => `${scheme}me:${secret.text}@hub.example.com:3128`);
    const outputs = addresses.map((address) => configProblems({ env: allVariables(address) }));
    expectNoLeak(secret, outputs.concat(addresses.map(addressProblems)));
  });

  it('a credential plugin that prints a bare token, or fails and repeats its arguments', async () => {
    const { text } = WORDS_TOKEN;
    const plugin = (script: string): string =>
      kubeconfig(
        `exec: ${JSON.stringify({ apiVersion: 'v1', command: 'sh', args: ['-c', script, '--client-secret', text] })}`,
      );
    const outputs = await inTurn(['echo $1', 'echo "$1 has expired" >&2; exit 3'].map(plugin), kubeconfigProblems);
    expectNoLeak(WORDS_TOKEN, outputs);
    expect(outputs).toEqual([
      expect.stringContaining('sh returned no token'),
      expect.stringContaining('sh failed with exit code 3: (not shown) has expired'),
    ]);
  });
});

describe('messages keep their place and cause', () => {
  it('for a slip in the indentation after a token', async () => {
    const text = kubeconfig(`token: ${WORDS_TOKEN.text}`).replace('as:', ' as:');
    const problem = 'is no YAML: Nested mappings are not allowed in compact mappings at line 12, column 12';
    expect(parseKubeconfigText(text)).toEqual({ ok: false, error: problem });
    expect(await kubeconfigProblems(text)).toContain(`/kubeconfig ${problem}`);
  });

  it('for a token that has become a key', () => {
    expect(configProblems({ file: `http:\n  ${WORDS_TOKEN.text}:\n` })).toBe(
      'muster.yaml:2 http.(not shown): is not a setting',
    );
    expect(inspect(usersFileFor().parse(`users:\n- {name: ana, tokn: a, ${WORDS_TOKEN.text}}`))).toContain(
      'users.0: Unrecognized keys: "tokn", (not shown)',
    );
  });

  it.each([
    'tokens',
    'agent-tokens-production.txt',
    './agent-tokens-production',
    '/tmp/muster-A1B2C3/a',
    'tmp.X4KP9LQaZ7/ci.key',
    'tmp.X4KP9LQaZ7/tokens',
    '/tmp/tmp.X4KP9LQaZ7',
    '/tmp/tmp.X4KP9LQaZ7/muster-keys-A1B2C3/ci.key',
    '/Users/Ana/Dev/ACME/K8s/tls.key',
    '/var/lib/kubelet/pods/6f1c0b1e-8a3d-4e57-9b2a-0c7d5e4f3a21/volumes/token',
    '/nix/store/9b2a0c7d5e4f3a216f1c0b1e8a3d4e57-muster/tokens',
  ])('the path %s is shown', (path) => {
    expect(shownPath(path)).toBe(path);
  });

  it.each([
    'tmp.X4KP9LQaZ7/3kX0oWm9yqVfZ2bq7uG1hQ',
    '/tmp/tmp.X4KP9LQaZ7/3kX0oWm9yqVfZ2bq7uG1hQ.key',
    'ci-3kX0oWm9yq/VfZ2bq7uG1hQ',
    'ci-mUhUgcAVdO/e+3HjAdBbs/bf',
    '/3kX0oWm9yqVfZ-bq7uG1hQ/',
  ])('but %s is hidden, because it has a token', (path) => {
    expect(shownPath(path)).toBe('(not shown)');
  });

  it.each([
    'https://6F1C0B1E8A3D4E579B2A0C7D5E4F3A21.gr7.eu-west-1.eks.amazonaws.com cannot be reached',
    'serviceaccounts "muster-6f1c0b1e8a3d4e579b2a" is forbidden: User "oidc:ana@example.com" cannot create it',
    'set MUSTER_HTTP=localhost:8080, or NODE_EXTRA_CA_CERTS=FILE',
  ])('the message "%s" is not changed', (message) => {
    expect(withoutSecrets(message)).toBe(message);
  });
});
