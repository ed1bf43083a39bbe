import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { FIELDS_PAGE, fieldsTables, memberFields } from '../../../scripts/fields-table.ts';
import { openApiCopy } from '../../../scripts/openapi-copy.ts';

const fields = memberFields(await openApiCopy());

describe('the fields of a member', () => {
  it('are on their page as the OpenAPI document describes them', () => {
    expect(readFileSync(FIELDS_PAGE, 'utf8')).toContain(fieldsTables(fields));
  });

  it('each have a description beyond their known values', () => {
    expect(fields.filter(({ description }) => description === '')).toEqual([]);
  });

  it('each have one row, also if they are nested in an object or a list', () => {
    const tables = fieldsTables(fields);
    expect(tables.match(/^\| `/gm)).toHaveLength(fields.length);
    expect(tables).toContain('| `state.policy.keys` | string[] |');
    expect(tables).toContain('| `problems[].since` | time? |');
  });
});
