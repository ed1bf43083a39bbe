// @module-tag long
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import * as z from 'zod';
import { parseClusterList } from '../../../../src/admin/folder/cluster-list.ts';
import { err } from '../../../../src/base/result.ts';
import { listUntilProblem } from '../../../../src/platform/config/list-shape.ts';
import { parseYaml } from '../../../../src/platform/config/yaml.ts';
import { sizeExcess } from '../../../../src/platform/config/yaml-size.ts';
import { MAX_DIRECTIVE_BYTES } from '../../../../src/store/directive.ts';

describe('the size of YAML, with strict limits', () => {
  beforeEach(() => void vi.stubEnv('MUSTER_STRICT_LIMITS', 'true'));
  afterEach(() => void vi.unstubAllEnvs());

  it.each([
    ['a: 1\nb: 2\nc: 3', 'line 3, column 2'],
    ['a:\r\n- x, y\r\n- "[,]" # - ,', 'line 3, column 1'],
    ['{"a": 1,\n"b": 2, "c": 3}', 'line 2, column 7'],
    ['a: [x]\nb: |\n  - y\n  - z', 'line 2, column 2'],
  ])('of %j is three entries', (text, place) => {
    expect(parseYaml(text, { maxEntries: 3 }).ok).toBe(true);
    expect(parseYaml(text, { maxEntries: 2 })).toEqual(err(`it has more than 2 entries in lists and maps at ${place}`));
  });

  it('is limited in clusters.yaml, also far below its limit of bytes', () => {
    expect(parseClusterList(`mesh: acme\nnotes: [${'a,'.repeat(650_000)}]\nclusters: []`)).toEqual(
      err('is not YAML: line 2: it has more than 300000 entries in lists and maps'),
    );
  });

  it('is limited without any entry', () => {
    expect(sizeExcess('\n'.repeat(2_000_001))?.reason).toBe('it has more than 2000000 words and signs');
  });

  it('is never too large in a signed policy', () => {
    expect(sizeExcess('['.padEnd(MAX_DIRECTIVE_BYTES, ','))).toBeUndefined();
  });

  it('does not multiply the problems of a list', () => {
    const { error } = listUntilProblem(z.object({ id: z.string('no id') })).safeParse([{ id: 'a' }, {}, {}]);
    expect(error?.issues).toMatchObject([{ path: [1, 'id'], message: 'no id' }]);
  });
});
