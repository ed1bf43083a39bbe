import { sidecarFleet } from '../test/browser/lab/fleet.ts';
import { Stage } from '../test/browser/lab/stage.ts';
import { TestBrowser } from '../test/helpers/http/browser.ts';

// Makes the pictures of the documentation: a fleet of 40 clusters, of which some have problems.

const FOLDER = 'docs/images';

const [stage, browser] = await Promise.all([Stage.start(), TestBrowser.start()]);
try {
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
