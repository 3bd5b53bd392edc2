import { fileURLToPath } from 'node:url';
import { createGenerator } from 'ts-json-schema-generator';
import { meaningOf } from './field-meanings.js';

/** A JSON Schema, as far as the API's types need it. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly description?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
}

/** An entry of `ApiRoutes`. */
export interface ApiCall {
  /** Such as `GET /v1/kv/*key?raw`. */
  readonly name: string;
  readonly method: string;
  /** Such as `/v1/kv/*key`. */
  readonly path: string;
  /** The query parameter that belongs to the name, such as `raw`. */
  readonly variant: string | undefined;
  readonly description: string | undefined;
  readonly query: Schema;
  readonly body: Schema | undefined;
  readonly isBodyRequired: boolean;
  readonly response: Schema | undefined;
  readonly errorResponse: Schema | undefined;
}

/** The API's types as JSON Schema. */
export interface ApiSchemas {
  readonly calls: readonly ApiCall[];
  /** The named types that bodies refer to, in the order of their names. */
  readonly definitions: Readonly<Record<string, Schema>>;
}

const SOURCE = fileURLToPath(new URL('../../../client/src/api/routes.ts', import.meta.url));
const PREFIX = '#/components/schemas/';
export const BYTES: Schema = { type: 'string', format: 'binary' };

/** Generators do not know the format `uint64`, and take 32 bits for it. */
export const INT64: Schema = { type: 'integer', format: 'int64' };

let cached: ApiSchemas | undefined;

/** Reads the types of `@konsul/client/api`. The result is cached, because the compiler takes seconds. */
export function apiSchemas(): ApiSchemas {
  cached ??= generate();
  return cached;
}

/** The name of the type that a schema refers to. */
export function referredName({ $ref }: Schema): string | undefined {
  return $ref?.slice(PREFIX.length);
}

function generate(): ApiSchemas {
  const options = { path: SOURCE, type: 'ApiRoutes', skipTypeCheck: true, topRef: false };
  const generated = createGenerator({ ...options, sortProps: false }).createSchema('ApiRoutes');
  const root: Schema & { definitions: Record<string, Schema> } = JSON.parse(
    JSON.stringify(generated),
    forOpenApi,
  );
  const all: Readonly<Record<string, Schema>> = {
    ...root.definitions,
    Uint64: { ...root.definitions['Uint64'], ...INT64 },
    Float64: { ...root.definitions['Float64'], type: 'number', format: 'double' },
  };
  const resolve = (schema: Schema = {}): Schema =>
    root.definitions[referredName(schema) ?? ''] ?? schema;
  const calls = Object.entries(root.properties ?? {})
    .map(([name, entry]): ApiCall => {
      const [method = '', path = '', variant] = name.split(/[ ?]/);
      const { query, body, response, errorResponse } = resolve(entry).properties ?? {};
      const isBodyRequired = resolve(entry).required?.includes('body') === true;
      const { description } = entry;
      return {
        name,
        method,
        path,
        variant,
        description,
        query: resolve(query),
        body,
        isBodyRequired,
        response,
        errorResponse,
      };
    })
    .sort((one, other) => (`${one.path} ${one.name}` < `${other.path} ${other.name}` ? -1 : 1));
  const used = namesIn(
    calls.map((call) => ({ ...call, query: call.query.properties })),
    all,
  );
  return {
    calls,
    definitions: Object.fromEntries(
      [...used].sort().map((name) => [name, withMeanings(name, all[name])]),
    ),
  };
}

/** Gives the fields that have no comment in their type the meaning from their table of fields. */
function withMeanings(type: string, schema: Schema = {}): Schema {
  if (schema.properties === undefined) return schema;
  const fields = Object.entries(schema.properties).map(([field, inner]) => {
    const description = inner.description ?? meaningOf(type, field);
    return [field, description === undefined ? inner : { ...inner, description }];
  });
  return { ...schema, properties: Object.fromEntries(fields) };
}

/** Adapts one value of the generated schema. */
function forOpenApi(key: string, value: unknown): unknown {
  if (key === '$ref') return PREFIX + String(value).split('/').at(-1);
  if (key === 'properties') return withOneSpelling(value as object);
  const { properties, additionalProperties = true, ...others } = Object(value) as Schema;
  if ([others.type].flat().includes('number')) return wholeNumber(value as Schema);
  if (properties === undefined) return value;
  if ('BYTES_PER_ELEMENT' in properties) return BYTES;
  // Later releases add fields, so a client that is generated from the document must accept more.
  // Only an object whose type is open says so.
  return { ...others, properties, ...(additionalProperties !== false && { additionalProperties }) };
}

/** Keeps the first of the fields that differ only in letter case, since Go gives them one name. */
function withOneSpelling(properties: object): object {
  const names = Object.keys(properties).map((name) => name.toLowerCase());
  return Object.fromEntries(
    Object.entries(properties).filter(([name], at) => names.indexOf(name.toLowerCase()) === at),
  );
}

function wholeNumber({ type, ...others }: Schema): Schema {
  const types = Array.isArray(type) && type.map((one) => (one === 'number' ? 'integer' : one));
  return { ...others, ...INT64, ...(types && { type: types }) };
}

/** The types that a value refers to, also through other types. */
function namesIn(
  value: unknown,
  all: Readonly<Record<string, Schema>>,
  found: Set<string> = new Set(),
): Set<string> {
  for (const [, name = ''] of JSON.stringify(value).matchAll(/#\/components\/schemas\/(\w+)/g)) {
    if (!found.has(name)) namesIn(all[name], all, found.add(name));
  }
  return found;
}
