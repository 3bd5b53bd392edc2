import { systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { metricList } from './metric-list.js';
import { MetricsSink, type MetricsSinkOptions } from './metrics-sink.js';
import { prometheusScrape, scrapeName } from './prometheus-scrape.js';

const agent = { datacenter: 'dc1', nodeName: 'a.b', isServer: true, version: '1.2.3' };
const OWN = 'dc="dc1",node="a.b"';

function scrape(measure: (sink: MetricsSink) => void, options?: Partial<MetricsSinkOptions>) {
  const sink = new MetricsSink({ clock: systemClock, ...options });
  measure(sink);
  return prometheusScrape(sink, agent).split('\n');
}

test.each([{}, { hostname: 'a.b' }, { prefix: '' }, { prefix: 'my.site', hostname: 'a.b' }])(
  'names do not depend on the settings %j',
  (options) => {
    const lines = scrape((sink) => {
      sink.gauge('raft.leader.oldestLogAge', 1500);
      sink.increment('raft.wal.bytes', 7);
    }, options);
    expect(lines).toContain(`konsul_raft_leader_oldest_log_age_seconds{${OWN}} 1.5`);
    expect(lines).toContain(`konsul_raft_wal_bytes_total{${OWN}} 7`);
    expect(lines).toContain(`konsul_agent_info{${OWN},role="server",version="1.2.3"} 1`);
  },
);

test.each([
  ['raft.commitTime', 'konsul_raft_commit_time_seconds', 1000],
  ['cross_dc.query_duration_seconds', 'konsul_cross_dc_query_duration_seconds', 1],
])('%s is a histogram in seconds whose buckets include their bound', (name, shown, scale) => {
  const lines = scrape((sink) => {
    for (const seconds of [0.25, 0.5, 0.5, 60]) sink.sample(name, seconds * scale);
  });
  const below = (bound: string) =>
    lines.find((line) => line.startsWith(`${shown}_bucket{${OWN},le="${bound}"}`))?.split(' ')[1];
  expect(['0.1', '0.25', '0.5', '30', '+Inf'].map(below)).toEqual(['0', '1', '3', '3', '4']);
  expect(lines).toContain(`# TYPE ${shown} histogram`);
  expect(lines).toContain(`${shown}_sum{${OWN}} 61.25`);
  expect(lines).toContain(`${shown}_count{${OWN}} 4`);
});

test('a sample that is no timing has only a sum and a count', () => {
  const lines = scrape((sink) => {
    sink.sample('raft.commitNumLogs', 3);
    sink.gauge('raft.commitNumLogs', 3);
  });
  expect(lines).toContain('# TYPE konsul_raft_commit_num_logs summary');
  expect(lines.filter((line) => line.includes('_bucket'))).toEqual([]);
});

test('a counter is there before its first event, unless a filter drops it', () => {
  const zero = `konsul_backup_failures_total{${OWN}} 0`;
  expect(scrape(() => undefined)).toContain(zero);
  const isKept = (name: string) => name !== 'consul.backup.failures';
  expect(scrape(() => undefined, { isKept })).not.toContain(zero);
});

test('no two metrics share a name, and none has a label of the agent', () => {
  const names = metricList.map(scrapeName);
  expect(names).toEqual([...new Set(names)]);
  const isReserved = (label: string) => ['dc', 'node', 'le'].includes(label);
  const labelled = metricList.filter(({ labels }) => labels.some(isReserved));
  // Consul gives these two the label `node`. Its value is the agent's name, as in every series.
  expect(labelled.map(({ name, labels }) => [name, ...labels])).toEqual([
    ['dns.domain_query', 'node'],
    ['dns.ptr_query', 'node'],
  ]);
});
