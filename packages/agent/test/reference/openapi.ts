import { allRoutes } from '../../src/features/registry.js';
import type { Route } from '../../src/kit/http/route.js';
import { VERSION } from '../../src/version.js';
import { type ApiCall, apiSchemas, BYTES, type Schema } from './api-schemas.js';
import { errorCodes } from './error-codes.js';
import { clusterParameters, ownParameters, readParameters } from './query-parameters.js';
import { probeContext } from './route-probe.js';

const MEANINGS = { ...ownParameters, ...readParameters, ...clusterParameters };
const TEXT = { 'text/plain': { schema: { type: 'string' } } };
const ERROR_HEADERS = { 'X-Konsul-Error': { $ref: '#/components/headers/ErrorCode' } };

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
          schema: { type: 'integer', format: 'uint64' },
        },
      },
      responses: {
        Error: { description: 'The reason of the failure.', headers: ERROR_HEADERS, content: TEXT },
      },
      schemas: apiSchemas().definitions,
    },
  };
  return `${JSON.stringify(document, null, 1)}\n`;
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
    summary: route.summary,
    ...(parameters.length > 0 && { parameters }),
    ...Object.fromEntries(operations),
  };
  return [named.replace(/[:*](\w+)/g, '{$1}'), item];
}

function operation(route: Route, method: string, path: string): object {
  const calls = callsOf(route, method);
  const words = path.slice('/v1/'.length).replace(/[:*]/g, 'by-').split(/\W+/);
  const operationId =
    method.toLowerCase() +
    words.map((word) => word.replace(/^./, (first) => first.toUpperCase())).join('');
  const named = { operationId, tags: [words[0]] };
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
  const json = schemas.filter((schema) => !isBytes(schema));
  return {
    ...(json.length > 0 && {
      'application/json': { schema: json.length === 1 ? json[0] : { anyOf: json } },
    }),
    ...(schemas.some(isBytes) && { [bytesType]: { schema: BYTES } }),
  };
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
  const warning = schema.type === 'boolean' ? ' Leave it out for false.' : '';
  return { name, in: 'query', description: `${meaning ?? ''}${warning}`.trim(), schema };
}
