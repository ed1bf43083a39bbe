import { expect, test } from 'vitest';
import { buildRelease, lastRelease } from '../../helpers/released/release.ts';
import { releasedSurface, surfaceOf, writeReleased } from '../../helpers/released/surface/surface.ts';

test('public surface: the list has every name of the last release that today still has, and no other', async () => {
  const released = await surfaceOf(await buildRelease(lastRelease()));
  if (process.env['WRITE_SURFACE'] === 'yes') writeReleased(released);
  const [listed, today] = [new Set(releasedSurface()), await surfaceOf('.')];
  const unlisted = [...released].filter((line) => today.has(line) && !listed.has(line));
  const unreleased = [...listed].filter((line) => !released.has(line));
  const remedy = 'rebuild the list by the command in test/helpers/released/surface/released.txt';
  expect({ unlisted, unreleased }, remedy).toEqual({ unlisted: [], unreleased: [] });
});
