import type { Schema } from '../src/http/api/openapi/named-schemas.ts';

export const FIELDS_PAGE = 'docs/reference/memberlist.md';

export interface MemberField {
  /** The path from the member, such as `problems[].kind`. */
  readonly path: string;
  readonly type: string;
  readonly isRequired: boolean;
  /** Without the list of known values, which the OpenAPI document appends. */
  readonly description: string;
  readonly values: readonly string[];
}

/** Each group has a table. A field belongs to the last group that matches its path. */
const GROUPS: readonly (readonly [title: string, paths: RegExp])[] = [
  ['The member and its agent', /^/],
  ['Your server and the API server', /^(?:service|apiServer)/],
  ['What the cluster publishes', /^state/],
  ['Problems and connections', /^(?:problems|path|brokenLinks|reachability|unreachable|lastError)/],
  ['Certificates and revocations', /^(?:certificate|refusedCertificate|verified|policy|state\.policy)/],
  ['Fields for sign-in', /^authServer|^state\.(?:apiPort|auth|hasAuth|policy\.(?:enforced|problem|matches))|tunnel/i],
];

/** All fields of the schema `Member` in an OpenAPI document, each followed by its nested fields. */
export function memberFields(document: object): readonly MemberField[] {
  const { schemas } = (document as { components: { schemas: Record<string, Schema> } }).components;

  function fieldsOf(name: string, prefix: string): readonly MemberField[] {
    const schema = schemas[name];
    if (schema?.properties === undefined) throw new Error(`the OpenAPI document has no object ${name}`);
    const required = (schema['required'] ?? []) as readonly string[];
    return Object.entries(schema.properties).flatMap(([key, part]) => {
      const field: MemberField = {
        path: prefix + key,
        type: typeOf(part),
        isRequired: required.includes(key),
        description: (part.description ?? '').replace(/ ?Known values: .*/, ''),
        values: (part['x-extensible-enum'] ?? []) as readonly string[],
      };
      const reference = (part.items ?? part)['$ref'];
      if (typeof reference !== 'string') return [field];
      const separator = part.items === undefined ? '.' : '[].';
      return [field].concat(fieldsOf(reference.replace('#/components/schemas/', ''), field.path + separator));
    });
  }

  return fieldsOf('Member', '');
}

export function fieldsTables(fields: readonly MemberField[]): string {
  return GROUPS.map((group) => {
    const rows = fields.filter(({ path }) => GROUPS.findLast(([, paths]) => paths.test(path)) === group).map(rowOf);
    return `### ${group[0]}\n\n| Field | Type | Meaning |\n| --- | --- | --- |\n${rows.join('')}`;
  }).join('\n');
}

function typeOf(schema: Schema): string {
  if (schema.items !== undefined) return `${typeOf(schema.items)}[]`;
  if (schema['format'] === 'date-time') return 'time';
  return typeof schema.additionalProperties === 'object' ? 'map' : (schema.type ?? 'object');
}

function rowOf({ path, type, isRequired, description, values }: MemberField): string {
  // Long words in capitals are statuses, and short ones are abbreviations such as URL.
  const meaning = description.replaceAll(/(?<!`)\b[A-Z_]{4,}\b/g, '`$&`');
  const known = values.length === 0 ? '' : ` Values: \`${values.join('`, `')}\`.`;
  return `| \`${path}\` | ${type}${isRequired ? '' : '?'} | ${meaning}${known} |\n`;
}
