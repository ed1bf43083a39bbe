import { describe, expect, test } from 'vitest';
import * as z from 'zod';
import { agentWording } from '../../../src/memberlist/events/log-wording.ts';
import { EVENTS_PATH, OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { EVENT, OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { prettyLine } from '../../../src/platform/observability/pretty-log.ts';
import { runOnTerminal } from '../../helpers/cli/in-process.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { type AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';

const PATIENTLY = { timeout: START_MS, interval: 200 };

async function eventsOf(agent: AgentProcess, kind: string) {
  const events = z.array(EVENT).parse(await (await agent.get(EVENTS_PATH)).json());
  return events.filter((event) => event.kind === kind);
}

/** Returns what people read of the changes in the log, in `muster events` and on the page. */
async function viewsOf(agent: AgentProcess): Promise<readonly string[]> {
  const wording = agentWording('http', true);
  return [
    agent.log.map((line) => prettyLine(JSON.stringify(line), false, wording)).join(''),
    (await runOnTerminal(['events'], { MUSTER_HTTP: `http://${agent.http}` })).stdout,
    (await (await agent.get(EVENTS_PATH, { accept: 'text/html' })).text()).replaceAll(/<[^>]*>/g, ''),
  ];
}

describe.concurrent("events and log lines have the agent's account", () => {
  test('two frozen agents of three are out of contact, and stay so in the past', async (context) => {
    const agents = agentsOf(context);
    const eu = await agents.start('eu');
    const others = [await agents.start('ap', '--join', eu.gossip), await agents.start('us', '--join', eu.gossip)];
    await eu.waitFor(allHealthy('ap', 'eu', 'us'), START_MS, 'all have joined');
    for (const agent of others) agent.kill('SIGSTOP');
    await context.expect
      .poll(async () => eventsOf(eu, 'died'), PATIENTLY)
      .toMatchObject([{ unjudged: true }, { unjudged: true }]);
    for (const agent of others) agent.kill('SIGCONT');
    await eu.waitFor(allHealthy('ap', 'eu', 'us'), START_MS, 'all are back');

    const deaths = eu.logged('MEMBER_CHANGED').filter((line) => line['to'] === 'DEAD');
    expect(deaths).toMatchObject([{ unjudged: true }, { unjudged: true }]);
    for (const view of await viewsOf(eu)) {
      expect(view.match(/(?:ap|us) (?:is out of contact|has failed)/g)?.toSorted()).toEqual([
        'ap is out of contact',
        'us is out of contact',
      ]);
    }
  });

  test('a failed server has the cause of its outage, and the recovery has the time of its end', async (context) => {
    const pod = await new SidecarMesh(context).start('eu');
    const { agent } = pod;
    await agent.waitFor(([own]) => own?.service?.status === 'READY', START_MS, 'its server works');
    pod.passes = () => false;
    await context.expect.poll(async () => eventsOf(agent, 'outageBegan'), PATIENTLY).toHaveLength(1);
    pod.passes = () => true;
    await context.expect.poll(async () => eventsOf(agent, 'outageEnded'), PATIENTLY).toHaveLength(1);

    const [member] = OUTAGES.parse(await (await agent.get(OUTAGES_PATH)).json()).members;
    const { cause, end } = member?.outages.at(-1) ?? {};
    expect(cause).toContain('returned 503');
    expect((await eventsOf(agent, 'changed')).filter((event) => 'cause' in event)).toMatchObject([{ cause }]);
    expect(agent.logged('MEMBER_CHANGED').filter((line) => 'cause' in line)).toMatchObject([{ cause }]);
    expect(await eventsOf(agent, 'outageEnded')).toMatchObject([{ cause, end }]);
    expect(agent.logged('OUTAGE_ENDED')).toMatchObject([{ cause, end }]);
    for (const view of await viewsOf(agent)) expect(view).toContain(`eu is unusable (${cause})`);
  });
});
