import * as z from 'zod';
import { ok } from '../base/result.ts';
import { ExplainedError } from '../base/text.ts';
import {
  type Answered,
  allowing,
  type KubernetesApi,
  type KubernetesProblem,
  NOT_FOUND,
  parsed,
} from '../platform/kubernetes/client.ts';
import { POD, POLICY_API, type PodManifest, WORKLOAD, type Workload } from './objects.ts';

/**
 * Reads objects and makes dry runs in the workload's namespace, and never changes anything. The methods reject if the
 * API server cannot be reached or refuses the credentials, because a pipeline must not mistake that for a passed check.
 */
export class LiveNamespace {
  readonly #api: KubernetesApi;
  readonly #name: string;

  constructor(api: KubernetesApi, name: string) {
    this.#api = api;
    this.#name = encodeURIComponent(name);
  }

  /** Fetches an object. The value is undefined if the object does not exist. */
  async get<Value>(shape: z.ZodType<Value>, kind: string, name: string): Answered<Value | undefined> {
    const path = `${this.#path(kind)}/${encodeURIComponent(name)}`;
    return allowing(NOT_FOUND, await this.#send(shape, { method: 'GET', path }));
  }

  async list<Value>(shape: z.ZodType<Value>, kind: string, labelSelector = ''): Answered<readonly Value[]> {
    const path = `${this.#path(kind)}?labelSelector=${encodeURIComponent(labelSelector)}`;
    const list = await this.#send(z.object({ items: z.array(shape) }), { method: 'GET', path });
    return list.ok ? ok(list.value.items) : list;
  }

  /** Creates a pod in a dry run, and returns it with the changes that admission has made. */
  async tryPod(pod: PodManifest): Answered<PodManifest> {
    const body = { apiVersion: 'v1', kind: 'Pod', ...pod };
    return this.#send(POD, { method: 'POST', path: `${this.#path('Pod')}?dryRun=All`, body });
  }

  /** Patches the stored workload with this pod template in a dry run, and returns the result. */
  async tryTemplate({ kind, metadata, spec }: Workload): Answered<Workload> {
    const path = `${this.#path(kind)}/${metadata.name}?dryRun=All`;
    const body = { spec: { template: spec.template } };
    return this.#send(WORKLOAD, { method: 'PATCH', path, type: 'application/merge-patch+json', body });
  }

  #path(kind: string): string {
    if (kind === 'Namespace') return '/api/v1/namespaces';
    if (kind === 'NetworkPolicy') return `/apis/${POLICY_API}/namespaces/${this.#name}/networkpolicies`;
    const apps = WORKLOAD.shape.kind.safeParse(kind).success ? 'apis/apps/v1' : 'api/v1';
    const group = kind === 'HorizontalPodAutoscaler' ? 'apis/autoscaling/v2' : apps;
    return `/${group}/namespaces/${this.#name}/${kind.toLowerCase()}s`;
  }

  async #send<Value>(shape: z.ZodType<Value>, request: Parameters<KubernetesApi['send']>[0]): Answered<Value> {
    const response = await this.#api.send(request);
    if (!response.ok && (response.error.respondent !== 'server' || response.error.failure !== undefined)) {
      throw new ExplainedError(response.error.message);
    }
    return parsed(shape, response);
  }
}

/** The API server's reason, without the generated name of the pod. */
export function refusalText({ detail, message }: KubernetesProblem): string {
  return (detail ?? message).replace(/^pods? "[^"]*" is (?:forbidden|invalid): /i, '');
}
