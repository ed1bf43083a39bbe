/**
 * Takes real sites through incidents, and reads every view at the agent of a standby again and again. Each view must
 * print that agent's account, and the account must be true of the incident.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import * as z from 'zod';
import { OUTAGES_PATH, SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { MEMBER, OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { runInProcess, runOnTerminal } from '../../helpers/cli/in-process.ts';
import { startPipe, type Webhook } from '../../helpers/docs/slack.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import {
  type FailingSite,
  MAINTENANCE_REASON,
  startSite,
  type Trouble,
} from '../../helpers/memberlist/failing-site.ts';
import { type AgentProcess, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';
import { text, textOf } from '../../unit/http/html.ts';

const PAUSE_MS = 2_000;
/** A site whose incidents follow each other within a minute is held back, and has a warning. */
const WORKING = ['HEALTHY', 'WARNING'];
/** No view may say this of a server that returns an error, or that works. */
const SILENCE = /(?:does|do|did) not respond|not responding|no response/i;

interface Incident {
  /** An agent reports only five outages of a member in ten minutes, so two sites share the incidents. */
  readonly site: 'eu' | 'ap';
  readonly trouble: Trouble;
  /** The least length. It also lasts until all views have been compared on {@link Incident.reaches}. */
  readonly seconds: number;
  /** Matches each sentence that is true of the incident. */
  readonly truth: RegExp;
  readonly reaches: string;
}

const ERROR = {
  site: 'eu',
  trouble: 'error',
  truth: /^its (?:URL|server|health check) returned 500(?: in one pod)?$/,
  reaches: 'UNUSABLE',
} as const;
const HANG = /^its (?:URL did not respond to this agent$|health check was overdue|.*health check.* timed out)/;
const LOSS = /^(?:its (?:agent|URL) did not respond|neither its agent nor its URL responded)/;
/** A site's own agent may not have requested its URL yet, but its doctor does. */
const OWN_DOCTOR: Partial<Record<Trouble, RegExp>> = {
  ingress: /^warning +service URL .* returned 502/m,
  maintenance: /^ok +service +is in maintenance/m,
};
const INCIDENTS: readonly Incident[] = [
  { ...ERROR, seconds: 8 },
  { site: 'ap', trouble: 'ingress', seconds: 0, truth: /^its URL returned 502$/, reaches: 'UNUSABLE' },
  { ...ERROR, seconds: 20 },
  { site: 'ap', trouble: 'hang', seconds: 15, truth: HANG, reaches: 'UNUSABLE' },
  { ...ERROR, seconds: 45, reaches: 'DEGRADED' },
  { site: 'ap', trouble: 'lost', seconds: 0, truth: LOSS, reaches: 'FAILED' },
  {
    site: 'eu',
    trouble: 'maintenance',
    seconds: 0,
    truth: new RegExp(`^${MAINTENANCE_REASON}$`),
    reaches: 'MAINTENANCE',
  },
];

test.concurrent.for([1, 2])('all views give one true account of each incident, with %i pods', async (pods, context) => {
  const mesh = new SidecarMesh(context);
  const [us] = (await startSite(context, mesh, 'us')).agents as [AgentProcess];
  const sites = { eu: await startSite(context, mesh, 'eu', pods), ap: await startSite(context, mesh, 'ap', pods) };
  await untilAllWork(us);
  // Most faults count only at a URL that the agent has seen working.
  await us.get(SERVICES_PATH);
  await Promise.all(Object.values(sites).map(async (site) => site.untilRequested()));
  const slack = await startPipe(context, await agentsOf(context).directory(), () => us.http);

  for (const incident of INCIDENTS) {
    const site = sites[incident.site];
    const earlier = { log: us.log.length, slack: slack.messages.length, outages: await outagesOf(us, site.id) };
    await site.suffer(incident.trouble);
    const endsAt = performance.now() + incident.seconds * 1_000;
    await compareUntil(us, site, incident, (category) => category === incident.reaches);
    await expectDoctors(us, site, incident);
    await compareUntil(us, site, incident, () => performance.now() >= endsAt);
    await site.suffer('none');
    await compareUntil(us, site, incident, (category) => WORKING.includes(category));
    await expectRecord(us, site.id, incident, slack, earlier);
    await untilAllWork(us);
  }
});

const works = ({ category, service }: MemberJson): boolean => category === 'HEALTHY' || service?.heldBack === true;

async function untilAllWork(agent: AgentProcess): Promise<void> {
  await agent.waitFor((all) => all.filter(works).length === 3, START_MS, 'all work');
}

async function outagesOf(agent: AgentProcess, id: string) {
  return OUTAGES.parse(await (await agent.get(`${OUTAGES_PATH}?id=${id}`)).json()).members[0]?.outages ?? [];
}

async function accountOf(agent: AgentProcess, id: string) {
  const [member] = z.array(MEMBER).parse(await (await agent.get(`${MEMBERLIST}?id=${id}`)).json());
  const { category = '', peerState, version, service, serviceMaintenance } = member ?? {};
  return { category, peerState, version, service, sentence: service?.cause ?? serviceMaintenance };
}
type Account = Awaited<ReturnType<typeof accountOf>>;

/** Reads something, and the account that has held meanwhile. It tries again if the account has changed. */
async function atOneMoment<Seen>(agent: AgentProcess, id: string, read: () => Promise<Seen>) {
  for (;;) {
    const account = await accountOf(agent, id);
    const seen = await read();
    if (isDeepStrictEqual(account, await accountOf(agent, id))) return { account, seen };
  }
}

async function readViews(agent: AgentProcess, id: string) {
  const page = async (path: string) => (await agent.get(path, { accept: 'text/html' })).text();
  const piped = async (...args: string[]) => runInProcess([...args, '--http', agent.http]);
  const shown = async (...args: string[]) => (await runOnTerminal([...args, '--http', agent.http])).stdout;
  return {
    list: await page(MEMBERLIST),
    member: await page(`/members/${id}`),
    members: await shown('members', id),
    pipe: await piped('members', id),
    problems: (await piped('members', id, '--problems', '-o', 'name')).stdout,
    describe: await shown('describe', id),
    services: (await piped('services')).stdout,
    outages: await outagesOf(agent, id),
  };
}

/** Compares all views at one moment after the other, until the category of such a moment meets a condition. */
async function compareUntil(
  agent: AgentProcess,
  { id }: FailingSite,
  incident: Incident,
  until: (category: string) => boolean,
) {
  const deadline = performance.now() + incident.seconds * 1_000 + START_MS;
  for (;;) {
    const { account, seen } = await atOneMoment(agent, id, async () => readViews(agent, id));
    expectAgreement(id, incident, account, seen);
    if (until(account.category)) return;
    expect(performance.now(), `${incident.trouble}: still ${JSON.stringify(account)}`).toBeLessThan(deadline);
    await delay(PAUSE_MS);
  }
}

function expectAgreement(
  id: string,
  incident: Incident,
  account: Account,
  seen: Awaited<ReturnType<typeof readViews>>,
) {
  const { category, peerState, service, sentence } = account;
  const about = `${incident.trouble}: ${JSON.stringify(account)}`;
  const categories = [
    textOf(seen.member, 'span', 'class="state"').toUpperCase(),
    healthIn(seen.members),
    healthIn(seen.pipe.stdout),
    /^Health: +(\w+)/m.exec(seen.describe)?.[1],
  ];
  expect(categories, about).toEqual(categories.map(() => category));
  expect(seen.problems, about).toBe([...WORKING, 'MAINTENANCE'].includes(category) ? '' : `${id}\n`);
  // The history keeps the first cause, which may have other words than the present one.
  const recorded = seen.outages.find(({ end }) => end === undefined)?.cause;
  expect(recorded, about).toEqual(sentence && expect.stringMatching(incident.truth));
  const row = seen.services.split('\n').find((line) => line.startsWith(`${id} `));
  expect(row !== undefined && !row.endsWith('URL failed'), `${about} ${row}`).toBe(sentence === undefined);

  // Earlier incidents stay in the history and among the changes, so only the parts about the present are compared.
  const present = [
    textOf(seen.list, 'li', `data-key="problem ${id}"`),
    textOf(seen.member, 'ul', 'class="problems"'),
    seen.members,
    seen.pipe.stderr,
    seen.describe.split(/^Outages:/m)[0] ?? '',
  ].map(plain);
  if (incident.trouble !== 'hang' && incident.trouble !== 'lost') {
    const clients = textOf(seen.list, 'p', 'data-key="clients"');
    for (const view of [...present, clients, seen.services]) expect(view, about).not.toMatch(SILENCE);
  }
  if (category === 'WARNING') for (const view of [...present, row]) expect(view, about).toContain('held back');
  if (sentence === undefined) return;
  expect(sentence, about).toMatch(incident.truth);
  // Of a dead member that is no longer listed, the views say that its agent is silent, and since when.
  const isGone = peerState === 'DEAD' && service?.lastKnown !== true;
  for (const view of present)
    expect(view, about).toMatch(isGone ? /its agent (?:is not responding|has been DEAD)/i : sentence);
}

async function doctor({ http }: AgentProcess): Promise<string> {
  return (await runMuster(['doctor', '--http', http])).stdout;
}

/** The standby's doctor must not accept a URL that fails. The site's own one must use the words of its own agent. */
async function expectDoctors(standby: AgentProcess, site: FailingSite, { trouble, truth }: Incident): Promise<void> {
  const accepted = new RegExp(`^ok .*${site.url}\\b`, 'm');
  expect(await doctor(standby), trouble).not.toMatch(accepted);
  const [own] = site.agents;
  if (trouble === 'lost' || own === undefined) return;
  const { account, seen } = await atOneMoment(own, site.id, async () => doctor(own));
  // The URL works during a maintenance.
  expect(accepted.test(seen), seen).toBe(trouble === 'maintenance');
  expect(seen, trouble).toMatch(OWN_DOCTOR[trouble] ?? /^(?:warning|problem) +service {2}/m);
  expect(seen.includes('Check its ingress'), seen).toBe(trouble === 'ingress');
  if (account.sentence === undefined) return;
  expect(account.sentence, trouble).toMatch(truth);
  expect(/^\w+ +service {2}.*/m.exec(seen)?.[0], trouble).toContain(account.sentence);
}

/** The history, the log, the events and Slack must each have the incident once, with the same words. */
async function expectRecord(
  agent: AgentProcess,
  id: string,
  { trouble, truth }: Incident,
  slack: Webhook,
  earlier: { readonly log: number; readonly slack: number; readonly outages: readonly unknown[] },
): Promise<void> {
  const logged = () =>
    agent.log.slice(earlier.log).filter(({ code, member }) => member === id && code?.startsWith('OUTAGE_'));
  await eventually({ what: `the end of the ${trouble} in the log`, read: logged, until: ({ length }) => length > 1 });
  const outages = await outagesOf(agent, id);
  expect(outages.slice(0, -1), trouble).toEqual(earlier.outages);
  const { cause, seconds = 0 } = outages.at(-1) ?? {};
  expect(logged(), trouble).toMatchObject([
    { code: 'OUTAGE_BEGAN', cause: expect.stringMatching(truth) },
    { code: 'OUTAGE_ENDED', cause, seconds },
  ]);
  const first = String(logged()[0]?.['cause']);

  // The agent shares a response for up to a second, so the end can be in the log before it is among the events.
  const reports = async () => {
    const lines = (await runInProcess(['events', '--http', agent.http])).stdout.split('\n');
    return lines.filter((line) => line.includes(` ${id} is out`) || line.includes(` ${id} was out`));
  };
  await eventually({
    what: 'the end among the events',
    read: reports,
    until: ({ length }) => length >= 2 * outages.length,
  });
  expect((await reports()).slice(2 * earlier.outages.length), trouble).toEqual([
    expect.stringContaining(`(${first})`),
    expect.stringContaining(`(${cause})`),
  ]);
  const page = text(await (await agent.get(`/members/${id}`, { accept: 'text/html' })).text());
  for (const view of [page, (await runOnTerminal(['events', '--http', agent.http])).stdout].map(plain)) {
    for (const words of [first, cause]) expect(view, trouble).toContain(words);
    expect(view).not.toContain('not known');
  }

  const messages = [
    `${id} is out of use: ${first}`,
    `The failure of ${id} ended after ${Math.round(seconds)} s: ${cause}`,
  ];
  const wanted = trouble === 'maintenance' ? [] : messages;
  const sent = () => slack.messages.slice(earlier.slack);
  await eventually({ what: 'the messages', read: sent, until: ({ length }) => length >= wanted.length });
  expect(sent()).toEqual(wanted);
}

function healthIn(table: string): string | undefined {
  const [header = '', row = ''] = table.split('\n');
  return /^\w+/.exec(row.slice(header.indexOf('HEALTH')))?.[0];
}

/** Undoes the wrapping of a terminal and the escaping of a page. */
function plain(view: string): string {
  return view.replaceAll(/\s+/g, ' ').replaceAll('&quot;', '"');
}
