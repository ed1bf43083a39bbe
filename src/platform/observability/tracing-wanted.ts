/**
 * Whether the standard environment variables of OpenTelemetry ask for traces over OTLP. If not, no OpenTelemetry
 * package is loaded.
 */
export function wantsTracing(env: Readonly<Record<string, string | undefined>>): boolean {
  if (env['OTEL_SDK_DISABLED']?.toLowerCase() === 'true') return false;
  const exporters = env['OTEL_TRACES_EXPORTER'];
  if (exporters !== undefined && exporters !== '')
    return exporters.split(',').some((name) => name.trim().toLowerCase() === 'otlp');
  return ['OTEL_EXPORTER_OTLP_ENDPOINT', 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'].some((name) => (env[name] ?? '') !== '');
}
