import { expect, test } from 'vitest';
import { bothBehindNginx } from '../lab/nginx-sites.ts';
import { NO_WARNING, untilWarning, useCertificateWith } from '../lab/public-certificate.ts';
import { listsDuring } from '../lab/site-reader.ts';

test('public certificate: every list, page and scrape warns of its last day, until it is renewed', async (context) => {
  const sites = await bothBehindNginx(context);
  const pods = [...sites.primary.pods, ...sites.standby.pods];
  const expireAndRenew = async (): Promise<void> => {
    await untilWarning(pods, NO_WARNING);
    await untilWarning(pods, await useCertificateWith(1, sites));
    await useCertificateWith(89, sites);
    await untilWarning(pods, NO_WARNING);
  };
  const lists = await listsDuring(sites.standby.pods[0], expireAndRenew());
  expect(lists.filter((list) => !list.startsWith('primary'))).toEqual([]);
});
