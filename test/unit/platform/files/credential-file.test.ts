import fs, { chmodSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { pino } from 'pino';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { TOKEN_FILE } from '../../../../src/http/access/tokens.ts';
import { readerTokensIn } from '../../../../src/http/readers/tokens.ts';
import {
  type CredentialFileKind,
  openCredentialFile,
  settling,
} from '../../../../src/platform/files/credential-file.ts';
import { stampOf } from '../../../../src/platform/files/watch.ts';
import { digestOf } from '../../../../src/platform/security/tokens.ts';
import { usersFileFor } from '../../../../src/sign-in/auth/identity/users-file.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import { fileWith } from '../../../helpers/platform/saved-as.ts';

const [ALICE, BOB] = ['a/b+'.repeat(8), 'b2'.repeat(32)];
const KEY = `MCowBQYDK2VwAyEA${digestOf('key').toString('base64')}`;

async function open<Value>(path: string, kind: CredentialFileKind<Value>) {
  const file = await openCredentialFile(path, kind, pino({ level: 'silent' }), { httpReloads: { inc: vi.fn() } }, 0);
  onTestFinished(() => file.close());
  return file;
}

/** Lets every opening of a file fail while `action` runs, as when the process has no file descriptor left. */
async function withoutDescriptors(action: () => Promise<unknown>): Promise<void> {
  const opening = vi.spyOn(fs, 'createReadStream').mockImplementation(() => {
    throw Object.assign(new Error('EMFILE: too many open files'), { code: 'EMFILE' });
  });
  syncBuiltinESMExports();
  try {
    await action();
  } finally {
    opening.mockRestore();
    syncBuiltinESMExports();
  }
}

function settlingOn(...reads: string[]) {
  const applied: string[] = [];
  const read = async (): Promise<string> => (reads.length > 1 ? reads.shift() : reads[0]) ?? '';
  return { applied, next: settling(read, async (text) => applied.push(text), 0) };
}

describe('settling', () => {
  test.for([
    ['a half-written file', ['old', '', 'half', 'whole'], ['old', 'whole']],
    ['a file that is missing for a moment', ['old', 'missing', 'old'], ['old']],
  ] as const)('%s does not apply, and the same content applies once', async ([, reads, expected]) => {
    const { applied, next } = settlingOn(...reads);
    for (let count = 0; count < 3; count += 1) await next();
    expect(applied).toEqual(expected);
  });

  test('a file that never stops changing applies all the same', async () => {
    const { applied, next } = settlingOn(...Array.from({ length: 100 }, (_, count) => `version ${count}`));
    await next();
    await next();
    expect(applied).toEqual(['version 0', 'version 21']);
  });
});

describe('a file of credentials', () => {
  test('keeps its credentials through EMFILE, and applies a waiting edit afterwards', async () => {
    const path = fileWith(`read ${ALICE}\n`);
    const file = await open(path, TOKEN_FILE);
    await withoutDescriptors(async () => {
      writeFileSync(path, `read ${BOB}\n`);
      await file.reload();
      expect([file.problem, file.current.find(ALICE)?.rights]).toEqual([expect.stringContaining('EMFILE'), 'read']);
    });
    await expect.poll(() => file.current.find(ALICE), { timeout: HANG_MS }).toBeUndefined();
  });

  test('is withdrawn by its deletion even during EMFILE', async () => {
    const path = fileWith(`read ${ALICE}\n`);
    const file = await open(path, TOKEN_FILE);
    rmSync(path);
    await withoutDescriptors(async () => file.reload());
    expect(file.current.size).toBe(0);
  });

  test("of a reader gives no result during EMFILE, so that the reader's token stays", async () => {
    const read = readerTokensIn(dirname(fileWith(BOB)), 0);
    await withoutDescriptors(async () => expect(read()).rejects.toThrow('EMFILE'));
    expect((await read()).set.size).toBe(1);
  });

  test('is an error if it is missing or invalid at the start', async () => {
    const path = fileWith(`raed ${ALICE}\n`);
    await expect(open(path, TOKEN_FILE)).rejects.toThrow(`the token file ${path} is invalid: line 1`);
    await expect(open(join(dirname(path), 'absent'), TOKEN_FILE)).rejects.toThrow('cannot be read: ENOENT');
  });

  test('is read again after a change during the first load', async () => {
    const path = fileWith(`read ${ALICE}\n`);
    const parse: typeof TOKEN_FILE.parse = (text) => {
      if (text.includes(ALICE)) writeFileSync(path, '');
      return TOKEN_FILE.parse(text);
    };
    const file = await open(path, { ...TOKEN_FILE, parse });
    await expect.poll(() => file.current.size, { timeout: HANG_MS }).toBe(0);
  });

  test('counts as changed when only its permissions change', async () => {
    const path = fileWith('');
    const before = await stampOf([path]);
    chmodSync(path, 0o400);
    expect(await stampOf([path])).not.toBe(before);
  });

  test.for(['read', 'read-write'])('gives a %s token no write access while a conflict disputes it', async (rights) => {
    const path = fileWith(`${rights} ${ALICE}\n`);
    const file = await open(path, TOKEN_FILE);
    writeFileSync(path, `<<<<<<< HEAD\nread ${ALICE}\n=======\nread-write ${ALICE}\n>>>>>>> main\n`);
    await file.reload();
    expect(file.current.find(ALICE)?.rights).toBe('read');
  });
});

describe('an invalid users file', () => {
  const hex = digestOf(ALICE).toString('hex');
  const pem = String.raw`-----BEGIN PUBLIC KEY-----\n${KEY}\n-----END PUBLIC KEY-----\n`;

  test.for([
    [`- { name: "a #1", token: '${ALICE}' }`, 1],
    [`- { name: a#1, token: ${ALICE} }`, 1],
    [`tokenSha256: ${hex.toUpperCase()}`, 1],
    [`tokn:${ALICE}`, 1],
    [`token: “${ALICE}”`, 1],
    [`token: Bearer ${ALICE}`, 1],
    [`{"token":"${ALICE.replaceAll('/', String.raw`\/`).replaceAll('+', String.raw`\u002B`)}"}`, 1],
    [`{"publicKey":"${pem}"}`, 1],
    [`# tokenSha256: ${hex}`, 0],
    [`token:#${ALICE}`, 0],
    [`token: "new# was "${ALICE}"`, 0],
    [`name: O'Brien # it's ${ALICE}`, 0],
    [`// {"token": "${ALICE}"}`, 0],
    [`  //token: ${ALICE}`, 0],
    [`; token: ${ALICE}`, 0],
    [`token: ${ALICE}!`, 0],
    [`tokenSha256: ${hex}0`, 0],
  ] as const)('with the line %s keeps %i credentials', async ([line, count]) => {
    const path = fileWith(`users: [{ name: alice, token: "${ALICE}", publicKey: "${KEY}" }]`);
    const file = await open(path, usersFileFor());
    writeFileSync(path, `usres: [\n${line}\n`);
    await file.reload();
    expect(file.problem).toContain('is invalid');
    expect(file.current.byDigest.size + file.current.byKey.size).toBe(count);
  });
});
