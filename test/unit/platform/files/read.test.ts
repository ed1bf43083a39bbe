import { readFileSync, truncateSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadScenario } from '../../../../sim/scenario/files.ts';
import { nodeId } from '../../../../src/base/brands.ts';
import { err, ok } from '../../../../src/base/result.ts';
import { TokenSet } from '../../../../src/http/access/tokens.ts';
import { decodeText } from '../../../../src/platform/files/decode-text.ts';
import { formatLimit, MAX_BYTES } from '../../../../src/platform/files/limits.ts';
import { readIfExists, readSmallFile, readTextSync } from '../../../../src/platform/files/read.ts';
import { readLinesSync } from '../../../../src/platform/files/read-bytes.ts';
import { tokenIn } from '../../../../src/platform/files/token.ts';
import { configInput } from '../../../../src/platform/process/config-input.ts';
import { firstTokenIn } from '../../../../src/platform/security/tokens.ts';
import { readSnapshot } from '../../../../src/state/snapshot/snapshot.ts';
import { fileWith, SAVED_AS } from '../../../helpers/platform/saved-as.ts';
import { configOf, linesOf } from '../config/inputs.ts';

const TOKEN = 'secret-0123456789abcdef';
const { readFile } = configInput({});

describe.each(Object.entries(SAVED_AS))('a file in %s reads like a clean one', (_, save) => {
  it('as the configuration', () => {
    const config = fileWith(save('# Zürich\nnodeId: eu\nmesh: acme\n'));
    expect(configOf({ flags: { config }, readFile })).toMatchObject({ nodeId: 'eu', mesh: 'acme' });
  });

  it('as a token file, for the agent and for the auth server', async () => {
    const text = await readSmallFile(fileWith(save(`read ${TOKEN}\n`)), 'token file');
    const tokens = TokenSet.parse(text);
    expect([tokens.ok && tokens.value.find(TOKEN)?.rights, firstTokenIn(text)]).toEqual(['read', TOKEN]);
  });

  it('as a scenario', async () => {
    const scenario = await loadScenario(fileWith(save('nodes 3 # few\nrun 10s\n')));
    expect(scenario).toMatchObject({ value: { nodes: 3, run: 10_000 } });
  });
});

describe('decoding', () => {
  it('drops the byte order marks of files that were joined, and keeps CRLF', () => {
    expect(decodeText(Buffer.from('\uFEFFa\r\n\uFEFFb\r\n'))).toEqual(ok('a\r\nb\r\n'));
  });

  it.each([
    ['UTF-16 after UTF-8', Buffer.concat([Buffer.from('mesh: acme\n'), Buffer.from('a\n', 'utf16le')]), /^line 2 .*>>/],
    ['a certificate in DER', Buffer.from('308201f400', 'hex'), /convert it to PEM/],
  ])('refuses %s with line and cause', (_, bytes, problem) => {
    expect(decodeText(bytes)).toEqual(err(expect.stringMatching(problem)));
  });

  it('names the file that is no text, and shows no content', async () => {
    const path = fileWith(Buffer.from(`\n${TOKEN}\r`));
    const cause = 'cannot be read: line 2 ends with a lone CR: save the file as UTF-8 with LF or CRLF line ends';
    await expect(readSmallFile(path, 'token file')).rejects.toThrow(new Error(`the token file ${path} ${cause}`));
    expect(await readIfExists(path)).toEqual(err(`${path} ${cause}`));
  });
});

describe('a token', () => {
  const copies = [`"${TOKEN}"`, `'${TOKEN}'`, `“${TOKEN}”`, `Bearer ${TOKEN}`, `"bearer ${TOKEN}"`, `\u00A0${TOKEN}\t`];

  it.each([...copies, `Authorization: Bearer ${TOKEN}`])('is found in %j', (written) => {
    expect(tokenIn(`# for the pipeline\n\n${written}\n`)).toEqual(ok(TOKEN));
    expect(firstTokenIn(`# for the pipeline\nread-write ${written} # until May\n`)).toBe(TOKEN);
  });

  it.each([
    ['\n', 'it has no token'],
    [`${TOKEN}\n\n${TOKEN}`, 'line 3: the file must have one token, on one line'],
    [`\nread ${TOKEN}`, 'line 2: must be only the token: up to 16384 ASCII characters without spaces'],
  ])('is not guessed from %j', (text, problem) => {
    expect(tokenIn(text)).toEqual(err(problem));
  });
});

/** It takes no space on the disk. */
function hugeFile(name?: string): string {
  const path = fileWith('', name);
  truncateSync(path, 700e6);
  return path;
}

describe('size limits', () => {
  it('refuse a configuration of 700 MB', () => {
    const lines = linesOf({ flags: { config: hugeFile() }, readFile });
    expect(lines).toEqual([expect.stringMatching(/^--config: .*file.txt" \(it is larger than 262144 characters\)$/)]);
  });

  it('set a snapshot of 700 MB aside', async () => {
    expect(await readSnapshot(dirname(hugeFile('snapshot.json')), 'acme', nodeId('a'), new Date())).toMatchObject({
      code: 'SNAPSHOT_DAMAGED',
      problem: 'it is larger than 256 MiB',
      setAside: expect.stringContaining('damaged'),
    });
  });

  it('allow exactly the limit', async () => {
    const path = fileWith('12345');
    const read = async (most: number) => [
      readTextSync(path, most).ok,
      (await readIfExists(path, most)).ok,
      await readSmallFile(path, 'file', path, most).then(Boolean, () => false),
    ];
    expect([await read(5), await read(4)]).toEqual([Array(3).fill(true), Array(3).fill(false)]);
  });

  it('end the reading of a device that never ends', async () => {
    expect(readTextSync('/dev/zero', 1 << 20)).toEqual(err({ reason: 'it is larger than 1 MiB' }));
    expect(await readIfExists('/dev/zero', 1 << 20)).toEqual(err('/dev/zero cannot be read: it is larger than 1 MiB'));
    expect(() => [...readLinesSync('/dev/zero', 1 << 20)]).toThrow('line 1 is longer than 1 MiB');
  });

  it('are those of the documentation', () => {
    const rows = { users: 'users file', profile: 'login profile' };
    const manual = readFileSync('docs/sign-in/reference/settings.md', 'utf8');
    const table = manual.matchAll(/^\| ([^|]+) \| (\d+ MiB) \|/gm);
    expect(Object.fromEntries([...table].map(([, file, limit]) => [file, limit]))).toEqual(
      Object.fromEntries(
        Object.entries(rows).map(([kind, file]) => [file, formatLimit(MAX_BYTES[kind as keyof typeof rows])]),
      ),
    );
  });
});
