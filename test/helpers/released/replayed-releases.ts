import { isDeepStrictEqual } from 'node:util';
import { parseAllDocuments } from 'yaml';
import type { ReleasedMesh } from './released-mesh.ts';

/** Fields whose value says what an object, a directive or an audit record is. */
const TYPE_FIELDS = new Set(['apiVersion', 'kind', 'audit', 'code']);
/** An object in JSON, encoded in base64. */
const ENCODED_JSON = /^eyJ[\w+/]+=*$/;

/**
 * The releases that a test replays against an API server, where all of them would take too long: the oldest, the last,
 * and each whose format differs from that of the release before it.
 *
 * @param formatOf what the test depends on in the files of a release, without keys, times and other random values
 */
export function replayedReleases<Mesh extends Pick<ReleasedMesh, 'writtenAt'>>(
  meshes: readonly Mesh[],
  formatOf: (mesh: Mesh) => unknown,
): readonly Mesh[] {
  const sorted = meshes.toSorted((one, other) => one.writtenAt - other.writtenAt);
  const formats = sorted.map(formatOf);
  return sorted.filter(
    (_, at) => at === 0 || at === sorted.length - 1 || !isDeepStrictEqual(formats[at], formats[at - 1]),
  );
}

/** The paths of all fields in YAML or in lines of JSON, also of those in JSON that a field holds as text or base64. */
export function fieldsIn(text: string): ReadonlySet<string> {
  const documents = text.startsWith('{') ? text : parseAllDocuments(text).map((each): unknown => each.toJS());
  return new Set(pathsIn(documents, ''));
}

function pathsIn(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => pathsIn(item, path));
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value).flatMap(([key, inner]) =>
      TYPE_FIELDS.has(key) ? `${path}/${key}=${inner}` : pathsIn(inner, `${path}/${key}`),
    );
  }
  if (typeof value !== 'string') return [path];
  const text = ENCODED_JSON.test(value) ? Buffer.from(value, 'base64').toString() : value;
  if (!text.startsWith('{"')) return [path];
  const lines = text.trimEnd().split('\n');
  return lines.flatMap((line) => pathsIn(JSON.parse(line), path));
}
