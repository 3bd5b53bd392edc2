import { silentLogger } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import { LocalRig, registrationOf } from '../../test/local/local-rig.js';
import { loadAgentConfig } from '../agent/load-agent-config.js';
import { FakeConfigHost } from '../config/testing/fake-config-host.js';

async function warningsOf(hcl: string): Promise<readonly string[]> {
  const config = await loadAgentConfig({ isDev: true, hcl: [hcl] }, { host: new FakeConfigHost() });
  return config.warnings.filter((text) => text.includes('DNS'));
}

test.each([
  ['com.acme.sales', [], 'contains a dot'],
  ['_web', [], 'begins with "_"'],
  ['büro', [], 'contains "ü"'],
  ['a'.repeat(64), [], '64 characters'],
  ['web', ['v1', 'new build'], 'tag "new build"'],
  ['My_web-1', ['v1.2', 'traefik.enable=true', 'urlprefix-/web'], undefined],
])('the service %s with the tags %j gets the warning: %s', async (service, tags, text) => {
  const expected = text === undefined ? [] : [expect.stringContaining(text)];
  const hcl = `service { name = "${service}", tags = ${JSON.stringify(tags)} }`;
  expect(await warningsOf(hcl)).toEqual(expected);

  const warn = vi.fn();
  const local = await new LocalRig().start({ logger: { ...silentLogger, warn } });
  await local.registerService(registrationOf({ service, tags }));
  await local.registerService(registrationOf({ service, tags }));
  expect(warn.mock.calls.map(([, fields]) => fields.reason)).toEqual(expected);
});

test('a node with too long a name gets a warning', async () => {
  expect(await warningsOf(`node_name = "${'n'.repeat(64)}"`)).toEqual([
    expect.stringContaining('64 characters'),
  ]);
});
