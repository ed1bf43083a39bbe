/**
 * Checks the service account tokens that are stored in Secrets. Kubernetes signs such a token only once, so it becomes
 * invalid when the cluster's signing key is rotated.
 */
import { dirname } from 'node:path';
import { type Finding, problem, warning } from '../../base/finding.ts';
import { isRecord, parseJson } from '../../base/json.ts';
import { DNS_SUBDOMAIN } from '../../base/metadata.ts';
import { isTokenInvalid, readToken, type Token } from '../../checks/probes/api-server/probe.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { readSmallFile } from '../../platform/files/read.ts';
import { SERVICE_ACCOUNT } from '../../platform/kubernetes/access.ts';
import { readSecretEntry } from '../../platform/kubernetes/secret-entry.ts';

const TIMEOUT_MS = 5_000;
const REFUSED =
  "is refused, as after a rotation of the cluster's signing key. Empty it, and Kubernetes issues a new one, which the agent uses without a restart:";

/** Tries the tokens that come from Secrets, at the addresses to which the agent sends them. */
export async function checkSecretTokens(config: EffectiveConfig): Promise<readonly Finding[]> {
  return (await Promise.all([checkStateToken(config), checkHealthToken(config)])).flat();
}

async function checkStateToken({ stateSecret: name, stateTokenFile: tokenFile }: EffectiveConfig): Promise<Finding[]> {
  const what = 'state token';
  const command = emptyingCommand(await readToken(tokenFile));
  if (name === undefined || tokenFile === undefined || command === undefined) return [];
  const ended = new AbortController();
  const entry = await readSecretEntry({ name, key: 'state', tokenFile, env: process.env }, ended.signal);
  ended.abort();
  if (entry.ok) return [];
  if (entry.error.status === 401) return [{ ...problem(what, REFUSED), snippet: [command] }];
  if (entry.error.status !== 403 || !dirname(tokenFile).endsWith(SERVICE_ACCOUNT.replace('/var', ''))) return [];
  const page = 'docs/install/sidecar-options.md#use-the-pods-token-for-the-state';
  return [problem(what, `is not that of the pod, which the sidecar's manifest hides from the agent. See ${page}`)];
}

/**
 * Checks the token for the API server's health check. An invalid token is only a warning, because most API servers also
 * report their health without one.
 */
async function checkHealthToken({ cluster }: EffectiveConfig): Promise<Finding[]> {
  const { apiCheckUrl, apiEndpoint, apiTokenFile, apiCaFile = `${SERVICE_ACCOUNT}/ca.crt` } = cluster;
  const token = await readToken(apiTokenFile);
  const command = emptyingCommand(token);
  if (command === undefined) return [];
  const isInvalid = await isTokenInvalid(apiCheckUrl ?? `${apiEndpoint.replace(/\/$/, '')}/readyz`, {
    token,
    authority: await readSmallFile(apiCaFile, 'certificate authority').catch(() => undefined),
    tlsServerName: apiCheckUrl === undefined ? cluster.apiTlsServerName : undefined,
    timeoutMs: TIMEOUT_MS,
  });
  return isInvalid ? [{ ...warning('health token', REFUSED), snippet: [command] }] : [];
}

/**
 * Returns the kubectl command that empties a token's Secret, so that Kubernetes issues a new token. The Secret's name
 * is read from the token's claims, because Helm or Kustomize may have added a prefix. Returns undefined for a token
 * that is not from a Secret.
 */
function emptyingCommand(token: Token): string | undefined {
  const claims = token.ok ? parseJson(Buffer.from(token.value.split('.')[1] ?? '', 'base64url').toString()) : undefined;
  const [name, namespace] = ['secret.name', 'namespace'].map((key) => {
    const value = isRecord(claims) ? claims[`kubernetes.io/serviceaccount/${key}`] : undefined;
    // Accept only valid Kubernetes names, because the user pastes the command into a shell.
    return typeof value === 'string' && DNS_SUBDOMAIN.test(value) ? value : undefined;
  });
  if (name === undefined || namespace === undefined) return undefined;
  return `kubectl patch secret ${name} --namespace ${namespace} --patch '{"data":{"token":null}}'`;
}
