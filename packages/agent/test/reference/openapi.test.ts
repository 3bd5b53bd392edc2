import { expect, test } from 'vitest';
import { problemOfAnswer } from '../../../../test/support/openapi-check.mjs';
import type { HttpMethod } from '../../src/kit/http/route.js';
import { apiSchemas, type Schema } from './api-schemas.js';
import { topicOf } from './bodies-page.js';
import { apiRoutes, callsOf, openApiDocument } from './openapi.js';
import { clusterParameters } from './query-parameters.js';
import { parametersOf } from './route-probe.js';

/** Parameters that are read for the sake of Consul's clients, and that new programs do not need. */
const UNTYPED = [...Object.keys(clusterParameters), 'seperator'];

test('every typed call has a handler, and only the removed routes of Consul have no type', () => {
  const operations = apiRoutes().flatMap((route) =>
    Object.keys(route.methods).map((method) => ({ route, calls: callsOf(route, method) })),
  );
  expect(operations.flatMap(({ calls }) => calls)).toHaveLength(apiSchemas().calls.length);
  const untyped = operations
    .filter(({ calls }) => calls.length === 0)
    .map(({ route }) => route.summary);
  expect(new Set(untyped)).toEqual(new Set(['Answers that Consul 1.11 removed this endpoint.']));
});

test('every query parameter that a handler reads is in the types', async () => {
  const missing: string[] = [];
  for (const route of apiRoutes()) {
    for (const [method, handler] of Object.entries(route.methods)) {
      const typed = callsOf(route, method).flatMap(({ variant, query }) => [
        variant?.split('=')[0],
        ...Object.keys(query.properties ?? {}),
      ]);
      const read = await parametersOf(handler, route.rights?.[method as HttpMethod]);
      const names = [...read].filter((name) => ![...UNTYPED, ...typed].includes(name));
      if (names.length > 0) missing.push(`${method} ${route.path}: ${names}`);
    }
  }
  // These handlers read the parameter only to refuse it.
  const refused = ['POST', 'PUT', 'DELETE'].map(
    (method) => `${method} /v1/operator/keyring: local-only`,
  );
  expect(missing).toEqual(refused);
});

test('a generated client cannot send "false" for a flag, and rounds no number', () => {
  const found: string[] = [];
  JSON.parse(openApiDocument(), (key, value) => {
    if (value?.in === 'query' && value.schema.type === 'boolean') found.push(`flag ${value.name}`);
    const types = [value?.type].flat();
    if (types.includes('number') && value.format !== 'double') found.push(`fraction ${key}`);
    if (types.includes('integer') && value.format !== 'int64' && !value.enum) found.push(key);
    if (value?.operationId !== undefined && !value.summary) found.push(value.operationId);
    return value;
  });
  expect(found).toEqual([]);
});

test('the names in a generated Go client differ', () => {
  const { paths, components } = JSON.parse(openApiDocument());
  const constants = Object.values<{ enum?: string[]; 'x-enum-varnames'?: string[] }>(
    components.schemas,
  ).flatMap(
    (schema) => schema['x-enum-varnames'] ?? schema.enum?.map((w) => w.toUpperCase()) ?? [],
  );
  const methods = Object.values<Record<string, { operationId?: string }>>(paths)
    .flatMap(Object.values)
    .flatMap(({ operationId: id }) => (id === undefined ? [] : [id, `${id}Execute`]));
  const names = [...constants, ...methods];
  expect(names.filter((name, at) => names.indexOf(name) !== at)).toEqual([]);
});

test('the check of answers finds a further, a missing and a wrong field', () => {
  const pair = { LockIndex: 0, Key: 'a', Flags: 0, Value: null, CreateIndex: 1, ModifyIndex: 1 };
  const problemOf = (changes: object, request = 'GET /v1/kv/a/b'): string | undefined => {
    const text = JSON.stringify([{ ...pair, ...changes }]);
    return problemOfAnswer(request, { status: 200, contentType: 'application/json', text });
  };
  expect(problemOf({})).toBeUndefined();
  expect(problemOf({ Colour: 1 })).toContain('Colour');
  expect(problemOf({ Key: undefined })).toContain("'Key'");
  expect(problemOf({ Key: 1 })).toContain('/0/Key must be string');
  expect(problemOf({}, 'GET /v1/nothing')).toContain('no such operation');
});

/** Konsul's own features and config entries. Consul's manual describes the other types. */
const DESCRIBED_TOPICS = [
  'areas',
  'config-entries',
  'explain',
  'federation',
  'global-data',
  'intentions',
  'internal',
  'machines',
  'mirrors',
  'rollouts',
  'sidecars',
  'ui-cluster',
];
/** Konsul's own types in topics that it shares with Consul. */
const DESCRIBED_TYPES = /^(Import|Load|RaftRecovery|Restore|ServerLoad)/;

/** The paths of the fields that have no description, or one that only repeats their name. */
function undescribed(path: string, schema: Schema | undefined): string[] {
  if (typeof schema !== 'object') return [];
  const fields = Object.entries(schema.properties ?? {});
  // The field that holds a `UiPart` describes its value.
  const isPart = fields.some(([name]) => name === 'Denied');
  const own = fields.flatMap(([name, field]) => {
    const words = (field.description ?? '').replace(/^the |\W/gi, '').toLowerCase();
    const isDescribed = ![name.toLowerCase(), ''].includes(words) || (isPart && name === 'Value');
    return [...(isDescribed ? [] : [`${path}.${name}`]), ...undescribed(`${path}.${name}`, field)];
  });
  const inner = [schema.items, ...(schema.anyOf ?? [])];
  return [...own, ...inner.flatMap((one) => undescribed(path, one))];
}

test("every field of Konsul's own features and of config entries is described", () => {
  const types = Object.entries(apiSchemas().definitions).filter(
    ([name]) => DESCRIBED_TOPICS.includes(topicOf(name)) || DESCRIBED_TYPES.test(name),
  );
  expect(types.length).toBeGreaterThan(90);
  expect(types.flatMap(([name, schema]) => undescribed(name, schema))).toEqual([]);
});
