import { createLogger } from '../../../src/platform/observability/logger.ts';

/** A logger at the level `error`, and the audit records that it has written all the same. */
export function auditLog() {
  const records: Record<string, unknown>[] = [];
  const write = (line: string): unknown => records.push(...auditRecordsIn([line]));
  return { records, logger: createLogger({ level: 'error', format: 'json' }, { write }) };
}

export function auditRecordsIn(lines: readonly string[]): Record<string, unknown>[] {
  return lines.map((line) => JSON.parse(line) as Record<string, unknown>).filter((line) => 'audit' in line);
}
