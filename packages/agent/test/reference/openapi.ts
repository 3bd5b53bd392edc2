import { allRoutes } from '../../src/features/registry.js';
import type { Route } from '../../src/kit/http/route.js';
import { VERSION } from '../../src/version.js';
import {
  type ApiCall,
  apiSchemas,
  BYTES,
  INT64,
  referredName,
  type Schema,
} from './api-schemas.js';
import { errorCodes } from './error-codes.js';
import { clusterParameters, ownParameters, readParameters } from './query-parameters.js';
import { probeContext } from './route-probe.js';

const MEANINGS = { ...ownParameters, ...readParameters, ...clusterParameters };
const TEXT = { 'text/plain': { schema: { type: 'string' } } };
const ERROR_HEADERS = { 'X-Konsul-Error': { $ref: '#/components/headers/ErrorCode' } };

/**
 * Many flags count by their presence, so `recurse=false` deletes a whole tree. A generated client must
 * be unable to send that. openapi-generator checks only named enums, and ignores or garbles those of
 * booleans. Python takes `True` for 1.
 */
const FLAG = {
  description: 'Turns a flag on. Leave the parameter out to turn it off.',
  type: 'integer',
  enum: [1],
  'x-enum-varnames': ['ON'],
};

/** These enums share words with others, and all constants of a Go client are in one package. */
const ENUM_PREFIXES = {
  AggregatedStatus: 'AGGREGATED',
  CatalogVerb: 'CATALOG',
  SessionBehavior: 'BEHAVIOR',
};
/** A Go client has a method `XExecute` for each operation `X`. Python's name stays the same. */
const OPERATION_IDS: Readonly<Record<string, string>> = {
  getQueryByIdExecute: 'getQueryByIDExecute',
};

/** The calls of one method of a route. There are several if a parameter changes the answer's type. */
export function callsOf(route: Route, method: string): readonly ApiCall[] {
  return apiSchemas().calls.filter(
    (call) => call.method === method && call.path.replace(/\*\w+/, '*') === route.path,
  );
}

/** The routes of the API, in the order of their paths. */
export function apiRoutes(): readonly Route[] {
  return allRoutes(probeContext())
    .filter(({ path }) => path.startsWith('/v1/'))
    .sort((one, other) => (one.path < other.path ? -1 : 1));
}

/** The OpenAPI document of the agent: its routes, with the types of the client. */
export function openApiDocument(): string {
  const document = {
    openapi: '3.1.0',
    info: {
      title: 'Konsul HTTP API',
      version: VERSION,
      description: 'Generated from the types of `@konsul/client` by `npm run docs:reference`.',
      license: { name: 'Apache 2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: 'http://127.0.0.1:8500' }],
    security: [{}, { token: [] }, { bearer: [] }],
    paths: Object.fromEntries(apiRoutes().map(pathItem)),
    components: {
      securitySchemes: {
        token: { type: 'apiKey', in: 'header', name: 'X-Consul-Token' },
        bearer: { type: 'http', scheme: 'bearer' },
      },
      parameters: Object.fromEntries(
        Object.entries(sharedParameters()).map(([name, schema]) => [
          name,
          queryParameter(name, schema),
        ]),
      ),
      headers: {
        ErrorCode: {
          description: errorCodes()
            .map(([code, meaning]) => `- \`${code}\`: ${meaning}`)
            .join('\n'),
          schema: { type: 'string' },
        },
        Index: {
          description: 'The `index` for the next blocking query.',
          schema: INT64,
        },
      },
      responses: {
        Error: { description: 'The reason of the failure.', headers: ERROR_HEADERS, content: TEXT },
      },
      schemas: { ...apiSchemas().definitions, ...prefixedEnums(), Flag: FLAG },
    },
  };
  return `${JSON.stringify(document, null, 1)}\n`;
}

function prefixedEnums(): Readonly<Record<string, object>> {
  const { definitions } = apiSchemas();
  const wordsOf = (schema: Schema = {}): readonly unknown[] =>
    schema.enum ??
    schema.anyOf?.flatMap(wordsOf) ??
    (schema.$ref === undefined ? [schema.const] : wordsOf(definitions[referredName(schema) ?? '']));
  const entries = Object.entries(ENUM_PREFIXES).map(([name, prefix]) => {
    const words = wordsOf(definitions[name]);
    const names = words.map((word) => `${prefix}_${word}`.toUpperCase().replaceAll('-', '_'));
    const { description } = definitions[name] ?? {};
    return [name, { description, type: 'string', enum: words, 'x-enum-varnames': names }];
  });
  return Object.fromEntries(entries);
}

/** The parameters that most reads have, which the document lists once. */
function sharedParameters(): Readonly<Record<string, Schema>> {
  const read = apiSchemas().calls.find(({ name }) => name === 'GET /v1/kv/*key?raw');
  return { dc: { type: 'string' }, ...read?.query.properties };
}

function pathItem(route: Route): [string, object] {
  const methods = Object.keys(route.methods);
  const [named = route.path.replace('*', '*id')] = methods.flatMap((method) =>
    callsOf(route, method).map(({ path }) => path),
  );
  const parameters = [...named.matchAll(/([:*])(\w+)/g)].map(([, kind, name]) => ({
    ...{ name, in: 'path', required: true, schema: { type: 'string' } },
    ...(kind === '*' && {
      description: 'The rest of the path, which may contain slashes.',
      'x-wildcard': true,
    }),
  }));
  const operations = methods.map((method) => [
    method.toLowerCase(),
    operation(route, method, named),
  ]);
  const item = {
    ...(parameters.length > 0 && { parameters }),
    ...Object.fromEntries(operations),
  };
  return [named.replace(/[:*](\w+)/g, '{$1}'), item];
}

function operation(route: Route, method: string, path: string): object {
  const calls = callsOf(route, method);
  const words = path.slice('/v1/'.length).replace(/[:*]/g, 'by-').split(/\W+/);
  const id =
    method.toLowerCase() +
    words.map((word) => word.replace(/^./, (first) => first.toUpperCase())).join('');
  const named = { operationId: OPERATION_IDS[id] ?? id, summary: route.summary, tags: [words[0]] };
  const error = { $ref: '#/components/responses/Error' };
  const [main] = calls;
  if (main === undefined) return { ...named, deprecated: true, responses: { default: error } };
  const { description, body, errorResponse, isBodyRequired: required } = main;
  const answers = contentOf(calls.flatMap(({ response }) => response ?? []));
  const isBlocking = main.query.properties?.['index'] !== undefined;
  return {
    ...named,
    description,
    parameters: queryParameters(calls),
    requestBody: body && { required, content: contentOf([body], 'application/octet-stream') },
    responses: {
      200: {
        description: answers === undefined ? 'Done.' : 'The answer.',
        ...(isBlocking && {
          headers: { 'X-Consul-Index': { $ref: '#/components/headers/Index' } },
        }),
        content: answers,
      },
      default:
        errorResponse === undefined
          ? error
          : {
              description: 'The failure.',
              headers: ERROR_HEADERS,
              content: { ...contentOf([errorResponse]), ...TEXT },
            },
    },
  };
}

function contentOf(schemas: readonly Schema[], bytesType = '*/*'): object | undefined {
  if (schemas.length === 0) return undefined;
  const isBytes = ({ format }: Schema): boolean => format === BYTES.format;
  const json = schemas.filter((schema) => !isBytes(schema)).map(withoutEmptyChoice);
  return {
    ...(json.length > 0 && {
      'application/json': { schema: json.length === 1 ? json[0] : { anyOf: json } },
    }),
    ...(schemas.some(isBytes) && { [bytesType]: { schema: BYTES } }),
  };
}

/** Generated Go cannot read a choice that includes the empty object, so any value is allowed then. */
function withoutEmptyChoice(schema: Schema): Schema {
  const isEmpty = ({ additionalProperties }: Schema): boolean =>
    'not' in Object(additionalProperties);
  return schema.anyOf?.some(isEmpty) ? {} : schema;
}

function queryParameters(calls: readonly ApiCall[]): readonly object[] {
  const schemas = new Map<string, Schema>([['dc', { type: 'string' }]]);
  for (const { variant, query } of calls) {
    const [name, value = 'true'] = variant?.split('=') ?? [];
    if (name !== undefined)
      schemas.set(name, value === 'true' ? { type: 'boolean' } : { type: 'string', enum: [value] });
    for (const entry of Object.entries(query.properties ?? {})) schemas.set(...entry);
  }
  const isRequired = (name: string): boolean =>
    calls.every(({ query }) => query.required?.includes(name));
  return [...schemas].map(([name, schema]) =>
    JSON.stringify(schema) === JSON.stringify(sharedParameters()[name])
      ? { $ref: `#/components/parameters/${name}` }
      : { ...queryParameter(name, schema), ...(isRequired(name) && { required: true }) },
  );
}

function queryParameter(name: string, { description, ...schema }: Schema): object {
  const meaning = (description ?? MEANINGS[name])?.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1');
  return { name, in: 'query', description: meaning ?? '', schema: parameterSchema(schema) };
}

/**
 * Generators send a choice of types as an object. A query needs no choice: it spells a number like its
 * text, and one value like a list of one.
 */
function parameterSchema(schema: Schema): Schema {
  if (schema.type === 'boolean') return { $ref: '#/components/schemas/Flag' };
  if (Array.isArray(schema.type)) return INT64;
  return schema.anyOf?.find(({ type }) => type === 'array') ?? schema;
}
