import process from 'node:process';

/**
 * Prints a measured value if `MEASURE=1` is set, so that the figures in the documentation can be reproduced.
 *
 * @param unit default: milliseconds
 * @returns the value
 */
export function measured(what: string, figure: number, unit = 'ms'): number {
  if (process.env['MEASURE'] === '1') process.stderr.write(`measured: ${what}: ${Math.round(figure)} ${unit}\n`);
  return figure;
}
