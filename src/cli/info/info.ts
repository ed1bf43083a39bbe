import { ok } from '../../base/result.ts';
import { Relays } from '../../fleet/relays.ts';
import type { ExitCode } from '../../process/exit-code.ts';
import { fetchInfo, fetchMemberlist } from '../../remote/agent/agent-api.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { documentText } from '../../terminal/document.ts';
import { parseOutput } from '../../terminal/flags.ts';
import { asLines } from '../../terminal/text.ts';
import { type OutputFlags, runOnNode } from '../node-command.ts';
import { infoLines } from './text.ts';

/** `muster info`: prints what a node reports about itself. */
export async function runInfo(flags: OutputFlags): Promise<ExitCode> {
  const checks = { form: parseOutput(flags.output, ['text', 'json', 'yaml']) };
  return runOnNode('muster info', flags, checks, async (node, { form }, { color }) => {
    const answer = await fetchInfo(node);
    if (!answer.ok) return answer;
    const { value, raw, asOf } = answer.value;
    if (form !== 'text') return ok(documentText(raw, form));
    const hasRole = isOutboundAddress(value.gossipAddress) || value.state.relaysGossip === true;
    const list = hasRole ? await fetchMemberlist(node) : ok({ members: [] });
    if (!list.ok) return list;
    return ok(asLines(infoLines(value, { asOf, color, relays: new Relays(list.value.members) })));
  });
}
