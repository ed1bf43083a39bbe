import { writeFileSync } from 'node:fs';
import { runScenario } from '../../sim/run/run.ts';
import { parseScenario } from '../../sim/scenario/parse.ts';
import { invariant } from '../../src/base/invariant.ts';

// Simulates one change in meshes of several sizes, prints the times, and draws them (docs/performance.md,
// "Convergence").

const SIZES = [10, 30, 100, 300, 1_000];
const SEEDS = [1, 2, 3, 4, 5];
const SERIES = [
  { lossPercent: 0, label: 'no loss', colour: '#0969da' },
  { lossPercent: 10, label: '10 % loss', colour: '#bc4c00' },
];
const PLOT = { left: 60, right: 540, top: 50, bottom: 270 };
const TICK_SECONDS = 0.5;

interface Point {
  readonly nodes: number;
  readonly least: number;
  readonly median: number;
  readonly most: number;
}

function secondsUntilAllAgree(nodes: number, lossPercent: number, seed: number): number {
  const lines = [`nodes ${nodes}`, 'network wan', 'run 26s', `at 15s loss ${lossPercent}%`, 'at 20s relabel random'];
  const scenario = parseScenario(lines.join('\n'), 'convergence');
  if (!scenario.ok) throw new Error(scenario.error.join('\n'));
  const { data } = runScenario(scenario.value, { seed, formed: true, wire: false, checkers: [], settles: false });
  const update = data.updates.find(({ kind }) => kind === 'relabel');
  invariant(update?.heardMs.length === nodes - 1, `the change has not reached all ${nodes} agents with seed ${seed}`);
  return Math.max(...update.heardMs) / 1_000;
}

function measure(nodes: number, lossPercent: number): Point {
  const times = SEEDS.map((seed) => secondsUntilAllAgree(nodes, lossPercent, seed)).toSorted(
    (one, other) => one - other,
  );
  process.stdout.write(`${nodes} agents, ${lossPercent} % loss: ${times.map((time) => time.toFixed(3)).join(' ')} s\n`);
  const median = times[Math.floor(times.length / 2)] ?? Number.NaN;
  return { nodes, least: Math.min(...times), median, most: Math.max(...times) };
}

const curves = SERIES.map((series) => ({ series, points: SIZES.map((nodes) => measure(nodes, series.lossPercent)) }));
const ticks = Math.ceil(Math.max(...curves.flatMap(({ points }) => points.map(({ most }) => most))) / TICK_SECONDS);

function x(nodes: number): number {
  const share = Math.log(nodes / Math.min(...SIZES)) / Math.log(Math.max(...SIZES) / Math.min(...SIZES));
  return Math.round(PLOT.left + share * (PLOT.right - PLOT.left));
}

function y(seconds: number): number {
  return Math.round(PLOT.bottom - (seconds / (ticks * TICK_SECONDS)) * (PLOT.bottom - PLOT.top));
}

const grid = Array.from({ length: ticks + 1 }, (_, tick) => tick * TICK_SECONDS).flatMap((seconds) => [
  `<path d="M${PLOT.left} ${y(seconds)}H${PLOT.right}" stroke="#d1d9e0"/>`,
  `<text x="${PLOT.left - 12}" y="${y(seconds) + 5}" text-anchor="end">${seconds} s</text>`,
]);
const sizes = SIZES.map(
  (nodes) => `<text x="${x(nodes)}" y="${PLOT.bottom + 22}" text-anchor="middle">${nodes.toLocaleString('en')}</text>`,
);
const marks = curves.flatMap(({ series: { label, colour }, points }) => {
  const line = (value: keyof Point): string[] => points.map((point) => `${x(point.nodes)},${y(point[value])}`);
  return [
    `<polygon points="${[...line('least'), ...line('most').toReversed()].join(' ')}" fill="${colour}" opacity="0.15"/>`,
    `<polyline points="${line('median').join(' ')}" fill="none" stroke="${colour}" stroke-width="2"/>`,
    points.map(({ nodes, median }) => `<circle cx="${x(nodes)}" cy="${y(median)}" r="4" fill="${colour}"/>`).join('\n'),
    `<text x="${PLOT.right + 12}" y="${y(points.at(-1)?.median ?? 0) + 5}" fill="${colour}">${label}</text>`,
  ];
});

// The chart has its own background, so that it is legible on light and dark pages.
writeFileSync(
  'docs/images/convergence.svg',
  `<svg xmlns="http://www.w3.org/2000/svg" width="640" height="330" viewBox="0 0 640 330" font-family="sans-serif" font-size="14" fill="#1f2328">
<title>Time until all agents have a change</title>
<rect width="640" height="330" rx="6" fill="#fff"/>
<text x="16" y="26"><tspan font-weight="bold">Time until all agents have a change</tspan> (median and range of ${SEEDS.length} seeds)</text>
${[...grid, ...sizes, ...marks].join('\n')}
<text x="${(PLOT.left + PLOT.right) / 2}" y="${PLOT.bottom + 46}" text-anchor="middle">agents (logarithmic scale)</text>
</svg>
`,
);
