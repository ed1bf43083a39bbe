// Loaded without the rest of the program, like credential-file.ts.

/** In the kubeconfig of `muster proxy`, which changes its gateways by itself. */
export const THROUGH_PROXY = { name: 'MUSTER_THROUGH_PROXY', value: '1' } as const;

type Environment = Readonly<Record<string, string | undefined>>;

/** The program that runs `muster credential`. */
export interface Caller {
  /** What it says of itself, if it is a Kubernetes client. Such a client has read its kubeconfig, and will not read it again. */
  readonly info: string | undefined;
  readonly hasTerminal: boolean;
  /** The URL of its tunnel, with the ticket; null if it has none. Undefined if it does not say, as with the entries that deddb0c wrote. */
  readonly tunnel: string | null | undefined;
}

/** Of `ExecCredential` in the API group `client.authentication.k8s.io`. */
interface ExecInfo {
  readonly spec?: {
    readonly interactive?: unknown;
    readonly cluster?: { readonly 'proxy-url'?: unknown } | null;
  } | null;
}

/** @param cluster the id of the cluster that it asks for */
export function callerOf(env: Environment, cluster: string): Caller {
  const info = env['KUBERNETES_EXEC_INFO'] || undefined;
  const spec = parsed(info)?.spec;
  const own = { info, hasTerminal: spec?.interactive === true };
  if (env[THROUGH_PROXY.name] === THROUGH_PROXY.value) return { ...own, tunnel: null };
  if (!spec?.cluster) return { ...own, tunnel: undefined };
  const proxy = String(spec.cluster['proxy-url']);
  const isTunnel = proxy.startsWith('https:') && URL.parse(proxy)?.username === encodeURIComponent(cluster);
  return { ...own, tunnel: isTunnel ? proxy : null };
}

function parsed(info: string | undefined): ExecInfo | null {
  try {
    return JSON.parse(info ?? 'null') as ExecInfo | null;
  } catch {
    return null;
  }
}
