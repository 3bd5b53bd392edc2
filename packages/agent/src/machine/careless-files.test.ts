// Consul 1.7.3 starts with each kind of value that is accepted here.
import { expect, test } from 'vitest';
import { LocalRig, localConfig } from '../../test/local/local-rig.js';
import { loadAgentConfig } from '../agent/load-agent-config.js';
import { FakeConfigHost } from '../config/testing/fake-config-host.js';
import { createMetricsFilter } from '../telemetry/create-metrics-sink.js';

const load = (file: object) =>
  loadAgentConfig({ isDev: true, hcl: [JSON.stringify(file)] }, { host: new FakeConfigHost() });
const web = (more: object) => ({ service: { name: 'web', port: 80, ...more } });
const probed = (more: object) => web({ check: { interval: '1s', status: 'passing', ...more } });
const ttl = '1m';
const failing = (text: string) => [{ status: 'critical', output: expect.stringContaining(text) }];
const first = {
  name: 'web',
  port: 1,
  checks: [
    { id: 'a', ttl },
    { id: 'b', ttl },
  ],
};
const second = { name: 'web', port: 2, check: { id: 'b', ttl, status: 'passing' } };

test.each<[warning: string, file: object, ports: number[], checks: object[]]>([
  [
    'status acts as critical',
    web({ check: { ttl, status: 'failing' } }),
    [80],
    [{ status: 'critical' }],
  ],
  ['has no name', { check: { id: 'c', ttl } }, [], [{ name: 'c' }]],
  ['more than once', { services: [first, second] }, [2], [{ checkId: 'a' }, { status: 'passing' }]],
  ['will always fail', probed({ http: '127.0.0.1:81/x' }), [80], failing('https URL')],
  ['will always fail', probed({ tcp: 'localhost' }), [80], failing('host:port')],
  [
    'no effect without args',
    web({ check: { ttl, docker_container_id: 'x' } }),
    [80],
    [{ type: 'ttl' }],
  ],
  ['port acts as 0', web({ port: 70_000 }), [0], []],
  ['port acts as 0', web({ port: -1 }), [0], []],
  ['port acts as 80', web({ port: 80.5 }), [80], []],
  ['wan.port acts as 0', web({ tagged_addresses: { wan: { address: 'a', port: -1 } } }), [80], []],
  ['wan.port acts as 0', web({ tagged_addresses: { wan: { port: 70_000 } } }), [80], []],
  ['own.port acts as 0', web({ tagged_addresses: { own: { port: -1 } } }), [80], []],
  ['is left out', web({ tagged_addresses: { wan: { address: 'http://web/' } } }), [], []],
  ['is left out', web({ address: '0.0.0.0', check: { ttl } }), [], []],
  ['is left out', web({ address: 'http://web/' }), [], []],
  ['retry_max acts as 0', { retry_max: -1 }, [], []],
  ['log_rotate_bytes acts as 0', { log_rotate_bytes: -1 }, [], []],
  ['"a" is ignored', { telemetry: { prefix_filter: ['a'] } }, [], []],
])('the agent starts, and warns "%s": %j', async (warning, file, ports, expected) => {
  const { warnings, services, checks } = await load(file);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
  const rig = new LocalRig();
  const local = await rig.start({ config: { ...localConfig, services, checks } });
  for (let count = 0; count < 3; count += 1) await rig.pass(1000);
  expect(rig.requester.services('n1').map(({ port }) => port)).toEqual(ports);
  expect(rig.requester.checks('n1')).toMatchObject(expected);
  await local.stop();
});

test('a prefix without a sign drops no metric', () => {
  expect(createMetricsFilter(['a'], true)('consul.raft')).toBe(true);
});

test('a tag that is null is left out', async () => {
  expect((await load(web({ tags: ['a', null] }))).services).toMatchObject([{ tags: ['a'] }]);
});

test.each([
  ['belongs to gossip', { check: { id: 'serfHealth', ttl } }],
  ['Scripts are disabled', probed({ args: ['true'] })],
  ['must have a name', { check: { ttl } }],
])('a check is refused with "%s"', async (text, file) => {
  await expect(load(file)).rejects.toThrow(text);
});
