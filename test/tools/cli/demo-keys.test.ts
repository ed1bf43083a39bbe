import pLimit from 'p-limit';
import { describe, expect, type TestContext, test } from 'vitest';
import { musterThere, Terminal } from '../../helpers/cli/terminal.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS, START_MS } from '../../helpers/general/patience.ts';
import { isRunning } from '../../helpers/general/processes.ts';

const UP = '\u001B[A';
const DOWN = '\u001B[B';

/** The tests mostly wait, so they run side by side. A start takes all the CPU, so they start one after the other. */
const inTurn = pLimit(1);

/** Starts a demo on a terminal, and waits until its mesh has formed. */
async function formedDemo(context: TestContext, nodes: number): Promise<Terminal> {
  return inTurn(async () => {
    const terminal = new Terminal(context, musterThere(['demo', '--nodes', String(nodes)]));
    context.onTestFinished(() => void (isRunning(terminal.pid) && process.kill(terminal.pid, 'SIGKILL')));
    await terminal.shows(new RegExp(`all ${nodes} clusters see ${nodes} HEALTHY`), START_MS);
    return terminal;
  });
}

/** Starts a demo with three agents, and returns their pids. */
async function startDemo(context: TestContext): Promise<{ terminal: Terminal; pids: readonly number[] }> {
  const terminal = await formedDemo(context, 3);
  const pids: number[] = [];
  for (const [at, name] of ['prod-eu-west', 'prod-us-east', 'prod-ap-tokyo'].entries()) {
    terminal.press(at === 0 ? UP : DOWN);
    const [, pid] = await terminal.shows(new RegExp(`▸ \\d ${name}[^]*?its page: \\S+ +pid (\\d+)`), HANG_MS);
    pids.push(Number(pid));
  }
  context.onTestFinished(() => {
    for (const pid of pids) if (isRunning(pid)) process.kill(pid, 'SIGKILL');
  });
  return { terminal, pids };
}

/** Presses a key and waits for the output. */
async function press(terminal: Terminal, key: string, what: RegExp, limitMs = HANG_MS): Promise<RegExpExecArray> {
  const from = terminal.text.length;
  terminal.press(key);
  return terminal.shows(what, limitMs, from);
}

/** Checks with the output of `stty` that the terminal and its cursor are restored. */
async function expectRestored(terminal: Terminal): Promise<void> {
  await terminal.ended;
  expect(terminal.text).toMatch(/ icanon/);
  expect(terminal.text).toMatch(/ echo /);
  expect(terminal.raw.lastIndexOf('\u001B[?25h')).toBeGreaterThan(terminal.raw.lastIndexOf('\u001B[?25l'));
}

async function leavesNothing(pids: readonly number[]): Promise<void> {
  await eventually({
    what: 'no agent is left',
    read: () => pids.filter(isRunning),
    until: (left) => left.length === 0,
  });
}

describe.concurrent('muster demo on a terminal', () => {
  test('kills, restarts and relabels a cluster by keys, and reports when the others notice', async (context) => {
    const { terminal, pids } = await startDemo(context);
    await press(terminal, 'k', /killed prod-ap-tokyo: SIGKILL to pid (\d+)/);
    await leavesNothing(pids.slice(2));
    await terminal.shows(/\d+\.\d s after the kill: prod-ap-tokyo is SUSPECTED_DEAD everywhere/, HANG_MS);
    const [, pid] = await press(terminal, 'r', /prod-ap-tokyo is ready as a new process, pid (\d+)/);
    expect(isRunning(Number(pid))).toBe(true);
    await terminal.shows(/s after the start: prod-ap-tokyo is HEALTHY everywhere/, HANG_MS);
    await press(terminal, 'l', /s after the relabel: prod-ap-tokyo has tier=edge everywhere/);
    await press(terminal, '?', /pauses the process \(SIGSTOP\)/);
    terminal.press('q');
    await expectRestored(terminal);
    expect(terminal.text).toContain('EXIT 0');
    expect([...pids, Number(pid)].filter(isRunning)).toEqual([]);
  });

  test('fails and mends a server, whose agent stays healthy', async (context) => {
    const { terminal } = await startDemo(context);
    const all = /\/services at prod-eu-west: prod-eu-west prod-\S+ prod-/;
    await terminal.shows(all, HANG_MS);
    await press(terminal, 's', /\/services at prod-eu-west: prod-eu-west prod-us-east(?! prod-)/, START_MS);
    await terminal.shows(/s after the failure: the service of prod-ap-tokyo is NOT_READY/, START_MS);
    await terminal.shows(/prod-ap-tokyo .* NOT_READY +running +HEALTHY/, HANG_MS);
    await press(terminal, 's', all);
    terminal.press('q');
    await expectRestored(terminal);
  });

  test('says that clients get the standby after s, and the primary again after a second s', async (context) => {
    const terminal = await formedDemo(context, 3);
    await terminal.shows(/Clients get the primary prod-eu-west in all 3 clusters/, HANG_MS);
    await press(terminal, 's', /\d\.\d s after the failure: clients get prod-us-east in all 3 clusters/, START_MS);
    await terminal.shows(/Clients get the standby prod-us-east in all 3 clusters/, HANG_MS);
    await press(terminal, 's', /\d\.\d s after the repair: clients get prod-eu-west in all 3 clusters/, START_MS);
    terminal.press('q');
    await expectRestored(terminal);
  });

  test('cuts the network of a cluster in both directions, and restores it', async (context) => {
    const { terminal, pids } = await startDemo(context);
    await press(terminal, 'c', /cut off prod-ap-tokyo/);
    await terminal.shows(/s after the cut: prod-ap-tokyo is SUSPECTED_DEAD everywhere/, HANG_MS);
    await terminal.shows(/prod-ap-tokyo .* cut off +(?:SUSPECTED_)?DEAD +1 HEALTHY, 2 UNKNOWN/, HANG_MS);
    await press(terminal, 'c', /s after the reconnect: prod-ap-tokyo is HEALTHY everywhere/);
    terminal.press('\u0003');
    await expectRestored(terminal);
    expect(terminal.text).toContain('EXIT 0');
    await leavesNothing(pids);
  });

  test('cuts the links of the outbound cluster, and restores them', async (context) => {
    const terminal = await formedDemo(context, 4);
    await terminal.shows(/prod-sa-paulo only dials out, reached via \S+ and /, HANG_MS);
    await press(terminal, '4', /▸ 4 prod-sa-paulo/);
    await press(terminal, 'c', /s after the cut: prod-sa-paulo is SUSPECTED_DEAD everywhere/);
    await press(terminal, 'c', /all 4 clusters see 4 HEALTHY again/);
    terminal.press('q');
    await expectRestored(terminal);
  });

  test('leaves no agent behind when it is killed with SIGKILL, not even a paused one', async (context) => {
    const { terminal, pids } = await startDemo(context);
    await press(terminal, 'p', /paused prod-ap-tokyo: SIGSTOP/);
    process.kill(terminal.pid, 'SIGKILL');
    await leavesNothing(pids);
  });

  test('restores the terminal on SIGTERM, and ends a paused agent', async (context) => {
    const { terminal, pids } = await startDemo(context);
    await press(terminal, 'p', /paused prod-ap-tokyo: SIGSTOP/);
    process.kill(terminal.pid, 'SIGTERM');
    await expectRestored(terminal);
    expect(terminal.text).toContain('EXIT 0');
    await leavesNothing(pids);
  });
});
