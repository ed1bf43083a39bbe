import * as z from 'zod';
import { err, ok } from '../../base/result.ts';
import { type Answered, allowing, type KubernetesClient, NOT_FOUND, parsed } from '../../platform/kubernetes/client.ts';
import { OBJECT_METADATA } from '../../platform/kubernetes/object-metadata.ts';
import { CONDITION, type Condition, MANAGER, MANAGER_LABEL, MESH_ANNOTATION, type Profile } from './profile.ts';

/** The supported API versions of ClusterProfile, with the preferred version first. */
const API_VERSIONS = ['multicluster.x-k8s.io/v1alpha2', 'multicluster.x-k8s.io/v1alpha1'] as const;
/** The longest name of a field manager (server-side apply), in characters. */
const MAX_MANAGER = 128;
const APPLY = 'application/apply-patch+yaml';

const OBJECT = z.object({
  metadata: OBJECT_METADATA,
  spec: z.object({ clusterManager: z.object({ name: z.string() }) }),
  status: z
    .object({
      conditions: z.array(z.unknown()).optional(),
      accessProviders: z.array(z.object({ name: z.string() })).optional(),
    })
    .optional(),
});
const LIST = z.object({ items: z.array(OBJECT) });

/** A ClusterProfile as it is stored in the hub, the cluster that holds the synced objects. */
export interface StoredProfile {
  readonly uid: string;
  /** The Kubernetes `resourceVersion`, which changes with every change of the object. */
  readonly resourceVersion: string;
  /** The mesh for which Muster manages this profile; undefined if something else manages it. */
  readonly mesh: string | undefined;
  readonly health: Condition | undefined;
  /** Whether the profile has Muster's entry in `accessProviders`, which gives the address of the API server. */
  readonly hasAccessProvider: boolean;
  /** Whether the object is being deleted, and only a finalizer still keeps it. */
  readonly isDeleted: boolean;
}

/** Reads and writes the ClusterProfiles in a namespace. */
export class ProfileStore {
  readonly #client: KubernetesClient;
  readonly #namespace: string;
  /** The API version with which the last {@link list} succeeded. */
  #apiVersion: string = API_VERSIONS[0];

  constructor(client: KubernetesClient, namespace: string) {
    this.#client = client;
    this.#namespace = namespace;
  }

  /**
   * Returns all profiles by name, including the profiles of other managers. It chooses the API version each time,
   * because the CRD may have been replaced.
   */
  async list(): Answered<Map<string, StoredProfile>> {
    for (const apiVersion of API_VERSIONS) {
      const answer = await this.#client.send({ method: 'GET', path: this.#path(apiVersion) });
      if (!answer.ok && answer.error.status === NOT_FOUND) continue;
      const list = parsed(LIST, answer, 'the API server does not answer with ClusterProfiles');
      if (!list.ok) return list;
      this.#apiVersion = apiVersion;
      return ok(new Map(list.value.items.map((item) => [item.metadata.name, stored(item)])));
    }
    return err({ status: NOT_FOUND, message: 'the API server does not know ClusterProfiles; install their CRD' });
  }

  /**
   * Creates or changes a profile and its status.
   *
   * @param former the existing profile. Without it the request fails if somebody else has created one meanwhile.
   */
  async apply({ status, ...profile }: Profile, former: StoredProfile | undefined): Answered<StoredProfile> {
    const apiVersion = this.#apiVersion;
    const { kind, metadata } = profile;
    const { name } = metadata;
    // Use a separate field manager for each mesh, so that two meshes cannot take profiles from each other without a
    // conflict. The manager's name does not depend on the API version, so it keeps its fields when the version changes.
    const manager = `muster-${metadata.annotations[MESH_ANNOTATION]}`.slice(0, MAX_MANAGER);
    const precondition = former === undefined ? {} : { uid: former.uid };
    const main = await this.#patch(
      manager,
      name,
      { ...profile, apiVersion, metadata: { ...metadata, ...precondition } },
      former !== undefined,
    );
    if (!main.ok) return main;
    return this.#patch(
      manager,
      `${name}/status`,
      { apiVersion, kind, metadata: { name, uid: main.value.uid }, status },
      true,
    );
  }

  /** Deletes a profile, unless it has changed since it was read. */
  async delete(name: string, { uid, resourceVersion }: StoredProfile): Answered<unknown> {
    const body = { preconditions: { uid, resourceVersion } };
    return allowing(NOT_FOUND, await this.#client.send({ method: 'DELETE', path: `${this.#path()}/${name}`, body }));
  }

  #path(apiVersion = this.#apiVersion): string {
    return `/apis/${apiVersion}/namespaces/${encodeURIComponent(this.#namespace)}/clusterprofiles`;
  }

  /**
   * Sends a server-side apply request for a profile or its status.
   *
   * @param force whether to take over fields that another field manager has set
   */
  async #patch(manager: string, name: string, body: object, force: boolean): Answered<StoredProfile> {
    const path = `${this.#path()}/${name}?fieldManager=${encodeURIComponent(manager)}&force=${force}`;
    const answer = await this.#client.send({ method: 'PATCH', path, body, type: APPLY });
    const patched = parsed(OBJECT, answer, 'the API server does not answer with a ClusterProfile');
    return patched.ok ? ok(stored(patched.value)) : patched;
  }
}

function stored({ metadata, spec, status }: z.infer<typeof OBJECT>): StoredProfile {
  const { uid, resourceVersion, labels, annotations, deletionTimestamp } = metadata;
  const isOurs = labels[MANAGER_LABEL] === MANAGER && spec.clusterManager.name === MANAGER;
  const conditions = (status?.conditions ?? []).flatMap((one) => CONDITION.safeParse(one).data ?? []);
  return {
    uid,
    resourceVersion,
    mesh: isOurs ? annotations[MESH_ANNOTATION] : undefined,
    health: conditions[0],
    hasAccessProvider: status?.accessProviders?.some(({ name }) => name === MANAGER) === true,
    isDeleted: deletionTimestamp !== undefined,
  };
}
