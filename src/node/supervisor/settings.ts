/**
 * The few settings that the supervisor reads from the agent's flags and environment variables. It never parses the
 * configuration file, and an invalid value never causes an error.
 */
import { isPem } from '../../base/secrets.ts';
import { type HostPort, parseBind } from '../../platform/net/address.ts';

/**
 * The addresses in deploy/sidecar/patch.yaml. They are the fallback for an unusable configured address, because the
 * probes and the pod's server still connect to them.
 */
const SIDECAR_BINDS = { http: { host: '127.0.0.1', port: 7980 }, metrics: { host: '::', port: 7990 } } as const;

export interface SupervisorSettings {
  /**
   * The addresses to try in turn for the HTTP port. The list is empty if no flag or variable sets one, since the
   * configuration file may.
   */
  readonly http: readonly HostPort[];
  readonly metrics: readonly HostPort[];
  /** The configuration and credential files to watch, because a change to one may let a failing agent start. */
  readonly files: readonly string[];
}

export function supervisorSettings(args: readonly string[], env: NodeJS.ProcessEnv): SupervisorSettings {
  const given = new Map(Object.entries(env));
  for (const [at, word] of args.entries()) {
    const [, flag, value = args[at + 1]] = /^--([a-z-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (flag !== undefined) given.set(`MUSTER_${flag.toUpperCase().replaceAll('-', '_')}`, value);
  }
  return {
    http: candidates(given.get('MUSTER_HTTP_BIND'), SIDECAR_BINDS.http),
    metrics: candidates(given.get('MUSTER_METRICS_BIND'), SIDECAR_BINDS.metrics),
    files: [...given].flatMap(([name, value]) =>
      /^MUSTER_\w*(?:CONFIG|FILE|TLS_CERT|TLS_KEY|TLS_CA)$/.test(name) && value && !isPem(value)
        ? [value.replace(/[\r\n]+$/, '')]
        : [],
    ),
  };
}

function candidates(text: string | undefined, fallback: HostPort): readonly HostPort[] {
  return text === undefined ? [] : [parseBind(text.trim()), fallback].filter((bind) => bind !== undefined);
}
