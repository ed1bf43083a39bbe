/**
 * A module hook for the processes with members. It reduces the work that stays inside a member's cluster, and that no
 * relay notices.
 */
import { existsSync } from 'node:fs';
import type { LoadHook } from 'node:module';

const RARER = '$& 20 * ';
/** What is replaced, and by what, in each module. */
const EDITS: Readonly<Record<string, readonly [RegExp, string]>> = {
  // An agent and its auth server exchange six requests every 5 s. A change is still reported at once.
  'src/platform/security/reports.ts': [/const LEASE_MS ?=/, RARER],
  'src/sign-in/auth/policy/agent-watch.ts': [/const LOOK_MS ?=/, RARER],
  'src/sign-in/server/known-addresses.ts': [/const LOOK_MS ?= ?\{ ?least:/, RARER],
  // Each check of the API server takes a TLS handshake.
  'src/checks/probes/api-server/monitor.ts': [/const INTERVAL_MS ?=/, RARER],
  // Both poll their files every second, and here none changes.
  'src/platform/files/watch.ts': [/paths\.length ?=== ?0/, 'true'],
  // In a renewal, each auth server writes each of its 64 objects several times.
  'src/sign-in/auth/policy/storage-objects.ts': [/(?<=const SHARDS ?= ?)64/, '4'],
};

// The hook never sees a module that has moved, and the benchmark would silently measure its work too.
for (const path of Object.keys(EDITS)) {
  if (!existsSync(new URL(`../../${path}`, import.meta.url)))
    throw new Error(`${path} does not exist: correct its path in bench/fleet/local-work.ts`);
}

export const load: LoadHook = async (url, context, next) => {
  const loaded = await next(url, context);
  const [, edit] = Object.entries(EDITS).find(([path]) => url.endsWith(path)) ?? [];
  if (edit === undefined) return loaded;
  const [pattern, replacement] = edit;
  const source = typeof loaded.source === 'string' ? loaded.source : new TextDecoder().decode(loaded.source);
  if (!pattern.test(source)) throw new Error(`${url} lacks ${pattern.source}`);
  return { ...loaded, source: source.replace(pattern, replacement) };
};
