import { DETECTION } from './detection.ts';
import { DIRECTIVES } from './directives.ts';
import { EXCHANGE } from './exchange.ts';
import { OUTBOUND } from './outbound.ts';
import { RECORDS } from './records.ts';
import type { Sabotage } from './sabotage.ts';
import { SIDECARS } from './sidecars.ts';

/** Each one breaks a single rule. */
export const SABOTAGES: readonly Sabotage[] = [
  ...RECORDS,
  ...EXCHANGE,
  ...DETECTION,
  ...OUTBOUND,
  ...DIRECTIVES,
  ...SIDECARS,
];
