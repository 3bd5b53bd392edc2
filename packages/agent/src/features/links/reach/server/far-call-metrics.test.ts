import { silentMetrics } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { Call } from '../../../../request/call.js';
import type { Endpoint } from '../../../../request/endpoint.js';
import { RequestError } from '../../../../request/request-error.js';
import { healthServiceNodes } from '../../../data/health/endpoints.js';
import { kvGet } from '../../../data/kv/endpoints.js';
import { FarCallMetrics } from './far-call-metrics.js';

test('requests to other datacenters are counted by service, with a bound on their names', () => {
  const clock = new VirtualClock();
  const counted: string[] = [];
  const times: number[] = [];
  const metrics = new FarCallMetrics({
    datacenter: 'dc1',
    clock,
    metrics: {
      ...silentMetrics,
      increment: (_name, _by, labels = {}) => void counted.push(Object.values(labels).join(' ')),
      sample: (_name, value) => void times.push(value),
    },
  });
  const ask = (service: string, options = {}): Call => {
    const request = { service, tags: [], passingOnly: false, nodeMeta: {}, near: '' };
    return Call.ofRequest(healthServiceNodes as unknown as Endpoint, request, options);
  };
  clock.advanceBy(1500);
  metrics.note(ask('web'), 'dc2', 0);
  metrics.note(ask('web', { minIndex: 7 }), 'dc2', 0);
  metrics.note(Call.ofRequest(kvGet as unknown as Endpoint, { key: 'x' }, {}), 'dc2', 0);
  metrics.note(ask('web'), 'dc9', 0, new RequestError('NO_PATH_TO_DATACENTER', 'no such name'));
  expect(counted).toEqual(['dc1 dc2 web', 'dc1 dc2 web', 'dc1 dc2 ']);
  expect(times).toEqual([1.5, 1.5]);
  for (let at = 0; at < 1000; at += 1) metrics.note(ask(`invented-${at}`), 'dc2', 0);
  expect(new Set(counted).size).toBeLessThan(600);
  expect(counted.at(-1)).toBe('dc1 dc2 other');
});
