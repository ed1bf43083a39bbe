import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';

const FOLDER = 'test/released/faults';

/** Lists the recordings in `test/released/faults` or in one of its subfolders, as paths for {@link recordedLines}. */
export function faultRecordings(subfolder = ''): readonly string[] {
  return readdirSync(join(FOLDER, subfolder))
    .filter((file) => file.endsWith('.br'))
    .map((file) => join(subfolder, file));
}

export function recordedLines(file: string): readonly string[] {
  return brotliDecompressSync(readFileSync(join(FOLDER, file)))
    .toString()
    .trimEnd()
    .split('\n');
}
