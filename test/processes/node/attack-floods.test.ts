// @module-tag alone
import { describe } from 'vitest';
import { FLOODS } from '../../helpers/node/attacks/floods.ts';
import { testSurvivalOf } from '../../helpers/node/attacks/survives.ts';

describe('the mesh survives', () => {
  testSurvivalOf(FLOODS);
});
