// @module-tag alone
import { describe } from 'vitest';
import { FLOODS } from '../../helpers/transport/attacks/floods.ts';
import { testSurvivalOf } from '../../helpers/transport/attacks/survives.ts';

describe('the mesh survives', () => {
  testSurvivalOf(FLOODS);
});
