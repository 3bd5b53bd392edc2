import { afterEach, beforeEach, expect, test } from 'vitest';
import { RequestError } from '../../src/request/request-error.js';
import { type HttpAnswer, HttpHarness } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

const path = '/v1/catalog/service/web?cached';
const register = (Port: number): Promise<unknown> =>
  api.put('/v1/catalog/register', {
    Node: 'n1',
    Address: '10.0.0.1',
    Service: { Service: 'web', Port },
  });

test('a cached answer follows the catalogue, and is marked as cached', async () => {
  await register(80);
  expect((await api.get(path)).headers).toMatchObject({ 'X-Cache': 'MISS' });
  expect((await api.get(path)).headers).toMatchObject({ 'X-Cache': 'HIT', Age: '0' });
  await register(81);
  let answer: HttpAnswer;
  do answer = await api.get(path);
  while (!answer.body.includes('"ServicePort":81'));
  expect(answer.headers).toMatchObject({ 'X-Cache': 'HIT' });
  expect((await api.get('/v1/catalog/service/web')).headers).not.toHaveProperty('X-Cache');
});

test('an answer that the servers gave in spite of ?cached is marked as a miss', async () => {
  await register(80);
  await register(81);
  await api.get(path);
  expect((await api.get(`${path}&index=1`)).headers).toMatchObject({ 'X-Cache': 'MISS' });
});

test('the caller decides how old a cached answer may be', async () => {
  await register(80);
  await api.get(path);
  const asking = (value: string): Promise<HttpAnswer> =>
    api.get(path, { headers: { 'cache-control': value } });
  expect((await asking('max-age=60')).headers).toMatchObject({ 'X-Cache': 'HIT' });
  expect((await asking('must-revalidate')).headers).toMatchObject({ 'X-Cache': 'MISS' });
  expect((await asking('max-age=soon')).status).toBe(400);
  api.requester.failure = new RequestError('NO_LEADER', 'No cluster leader');
  expect((await asking('max-age=0')).status).toBe(500);
  const old = await asking('max-age=0, stale-if-error=60');
  expect([old.status, old.headers['X-Cache']]).toEqual([200, 'HIT']);
});
