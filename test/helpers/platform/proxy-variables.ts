import { onTestFinished, vi } from 'vitest';

/** Replaces the proxy variables of the machine until the test ends. */
export function useProxyVariables(variables: Readonly<Record<string, string>>): void {
  const others = Object.keys(process.env).filter((name) => /_proxy$|^KUBERNETES_SERVICE_HOST$/i.test(name));
  for (const name of others) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}
