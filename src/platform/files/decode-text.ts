import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { err, ok, type Result } from '../../base/result.ts';

/**
 * Decodes a file as a browser does: as UTF-16 if it begins with that byte order mark, and otherwise as UTF-8. CRLF
 * stays, for callers that write the file back. Invalid bytes become U+FFFD: see base/damaged-text.ts.
 *
 * @returns the text, or an error message that quotes nothing from the file
 */
export function decodeText(content: Uint8Array): Result<string, string> {
  const text = legacyHookDecode(content);
  const lineAt = (offset: number): string => `line ${text.slice(0, offset).split('\n').length}`;
  const zero = text.indexOf('\0');
  if (zero >= 0) {
    if (content[0] === 0x30 && content[1] === 0x82)
      return err('it is binary, probably DER or PKCS #12: convert it to PEM');
    return err(
      `${lineAt(zero)} has a zero byte, as in UTF-16 without a byte order mark, in UTF-32 or after ">>" in PowerShell: save the file as UTF-8`,
    );
  }
  if (endsInOtherEncoding(content, text))
    return err(`${lineAt(text.length)} is not in UTF-16, in which the file begins: save the file as UTF-8`);
  // Parsers do not take a lone CR for a line end, so a file that begins with a comment would be one long comment.
  const lone = text.search(/\r(?!\n)/);
  if (lone >= 0) return err(`${lineAt(lone)} ends with a lone CR: save the file as UTF-8 with LF or CRLF line ends`);
  // Joining files leaves a byte order mark at the start of each part.
  return ok(text.replaceAll(/(?<=^|\n)\uFEFF+/g, ''));
}

/**
 * Decodes what can be made out of a file that {@link decodeText} refuses, with LF as its line ends. The result serves
 * only to find out what the file still has.
 */
export function decodeDamaged(content: Uint8Array): string {
  return legacyHookDecode(content).replaceAll('\0', '').replaceAll(/\r\n?/g, '\n');
}

/**
 * Whether lines in UTF-8 were appended to a file in UTF-16, as by `>>`. They decode to nonsense without a line end, so
 * a comment would swallow them. Such a file ends in half a character, or in a line feed that the text lacks.
 */
function endsInOtherEncoding(content: Uint8Array, text: string): boolean {
  const isUtf16 = ['fffe', 'feff'].includes(Buffer.from(content.subarray(0, 2)).toString('hex'));
  return isUtf16 && (content.length % 2 === 1 || (content.at(-1) === 0x0a && !text.endsWith('\n')));
}
