import type { Runs } from '../measure/run-data.ts';
import { allKnow, reaches, spreadCurve } from '../measure/theory.ts';
import type { RunOutcome } from '../run/run.ts';
import { figures, whole } from './format.ts';
import { detectionPlot } from './plot-detection.ts';
import { spreadPlot } from './plot-spread.ts';
import { MAX_ROWS, statesPlot } from './plot-states.ts';
import { trafficPlot } from './plot-traffic.ts';
import { STYLE } from './style.ts';
import { drawSvg } from './svg.ts';
import { parametersOf, type Table, tablesOf, titleOf } from './table.ts';

const OF_SEEDS =
  'Each number is the median of the seeds, with the minimum and the maximum, and "worst" describes the worst seed.';

/** What a scenario says of itself, and how its runs have met that. */
export interface Story {
  readonly about: readonly string[];
  readonly outcomes: readonly Pick<RunOutcome, 'seed' | 'expectations' | 'violations'>[];
}

/**
 * The report as a self-contained HTML page without scripts, fonts or images. The same runs always give the same text.
 */
export async function renderHtml(runs: Runs, { about, outcomes }: Story): Promise<string> {
  const title = escaped(titleOf(runs));
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${STYLE}</style>
</head>
<body>
<main>
<h1>${title}</h1>
<p>${escaped(about.join(' '))}</p>
${results(outcomes)}
<p class="quiet">${escaped(parametersOf(runs))}.</p>
<p class="quiet">Times are virtual. A cycle is one gossip interval. Rates are per live agent.${runs.length > 1 ? ` ${OF_SEEDS}` : ''}</p>
${tablesOf(runs).map(table).join('\n')}
${await plots(runs)}
</main>
</body>
</html>
`;
}

async function plots(runs: Runs): Promise<string> {
  const states = statesPlot(runs[0]);
  const spread = spreadPlot(runs);
  const traffic = trafficPlot(runs[0]);
  const detection = detectionPlot(runs);
  const of = runs.length > 1 ? ` (seed ${runs[0].seed})` : '';
  return [
    spread && (await figure('How an update spreads', spread, spreadCaption(runs))),
    await figure(`How members are shown${of}`, states.plot, statesCaption(states.leftOut)),
    traffic &&
      (await figure(`Bytes sent${of}`, traffic, 'Mean over the live agents, all messages with their framing.')),
    detection && (await figure('Time until a crash is detected', detection, detectionCaption(runs))),
  ]
    .filter((part) => part !== undefined)
    .join('\n');
}

/** Lists the broken invariants, and each expectation with the first seed that has failed it, if any. */
function results(outcomes: Story['outcomes']): string {
  const ofSeed = (seed: number): string => (outcomes.length > 1 ? `seed ${seed}: ` : '');
  const broken = outcomes.flatMap(({ seed, violations }) =>
    violations.map((text) => ['an invariant holds', 'failed', ofSeed(seed) + text]),
  );
  const all = outcomes.flatMap(({ seed, expectations }) => expectations.map((result) => ({ result, seed })));
  const expected = [...Map.groupBy(all, ({ result }) => result.text).values()].flatMap((same) =>
    same
      .toSorted((a, b) => Number(a.result.met) - Number(b.result.met))
      .slice(0, 1)
      .map(({ result, seed }) => [result.text, result.met ? 'passed' : 'failed', ofSeed(seed) + result.seen]),
  );
  const rows = [...broken, ...expected];
  return rows.length === 0 ? '' : table([['expectation', 'result', 'seen'], ...rows]);
}

function table([titles = [], ...rows]: Table): string {
  const body = rows.map(([what = '', ...cells]) => {
    const values = cells.map((cell) => `<td>${held(escaped(cell))}</td>`);
    return `<tr><th scope="row">${escaped(what)}</th>${values.join('')}</tr>`;
  });
  return `<div class="scroll"><table>
<thead><tr>${titles.map((title) => `<th scope="col">${title}</th>`).join('')}</tr></thead>
<tbody>
${body.join('\n')}
</tbody></table></div>`;
}

async function figure(title: string, plot: Parameters<typeof drawSvg>[0], caption: string): Promise<string> {
  const svg = await drawSvg(plot, title);
  return `<figure><h2>${escaped(title)}</h2>${svg}<figcaption>${escaped(caption)}</figcaption></figure>`;
}

function spreadCaption(runs: Runs): string {
  const [{ protocol }] = runs;
  const interval = protocol.gossipIntervalMs;
  const updates = runs.flatMap((run) => run.updates).filter(({ heardMs }) => heardMs.length > 0);
  const complete = updates.filter(({ missed }) => missed === 0).map(({ heardMs }) => (heardMs.at(-1) ?? 0) / interval);
  const nodes = Math.round(updates.reduce((sum, { audience }) => sum + audience, 0) / updates.length) + 1;
  const theory = reaches(spreadCurve(nodes, protocol.gossipFactor), allKnow(nodes));
  const median = complete.toSorted((a, b) => a - b)[Math.floor((complete.length - 1) / 2)];
  const measured =
    median === undefined
      ? 'No update reached all agents'
      : `All agents knew after ${figures(median)} cycles (${complete.length === 1 ? 'one update' : `median of ${whole(complete.length)} updates`})`;
  const expected = theory === undefined ? '' : `; theory predicts ${figures(theory)}`;
  return `${measured}${expected}.`;
}

function statesCaption(leftOut: number): string {
  const strips =
    'One strip per member, divided by the share of live agents that show each state. "Not shown" are the agents that do not list the member, because they have not heard of it yet, or have dropped it after deadRetention.';
  if (leftOut === 0) return strips;
  return `${strips} These are the ${whole(MAX_ROWS)} members that were least HEALTHY; ${whole(leftOut)} others are left out.`;
}

function detectionCaption(runs: Runs): string {
  const detections = runs.flatMap((run) => run.detections);
  const observers = detections.reduce((sum, { observers: count }) => sum + count, 0);
  const crashes = `${whole(detections.length)} ${detections.length === 1 ? 'crash' : 'crashes'}`;
  return `${crashes}, seen by ${whole(observers)} observers in all.`;
}

/** Prevents line breaks between a number and its unit, and between numbers separated by slashes. */
function held(text: string): string {
  return text.replaceAll(/(?<=\d) (?=(?:m?s|[kM]?B)\b)| (?=\/)|(?<=\/) /g, '\u00a0');
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}
