import type { TopLevelSpec } from 'vega-lite';
import type { RunData } from '../measure/run-data.ts';
import { across, upright } from './axis.ts';
import { stepLayers } from './plot-steps.ts';
import { COLORS, WIDTH } from './theme.ts';

/** Maximum number of points. In a longer run, each point is the mean of several seconds. */
const MAX_POINTS = 400;

/** Bytes per live node and second over time. */
export function trafficPlot(run: RunData): TopLevelSpec | undefined {
  const { bytes } = run.traffic;
  const seconds = bytes.length;
  if (seconds === 0) return undefined;
  const width = Math.ceil(seconds / MAX_POINTS);
  const values: { readonly second: number; readonly kilobytes: number }[] = [];
  for (let from = 0; from < seconds; from += width) {
    const part = bytes.slice(from, from + width);
    const mean = part.reduce((sum, each) => sum + each, 0) / part.length;
    // The point stands in the middle of the period that it averages.
    values.push({ second: from + part.length / 2, kilobytes: mean / 1_000 });
  }
  const encoding = {
    x: across('second', seconds, 'virtual time (s)'),
    y: upright('kilobytes', 'kB per agent per second'),
  };
  const line = { data: { values }, mark: { type: 'line' as const, color: COLORS.accent }, encoding };
  return { width: WIDTH, height: 220, layer: [line, ...stepLayers(run, seconds)] };
}
