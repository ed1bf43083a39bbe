import { describe } from 'vitest';
import { LIES } from '../../helpers/node/attacks/lies.ts';
import { testSurvivalOf } from '../../helpers/node/attacks/survives.ts';

describe('the mesh survives', () => {
  testSurvivalOf(LIES);
});
