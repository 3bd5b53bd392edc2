import { expect, test } from 'vitest';
import { FakeConfigHost } from '../config/testing/fake-config-host.js';
import { isAgentError } from '../errors.js';
import { loadAgentConfig } from './load-agent-config.js';

/** A machine that starts Consul's servers without TLS, as the guide to moving prepares it. */
function hostWith(files: Record<string, string>): FakeConfigHost {
  const host = new FakeConfigHost(files);
  host.variables['KONSUL_INSECURE'] = 'true';
  return host;
}

/** The warnings that an agent gives for a file, or the reason why it does not start. */
async function said(path: string, text: string): Promise<readonly string[]> {
  const host = hostWith({ [path]: text });
  try {
    const { warnings } = await loadAgentConfig({ paths: ['/etc/consul.d/'] }, { host });
    return warnings.map((line) => line.replace(`${path}: `, ''));
  } catch (error) {
    if (!isAgentError(error, 'INVALID_CONFIG')) throw error;
    return ['refused', ...error.detail.split('\n').map((line) => line.replace(`${path}: `, ''))];
  }
}

test('a server with the mesh settings of common tutorials starts, and names the settings without effect', async () => {
  const text = `
    server = true   node_name = "s1"   bootstrap_expect = 1   data_dir = "/srv/state"
    advertise_addr = "{{ GetInterfaceIP \\"eth0\\" }}"   client_addr = "0.0.0.0"
    ui_config { enabled = true }   connect { enabled = true }   ports { grpc = 8502 }
    performance = { raft_multiplier = 1 }
    config_entries { bootstrap { kind = "proxy-defaults" name = "global" config { protocol = "http" } } }
    telemetry { prometheus_retention_time = "30s", disable_hostname = true }`;
  expect(await said('/etc/consul.d/server.hcl', text)).toEqual([
    'ports.grpc: has no effect here, because xds.enabled is not true: no port is open for Envoy',
    'config_entries.bootstrap[0]: proxy-defaults is in effect, but only Envoy acts on Config.protocol',
  ]);
});

test('a region in the entries of a file is refused, since a server would write it unchecked', async () => {
  const text = `
    server = true   data_dir = "/srv/state"   advertise_addr = "10.0.0.1"
    config_entries { bootstrap { kind = "region" name = "eu" datacenters = ["eu-*"] services = ["pay"] } }`;
  expect(await said('/etc/consul.d/server.hcl', text)).toEqual([
    'refused',
    expect.stringMatching(/bootstrap\[0\].*a region changes only by "konsul config write"/),
  ]);
});

test('a client with a service, made by a template that left values empty, starts without warnings', async () => {
  const file = {
    data_dir: '/srv/state',
    encrypt: '',
    retry_join: ['s1.internal', ''],
    acl: { enabled: false, default_policy: 'deny', tokens: { agent: '' } },
    service: {
      ID: 'mail',
      Name: 'mail',
      Port: 25,
      Check: { TCP: 'localhost:25', Interval: '10s', DeregisterCriticalServiceAfter: '' },
    },
  };
  expect(await said('/etc/consul.d/client.json', JSON.stringify(file))).toEqual([]);
});

test('a server with the old keys from before the acl block starts with access control on', async () => {
  const text = `
    server = true   bootstrap = true   bootstrap_expect = 1   data_dir = "/srv/state"
    acl_datacenter = "east"   datacenter = "east"   acl_default_policy = "deny"
    acl { enabled = false }`;
  const host = hostWith({ '/etc/consul.d/a.hcl': text });
  const config = await loadAgentConfig({ paths: ['/etc/consul.d/'] }, { host });
  expect(config).toMatchObject({
    primaryDatacenter: 'east',
    acl: { isEnabled: true, defaultPolicy: 'deny' },
    isBootstrap: true,
    bootstrapExpect: 0,
  });
});

test('a setting for an important function that is missing here is refused in one line', async () => {
  const base = 'server = true data_dir = "/srv/state"';
  expect(await said('/etc/consul.d/a.hcl', `${base} auto_config { enabled = true }`)).toEqual([
    'refused',
    'auto_config: automatic configuration is not supported; auto_encrypt gets certificates, and security_file secures a cluster',
  ]);
  expect(
    await said('/etc/consul.d/a.hcl', `${base} retry_join = ["provider=digitalocean tag_name=y"]`),
  ).toEqual([
    'refused',
    'retry_join: needs provider= with one of aws, azure, dns, file, gce, k8s, srv, got "digitalocean"',
  ]);
});
