import { distance } from 'fastest-levenshtein';
import { inputWithoutSecrets, withoutSecrets } from './secrets.ts';

/** The most characters of an untrusted value that a message shows. */
const SHOWN = 80;

/**
 * Characters that could move a terminal's cursor, be invisible or break a log line: control, format, invisible and
 * separator characters.
 */
const UNPRINTABLE = /[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;
/**
 * Characters that only look like a space: the non-breaking space, the spaces of typography, and the blank of Braille.
 */
const FALSE_SPACE = /(?! )[\p{Zs}\u2800]/gu;
const ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** Writes the characters that a terminal would interpret or hide as escapes, such as `\n` and `\u{200b}`. */
export function printable(text: string): string {
  return text.replaceAll(UNPRINTABLE, escapeOf);
}

/**
 * Escapes unsafe characters in JSON text, so that it can be printed on a terminal and still has the same meaning. Line
 * breaks between tokens are kept.
 */
export function escapedJson(json: string): string {
  return portableJson(json).replaceAll(UNPRINTABLE, (found) => (found === '\n' ? found : jsonEscapeOf(found)));
}

/**
 * Matches an escaped backslash, an escaped surrogate pair, or the escape of a lone surrogate. Only the last of these is
 * captured.
 */
const SURROGATE_ESCAPE = /\\\\|\\ud[89ab]\w\w\\ud[c-f]\w\w|(\\ud[89a-f]\w\w)/gi;

/**
 * Makes JSON text mean the same to all parsers. Go reads a lone surrogate as U+FFFD, and Python and Java keep it.
 * Python's `splitlines` and Java's `Scanner` end a line at three characters that JSON does not escape.
 */
export function portableJson(json: string): string {
  return json
    .replaceAll(SURROGATE_ESCAPE, (found: string, lone?: string) => (lone === undefined ? found : '\\ufffd'))
    .replaceAll(/[\u0085\u2028\u2029]/g, jsonEscapeOf);
}

/** Escapes a character for JSON, one escape per UTF-16 code unit. */
function jsonEscapeOf(character: string): string {
  return Array.from(
    { length: character.length },
    (_, at) => `\\u${character.charCodeAt(at).toString(16).padStart(4, '0')}`,
  ).join('');
}

/**
 * The first character that a reader cannot see, or cannot tell from a space, as `U+200B`; undefined if there is none.
 */
export function invisibleCharacterIn(text: string): string | undefined {
  invisible ??= new RegExp(`${UNPRINTABLE.source}|${FALSE_SPACE.source}`, 'u');
  const [found] = invisible.exec(text) ?? [];
  return found === undefined ? undefined : `U+${hexOf(found).toUpperCase().padStart(4, '0')}`;
}

/** Makes an untrusted value printable, removes what looks like a secret, and shortens it. */
export function short(text: string): string {
  return revealed(shortened(withoutSecrets(text), SHOWN));
}

/**
 * Like {@link short}, but for an error message, which may be three times as long. Unprintable characters are removed
 * instead of escaped, because its line breaks are only layout.
 */
export function shortMessage(message: string): string {
  return shortened(withoutSecrets(message).replaceAll(UNPRINTABLE, ''), 3 * SHOWN);
}

/** An error with a message for the user, in which all text from outside is shortened already. */
export class ExplainedError extends Error {}

/** The message of anything that was thrown, unchanged. It may be long, or contain secrets and control characters. */
export function rawMessageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Returns the message of an error, safe to print. The message of an {@link ExplainedError} is not shortened, because it
 * often ends with the remedy.
 */
export function errorMessage(error: unknown): string {
  if (error instanceof ExplainedError) return withoutSecrets(error.message).replaceAll(UNPRINTABLE, '');
  return shortMessage(rawMessageOf(error));
}

function shortened(text: string, most: number): string {
  const characters = Array.from(text);
  return characters.length > most ? `${characters.slice(0, most).join('')}…` : characters.join('');
}

/** Makes input printable, removes what may be a secret, shortens it and puts it in double quotes. */
export function quote(text: string): string {
  return `"${revealed(shortened(inputWithoutSecrets(text), SHOWN).replaceAll(/["\\]/g, '\\$&'))}"`;
}

function revealed(value: string): string {
  return printable(value).replaceAll(FALSE_SPACE, escapeOf);
}

/**
 * Returns the escape of a character. The braces keep its digits apart from the next word, which would otherwise look
 * like a secret.
 */
function escapeOf(character: string): string {
  return ESCAPES[character] ?? `\\u{${hexOf(character)}}`;
}

function hexOf(character: string): string {
  return (character.codePointAt(0) ?? 0).toString(16);
}

/**
 * The candidate that is most similar to the given text, for "did you mean …?".
 *
 * @returns undefined when every candidate differs in more than a third of the characters. A domain does not make two
 *   names similar
 */
export function nearest(written: string, candidates: Iterable<string>): string | undefined {
  let best: string | undefined;
  let least = Math.floor(written.length / 3) + 1;
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - written.length) >= least) continue;
    const edits = distance(written, candidate);
    // Swapped characters are a likelier typo than two wrong ones.
    const winsTie = best !== undefined && edits === least && sortedCharacters(candidate) === sortedCharacters(written);
    if ((edits < least || winsTie) && !differApartFromDomain(written, candidate)) {
      least = edits;
      best = candidate;
    }
  }
  return best;
}

/**
 * Captures the part of a name that is not its domain, in `NAME@DOMAIN`, `https://ISSUER#ID`, the label key
 * `DOMAIN/NAME`, and the host `NAME.example.com`.
 */
const BESIDE_DOMAIN = [/^([^@]+)@/, /^https?:[^#]+#(.+)/, /^[\w-]+\.[\w.-]+\/(.+)/, /^(.+)\.[\w-]+\.[a-z]+$/];

/** Whether both names have a domain, and the rest of them is not similar. */
function differApartFromDomain(written: string, candidate: string): boolean {
  const form = BESIDE_DOMAIN.find((each) => each.test(written) && each.test(candidate));
  if (form === undefined) return false;
  const [one = '', other = ''] = [written, candidate].map((name) => form.exec(name)?.[1]);
  return distance(one, other) > one.length / 3 && sortedCharacters(one) !== sortedCharacters(other);
}

function sortedCharacters(text: string): string {
  return Array.from(text).toSorted().join('');
}

const SHOWN_CHARACTERS = 64;

/** Makes text from a peer safe to log: at most 64 characters, and none that a terminal or a log reader interprets. */
export function forLog(text: string): string {
  const characters = Array.from(text.slice(0, 2 * SHOWN_CHARACTERS + 1));
  const shown = characters.slice(0, SHOWN_CHARACTERS).join('');
  const safe = shown.replace(
    /[\p{C}\p{Zl}\p{Zp}]/gu,
    (character) => `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`,
  );
  return characters.length > SHOWN_CHARACTERS ? `${safe}...` : safe;
}

const JOINING_LETTER = String.raw`(?![\p{sc=Latin}\p{sc=Greek}\p{sc=Cyrillic}\p{sc=Inherited}\p{DI}])[\p{L}\p{M}]`;
/**
 * Invisible characters that belong to the spelling: joiners as in Persian, joiners of emoji, variation selectors, and
 * the tags of a flag.
 */
const SPELLING = [
  String.raw`(?<=${JOINING_LETTER})[\u200C\u200D]|[\u200C\u200D](?=${JOINING_LETTER})`,
  String.raw`(?<=[\p{ExtPict}\p{EMod}]\uFE0F?)\u200D(?=\p{ExtPict})`,
  String.raw`(?<=[\p{ExtPict}\p{sc=Han}])\p{VS}|\uFE0F\u20E3`,
  String.raw`\u{1F3F4}[\u{E0061}-\u{E007A}]{5}\u{E007F}`,
];
// These patterns are built on first use, because Unicode classes would slow down the start of every command.
let invisible: RegExp | undefined;
let spellingOrUnprintable: RegExp | undefined;

/**
 * Makes untrusted text safe for a terminal: each unprintable character outside of {@link SPELLING} is replaced by
 * U+FFFD, so that its presence stays visible.
 */
export function visible(text: string): string {
  spellingOrUnprintable ??= new RegExp(`(${SPELLING.join('|')})|${UNPRINTABLE.source}`, 'gu');
  return text.replaceAll(spellingOrUnprintable, (_found: string, spelling?: string) => spelling ?? '\uFFFD');
}

/** Ends each line with a line break. */
export function asLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

/** A number with its noun: `1 member`, `2 members`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Names at most `most` items and counts the rest, as in `a, b, c and 297 more`. */
export function firstOf(names: readonly string[], most: number): string {
  return `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
}
