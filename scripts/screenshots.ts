import { loginFleet, sidecarFleet } from '../test/browser/lab/fleet.ts';
import { Stage } from '../test/browser/lab/stage.ts';
import { TestBrowser } from '../test/helpers/http/browser.ts';

// Makes the pictures of the documentation: five login clusters with a failed primary for the README, and 40 clusters
// with various problems for the guide of the page.

const FOLDER = 'docs/images';

const [stage, browser] = await Promise.all([Stage.start(), TestBrowser.start()]);
try {
  stage.showFleet(loginFleet());
  const failover = await browser.open(stage.url('/?prefer=role=primary'), { width: 1_240, height: 640 });
  await failover.live();
  await failover.page.screenshot({ path: `${FOLDER}/failover.png` });

  stage.showFleet(sidecarFleet());
  const page = await browser.open(stage.url('/?sort=name'), { width: 1_440, height: 950 });
  await page.live();
  await page.page.screenshot({ path: `${FOLDER}/memberlist.png` });
  await page.page.setViewportSize({ width: 1_100, height: 815 });
  await page.page.locator('.attention li.degraded a.name').click();
  await page.page.locator('#member').waitFor();
  await page.page.emulateMedia({ colorScheme: 'dark' });
  await page.live();
  await page.page.screenshot({ path: `${FOLDER}/member.png` });
} finally {
  await Promise.all([browser.close(), stage.close()]);
}
