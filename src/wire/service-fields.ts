import type { ApiServerHealth } from '../base/metadata.ts';
import { type ServiceObservations, UNCHECKED } from '../base/service-causes.ts';

/**
 * Why a server is not ready.
 *
 * - `local`: it fails the check in its pod.
 * - `timeout`: it fails that check, but lately only by timeouts.
 * - `public`: it passes that check, and fails the public one.
 * - `gateway`: it fails only the public check, with a status by which a proxy says that it reaches no server.
 */
export type FailureKind = 'local' | 'timeout' | 'public' | 'gateway';

/** What a pod says about its member's service. An `unknown` service has a kind if a failed check explains it. */
export type ServiceVerdict =
  | { readonly name: 'ready'; readonly health: ApiServerHealth; readonly passesPublicCheck: boolean }
  | { readonly name: 'failing'; readonly health: ApiServerHealth; readonly kind: FailureKind }
  | { readonly name: 'unknown'; readonly kind: FailureKind | undefined };

/**
 * Spreads a verdict over the fields of a member's metadata (docs/internals/wire.md, "Metadata"). The result names every
 * one of these fields, so that it removes those of the verdict before.
 */
export function serviceFieldsOf(verdict: ServiceVerdict): ServiceObservations {
  if (verdict.name === 'ready')
    return { ...UNCHECKED, service: verdict.health, passesPublicCheck: verdict.passesPublicCheck || undefined };
  const { kind } = verdict;
  const failure = { ...UNCHECKED, failsOnlyByTimeout: kind === 'timeout' || undefined };
  if (verdict.name === 'failing')
    return { ...failure, service: verdict.health, failedCheck: kind === 'timeout' ? 'local' : kind };
  return { ...failure, failsOnlyPublicCheck: kind === 'public' || kind === 'gateway' || undefined };
}
