/**
 * Reads the standard variables of OpenTelemetry for sampling, batching and compression. Of its packages only
 * `sdk-node` reads the first two, which would bring every exporter into the bundle.
 */
import { getNumberFromEnv, getStringFromEnv } from '@opentelemetry/core';
import { CompressionAlgorithm } from '@opentelemetry/otlp-exporter-base';
import {
  AlwaysOffSampler,
  AlwaysOnSampler,
  type BatchSpanProcessorOptions,
  ParentBasedSampler,
  type Sampler,
  TraceIdRatioBasedSampler,
} from '@opentelemetry/sdk-trace';

/** Returns the sampler of `OTEL_TRACES_SAMPLER`. As the specification demands, an invalid value counts as not set. */
export function samplerFromEnv(): Sampler {
  const ratio = getNumberFromEnv('OTEL_TRACES_SAMPLER_ARG') ?? 1;
  const byRatio = new TraceIdRatioBasedSampler(ratio < 0 ? 1 : ratio);
  switch (choiceFromEnv('OTEL_TRACES_SAMPLER')) {
    case 'always_on':
      return new AlwaysOnSampler();
    case 'always_off':
      return new AlwaysOffSampler();
    case 'traceidratio':
      return byRatio;
    case 'parentbased_always_off':
      return new ParentBasedSampler({ root: new AlwaysOffSampler() });
    case 'parentbased_traceidratio':
      return new ParentBasedSampler({ root: byRatio });
    default:
      return new ParentBasedSampler({ root: new AlwaysOnSampler() });
  }
}

/** Returns the options of `OTEL_BSP_*` for the batch span processor, with the defaults of the specification. */
export function batchingFromEnv(): Omit<BatchSpanProcessorOptions, 'exporter'> {
  return {
    scheduledDelayMillis: getNumberFromEnv('OTEL_BSP_SCHEDULE_DELAY') ?? 5_000,
    exportTimeoutMillis: getNumberFromEnv('OTEL_BSP_EXPORT_TIMEOUT') ?? 30_000,
    maxQueueSize: getNumberFromEnv('OTEL_BSP_MAX_QUEUE_SIZE') ?? 2_048,
    maxExportBatchSize: getNumberFromEnv('OTEL_BSP_MAX_EXPORT_BATCH_SIZE') ?? 512,
  };
}

/** Returns the exporter's option for compression. The exporter would itself accept only values in lower case. */
export function compressionFromEnv(): { readonly compression: CompressionAlgorithm } {
  const given = ['OTEL_EXPORTER_OTLP_TRACES_COMPRESSION', 'OTEL_EXPORTER_OTLP_COMPRESSION'].map(choiceFromEnv);
  const isGzip = given.find((name) => name === 'gzip' || name === 'none') === 'gzip';
  return { compression: isGzip ? CompressionAlgorithm.GZIP : CompressionAlgorithm.NONE };
}

/** Reads a variable that has one of several fixed values. The specification says that these ignore case. */
function choiceFromEnv(name: string): string | undefined {
  return getStringFromEnv(name)?.trim().toLowerCase();
}
