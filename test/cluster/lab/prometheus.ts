import { readFileSync } from 'node:fs';
import { reservePorts } from '../../helpers/general/ports.ts';
import { codeBlock } from './manual.ts';
import type { Node } from './node.ts';
import type { Terminal } from './terminal.ts';

const PROMETHEUS = `${process.env['LAB_TOOLS']}/conda/bin/prometheus`;

const faster = (text: string): string => text.replace('interval: 15s', 'interval: 3s');

/**
 * Runs Prometheus on a node until the test ends, with the job of the guide. Its alerts fire without their delays, which
 * promtool tests.
 *
 * @returns a function that waits until a query has so many results
 */
export async function scrapeSidecars(
  terminal: Terminal,
  node: Node,
): Promise<(query: string, count: number) => Promise<void>> {
  const job = codeBlock('operate/monitoring.md', 'Scrape the metrics', 'yaml', 'scrape_configs');
  terminal.write('prometheus.yaml', faster(job).replace('role: pod', `$&, kubeconfig_file: ${node.kubeconfig}`));
  terminal.write(
    'muster.rules.yaml',
    faster(readFileSync('deploy/prometheus/muster.rules.yaml', 'utf8')).replaceAll(/^ +for: .*\n/gm, ''),
  );
  const [port] = await reservePorts(1);
  const [address, inside] = [`127.0.0.1:${port}`, terminal.at(node)];
  await inside
    .start(
      `${PROMETHEUS} --config.file prometheus.yaml --storage.tsdb.path tsdb-${port} --web.listen-address ${address}`,
    )
    .prints(/ready to receive/);
  return async (query, count) => {
    const ask = `curl --silent http://${address}/api/v1/query --data-urlencode 'query=${query}'`;
    await inside.until(`${ask} | jq --exit-status '.data.result | arrays | length'`, new RegExp(`^${count}\n`));
  };
}
