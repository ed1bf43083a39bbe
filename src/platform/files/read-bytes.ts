/** Reads bytes up to a limit. Unlike read.ts, this file loads no decoder, which would slow the launcher down. */
import { closeSync, createReadStream, openSync, readSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { BoundedBytes, bytesOf } from '../net/bounded-bytes.ts';
import { formatLimit } from './limits.ts';

const CHUNK_BYTES = 1 << 16;

/**
 * Reads a file, a pipe or a device. A regular file's size is checked first. Pipes and devices have no size, so reading
 * stops at the limit.
 *
 * @returns undefined if it has more than `maxBytes`
 * @throws {Error} from `node:fs`
 */
export async function readBytes(path: string, maxBytes: number): Promise<Buffer | undefined> {
  if ((await stat(path)).size > maxBytes) return undefined;
  return bytesOf(createReadStream(path), maxBytes);
}

/**
 * Yields the lines of a UTF-8 file that Muster wrote, which may have any size. An incomplete last line is left out.
 *
 * @throws {Error} from `node:fs`, or if a line has more than `maxLineBytes`
 */
export function* readLinesSync(path: string, maxLineBytes: number): Generator<string, void> {
  let parts: Buffer[] = [];
  let length = 0;
  let line = 1;
  for (const chunk of chunksOf(path)) {
    for (let start = 0; start < chunk.length;) {
      const end = chunk.indexOf('\n', start);
      const part = chunk.subarray(start, end < 0 ? chunk.length : end);
      parts.push(part);
      length += part.length;
      if (length > maxLineBytes) throw new Error(`line ${line} is longer than ${formatLimit(maxLineBytes)}`);
      if (end < 0) break;
      yield Buffer.concat(parts).toString();
      parts = [];
      length = 0;
      line = line + 1;
      start = end + 1;
    }
  }
}

/** Works like {@link readBytes}, but blocks meanwhile. */
export function readBytesSync(path: string, maxBytes: number): Buffer | undefined {
  if (statSync(path).size > maxBytes) return undefined;
  const bytes = new BoundedBytes(maxBytes);
  for (const chunk of chunksOf(path)) if (!bytes.add(chunk)) return undefined;
  return bytes.joined();
}

function* chunksOf(path: string): Generator<Buffer, void> {
  const file = openSync(path, 'r');
  try {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let count = readSync(file, buffer); count > 0; count = readSync(file, buffer)) {
      yield Buffer.from(buffer.subarray(0, count));
    }
  } finally {
    closeSync(file);
  }
}
