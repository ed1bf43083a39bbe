import { expect, test } from 'vitest';
import type * as client from '../../../src/client/index.ts';
import { SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { buildRelease, lastRelease, programIn } from '../../helpers/released/release.ts';
import { run } from '../lab/command.ts';
import { GOSSIP_PORT } from '../lab/network.ts';
import { BOTH_HEALTHY, untilListed } from '../lab/site-reader.ts';
import { LARGE_LABELS, twoSites } from '../lab/two-sites.ts';

test('a path drops packets above 1,400 bytes: all readers are warned, and a failed server goes last once its URL returns 503', async (context) => {
  const release = await buildRelease(lastRelease());
  const { primary, standby } = await twoSites(context, 'today', LARGE_LABELS);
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
  const env = { MUSTER_HTTP: `http://${agent.http}` };
  const muster = async (...words: string[]) => runMuster(words, { env });
  const earlierMuster = async (...words: string[]) => runMuster(words, { env, ...programIn(release) });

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

  // Unlike a question, a stall lasts, so every kind of reader has time to see the entry.
  standby.ingress.status = 503;
  measured('small MTU: the order follows a 503', await untilListed(primary.pods, 'primary, standby (fails)'));
  const services = ['services', '--prefer=role=standby'];
  expect((await muster(...services)).stdout).toMatch(/^primary .* ready\nstandby .* {2}URL failed$/m);
  expect((await earlierMuster(...services)).stdout).toMatch(/^primary .*\nstandby /m);
  expect((await earlierMuster('members')).stdout).toMatch(/^standby .* READY/im);
  const { createClient, listServices }: typeof client = await import(`${release}/dist/src/client/index.js`);
  const earlier = createClient({ server: env.MUSTER_HTTP });
  expect(await listServices(earlier, { prefer: 'role=standby' })).toMatchObject([
    { id: 'primary' },
    { id: 'standby', responds: false },
  ]);
  expect((await earlier.members()).find(({ id }) => id === 'standby')).toMatchObject({
    service: { status: 'READY', responds: false },
  });

  nft('delete table ip mtu\n');
  await untilListed(primary.pods, 'primary');
  await untilCode(null);
  expect((await agent.metrics()).value('muster_stalled')).toBe(0);
});
