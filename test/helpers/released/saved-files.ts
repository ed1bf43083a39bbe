import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

const FOLDER = 'test/released';

/** The releases whose folder in test/released has a file or folder, each with its path. */
export function releasesWith(name: string): readonly { readonly release: string; readonly path: string }[] {
  return readdirSync(FOLDER)
    .map((release) => ({ release, path: join(FOLDER, release, name) }))
    .filter(({ path }) => existsSync(path));
}

/** The JSON of a stored history, without `watch.queries`, which 0.13.0 left empty and no longer read. */
export function historyJson(bytes: Uint8Array) {
  const history = JSON.parse(gunzipSync(bytes).toString());
  if (history.watch?.queries?.length === 0) delete history.watch.queries;
  return history;
}
