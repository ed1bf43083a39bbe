import * as z from 'zod';
import { err, ok } from '../../base/result.ts';
import {
  type Answered,
  allowing,
  CONFLICT,
  type KubernetesApi,
  NOT_FOUND,
  parsed,
} from '../../platform/kubernetes/client.ts';
import { OBJECT_METADATA, STRINGS } from '../../platform/kubernetes/object-metadata.ts';
import type { StoredObject } from './object-sync.ts';
import type { SecretFormat, Strings } from './secret-formats.ts';

/** The label whose value is the kind of the sync that manages the Secret. */
export const SYNC_LABEL = 'muster/sync';
export const MESH = 'muster/mesh';
export const CLUSTER = 'muster/cluster';
const MERGE = 'application/merge-patch+json';
/**
 * Matches long encoded strings, which are hidden in error messages because an API server or a webhook may quote the
 * Secret that it refuses.
 */
const ENCODED = /[\w+/=.-]{64,}/g;

const SECRET = z.object({ metadata: OBJECT_METADATA, data: STRINGS });
const LIST = z.object({ items: z.array(SECRET) });

/** The labels, annotations and data of a Secret. The values of `data` are plain text, not base64. */
export type SecretContent<Value = string> = Readonly<
  Record<'labels' | 'annotations' | 'data', Readonly<Record<string, Value>>>
>;

/**
 * A Secret as it is stored in Kubernetes. If this kind of sync does not manage it, only the data key `name` is kept
 * here.
 */
export interface StoredSecret extends StoredObject, SecretContent {
  readonly uid: string;
}

/** Reads and writes the Secrets of one format in a namespace. */
export class SecretStore {
  readonly format: SecretFormat;
  readonly #client: Pick<KubernetesApi, 'send'>;
  readonly #path: string;

  constructor(client: Pick<KubernetesApi, 'send'>, namespace: string, format: SecretFormat) {
    this.format = format;
    this.#client = client;
    this.#path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`;
  }

  /**
   * Lists the Secrets of this format, by name. A label selector keeps the API server from sending other Secrets, which
   * may be large.
   */
  async list(): Answered<Map<string, StoredSecret>> {
    const { names, kind } = this.format;
    const selector = encodeURIComponent(names?.selector ?? `${SYNC_LABEL}=${kind}`);
    const list = parsed(
      LIST,
      await this.#client.send({ method: 'GET', path: `${this.#path}?labelSelector=${selector}` }),
    );
    return list.ok ? ok(new Map(list.value.items.map((item) => [item.metadata.name, this.#stored(item)]))) : list;
  }

  /** Fetches a Secret by name, even one that {@link list} leaves out. The value is undefined if it does not exist. */
  async find(name: string): Answered<StoredSecret | undefined> {
    return allowing(NOT_FOUND, await this.#send({ method: 'GET', path: `${this.#path}/${name}` }));
  }

  /** Creates a Secret, and fails with a conflict if the name is taken. */
  async create(name: string, { labels, annotations, data }: SecretContent<string | null>): Answered<StoredSecret> {
    const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name, labels, annotations }, data: encoded(data) };
    return this.#send({ method: 'POST', path: `${this.#path}?fieldManager=muster`, body });
  }

  /**
   * Sets the given keys, and removes those that are null. Fails with a conflict if the Secret has changed since it was
   * read.
   */
  async change(
    name: string,
    { resourceVersion }: StoredSecret,
    { labels, annotations, data }: SecretContent<string | null>,
  ): Answered<StoredSecret> {
    const body = { metadata: { resourceVersion, labels, annotations }, data: encoded(data) };
    const path = `${this.#path}/${name}?fieldManager=muster`;
    const changed = await this.#send({ method: 'PATCH', path, body, type: MERGE });
    return !changed.ok && changed.error.status === NOT_FOUND ? err({ ...changed.error, status: CONFLICT }) : changed;
  }

  async delete(name: string, { uid, resourceVersion }: StoredSecret): Answered<unknown> {
    const body = { preconditions: { uid, resourceVersion } };
    return allowing(NOT_FOUND, await this.#client.send({ method: 'DELETE', path: `${this.#path}/${name}`, body }));
  }

  async #send(request: Parameters<KubernetesApi['send']>[0]): Answered<StoredSecret> {
    const secret = parsed(SECRET, await this.#client.send(request));
    if (secret.ok) return ok(this.#stored(secret.value));
    return err({ ...secret.error, message: secret.error.message.replaceAll(ENCODED, '[hidden]') });
  }

  #stored({ metadata, data }: z.infer<typeof SECRET>): StoredSecret {
    const { name, uid, resourceVersion, labels, annotations, deletionTimestamp } = metadata;
    const identity = { uid, resourceVersion, isDeleted: deletionTimestamp !== undefined };
    // Check the name too, because a copy of a Secret under another name has the same label and annotations.
    const isOurs = labels[SYNC_LABEL] === this.format.kind && this.format.nameOf(annotations[CLUSTER] ?? '') === name;
    return isOurs
      ? { ...identity, mesh: annotations[MESH], labels, annotations, data: decoded(data) }
      : { ...identity, mesh: undefined, labels: {}, annotations: {}, data: decoded({ name: data['name'] ?? '' }) };
  }
}

function encoded(data: Readonly<Record<string, string | null>>): object {
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, value === null ? null : Buffer.from(value).toString('base64')]),
  );
}

function decoded(data: Strings): Strings {
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
}
