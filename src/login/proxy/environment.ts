import { LOOPBACK } from './forwarder.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/**
 * The variables with which a program uses the kubeconfig. Python's client sends even requests for loopback to a proxy of the environment,
 * and prefers the names in lower case.
 */
export function variablesFor(kubeconfig: string, env: Variables): Readonly<Record<string, string>> {
  const variables: Record<string, string> = { KUBECONFIG: kubeconfig };
  if (!['HTTPS_PROXY', 'https_proxy', 'HTTP_PROXY', 'http_proxy'].some((name) => env[name])) return variables;
  // Not by `env[name]`, which ignores the case on Windows.
  const given = Object.keys(env).filter((name) => /^(?:NO_PROXY|no_proxy)$/.test(name) && env[name]);
  for (const name of given.length === 0 ? ['NO_PROXY'] : given) {
    const hosts = env[name] ? env[name].split(',').map((host) => host.trim()) : [];
    if (!hosts.includes(LOOPBACK) && !hosts.includes('*')) variables[name] = [...hosts, LOOPBACK].join();
  }
  return variables;
}

/** The commands that set variables in the usual shell of a system: PowerShell, or a POSIX shell. */
export function assignments(variables: Readonly<Record<string, string>>, platform: NodeJS.Platform): readonly string[] {
  return Object.entries(variables).map(([name, value]) => {
    // PowerShell also takes typographic quotes for quotes.
    if (platform === 'win32') return `$env:${name} = '${value.replaceAll(/['‘-‛]/g, '$&$&')}'`;
    return `export ${name}=${/^[\w./,:@-]+$/.test(value) ? value : `'${value.replaceAll("'", String.raw`'\''`)}'`}`;
  });
}
