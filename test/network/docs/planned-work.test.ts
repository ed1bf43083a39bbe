import { expect, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { startPipe } from '../../helpers/docs/slack.ts';
import { healthy, PATIENTLY, untilShown, watchAlarms } from '../lab/alarms.ts';
import { beginMaintenance, changeLabels, endMaintenance, movePrimary, PAGE } from '../lab/everyday-tasks.ts';
import { invitedSites } from '../lab/invited-sites.ts';

// planned-removal.test.ts has the later tasks of the same page, so that the two files wait at once.

test('planned work by the manual raises no false alarm', async (context) => {
  const sites = await invitedSites(context);
  const { ap, eu, us, follow } = sites;
  const endStep = await watchAlarms(sites);
  const three = healthy('prod-ap', 'prod-eu', 'prod-us');
  await endStep('the installation', three);
  const { messages } = await startPipe(context, await sites.lab.agents.directory(), () => eu.pod.http);

  await ap.rollOut();
  await endStep('a rollout', three);

  await changeLabels(sites, us, 'prod-us', { role: 'standby', tier: 'gold' });
  await endStep('a changed label', three);

  await movePrimary(sites);
  await untilShown(sites, 'prod-eu', { state: { labels: { role: 'primary' } } });
  await endStep('moving the primary', three);

  await beginMaintenance(sites, ap, 'prod-ap');
  await untilShown(sites, 'prod-ap', { category: 'MAINTENANCE' });
  await follow(ap, codeBlock(PAGE, 'Rehearse a failover', 'sh'));
  await untilShown(sites, 'prod-ap', { peerState: 'DEAD' });
  await endStep('scaling to zero', { ...three, 'prod-ap': 'MAINTENANCE' }, ['ClusterAgentDown warning prod-ap']);
  await ap.scaleUp();
  await expect
    .poll(async () => (await ap.pod.exec(['doctor'])).stdout, PATIENTLY)
    .toMatch(/^ok +service +is in maint/m);
  await endMaintenance(sites, ap, 'prod-ap');
  await endStep('the end of the maintenance', three);
  expect(messages).toEqual([]);
});
