import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const NO_COST = { AccessorID: '', Node: '', Datacenter: '', Endpoint: '' };
const cost = (TimeMs: number, source: Partial<api.LoadCost>): api.LoadCost => ({
  ...NO_COST,
  Calls: 300,
  Refused: 30,
  Bytes: 600_000,
  TimeMs,
  ...source,
});
const IDLE = { Error: '', SpanMs: 0, Waiting: 0, LagMs: 0, Callers: [], Endpoints: [] };
const LOADS: readonly api.ServerLoad[] = [
  {
    ...IDLE,
    Server: 's1',
    SpanMs: 60_000,
    Callers: [cost(18_000, { Datacenter: 'dc2', Endpoint: 'KVS.Get' }), cost(600, {})],
    Endpoints: [cost(18_000, { Endpoint: 'KVS.Get' }), cost(600, {})],
  },
  {
    ...IDLE,
    Server: 's2',
    SpanMs: 30_000,
    Waiting: 12,
    LagMs: 40,
    Callers: [cost(15_000, { AccessorID: 'id-1', Node: 'web-1', Endpoint: 'KVS.List' })],
    Endpoints: [cost(15_000, { Endpoint: 'KVS.List' })],
  },
  { ...IDLE, Server: 's3', Error: 'connection refused' },
];

const top = (...flags: string[]): ReturnType<FakeHost['run']> =>
  new FakeHost({ 'GET /v1/operator/top': LOADS }).run('operator', 'top', ...flags);

test("operator top orders by the share of a server's time, and names a server that did not answer", async () => {
  const { code, stdout } = await top();
  expect(code).toBe(0);
  expect(stdout.split('\n').map((line) => line.trim().replace(/ {2,}/g, ' | '))).toEqual([
    'Server | Waiting | Longest delay',
    's1 | 0 | 0 ms',
    's2 | 12 | 40 ms',
    's3 | unknown | unknown',
    '',
    'Caller | Mostly from | Mostly | Server | Time | Calls/s | Refused/s | KB/s',
    'id-1 | web-1 | KVS.List | s2 | 50.0% | 10.0 | 1.0 | 20.0',
    '(no token) | datacenter dc2 | KVS.Get | s1 | 30.0% | 5.0 | 0.5 | 10.0',
    '(others) | - | - | s1 | 1.0% | 5.0 | 0.5 | 10.0',
    '',
    'Endpoint | Server | Time | Calls/s | Refused/s | KB/s',
    'KVS.List | s2 | 50.0% | 10.0 | 1.0 | 20.0',
    'KVS.Get | s1 | 30.0% | 5.0 | 0.5 | 10.0',
    '(others) | s1 | 1.0% | 5.0 | 0.5 | 10.0',
    '',
    's3 could not be asked: connection refused',
    '',
  ]);
});

test('operator top prints the response of the agent as JSON', async () => {
  expect(JSON.parse((await top('-format=json')).stdout)).toEqual(LOADS);
});
