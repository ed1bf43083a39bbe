import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { parseAdmins } from '../../../../src/admin/folder/admins.ts';
import { parseClusterList } from '../../../../src/admin/folder/cluster-list.ts';
import { err, ok } from '../../../../src/base/result.ts';
import { parseManifests } from '../../../../src/manifests/manifests.ts';
import { readOverrides } from '../../../../src/platform/config/overrides.ts';
import { contentOf, parseYaml } from '../../../../src/platform/config/yaml.ts';
import { damagedLineOf } from '../../../../src/platform/config/yaml-damage.ts';
import { stringifyYaml } from '../../../../src/platform/config/yaml-writer.ts';
import { decodeText } from '../../../../src/platform/files/decode-text.ts';
import { readSmallFile } from '../../../../src/platform/files/read.ts';
import { tokenIn } from '../../../../src/platform/files/token.ts';
import { parseKubeconfigText } from '../../../../src/platform/kubernetes/kubeconfig/parse.ts';
import { parseCertificates } from '../../../../src/platform/security/credentials.ts';
import { writtenTokens } from '../../../../src/platform/security/tokens.ts';
import { usersFileFor } from '../../../../src/sign-in/auth/identity/users-file.ts';
import { parseSignedPolicy } from '../../../../src/sign-in/auth/policy/effective-policy.ts';
import { makeCa } from '../../../helpers/platform/certificates.ts';
import { fileWith } from '../../../helpers/platform/saved-as.ts';
import { configOf, inputOf } from '../config/inputs.ts';

/** Puts U+FFFD in the place of each `?`. */
const lossy = (text: string): string => text.replaceAll('?', '\uFFFD');
const TOKEN = 'hush-0123456789abcdef';

describe('U+FFFD in YAML', () => {
  it.each([
    ['a key', '# ?\nZ?rich: a', 2],
    ['a quoted value, after a #', 'a: b # ?\nc: "d\n  e # ?"', 3],
    ['a block scalar, after a #', 'a: |\n  b\n  # ?\n', 3],
    ['a block scalar that begins with a #', '--- |\n# ?\n', 2],
    ['a value beside PEM', 'ca: |\n  -----BEGIN CERTIFICATE-----\nb: ?', 3],
    ['a configuration with PEM inside a Secret', 'file: |\n  b: ?\n  ca: |\n    -----BEGIN CERTIFICATE-----\n', 2],
  ])('is found in %s', (_, text, line) => {
    expect(damagedLineOf(lossy(text))).toBe(line);
  });

  it.each([
    ['comments', '# ?\na: [b, # ?\n  c] # ?\nd: | # ?\n  e\n'],
    ['the notes of PEM', 'ca: |\n  name: Z?rich\n  -----BEGIN CERTIFICATE-----\n'],
    ['the notes of PEM in quotes', String.raw`ca: "name: Z?rich\n-----BEGIN CERTIFICATE-----\n"`],
  ])('is allowed in %s', (_, text) => {
    expect(parseYaml(lossy(text)).ok).toBe(true);
  });

  it('is written as an escape, so that the output of a command can be read again', () => {
    const parsed = parseYaml(stringifyYaml({ reason: lossy('Z?rich') }));
    expect(parsed.ok && contentOf(parsed.value)).toEqual(ok({ reason: lossy('Z?rich') }));
  });
});

describe('U+FFFD in a value is refused with line and cause', () => {
  it.each([
    ['a users file', (text: string) => usersFileFor().parse(text), `users:\n  - { name: J?rg, token: ${TOKEN} }`],
    ['a kubeconfig', parseKubeconfigText, `users:\n  - { name: a, user: { token: ${TOKEN}? } }`],
    ['clusters.yaml', parseClusterList, 'mesh: acme\nowner: J?rg\nclusters: []'],
    ['admins.json', parseAdmins, '[\n{ "note": "J?rg # a" }]'],
    ['a file with one token', tokenIn, `# ?\n${TOKEN}?`],
    ['a file with several tokens', writtenTokens, `read ${TOKEN} # ?\nread ${TOKEN}?`],
  ])('in %s', (_, parse, text) => {
    const parsed = parse(lossy(text));
    expect(parsed).toEqual(err(expect.stringMatching(/^(?=.*line 2\b).*not valid UTF-8/)));
    expect(JSON.stringify(parsed)).not.toContain('hush');
  });

  it('in a manifest that is copied without being parsed', () => {
    expect(() => parseManifests(lossy('kind: Ingress\ncity: Z?rich\n'))).toThrow(/^line 2 .*not valid UTF-8/);
  });
});

describe('U+FFFD in stored data opens', () => {
  it('in a signed policy', () => {
    const content = Buffer.from(lossy('rules: [{ when: { groups: Z?rich }, grants: [{ role: view, period: 1h }] }]'));
    expect(inspect(parseSignedPolicy({ content }), { depth: null })).toContain(lossy('Z?rich'));
  });

  it('in saved overrides', () => {
    const input = inputOf({ readFile: () => lossy('cluster: { annotations: { city: Z?rich } }'), isStored: true });
    const { overrides } = readOverrides({ ...configOf(), overridesFile: 'overrides.yaml' }, input);
    expect(overrides.get('cluster.annotations')?.value).toEqual({ city: lossy('Z?rich') });
  });

  it('in JSON, such as a profile', () => {
    const json = JSON.stringify({ message: lossy('Z?rich\r\0\u2028\uFEFF') });
    expect(decodeText(Buffer.from(json))).toEqual(ok(json));
  });
});

describe('joined files that each have a BOM open', () => {
  it('as PEM, also with Windows-1252 between the blocks', async () => {
    const parts = [await makeCa(), await makeCa()].map(({ cert }) => Buffer.from(`\uFEFF${cert}\n`));
    const joined = Buffer.concat(parts.flatMap((part) => [part, Buffer.from('name: Zürich\n', 'latin1')]));
    expect(parseCertificates(await readSmallFile(fileWith(joined), 'bundle'))).toHaveLength(2);
  });

  it.each(['utf8', 'utf16le'] as const)('as manifests in %s', async (encoding) => {
    const parts = ['a', 'b'].map((name) => `\uFEFF---\r\nkind: Service\r\nmetadata: { name: ${name} }\r\n`);
    const text = await readSmallFile(fileWith(Buffer.from(parts.join(''), encoding)), 'manifest');
    expect(parseManifests(text).map(({ name }) => name)).toEqual(['a', 'b']);
  });
});
