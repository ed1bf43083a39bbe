import swagger from '@fastify/swagger';
import { type FastifySchema, fastify, type RouteOptions } from 'fastify';
import * as z from 'zod';
import { invariant } from '../../../base/invariant.ts';
import { ERROR_SCHEMA } from '../../middleware/errors.ts';
import { SCHEMA_OPTIONS } from '../../middleware/validation.ts';
import { NamedSchemas, type Schema } from './named-schemas.ts';
import { OPERATIONS, type OperationNames } from './names.ts';

export interface DescribedRoute extends Pick<RouteOptions, 'method' | 'url'> {
  readonly schema: FastifySchema;
  readonly needsToken: boolean;
}

/** What the document says about the server. */
export interface Described {
  /** Version of Muster. */
  readonly version: string;
  readonly basePath: string;
}

interface Body {
  /** The schemas of the body, by media type. */
  readonly content?: Readonly<Record<string, { schema: Schema }>>;
  headers?: object;
}

interface Operation {
  operationId?: string;
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: object;
}

const DESCRIPTION =
  'The memberlist of a mesh, as one of its agents sees it. Later releases may add fields to responses, and values to those that x-extensible-enum lists.';

const WARNING = {
  description:
    'Present if a change was not stored, or if the memberlist may lack members or be outdated. It has the form 299 - "text".',
  schema: { type: 'string' },
};

const WARNING_CODE = {
  description:
    'With a warning about the list: INCOMPLETE, ISOLATED, STALLED, LEFT, DUPLICATE_ID, LAST_KNOWN or a later code. With a change that a restart may lose: NOT_STORED.',
  schema: { type: 'string' },
};

/**
 * Builds the OpenAPI document. `@fastify/swagger` can only read routes from a server, so the routes are registered on a
 * temporary server that never listens.
 */
export async function describeRoutes(
  routes: readonly DescribedRoute[],
  { version, basePath }: Described,
): Promise<object> {
  const scratch = fastify({ ...SCHEMA_OPTIONS, exposeHeadRoutes: false });
  await scratch.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: { title: 'Muster', description: DESCRIPTION, version },
      servers: [{ url: basePath || '/' }],
      components: { securitySchemes: { bearer: { type: 'http', scheme: 'bearer' } } },
    },
  });
  for (const { method, url, needsToken, schema } of routes) {
    const response = { ...(schema.response as object | undefined), default: ERROR_SCHEMA };
    const security = needsToken ? [{ bearer: [] }] : [];
    const described = withJsonSchemas({ ...schema, response, security });
    scratch.route({ method, url, schema: described, handler: async () => undefined });
  }
  await scratch.ready();
  const document = JSON.parse(JSON.stringify(scratch.swagger())) as OpenApiDocument;
  await scratch.close();

  const schemas = new NamedSchemas();
  for (const [path, operations] of Object.entries(document.paths)) {
    for (const [method, operation] of Object.entries(operations)) {
      const names = OPERATIONS[`${method} ${path}`];
      invariant(names !== undefined, `${method} ${path} has an operation id`);
      applyNames(operation, names, schemas);
    }
  }
  return { ...document, components: { ...document.components, schemas: schemas.all } };
}

function applyNames(operation: Operation, names: OperationNames, schemas: NamedSchemas): void {
  operation.operationId = names.id;
  for (const body of Object.values(operation.requestBody?.content ?? {})) {
    body.schema = schemas.add(body.schema, names.request, 'request');
  }
  for (const [status, response] of Object.entries(operation.responses)) {
    const isError = status === 'default' || status.startsWith('4');
    if (names.warns === true && !isError) response.headers = { Warning: WARNING, 'X-Warning-Code': WARNING_CODE };
    for (const [type, body] of Object.entries(response.content ?? {})) {
      const name = type === 'text/event-stream' ? names.event : names.response;
      body.schema = schemas.add(body.schema, isError ? 'ErrorResponse' : name, 'response');
    }
  }
}

/** Converts the Zod schemas of a route to JSON Schema. */
function withJsonSchemas(schema: FastifySchema): FastifySchema {
  const text = JSON.stringify(schema, (_, part: unknown) =>
    part instanceof z.ZodType ? z.toJSONSchema(part, { io: 'input' }) : part,
  );
  return JSON.parse(text) as FastifySchema;
}
