import { err, ok } from '../../base/result.ts';
import { lastResortIds } from '../../memberlist/services/last-resort.ts';
import type { ExitCode } from '../../platform/process/exit-code.ts';
import { fetchEvents, fetchInfo, fetchMemberlist } from '../../remote/agent-api.ts';
import { judgedList } from '../../remote/judged-list.ts';
import type { NodeAccess } from '../../remote/node-access.ts';
import { fetchOutages } from '../../remote/outages.ts';
import { agentOrLogin, type MeshFlags } from '../agent-or-login.ts';
import { fetchPerson } from '../members/roles.ts';
import { unknownIdText } from '../members/summary.ts';
import { type OutputFlags, runOnNode } from '../node-command.ts';
import { warn } from '../terminal/complain.ts';
import { documentText } from '../terminal/document.ts';
import { parseOutput } from '../terminal/flags.ts';
import { asLines } from '../terminal/text.ts';
import { type DescriptionOptions, descriptionLines } from './text.ts';

const COMMAND = 'muster describe';

/** `muster describe`: prints what a node knows about a member, and its latest changes. */
export async function runDescribe(id: string, flags: MeshFlags & OutputFlags): Promise<ExitCode> {
  const checks = { form: parseOutput(flags.output, ['text', 'json', 'yaml']) };
  return runOnNode(COMMAND, flags, checks, async (agent, { form }, { color, terminal }) => {
    const node = await agentOrLogin(agent, flags);
    if (!node.ok) return err({ message: node.error });
    // The two requests are sent one after the other, so that a login gets both responses from the same agent.
    const list = await fetchMemberlist(node.value);
    if (!list.ok) return list;
    const events = await fetchEvents(node.value);
    if (!events.ok) return events;
    if (list.value.warning !== undefined) warn(COMMAND, list.value.warning);
    const judged = judgedList(list.value);
    const { members, raw, asOf, relays } = judged;
    const member = members.find((each) => each.id === id);
    if (member === undefined) return err({ message: unknownIdText(id, judged) });
    const own = events.value.filter(({ event }) => event.id === id);
    if (form !== 'text') {
      const document = { member: raw[members.indexOf(member)], events: own.map((each) => each.raw) };
      const { history, firstServers } = await historyOf(node.value, id);
      return ok(
        documentText({ ...document, ...(history && { history }), ...(firstServers && { firstServers }) }, form),
      );
    }
    const about = events.value.flatMap(({ event }) => (event.id === id || event.previous === id ? event : []));
    const person = await fetchPerson(node.value, flags.mesh, [member]);
    const info = await fetchInfo(node.value);
    const isOutdated = info.ok && info.value.value.readiness.outdatedIds?.includes(id);
    // The outages are fetched last, because this request can make a login switch to another agent.
    const past = await historyOf(node.value, id);
    const isLastResort = lastResortIds(members).includes(id);
    const options = { asOf, color, terminal, relays, person, isOutdated, isLastResort, ...past };
    return ok(asLines(descriptionLines(member, about, options)));
  });
}

/** Fetches a member's outages and the first servers. If that fails, it only warns, because the rest is still of use. */
async function historyOf(node: NodeAccess, id: string): Promise<Pick<DescriptionOptions, 'history' | 'firstServers'>> {
  const history = await fetchOutages(node, id);
  if (history.ok)
    return {
      history: history.value?.members.find((member) => member.id === id),
      firstServers: history.value?.firstServers,
    };
  warn(COMMAND, `the outages cannot be read: ${history.error.message}`);
  return {};
}
