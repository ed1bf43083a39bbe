import { afterAll, beforeAll, expect, test } from 'vitest';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { member } from '../../unit/http/fixture.ts';
import { Stage } from '../lab/stage.ts';

let browser: TestBrowser;
let stage: Stage;

beforeAll(async () => {
  [browser, stage] = await Promise.all([TestBrowser.start(), Stage.start()]);
});

afterAll(async () => Promise.all([browser.close(), stage.close()]));

/** Opens the page and returns the section of one operation. */
async function operation(name: string) {
  const page = await browser.open(stage.url('/api/v1alpha1/try'));
  const section = page.page.locator('section').filter({ has: page.page.getByText(name, { exact: true }) });
  const send = async () => section.getByRole('button', { name: 'Send' }).click();
  return { page, section, send, answer: section.locator('pre') };
}

test('the page for trying the API sends a PATCH and shows the answer', async () => {
  const { page, section, send, answer } = await operation('PATCH /api/v1alpha1/local/metadata');
  await section.getByLabel('Body').fill('{"labels": {"env": 1}}');
  await send();
  await answer.getByText('"INVALID_INPUT"').waitFor();
  await section.getByLabel('Body').fill('{"labels": {"env": "prod"}}');
  await send();
  await answer.getByText('"peerState": "HEALTHY"').waitFor();
  // The browser itself logs answers with an error status.
  expect(page.complaints).toEqual([expect.stringContaining('400')]);
});

test('the page for trying the API shows the events of a watch until the next request', async () => {
  const { page, section, send, answer } = await operation('GET /api/v1alpha1/memberlist');
  await section.getByLabel('watch').fill('true');
  await send();
  await answer.getByText('event: SYNCED').waitFor();
  stage.port.put(member('newcomer'));
  await answer.getByText('"id":"newcomer"').waitFor();
  await section.getByLabel('watch').fill('');
  await send();
  await answer.getByText('"id": "newcomer"').waitFor();
  expect(await answer.textContent()).not.toContain('event:');
  expect(page.complaints).toEqual([]);
});
