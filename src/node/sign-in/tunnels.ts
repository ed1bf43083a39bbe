import { nodeId } from '../../base/brands.ts';
import { MAX_RELAYS } from '../../base/metadata.ts';
import type { CoreDriver } from '../../driver/core-driver.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { TUNNEL_REPORT } from '../../platform/security/reports.ts';
import { ReportLeases, type ReportTrust } from './report-leases.ts';

interface TunnelOptions extends ReportTrust {
  readonly driver: Pick<CoreDriver, 'observe'>;
  readonly config: Pick<EffectiveConfig, 'isRelay' | 'mesh' | 'nodeId' | 'outbound'>;
}

/**
 * Publishes `relaysTunnels` and `tunnelRelays` for as long as this cluster's auth server reports them. The reports of
 * all its processes are combined, so a new process that has not opened all its links yet removes nothing from the
 * record.
 */
export function publishTunnels(options: TunnelOptions) {
  const { driver, config } = options;
  const reports = new ReportLeases(TUNNEL_REPORT, options, () => {
    const newestFirst = reports.current;
    const linked = new Set(newestFirst.flatMap((report) => report.tunnelRelays));
    const tunnelRelays = [...linked].slice(0, MAX_RELAYS).toSorted().map(nodeId);
    driver.observe({
      relaysTunnels: (config.isRelay && newestFirst.some((report) => report.relaysTunnels)) || undefined,
      tunnelRelays: config.outbound && tunnelRelays.length > 0 ? tunnelRelays : undefined,
    });
  });
  return reports;
}
