import type { Schema } from '../src/http/api/openapi/named-schemas.ts';

export interface MemberField {
  /** The path from the member, such as `problems[].kind`. */
  readonly path: string;
  readonly type: string;
  readonly isRequired: boolean;
  /** Without the list of known values, which the OpenAPI document appends. */
  readonly description: string;
  readonly values: readonly string[];
}

const FOR_SIGN_IN = /^(?:authServer|state\.auth)/;

/** The fields that programs commonly read. The manual leaves the others to the OpenAPI document. */
export const COMMON_FIELDS: readonly string[] = [
  'id',
  'address',
  'lastSeen',
  'version',
  'peerState',
  'isLocal',
  'category',
  'apiServer.status',
  'service.url',
  'service.status',
  'service.responds',
  'service.heldBack',
  'service.neverWorked',
  'serviceMaintenance',
  'state.apiEndpoint',
  'state.apiPort',
  'state.labels',
  'state.annotations',
  'problems',
  'problems[].message',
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

/** The fields as tables, by the page that shows them. */
export function fieldsTables(fields: readonly MemberField[]): Readonly<Record<string, string>> {
  return {
    'docs/reference/memberlist.md': tableOf(fields.filter(({ path }) => COMMON_FIELDS.includes(path))),
    'docs/sign-in/reference/http-api.md': tableOf(fields.filter(({ path }) => FOR_SIGN_IN.test(path))),
  };
}

function tableOf(fields: readonly MemberField[]): string {
  return `| Field | Type | Meaning |\n| --- | --- | --- |\n${fields.map(rowOf).join('')}`;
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
