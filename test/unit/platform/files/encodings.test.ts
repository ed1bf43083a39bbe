import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { readPolicyFile } from '../../../../src/cli/policy/check.ts';
import { parseManifests } from '../../../../src/manifests/manifests.ts';
import { readOverrides } from '../../../../src/platform/config/overrides.ts';
import { formatProblem } from '../../../../src/platform/config/problem.ts';
import { readInput } from '../../../../src/platform/files/read.ts';
import { configInput } from '../../../../src/platform/process/config-input.ts';
import { fileWith } from '../../../helpers/platform/saved-as.ts';
import { configOf, inputOf } from '../config/inputs.ts';

const { readFile } = configInput({});
const VALUE = 'hush-Zürich';
const ANNOTATIONS = `cluster:\n  annotations:\n    city: ${VALUE}\n`;

/** Each kind of file has {@link VALUE} in its third line, and a function that returns its meaning or throws. */
const FILES: Record<string, readonly [string, (path: string) => unknown]> = {
  configuration: [ANNOTATIONS, (config) => configOf({ flags: { config }, readFile }).cluster.annotations],
  'overrides file': [
    ANNOTATIONS,
    (overridesFile) => {
      const { overrides, problems } = readOverrides({ ...configOf(), overridesFile }, inputOf({ readFile }));
      if (problems.length > 0) throw new Error(problems.map(formatProblem).join('\n'));
      return overrides.get('cluster.annotations')?.value;
    },
  ],
  policy: [
    `rules:\n  - when:\n      groups: ${VALUE}\n    grants: [{ role: view, period: 1h }]\n`,
    async (path) => (await readPolicyFile('muster policy check', path)).policy,
  ],
  manifest: [
    `kind: ConfigMap\ndata:\n  city: ${VALUE}\nmetadata: { name: a }\n`,
    async (path) => {
      const text = await readInput(path, 1_000);
      if (!text.ok) throw new Error(text.error);
      return parseManifests(text.value);
    },
  ],
};

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const utf32 = (text: string): Buffer => Buffer.from(Uint32Array.from(text, (each) => each.charCodeAt(0)).buffer);
const windows = (text: string): Buffer => Buffer.from(text, 'latin1');
const ZERO = /line 1 has a zero byte, as in UTF-16 without a byte order mark, in UTF-32/;
const CR = /line \d ends with a lone CR/;
const LOST = /(?::|line )4\b.* not valid UTF-8/;

/** Each encoding, with the cause for which it is refused. */
const ENCODINGS: readonly (readonly [string, (text: string) => Buffer, RegExp?])[] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a BOM', (text) => Buffer.from(`\uFEFF${text}`)],
  ['UTF-16 LE with a BOM', (text) => utf16(`\uFEFF${text}`)],
  ['UTF-16 BE with a BOM', (text) => utf16(`\uFEFF${text}`).swap16()],
  ['UTF-16 LE without a BOM', utf16, ZERO],
  ['UTF-16 BE without a BOM', (text) => utf16(text).swap16(), ZERO],
  ['UTF-32 LE', (text) => utf32(`\uFEFF${text}`), ZERO],
  ['UTF-32 BE', (text) => utf32(`\uFEFF${text}`).swap32(), ZERO],
  ['Windows-1252 in a comment', (text) => Buffer.concat([windows(text.slice(0, 6)), Buffer.from(text.slice(6))])],
  ['Windows-1252 in a value', windows, LOST],
  ['Windows-1252 that an editor has saved as UTF-8', (text) => Buffer.from(windows(text).toString()), LOST],
];

const LINE_ENDS: readonly (readonly [string, (text: string) => string, RegExp?])[] = [
  ['LF', (text) => text],
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['LF and CRLF', (text) => text.replaceAll(':\n', ':\r\n')],
  ['CR', (text) => text.replaceAll('\n', '\r'), CR],
  ['LF and CR', (text) => text.replace(':\n', ':\r'), CR],
  ['CR CR LF', (text) => text.replaceAll('\n', '\r\r\n'), CR],
];

describe.each(Object.entries(FILES))('encodings: a %s', (_, [body, read]) => {
  const text = `# Köln\n${body}`;
  const meaningOf = async (content: Buffer): Promise<unknown> => read(fileWith(content));

  const cases = ENCODINGS.flatMap(([encoding, encode, encodingCause]) =>
    LINE_ENDS.map(([ends, convert, endsCause]) => ({
      name: `${encoding} with ${ends}`,
      content: encode(convert(text)),
      cause: encodingCause === ZERO ? ZERO : (endsCause ?? encodingCause),
    })),
  );

  it.each(cases.filter(({ cause }) => !cause))('in $name reads like the clean file', async ({ content }) => {
    const clean = await meaningOf(Buffer.from(text));
    expect(inspect(clean, { depth: null })).toContain(VALUE);
    expect(await meaningOf(content)).toEqual(clean);
  });

  it.each(cases.filter(({ cause }) => cause))('in $name is refused with the cause', async ({ content, cause }) => {
    await expect(meaningOf(content)).rejects.toThrow(cause);
    await expect(meaningOf(content)).rejects.not.toThrow('hush');
  });

  it.each(['a: b\n', 'a: bc\n', 'a: b\r\n', 'a: bc\r\n', 'a: bc'])(
    'in UTF-16 is refused with %j appended in UTF-8',
    async (appended) => {
      const start = utf16(`\uFEFF${text}# last`);
      for (const first of [start, Buffer.from(start).swap16()])
        await expect(meaningOf(Buffer.concat([first, Buffer.from(appended)]))).rejects.toThrow('is not in UTF-16');
    },
  );
});
