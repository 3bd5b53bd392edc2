import { systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { MetricsSink } from '../../../../telemetry/metrics-sink.js';
import { HopsGauge } from './hops-gauge.js';

test('a datacenter counts as lost while it is linked, or for an hour if it was behind a relay', () => {
  const sink = new MetricsSink({ clock: systemClock });
  const gauge = new HopsGauge(sink);
  const hopsAfter = (...given: Parameters<HopsGauge['update']>): object => {
    gauge.update(...given);
    return Object.fromEntries(sink.levels().map((one) => [one.labels['datacenter'], one.value]));
  };
  const hub = { datacenter: 'hub', path: ['hub'] };
  const far = { datacenter: 'far', path: ['hub', 'far'] };
  expect(hopsAfter(['hub', 'silent'], [hub, far], 0)).toEqual({ hub: 1, far: 2, silent: 0 });
  expect(hopsAfter(['hub'], [hub], 1000)).toEqual({ hub: 1, far: 0 });
  expect(hopsAfter([], [], 3_600_000)).toEqual({});
});
