import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../../base/json.ts';
import type { Kind, KubeconfigFile } from './file.ts';
import { type Fields, withoutRemoved } from './yaml-edit.ts';

/** Name of the extension that marks what Muster has written. kubectl keeps extensions that it does not know. */
const EXTENSION = 'muster';

/** The member for which Muster has written an entry. */
export interface Origin {
  readonly mesh: string;
  readonly member: string;
}

/**
 * Values that Muster has written into fields that the kubeconfig's owner may also set. They are recorded in Muster's
 * extension of the entry, so that a value of the owner can be recognized later.
 */
type Defaults = Readonly<Partial<Record<'namespace' | 'as', string | undefined>>>;

interface Place {
  readonly file: KubeconfigFile;
  readonly index: number;
}

/** The clusters, the contexts or the users in the files of a kubeconfig. */
export class EntryList {
  readonly #kind: Kind;
  readonly #files: readonly KubeconfigFile[];
  readonly #target: KubeconfigFile;
  /** The places of the entries, by name. If several entries have one name, the first hides the others. */
  readonly #places = new Map<string, Place[]>();

  /** @param target the file for new entries */
  constructor(kind: Kind, files: readonly KubeconfigFile[], target: KubeconfigFile) {
    this.#kind = kind;
    this.#files = files;
    this.#target = target;
    for (const file of files) {
      for (const [index, entry] of file.entriesOf(kind).entries()) {
        const name = textIn(entry, 'name');
        this.#places.getOrInsert(name, []).push({ file, index });
      }
    }
  }

  get names(): readonly string[] {
    return [...this.#places.keys()];
  }

  has(name: string): boolean {
    return this.#places.has(name);
  }

  /** The fields of an entry; none if it does not exist. */
  fieldsOf(name: string): Fields {
    return this.#bodyAt(this.#places.get(name)?.[0]);
  }

  /**
   * Returns a string field of an entry. The result is empty if the entry lacks that field, and undefined if the entry
   * does not exist.
   */
  textOf(name: string, key: string): string | undefined {
    return this.has(name) ? textIn(this.fieldsOf(name), key) : undefined;
  }

  /** The member for which Muster has written an entry; undefined if it has not. */
  originOf(name: string): Origin | undefined {
    return originIn(this.fieldsOf(name));
  }

  /** Whether Muster has written an entry for this member. */
  isFor(name: string, origin: Origin): boolean {
    return isDeepStrictEqual(this.originOf(name), origin);
  }

  /**
   * Whether the kubeconfig's owner has set a field, which means that it has a value other than the one that Muster
   * recorded.
   */
  hasOwn(name: string, key: keyof Defaults): boolean {
    const body = this.fieldsOf(name);
    const mark = extensionsIn(body).find(isMark);
    const value = body[key] ?? '';
    return value !== '' && value !== textIn(mark?.['extension'], key);
  }

  /**
   * Changes an entry in the file that has it, or adds it, and marks it as written by Muster. Fields that are not in
   * `fields` are kept, and the value undefined removes a field.
   *
   * @returns the file that now has the entry
   */
  write(
    name: string,
    fields: Readonly<Record<string, string | object | undefined>>,
    origin: Origin,
    defaults: Defaults = {},
  ): KubeconfigFile {
    const places = this.#places.get(name) ?? [];
    const [found] = places;
    const former = this.#bodyAt(found);
    const body = withoutRemoved({
      ...former,
      ...defaults,
      ...fields,
      extensions: withMark(former, { ...origin, ...defaults }),
    });
    if (found !== undefined && isDeepStrictEqual(body, former)) return found.file;
    const entry = { [this.#kind]: body, name, ...this.#entryAt(found) };
    const isNew = found === undefined || this.#needsCopy(found);
    const place = isNew ? { file: this.#target, index: this.#target.entriesOf(this.#kind).length } : found;
    if (isNew) this.#places.set(name, [place, ...places]);
    place.file.setEntry(this.#kind, place.index, { ...entry, [this.#kind]: body });
    return place.file;
  }

  /** Removes an entry, with the copies for the same member that it hides in later files. */
  remove(name: string): void {
    const origin = this.originOf(name);
    const isCopy = (place: Place): boolean =>
      origin !== undefined && place.file.isWritable && isDeepStrictEqual(originIn(this.#bodyAt(place)), origin);
    const removed = (this.#places.get(name) ?? []).filter((place, at) => at === 0 || isCopy(place));
    for (const { file, index } of removed) file.setEntry(this.#kind, index, undefined);
    this.#places.delete(name);
  }

  /**
   * Whether an entry must be changed by writing a copy to the target file. That applies to an entry of Muster in a
   * read-only file that comes after the target file, so that the copy takes precedence.
   */
  #needsCopy(place: Place): boolean {
    const isAfterTarget = this.#files.indexOf(place.file) > this.#files.indexOf(this.#target);
    return !place.file.isWritable && isAfterTarget && originIn(this.#bodyAt(place)) !== undefined;
  }

  #entryAt(place: Place | undefined): Fields | undefined {
    return place?.file.entriesOf(this.#kind)[place.index];
  }

  #bodyAt(place: Place | undefined): Fields {
    const body = this.#entryAt(place)?.[this.#kind];
    return isRecord(body) ? body : {};
  }
}

function extensionsIn({ extensions }: Fields): readonly unknown[] {
  return Array.isArray(extensions) ? extensions : [];
}

function isMark(extension: unknown): extension is Fields {
  return textIn(extension, 'name') === EXTENSION;
}

function originIn(body: Fields): Origin | undefined {
  const mark = extensionsIn(body).find(isMark);
  return mark && { mesh: textIn(mark['extension'], 'mesh'), member: textIn(mark['extension'], 'member') };
}

function withMark(body: Fields, extension: Origin & Defaults): readonly unknown[] {
  const extensions = extensionsIn(body);
  const mark = { name: EXTENSION, extension };
  return extensions.some(isMark) ? extensions.map((each) => (isMark(each) ? mark : each)) : [...extensions, mark];
}

/** The text of a field; empty if there is none. */
function textIn(map: unknown, key: string): string {
  const found = isRecord(map) ? map[key] : undefined;
  return typeof found === 'string' ? found : '';
}
