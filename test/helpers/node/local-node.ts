import { hostname } from 'node:os';
import type { Clock } from '../../../src/driver/clock.ts';
import { createMetrics, type Metrics } from '../../../src/metrics/metrics.ts';
import { MusterNode } from '../../../src/node/muster-node.ts';
import type { FlagValues } from '../../../src/platform/config/layer.ts';
import { loadConfig } from '../../../src/platform/config/load.ts';
import { formatProblem } from '../../../src/platform/config/problem.ts';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import type { Dns } from '../../../src/transport/socket/resolver.ts';

interface LocalNodeOptions {
  readonly id: string;
  readonly mesh?: string;
  /** `host:port` to listen on. Default: any free loopback port. */
  readonly bind?: string;
  readonly join?: readonly string[];
  readonly labels?: readonly string[];
  readonly dataDir?: string;
  readonly clock?: Clock;
  /** Resolves bootstrap names. */
  readonly dns?: Dns;
  /** Further settings, by the names of their flags: `gossipTlsCert`. */
  readonly flags?: FlagValues;
  readonly metrics?: Metrics;
  /** Gets the lines of the log, as JSON. */
  readonly log?: (line: string) => void;
}

/** A node within this process, with real sockets. It is configured like an agent, but has no HTTP server and no log. */
export function localNode(options: LocalNodeOptions): MusterNode {
  const {
    id,
    mesh = 'default',
    bind = '127.0.0.1:0',
    join = [],
    labels = [],
    dataDir,
    clock,
    dns,
    flags = {},
    log,
  } = options;
  const config = loadConfig({
    flags: {
      nodeId: id,
      mesh,
      gossipBind: bind,
      join,
      label: labels,
      ...(dataDir === undefined ? {} : { dataDir }),
      ...flags,
    },
    env: {},
    readFile: (path) => {
      throw new Error(`${path} is not to be read`);
    },
    hostname: hostname(),
    interfaces: {},
    terminal: false,
  });
  if (!config.ok) throw new Error(config.error.map(formatProblem).join('\n'));
  return new MusterNode({
    config: config.value,
    logger: createLogger(
      { level: log === undefined ? 'silent' : config.value.log.level, format: 'json' },
      log && { write: log },
    ),
    metrics: options.metrics ?? createMetrics({ version: 'test', process: false }),
    ...(clock === undefined ? {} : { clock }),
    ...(dns === undefined ? {} : { dns }),
  });
}
