import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { datacenterDashboard } from '../../../../deploy/monitoring/source/datacenter.js';
import { federationDashboard } from '../../../../deploy/monitoring/source/federation.js';
import { serviceTrafficDashboard } from '../../../../deploy/monitoring/source/service-traffic.js';
import { metricList } from '../../src/telemetry/metric-list.js';
import { scrapeName } from '../../src/telemetry/prometheus-scrape.js';

const folder = fileURLToPath(new URL('../../../../deploy/monitoring/', import.meta.url));
const dashboards = Object.entries({
  datacenter: datacenterDashboard(),
  federation: federationDashboard(),
  'service-traffic': serviceTrafficDashboard(),
});
const alerts = readFileSync(`${folder}alerts.yml`, 'utf8');

test.each(dashboards)('the dashboard %s is current', async (name, dashboard) => {
  const text = `${JSON.stringify(dashboard, undefined, 2)}\n`;
  await expect(text).toMatchFileSnapshot(`${folder}dashboards/${name}.json`);
});

test('dashboards and alerts name only metrics that exist', () => {
  const known = metricList.flatMap((metric) => {
    const suffixes = metric.kind === 'sample' ? ['_bucket', '_sum', '_count'] : [''];
    return suffixes.map((suffix) => scrapeName(metric) + suffix);
  });
  const named = new Set((JSON.stringify(dashboards) + alerts).match(/\b[ck]onsul_\w+/g));
  expect([...named].filter((name) => !known.includes(name))).toEqual(['konsul_agent_info']);
});

test('every alert has a test', () => {
  const tests = readFileSync(`${folder}alerts.test.yml`, 'utf8');
  expect(tests.match(/(?<=- name: )\w+/g)).toEqual(alerts.match(/(?<=- alert: )\w+/g));
});
