import { expect, test } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { memberFigures } from '../../../../src/node/diagnostics/member-figures.ts';
import { judged, member, NOON } from '../../http/fixture.ts';

const decoded = {
  serviceUrl: 'https://us.example.com',
  service: { status: 'READY', since: unixMillis(NOON), message: '' },
} as const;

test.each([
  [{}, { isServiceReady: true, isServicePassing: true, responds: undefined }],
  [{ responds: false }, { isServiceReady: true, isServicePassing: false, responds: false }],
  [{ listing: 'heldBack' }, { isServiceReady: true, isServicePassing: true, responds: undefined }],
  [{ neverWorked: true }, { isServicePassing: true, responds: undefined, hasUrlNeverWorked: true }],
] as const)('a working server with the marks %j has the figures %j', (marks, figures) => {
  expect(judged([member('us', { decoded, ...marks })], NOON).map(memberFigures)).toMatchObject([figures]);
});
