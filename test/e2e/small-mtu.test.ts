import { expect, test } from 'vitest';
import { SERVICES_PATH } from '../../src/memberlist/paths.ts';
import { MEMBERLIST } from '../helpers/agent-process.ts';
import { eventually } from '../helpers/eventually.ts';
import { measured } from '../helpers/measured.ts';
import { HANG_MS } from '../helpers/patience.ts';
import { runMuster } from '../helpers/program.ts';
import { run } from './lab/command.ts';
import { GOSSIP_PORT } from './lab/network.ts';
import { BOTH_HEALTHY, untilListed } from './lab/site-reader.ts';
import { twoSites } from './lab/two-sites.ts';

/** These labels make a record as large as the certificate of an RSA cluster CA does. */
const LABELS = Array.from({ length: 16 }, (_, index) => `--label=filler-${index}=${'x'.repeat(60)}`);

test('a path drops packets above 1,400 bytes: all readers are warned of a list that offers a failed server', async (context) => {
  const { primary, standby } = await twoSites(context, 'today', LABELS);
  const [{ agent }] = primary.pods;
  const nft = (text: string): void => {
    for (const { inside } of primary.hosts) run([...inside, 'nft', '-f', '-'], text);
  };
  const untilCode = async (wanted: string | null) =>
    eventually({
      what: `the warning code is ${wanted}`,
      deadlineMs: 2 * HANG_MS,
      read: async () =>
        Promise.all(
          primary.pods.map(async (pod) => (await pod.agent.get(SERVICES_PATH)).headers.get('x-warning-code')),
        ),
      until: (codes) => codes.every((code) => code === wanted),
    });
  const muster = async (...words: string[]) => runMuster(words, { env: { MUSTER_HTTP: `http://${agent.http}` } });

  await untilCode(null);
  nft(`table ip mtu {
    chain in {
      type filter hook input priority 0
      tcp sport ${standby.gossipPort} ip length > 1400 drop
      tcp dport ${GOSSIP_PORT} ip length > 1400 drop
    }
  }\n`);
  for (const pod of standby.pods) pod.status = 503;
  measured('small MTU: from the failure of a server to the warning', await untilCode('STALLED'));

  await untilListed(primary.pods, BOTH_HEALTHY);
  expect((await agent.get(MEMBERLIST)).headers.get('warning')).toMatch(/MTU.*may be outdated"$/);
  expect(await (await agent.get(MEMBERLIST, { accept: 'text/html' })).text()).toContain('check its MTU');
  expect((await agent.metrics()).value('muster_stalled')).toBe(1);
  expect((await agent.get('/readyz')).status).toBe(200);
  for (const command of ['members', 'services']) expect((await muster(command)).stderr).toContain('MTU');
  expect((await muster('info')).stdout).toMatch(/stalled.*MTU/);
  await eventually({
    what: 'describe calls the record outdated',
    read: async () => (await muster('describe', 'standby')).stdout,
    until: (text) => /^Warning: +this entry is outdated/m.test(text),
  });

  nft('delete table ip mtu\n');
  await untilListed(primary.pods, 'primary');
  await untilCode(null);
  expect((await agent.metrics()).value('muster_stalled')).toBe(0);
});
