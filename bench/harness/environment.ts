/**
 * This process's environment without settings that are meant for other programs, and would change the agents that are
 * measured. With `NODE_EXTRA_CA_CERTS`, Node.js reads further certificates at its start.
 */
export function withoutSettings(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(?:MUSTER_|NODE_EXTRA_CA_CERTS$)/.test(name)),
  );
}
