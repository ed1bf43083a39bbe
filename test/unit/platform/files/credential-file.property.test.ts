import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { SESSION_KEY_FILE } from '../../../../src/http/access/sessions.ts';
import { TOKEN_FILE } from '../../../../src/http/access/tokens.ts';
import { readerTokensIn } from '../../../../src/http/readers/tokens.ts';
import { type CredentialFileKind, openCredentialFile } from '../../../../src/platform/files/credential-file.ts';
import { MAX_BYTES } from '../../../../src/platform/files/limits.ts';
import { digestOf } from '../../../../src/platform/security/tokens.ts';
import { usersFileFor } from '../../../../src/sign-in/auth/identity/users-file.ts';
import { asOrdinaryUser } from '../../../helpers/general/ordinary-user.ts';
import { SEED } from '../../../helpers/general/seed.ts';
import { SAVED_AS } from '../../../helpers/platform/saved-as.ts';

interface Opened {
  /** Reads the file again, and returns a function that says whether a credential works. */
  readonly reload: () => Promise<(credential: string) => boolean>;
}

interface Subject {
  readonly head: string;
  /** For each entry of the file, how it writes its credential. */
  readonly entries: readonly ((written: string) => string)[];
  readonly open: (path: string) => Promise<Opened>;
  /** Whether a new credential on a valid line applies beside a typing error. */
  readonly hasIndependentLines: boolean;
}

function opener<Value>(kind: CredentialFileKind<Value>, has: (value: Value, credential: string) => boolean) {
  return async (path: string): Promise<Opened> => {
    const file = await openCredentialFile(path, kind, pino({ level: 'silent' }), { httpReloads: { inc: Object } }, 0);
    // A closed file has no timers, and reloads only when the test says so.
    file.close();
    return {
      reload: async () => {
        await file.reload();
        return (credential) => has(file.current, credential);
      },
    };
  };
}

const plain = (written: string): string => written;
const SUBJECTS: Readonly<Record<string, Subject>> = {
  'token file': {
    head: '',
    entries: [(token) => `read ${token}`, (token) => `read-write ${token}`, (token) => `read ${token} # dashboard`],
    open: opener(TOKEN_FILE, (tokens, token) => tokens.find(token) !== undefined),
    hasIndependentLines: true,
  },
  'session key file': {
    head: '',
    entries: [plain, plain, plain],
    open: opener(SESSION_KEY_FILE, (keys, key) => keys.includes(key)),
    hasIndependentLines: true,
  },
  "reader's file": {
    head: '',
    entries: [plain],
    open: async (path) => {
      const read = readerTokensIn(dirname(path), 0);
      await read();
      return {
        reload: async () => {
          const { set } = await read();
          return (token) => set.find(token) !== undefined;
        },
      };
    },
    hasIndependentLines: false,
  },
  'users file': {
    head: 'users:\n',
    entries: [
      (token) => `  - name: alice\n    token: ${token}`,
      (token) => `  - { name: bob, token: "${token}" }`,
      (key) => `  - name: bot\n    publicKey: ${key}`,
    ],
    open: opener(
      usersFileFor(),
      ({ byDigest, byKey }, credential) =>
        byKey.has(credential) || byDigest.has(digestOf(credential).toString('base64url')),
    ),
    hasIndependentLines: false,
  },
};

/** Returns a credential that is valid in each of the files, because it has the form of a public key. */
const credentialOf = (name: string): string => `MCowBQYDK2VwAyEA${digestOf(name).toString('base64')}`;

type Entry = Subject['entries'][number];
const EDITS = {
  keep: (entry, old) => entry(old),
  delete: () => '',
  replace: (entry, _old, fresh) => entry(fresh),
  'comment out': (entry, old) => entry(old).replaceAll(/^/gm, '# '),
  'comment out without a space': (entry, old) => entry(old).replaceAll(/^/gm, '#'),
  'move into a comment': (entry, old, fresh) => `${entry(fresh)} # it's no longer "${old}"`,
  'add a suffix': (entry, old) => entry(`${old}-old`),
  'add a prefix': (entry, old) => entry(`x${old}`),
} satisfies Record<string, (entry: Entry, old: string, fresh: string) => string>;

interface Damage {
  /**
   * With `none` the file reads like a clean one, and with `unreadable` it has no text. A `typo` leaves the other lines
   * valid, `refused` spoils the whole text, and `loss` takes a part of it away.
   */
  readonly kind: 'none' | 'typo' | 'refused' | 'loss' | 'unreadable';
  /** @param at a number by which to choose a place in the text */
  readonly write: (path: string, text: string, at: number) => void;
}

const writing = (kind: Damage['kind'], bytesOf: (text: string, at: number) => string | Buffer): Damage => ({
  kind,
  write: (path, text, at) => writeFileSync(path, bytesOf(text, at)),
});
const unreadable = (write: Damage['write']): Damage => ({ kind: 'unreadable', write });
const cut = (text: string, at: number): string => text.slice(0, at % (text.length + 1));
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

const DAMAGES: Readonly<Record<string, Damage>> = {
  ...Object.fromEntries(Object.entries(SAVED_AS).map(([name, save]) => [name, writing('none', save)])),
  'a typing error before': writing('typo', (text) => `:wq [\n${text}`),
  'a typing error after': writing('typo', (text) => `${text}raed: [ "\n`),
  'a merge conflict after': writing('refused', (text) => `${text}<<<<<<< HEAD\n# a\n=======\n# b\n>>>>>>> main\n`),
  'a merge conflict around': writing('refused', (text) => `<<<<<<< HEAD\n${text}||||||| base\n=======\n>>>>>>> b\n`),
  'lone CRs': writing('refused', (text) => `# saved\n${text}`.replaceAll('\n', '\r')),
  'UTF-16 without a BOM': writing('refused', (text) => utf16(`${text}\n`)),
  'UTF-16 after UTF-8': writing('refused', (text) => Buffer.concat([Buffer.from(text), utf16('# more\r\n')])),
  'UTF-8 after UTF-16': writing('refused', (text) => Buffer.concat([utf16(`\uFEFF${text}`), Buffer.from('# new\n')])),
  'zero bytes after': writing('refused', (text) => text + '\0'.repeat(64)),
  truncation: writing('loss', cut),
  'truncation by a crash': writing('loss', (text, at) => cut(text, at).padEnd(text.length + 1, '\0')),
  emptied: writing('unreadable', () => ''),
  deletion: unreadable(() => undefined),
  'a folder': unreadable((path) => mkdirSync(path)),
  'a dangling link': unreadable((path) => symlinkSync(`${path}.gone`, path)),
  'a link to itself': unreadable((path) => symlinkSync(path, path)),
  'no permission': unreadable((path, text) => writeFileSync(path, text, { mode: 0 })),
  oversize: unreadable((path, text) => {
    writeFileSync(path, text);
    truncateSync(path, MAX_BYTES.users + 1);
  }),
};

const STEP = fc.record({
  edits: fc.array(
    fc.oneof(fc.constant('keep' as const), fc.constantFrom(...(Object.keys(EDITS) as (keyof typeof EDITS)[]))),
    { minLength: 3, maxLength: 3 },
  ),
  damage: fc.constantFrom(...Object.keys(DAMAGES)),
  at: fc.nat(400),
});

function wordsOutsideComments(text: string): readonly string[] {
  return text.split('\n').flatMap((line) => line.replace(/#.*/, '').split(/[\s"]+/));
}

test.for(Object.entries(SUBJECTS))(
  'a credential of the %s works only while the file has it, after any edits with any damage',
  async ([, { head, entries, open, hasIndependentLines }]) => {
    const olds = entries.map((_, index) => credentialOf(`old ${index}`));
    const textOf = (lines: readonly string[]): string => `${head}${lines.join('\n')}\n`;
    const property = fc.asyncProperty(fc.array(STEP, { minLength: 1, maxLength: 3 }), async (steps) => {
      const folder = mkdtempSync(join(tmpdir(), 'muster-credentials-'));
      const path = join(folder, 'file');
      const first = textOf(entries.map((entry, index) => entry(olds[index] ?? '')));
      chmodSync(folder, 0o755);
      writeFileSync(path, first);
      const { reload } = await open(path);
      const all = [...olds];
      let untouched = olds;
      try {
        for (const [step, { edits, damage, at }] of steps.entries()) {
          const { kind, write } = DAMAGES[damage] as Damage;
          const fresh = entries.map((_, index) => credentialOf(`new ${step} ${index}`));
          const text = textOf(
            entries.map((entry, index) => EDITS[edits[index] ?? 'keep'](entry, olds[index] ?? '', fresh[index] ?? '')),
          );
          rmSync(path, { recursive: true, force: true });
          write(path, text, at);
          const works = await (damage === 'no permission' ? asOrdinaryUser(reload) : reload());
          all.push(...fresh);
          const present = wordsOutsideComments({ unreadable: '', loss: cut(text, at) }[kind as string] ?? text);
          expect(
            all.filter((each) => works(each) && !present.includes(each)),
            'withdrawn, but working',
          ).toEqual([]);
          const isRefused = kind === 'refused' || (kind === 'typo' && !hasIndependentLines);
          expect(isRefused ? fresh.filter(works) : [], 'new in a refused file, but working').toEqual([]);
          // A credential that every version of the file has had works whenever the file has a text. An empty token file
          // is a valid version, and a reader's file is forgotten when it leaves its folder.
          const isLost = kind === 'loss' || damage === 'emptied' || (damage === 'deletion' && entries.length === 1);
          untouched = isLost ? [] : untouched.filter((old) => edits[olds.indexOf(old)] === 'keep');
          expect(untouched.filter(works), 'untouched').toEqual(kind === 'unreadable' ? [] : untouched);
        }
        rmSync(path, { recursive: true, force: true });
        writeFileSync(path, first);
        expect(all.filter(await reload()), 'after the repair').toEqual(olds);
      } finally {
        rmSync(folder, { recursive: true });
      }
    });
    await fc.assert(property, { seed: SEED, numRuns: 100 });
  },
);
