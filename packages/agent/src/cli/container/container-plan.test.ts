import { expect, test } from 'vitest';
import type { AgentConfig } from '../../config/agent-config.js';
import { FakeHost } from '../testing/fake-host.js';
import { type ContainerPlan, planContainer } from './container-plan.js';

type Texts = Record<string, string>;

/** A container with two interfaces, whose /consul/config holds these files. */
function container(env: Texts, files: Texts = {}): FakeHost {
  const host = new FakeHost();
  host.env = env;
  for (const [name, text] of Object.entries(files)) host.files[`/consul/config/${name}`] = text;
  host.configHost = {
    ...host.configHost,
    addresses: () => [
      { interfaceName: 'eth0', address: '10.1.2.3', isIpv6: false },
      { interfaceName: 'eth1', address: 'fd00::9', isIpv6: true },
      { interfaceName: 'eth1', address: '10.9.9.9', isIpv6: false },
    ],
    isDirectory: (path) => /^\/consul\/config\/?$/.test(path),
    list: () => Object.keys(files).sort(),
  };
  return host;
}

const plan = (line: string, env: Texts = {}): ContainerPlan =>
  planContainer(line.split(' '), container(env));

/** The configuration with which the agent starts. @throws the error output if it does not start. */
async function started(line: string, env: Texts, files?: Texts): Promise<AgentConfig> {
  const host = container({ CONSUL_BIND_INTERFACE: 'eth0', ...env }, files);
  const { argv, configHost } = planContainer(line.split(' '), host);
  host.configHost = configHost;
  host.agent = { ...host.agent, stopped: Promise.resolve(0) };
  const { stderr } = await host.run(...argv);
  if (host.started === undefined) throw new Error(stderr);
  return host.started;
}

test('an agent uses the directories of the image', async () => {
  const config = await started('agent', {}, { 'a.hcl': 'datacenter = "west"' });
  expect(config).toMatchObject({ dataDirectory: '/consul/data', datacenter: 'west' });
});

test('an interface gives its IPv4 address', async () => {
  const env = { CONSUL_BIND_INTERFACE: 'eth1', CONSUL_CLIENT_INTERFACE: ' eth0\n' };
  const config = await started('agent', env);
  expect([config.bindAddress, config.listeners.http[0]?.host]).toEqual(['10.9.9.9', '10.1.2.3']);
});

test.each(['eth7', 'a" }} {{ GetPrivateIP'])('the unknown interface %s is named', async (name) => {
  await expect(started('agent', { CONSUL_BIND_INTERFACE: name })).rejects.toThrow(
    /interface|eth7/i,
  );
});

test('flags win over variables, and KONSUL_ wins over CONSUL_', async () => {
  const env = { CONSUL_DATA_DIR: '/a', KONSUL_DATA_DIR: '/b' };
  expect((await started('agent', env)).dataDirectory).toBe('/b');
  expect((await started('agent -data-dir /c', env)).dataDirectory).toBe('/c');
});

test('the local configuration is read at the place of local.json among the files', async () => {
  const env = { CONSUL_LOCAL_CONFIG: '{"datacenter": "local", "node_name": "local"}' };
  const files = { 'a.hcl': 'datacenter = "a"', 'z.hcl': 'node_name = "z"' };
  expect(await started('agent', env, files)).toMatchObject({ datacenter: 'local', nodeName: 'z' });
});

test('the local configuration needs no directory, and its errors are reported', async () => {
  const env = { CONSUL_CONFIG_DIR: '/none/', CONSUL_LOCAL_CONFIG: '{"datacenter": "west"}' };
  expect((await started('agent', env)).datacenter).toBe('west');
  const wrong = started('agent', { ...env, CONSUL_LOCAL_CONFIG: '{"datacentre": "west"}' });
  await expect(wrong).rejects.toThrow(/local\.json.*datacentre/);
});

test.each(['-config-dir=/consul/config', '--config-dir /consul/config/'])(
  'the directory is read once, although %s names it again',
  async (flag) => {
    const config = await started(`agent ${flag}`, {}, { 'a.hcl': 'retry_join = ["10.0.0.1"]' });
    expect(config.retryJoin).toEqual(['10.0.0.1']);
  },
);

test('a development agent gets no data directory', async () => {
  expect((await started('agent -dev', {})).dataDirectory).toBeUndefined();
});

test.each(['consul', '/bin/consul', 'konsul'])('%s agent gets no default directories', (name) => {
  expect(plan(`${name} agent -config-file=/a.hcl`).argv).toEqual(['agent', '-config-file=/a.hcl']);
});

test('other commands are passed on unchanged', () => {
  const { argv, dataDirectory } = plan('kv put agent 1', { CONSUL_BIND_INTERFACE: 'eth0' });
  expect([argv.join(' '), dataDirectory]).toEqual(['kv put agent 1', undefined]);
});

test.each([
  [{}, { uid: 100, gid: 1000 }],
  [
    { CONSUL_UID: '7', CONSUL_GID: '' },
    { uid: 7, gid: 1000 },
  ],
  [{ CONSUL_DISABLE_PERM_MGMT: '' }, undefined],
])('the variables %j choose the user %j', (env, user) => {
  expect(plan('agent', env).user).toEqual(user);
});

test.each(['consul', '-1', '99999999999'])('the user %s is refused', (uid) => {
  expect(() => plan('agent', { CONSUL_UID: uid })).toThrow('CONSUL_UID must be a number');
});

test('a variable without effect gives a warning', () => {
  expect(plan('agent', { CONSUL_ALLOW_PRIVILEGED_PORTS: '' }).warnings).toEqual([
    expect.stringContaining('has no effect'),
  ]);
});
