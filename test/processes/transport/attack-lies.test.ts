import { describe } from 'vitest';
import { LIES } from '../../helpers/transport/attacks/lies.ts';
import { testSurvivalOf } from '../../helpers/transport/attacks/survives.ts';

describe('the mesh survives', () => {
  testSurvivalOf(LIES);
});
