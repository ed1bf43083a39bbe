import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { decode } from '@msgpack/msgpack';
import { expect, onTestFinished, test } from 'vitest';
import { START_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { endProcess, startMuster } from '../../helpers/general/program.ts';

const PAGE = readFileSync('docs/see-the-protocol.md', 'utf8');
/** A version is a time in milliseconds, so it differs in each run. */
const VERSION = /\d{13}/g;
const MUSTER = `npx() { shift; '${process.execPath}' dist/src/cli/main.js "$@"; }`;
const run = promisify(execFile);

/**
 * The commands of the page, each with the output below it. A command continues on lines that are indented by four
 * spaces.
 */
const EXAMPLES = [...PAGE.matchAll(/^\$ (.*(?:\n {4}.*)*)\n([^]*?)(?=^\$ |^```)/gm)].map(
  ([, command = '', output = '']) => ({ command, output }),
);
/** `npm run docs` updates the output of these, so further tests check that it still shows what the text claims. */
const SIMULATED = EXAMPLES.filter(({ command }) => command.startsWith('npx muster sim '));

async function shell(command: string, PATH = process.env['PATH']): Promise<string> {
  return (await run('bash', ['-o', 'pipefail', '-c', `${MUSTER}\n${command}`], { env: { PATH } })).stdout;
}

/** Returns the output that the page shows for a simulation, as rows of cells. */
function rowsOf(pattern: RegExp): readonly (readonly string[])[] {
  const output = SIMULATED.find(({ command }) => pattern.test(command))?.output ?? '';
  return output
    .trim()
    .split(/\n */)
    .map((line) => line.split(/ {2,}/));
}

test('grpcurl joins an agent by a handshake, sees its version rise, and curl gets both formats', async () => {
  const grpcurl = (await run('scripts/install/server.sh', ['grpcurl'])).stdout.trim();
  const free = await reservePorts(3);
  const moved = (text: string): string =>
    text.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, (port) => String(free[['7946', '7947', '8080'].indexOf(port)]));
  const [, start = ''] = /^npx muster (agent .*)/m.exec(PAGE) ?? [];
  const env = { MUSTER_GOSSIP_BIND: moved('127.0.0.1:7946'), MUSTER_HTTP_BIND: moved('127.0.0.1:8080') };
  const agent = startMuster(start.split(' '), { bound: true, env });
  onTestFinished(() => endProcess(agent));
  const isReady = async (): Promise<boolean> => (await fetch(`http://${env.MUSTER_HTTP_BIND}/readyz`)).ok;
  await expect.poll(isReady, { timeout: START_MS }).toBe(true);

  let printed = '';
  for (const { command, output } of EXAMPLES.filter((example) => !SIMULATED.includes(example))) {
    const stdout = await shell(moved(command), `${grpcurl}:${process.env['PATH']}`);
    // The page shortens long values with an ellipsis.
    const shortened = stdout.replace(/(?<="data":"[^"]{16})[^"]+/, '…');
    expect(shortened.replaceAll(VERSION, 'N'), command).toBe(moved(output).replaceAll(VERSION, 'N'));
    printed += stdout;
  }
  const [before = Number.NaN, after] = printed.match(VERSION)?.map(Number) ?? [];
  expect(after).toBeGreaterThan(before);
  const [, data = ''] = /"data":"([^"]+)"/.exec(printed) ?? [];
  expect(decode(Buffer.from(data, 'base64'))).toMatchObject({ apiEndpoint: '', apiPort: 8443, labels: {} });
});

test.for(SIMULATED)('the page shows the output of $command', async ({ command, output }) => {
  expect(await shell(command)).toBe(output);
});

test('a join has all messages of the handshake', () => {
  const [, ...messages] = rowsOf(/delta/);
  expect(messages.map(([, , event]) => event)).toEqual(['heartbeat', 'diff response', 'diff', 'delta']);
});

test('the fixed schedule calls three peers in an interval, and others in the next', () => {
  const [first, second] = ['10.', '11.'].map((interval) =>
    rowsOf(/fixed.*heartbeat/).flatMap(([time, , , peer]) => (time?.startsWith(interval) === true ? [peer] : [])),
  );
  expect([first?.length, second?.length]).toEqual([3, 3]);
  expect(new Set(first)).not.toEqual(new Set(second));
});

test('the fixed schedule changes the state at 5 and 10 failures, and the default does so sooner', () => {
  const fixed = rowsOf(/fixed.*declares/);
  const adaptive = rowsOf(/walkthrough.*declares/);
  expect(fixed.map((row) => row.at(-1))).toEqual(['state SUSPECTED_DEAD, failures 5', 'state DEAD, failures 10']);
  expect(adaptive.map(([time], index) => Number(time) < Number(fixed[index]?.[0]))).toEqual([true, true]);
});

test("the README's partition converges after each of 20 agents has shown ten as DEAD", () => {
  expect(readFileSync('README.md', 'utf8')).toContain('`npx muster sim run partition`');
  expect(Object.fromEntries(rowsOf(/^npx muster sim run partition \|/))).toMatchObject({
    'time to converge after a heal': expect.stringMatching(/^[\d.]+ m?s$/),
    'expected deaths across a cut': '200',
  });
});
