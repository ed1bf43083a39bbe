import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import type { PolicyState } from '../../../../src/base/metadata.ts';
import { checkPolicy } from '../../../../src/cli/doctor/policy.ts';
import { OwnMetadata } from '../../../../src/driver/own-metadata.ts';
import { createMetrics } from '../../../../src/metrics/metrics.ts';
import { MusterNode } from '../../../../src/node/muster-node.ts';
import { AgentPolicy } from '../../../../src/node/sign-in/policy.ts';
import { createLogger } from '../../../../src/platform/observability/logger.ts';
import { LEASE_MS } from '../../../../src/platform/security/reports.ts';
import type { ListedMember } from '../../../../src/remote/agent-api.ts';
import { DEFAULT_WIRE_LIMITS } from '../../../../src/wire/limits.ts';
import { decodeMetadata, encodeMetadata } from '../../../../src/wire/metadata.ts';
import { METADATA_RULES } from '../../../../src/wire/replica-metadata.ts';
import { makeCa } from '../../../helpers/platform/certificates.ts';
import { configOf } from '../../platform/config/inputs.ts';

const KEY = 'MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE=';
const [NONE, OTHER] = ['0'.repeat(16), 'f'.repeat(16)];
const STATE: PolicyState = { keys: ['Gb9ECWmE'], held: NONE, enforced: NONE };
const CLUSTER = { apiEndpoint: '', apiPort: 8443, labels: {} };

const now = () => unixMillis(Date.now());
const member = (id: string, policy: PolicyState | undefined) =>
  ({ id, isLocal: id === 'own', peerState: 'HEALTHY', state: { authUrl: 'https://a', policy } }) as ListedMember;
const failing = (text: string) => [{ isProblem: true, text: expect.stringContaining(text) }];

function agentOf(meshCa?: string) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const config = configOf({ flags: { policyKey: [KEY] } });
  const logger = createLogger({ level: 'silent', format: 'json' });
  const parts = { config, logger, metrics: createMetrics({ version: '0', process: false }) };
  const { driver, directives } = new MusterNode(parts);
  const { reports } = new AgentPolicy({
    ...parts,
    driver,
    directives,
    current: () => config,
    meshCa: () => meshCa,
    now,
  });
  const report = async (startedAt: number, enforced: string, sequence = 1) =>
    reports.take(JSON.stringify({ startedAt, enforced, sequence, until: Date.now() + 1_000 }));
  const enforcedAfter = (ms: number): string | undefined => {
    vi.advanceTimersByTime(ms);
    return driver.metadata.observations.policy?.enforced;
  };
  return { report, enforcedAfter };
}

describe('state.policy', () => {
  it('shows the process of the auth server that lags, and nothing once the leases have run out', async () => {
    const { report, enforcedAfter } = agentOf();
    await report(1, OTHER);
    await report(2, NONE);
    expect(enforcedAfter(LEASE_MS - 1_000)).toBe(OTHER);
    await report(2, NONE, 2);
    expect(enforcedAfter(2_000)).toBe(NONE);
    expect(enforcedAfter(LEASE_MS)).toBeUndefined();
  });

  it('needs a signed report in a mesh with certificates', async () => {
    const { report, enforcedAfter } = agentOf((await makeCa()).cert);
    expect(await report(1, NONE)).toContain('not signed');
    expect(enforcedAfter(1_000)).toBeUndefined();
  });

  it('is ignored where it is invalid, since released agents accept any value', () => {
    const decoded = (policy: unknown) => decodeMetadata(encodeMetadata({ ...CLUSTER, policy: policy as PolicyState }));
    expect(decoded(STATE)).toEqual({ ok: true, value: { ...CLUSTER, policy: STATE } });
    expect(decoded({ ...STATE, keys: [...STATE.keys, 7], problem: '\u001b' })).toEqual(decoded(STATE));
    expect(decoded({ ...STATE, held: 'x' })).toEqual({ ok: true, value: CLUSTER });
  });

  it('is left out before the metadata get too large', () => {
    const labels = Object.fromEntries(Array.from({ length: 45 }, (_, at) => [`${at}`.padEnd(63, 'k'), 'v'.repeat(63)]));
    const own = new OwnMetadata({ ...CLUSTER, labels, apiEndpoint: 'https://a/'.padEnd(2_048, 'p') });
    own.observe({ policy: { ...STATE, problem: 'p'.repeat(200) } });
    expect(own.encoded.length).toBeLessThanOrEqual(DEFAULT_WIRE_LIMITS.maxMetadataBytes);
  });

  it('is published by a replica that lags, whatever its siblings say', () => {
    const lagging = encodeMetadata({ ...CLUSTER, policy: { ...STATE, enforced: OTHER } });
    expect(METADATA_RULES.differingSettings(lagging, encodeMetadata({ ...CLUSTER, policy: STATE }))).toEqual([
      'policy',
    ]);
  });

  it('is checked by muster doctor', () => {
    const check = (own: PolicyState | undefined, peer = STATE, keys = [KEY]) => {
      return checkPolicy([member('own', own), member('peer', peer)], keys);
    };
    expect(check(STATE)).toEqual([{ what: 'policy', text: 'enforced (nothing published, key Gb9ECWmE)' }]);
    expect(check({ keys: STATE.keys, held: NONE })).toMatchObject(failing('its sign-in server does not report'));
    expect(check({ ...STATE, problem: 'no rights' })).toMatchObject(failing('no rights'));
    expect(check(undefined)).toMatchObject(failing('does not obey'));
    expect(check(STATE, { ...STATE, held: OTHER })).toMatchObject([{}, { isWarning: true }]);
    expect(check(undefined, STATE, [])).toMatchObject([{ isWarning: true, text: expect.stringContaining('peer') }]);
  });
});
