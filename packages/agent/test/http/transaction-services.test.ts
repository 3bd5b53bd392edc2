import { expect, onTestFinished, test } from 'vitest';
import { HttpHarness, parse } from './http-harness.js';

test.each([
  [{ Kind: 'connect-proxy', Port: 1 }, 'DestinationServiceName must be non-empty'],
  [{ Ports: [{ Name: 'http', Port: 80 }] }, 'must be marked as Default'],
])('a transaction refuses to write a service with %j, but may delete it', async (fields, text) => {
  const api = await new HttpHarness().start();
  onTestFinished(() => api.stop());
  const run = (Verb: string) =>
    api.put('/v1/txn', [
      { Node: { Verb: 'set', Node: { Node: 'a', Address: '10.0.0.1' } } },
      { Service: { Verb, Node: 'a', Service: { Service: 'web', ...fields } } },
    ]);
  for (const verb of ['set', 'cas']) {
    expect(parse(await run(verb))).toMatchObject({
      Errors: [{ OpIndex: 1, What: expect.stringContaining(text) }],
    });
  }
  expect(parse(await api.get('/v1/catalog/node/a'))).toBeNull();
  expect((await run('delete')).status).toBe(200);
});
