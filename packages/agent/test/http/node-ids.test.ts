import { afterEach, beforeEach, expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { HttpHarness, parse } from './http-harness.js';

const ONE = '11111111-1111-4111-8111-11111111111a';
const OTHER = '22222222-2222-4222-8222-222222222222';

let api: HttpHarness;
beforeEach(async () => {
  api = await new HttpHarness().start();
  const Service = { Service: 'web' };
  await api.put('/v1/catalog/register', { ID: ONE, Node: 'a', Address: '10.0.0.1', Service });
});
afterEach(() => api.stop());

const step = (Verb: string, fields: object): object => ({
  Node: { Verb, Node: { Node: 'a', Address: '10.0.0.2', ...fields } },
});
const txn = async (...steps: object[]) => parse(await api.put('/v1/txn', steps));
const read = async (name: string) =>
  parse(await api.get(`/v1/catalog/node/${name}`)) as { Node: { ModifyIndex: number } };

test('a node is found by its id, with its services', async () => {
  expect(await read(ONE.toUpperCase())).toMatchObject({
    Node: { Node: 'a' },
    Services: { web: {} },
  });
  expect(await read(OTHER)).toBeNull();
});

test('a cas with index 0 fails for a name or an id that exists', async () => {
  const before = await read('a');
  expect(await txn(step('cas', { ID: OTHER }))).toMatchObject({ Errors: [{ OpIndex: 0 }] });
  expect(await txn(step('get', {}), step('cas', { Node: 'b', ID: ONE }))).toMatchObject({
    Errors: [{ OpIndex: 1 }],
  });
  expect([await read('a'), await read('b')]).toEqual([before, null]);
});

test.each([{ ID: OTHER }, { ID: ONE, Node: 'b' }])(
  "a cas with the node's index writes %j, with one result",
  async (fields) => {
    const { ModifyIndex } = (await read('a')).Node;
    expect(await txn(step('get', {}), step('cas', { ...fields, ModifyIndex }))).toMatchObject({
      Results: [{ Node: { ID: ONE, Node: 'a' } }, { Node: fields }],
    });
  },
);

test('a removal spares the node that only has the given id', async () => {
  await txn(step('delete', { Node: 'b', ID: ONE }));
  expect(await read('a')).not.toBeNull();
});

test('only one of two callers that create a node at once succeeds', () =>
  inFederation({ datacenters: ['dc1'] }, async ({ dc1 }) => {
    const answers = await Promise.all(
      [ONE, OTHER].map((ID) => dc1.ask('PUT txn', [step('cas', { ID })])),
    );
    expect(answers.map(({ status }) => status).sort()).toEqual([200, 409]);
  }));
