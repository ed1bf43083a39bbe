import { ok } from '../../base/result.ts';
import { marksText } from '../../memberlist/verdict/service.ts';
import type { ExitCode } from '../../platform/process/exit-code.ts';
import { fetchServices, type ServicesQuery } from '../../remote/agent-api.ts';
import { labelsText } from '../members/table.ts';
import { type OutputFlags, runOnNode } from '../node-command.ts';
import { warn } from '../terminal/complain.ts';
import { documentText } from '../terminal/document.ts';
import { parseOutput } from '../terminal/flags.ts';
import { type Column, renderTable } from '../terminal/table.ts';
import { asLines } from '../terminal/text.ts';
import { orderWarning } from './order-warning.ts';

const COMMAND = 'muster services';
const COLUMNS: readonly Column[] = [{ title: 'NAME' }, { title: 'URL' }, { title: 'LABELS', least: 12 }];

/** `muster services`: prints the usable services in the agent's order. */
export async function runServices(flags: OutputFlags & ServicesQuery): Promise<ExitCode> {
  const checks = { form: parseOutput(flags.output, ['table', 'json', 'yaml']) };
  return runOnNode(COMMAND, flags, checks, async (node, { form }, output) => {
    const response = await fetchServices(node, flags);
    if (!response.ok) return response;
    const { value: services, raw, warning } = response.value;
    if (warning !== undefined) warn(COMMAND, warning);
    const wrongOrder = await orderWarning(node, services, flags.prefer);
    if (wrongOrder !== undefined) warn(COMMAND, wrongOrder);
    if (form !== 'table') return ok(documentText(raw, form));
    if (services.length === 0) warn(COMMAND, 'found no usable service. To see why, run:\n  muster members');
    // The column STATUS comes last and only when needed, so that the other columns stay where scripts expect them.
    const columns = services.some((each) => marksText(each) !== undefined)
      ? [...COLUMNS, { title: 'STATUS', isStatus: true }]
      : COLUMNS;
    const rows = services.map(({ id, url, labels, lastResort, ...marks }) =>
      [id, url, labelsText(labels) || '-', lastResort === true ? 'last resort' : (marksText(marks) ?? 'ready')]
        .slice(0, columns.length)
        .map((text) => ({ text })),
    );
    return ok(asLines(renderTable(columns, rows, { width: output.size()?.columns, color: output.color })));
  });
}
