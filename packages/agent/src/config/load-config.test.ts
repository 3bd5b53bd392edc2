import { beforeAll, describe, expect, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { AgentError } from '../errors.js';
import type { AgentConfig } from './agent-config.js';
import type { ConfigHost } from './config-host.js';
import { type ConfigSources, loadConfig } from './load-config.js';
import { FakeConfigHost } from './testing/fake-config-host.js';

const host = new FakeConfigHost({
  '/etc/k/b.hcl': 'datacenter = "DC2"\nports { http = 18500 dns = -1 }\nretry_join = ["10.0.0.2"]',
  '/etc/k/a.json': JSON.stringify({ datacenter: 'dc9', retry_join: ['10.0.0.1'], server: true }),
  '/etc/k/c.yaml': 'datacenter: not-read',
  '/etc/k/readme.txt': 'not read',
});
const { files, prepared } = host;

function load(sources: ConfigSources): Promise<AgentConfig> {
  return loadConfig(sources, { host });
}

function flags(...pairs: [string, string][]): Map<string, string[]> {
  const map = new Map<string, string[]>();
  for (const [name, text] of pairs) map.set(name, [...(map.get(name) ?? []), text]);
  return map;
}

async function problemsOf(sources: ConfigSources): Promise<string[]> {
  const error = await load(sources).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(AgentError);
  return (error as AgentError).detail.split('\n');
}

const hcl = (text: string): ConfigSources => ({ hcl: [`data_dir = "/d"\n${text}`] });

beforeAll(async () => {
  const { authorityPem, certificatePem, privateKeyPem } = await (
    await createAuthority('test')
  ).issue({ dnsName: 'server.dc1.consul' });
  Object.assign(files, {
    '/tls/ca': authorityPem,
    '/tls/cert': certificatePem,
    '/tls/key': privateKeyPem,
  });
});

describe('sources', () => {
  test('files of a directory are read in the order of their names, flags last', async () => {
    const config = await load({
      paths: ['/etc/k'],
      flags: flags(['data-dir', '/d'], ['http-port', '9000'], ['retry-join', '10.0.0.3']),
    });
    expect(config.datacenter).toBe('dc2');
    expect(config.isServer).toBe(true);
    expect(config.retryJoin).toEqual(['10.0.0.1', '10.0.0.2', '10.0.0.3']);
    expect(config.listeners.http).toEqual([{ host: '127.0.0.1', port: 9000 }]);
    expect(config.listeners.dns).toEqual([]);
    expect(config.ports.server).toBe(8300);
    const skipped =
      '/etc/k/c.yaml: is skipped, since YAML files in a directory may belong to other programs; read it with -config-file';
    expect(config.warnings).toContain(skipped);
    expect(await problemsOf({ paths: ['/etc/k'] })).toContain(skipped);
  });

  test('an agent that is given only a data directory is a client with defaults', async () => {
    const config = await load(hcl(''));
    expect(config).toMatchObject({
      datacenter: 'dc1',
      primaryDatacenter: 'dc1',
      nodeName: 'host-1',
      isServer: false,
      bindAddress: '0.0.0.0',
      advertiseAddress: '10.1.2.3',
      advertiseAddressWan: '10.1.2.3',
      domain: 'consul.',
      leaveOnTerminate: true,
      skipLeaveOnInterrupt: false,
      warnings: [],
    });
    expect(config.listeners.https).toEqual([]);
  });

  test('-dev starts a single server on loopback that needs no directory', async () => {
    const config = await load({ isDev: true });
    expect(config).toMatchObject({
      isDev: true,
      isServer: true,
      isBootstrap: true,
      advertiseAddress: '127.0.0.1',
      skipLeaveOnInterrupt: true,
    });
    expect(config.ui.isEnabled).toBe(true);
  });

  test('older keys have the same effect as the newer ones', async () => {
    const config = await load(
      hcl(`ca_file = "/tls/ca" cert_file = "/tls/cert" key_file = "/tls/key" verify_incoming_rpc = true
        verify_server_hostname = true primary_datacenter = "DC7" acl_master_token = "s"
        ui = true recursor = "1.1.1.1" recursors = ["2.2.2.2"]`),
    );
    expect(config.tls.internalRpc).toMatchObject({
      caFile: '/tls/ca',
      verifyIncoming: true,
      verifyOutgoing: true,
      verifyServerHostname: true,
    });
    expect(config.tls.https).toMatchObject({ caFile: '/tls/ca', verifyIncoming: false });
    expect(config.primaryDatacenter).toBe('dc7');
    expect(config.acl.tokens.initialManagement).toBe('s');
    expect(config.ui.isEnabled).toBe(true);
    expect(config.recursors).toEqual(['1.1.1.1', '2.2.2.2']);
  });

  test('durations are written as in Go, or as 0', async () => {
    const config = await load(
      hcl('retry_interval = "1m30s"\nperformance { leave_drain_time = 0 }'),
    );
    expect(config.retryIntervalMs).toBe(90_000);
    expect(config.performance.leaveDrainTimeMs).toBe(0);
    expect(await problemsOf(hcl('check { name = "c" ttl = 30 }'))).toEqual([
      'flag -hcl: check[0].ttl: must be a duration such as "10s", got 30 (missing unit; write "30s" for seconds)',
    ]);
  });

  test('services and checks of blocks and of lists are joined', async () => {
    const config = await load(
      hcl(`service { name = "web" port = 80 tags = ["a"] check { http = "http://x/" interval = "10s" header { X = ["y"] } } }
        service { name = "db" checks = [{ ttl = "30s" }, { tcp = "x:1", interval = "5s" }] }
        check { name = "disk" ttl = "1m" }`),
    );
    expect(config.services.map(({ name }) => name)).toEqual(['web', 'db']);
    expect(config.services[0]?.checks).toEqual([
      { http: 'http://x/', intervalMs: 10_000, header: { X: ['y'] } },
    ]);
    expect(config.services[1]?.checks).toHaveLength(2);
    expect(config.checks).toEqual([{ name: 'disk', ttlMs: 60_000 }]);
  });

  test('segments take the addresses of the agent', async () => {
    const config = await load(
      hcl(
        `server = true segments = [{ name = "alpha", port = 8303 }, { name = "beta", port = 8304, bind = "10.1.2.3" }]`,
      ),
    );
    expect(config.segments).toEqual([
      {
        name: 'alpha',
        port: 8303,
        bindAddress: '0.0.0.0',
        advertiseAddress: '10.1.2.3',
        hasRpcListener: false,
      },
      {
        name: 'beta',
        port: 8304,
        bindAddress: '10.1.2.3',
        advertiseAddress: '10.1.2.3',
        hasRpcListener: false,
      },
    ]);
  });

  test('templates for addresses are filled in', async () => {
    const config = await load(
      hcl(
        `bind_addr = "{{ GetInterfaceIP \\"eth1\\" }}" client_addr = "127.0.0.1 {{ GetPrivateIP }}"`,
      ),
    );
    expect(config.bindAddress).toBe('8.8.4.4');
    expect(config.listeners.http.map((endpoint) => endpoint.host)).toEqual([
      '127.0.0.1',
      '10.1.2.3',
    ]);
  });

  test('the HTTP API can be served on unix sockets', async () => {
    const config = await load(
      hcl(
        'addresses { http = "unix:///run/consul.sock 127.0.0.1" } unix_sockets { mode = "0660" user = "1000" group = "adm" }',
      ),
    );
    expect(config.listeners).toMatchObject({
      http: [{ host: '127.0.0.1', port: 8500 }],
      httpSockets: ['/run/consul.sock'],
    });
    expect(config.unixSockets).toEqual({ mode: 0o660, user: '1000', group: 'adm' });
    await expect(load(hcl('addresses { dns = "unix:///run/dns.sock" }'))).rejects.toThrow(
      'only addresses.http may be a unix socket',
    );
    await expect(load(hcl('addresses { http = "unix://" }'))).rejects.toThrow(
      'must name a socket by 1 to 103 bytes',
    );
  });

  test("Consul's keys that have no effect here lead to warnings, unless they are switched off", async () => {
    const config = await load(
      hcl(
        'xds { update_max_per_second = 1 } ports { grpc = 8502 } peering { enabled = false } telemetry { "disable_compat_1.9" = true }',
      ),
    );
    expect(config.warnings).toEqual([
      'flag -hcl: xds.update_max_per_second has no effect here, because there is no such limit: a proxy gets the next change when it has taken the last',
      'flag -hcl: telemetry.disable_compat_1.9 has no effect here, because current Consul has removed the key',
      'flag -hcl: ports.grpc: has no effect here, because xds.enabled is not true: no port is open for Envoy',
    ]);
  });
});

test('metrics are sent to receivers by name or address, and a wrong address is refused', async () => {
  const config = await load(
    hcl(`telemetry { statsd_address = "metrics.internal" statsite_address = "[::1]:9000"
      dogstatsd_addr = "10.0.0.1:8125" dogstatsd_tags = ["env:prod"] retry_failed_connection = true }`),
  );
  expect(config.warnings).toEqual([]);
  expect(config.telemetry).toMatchObject({
    statsdAddress: 'metrics.internal',
    statsiteAddress: '[::1]:9000',
    dogstatsdAddress: '10.0.0.1:8125',
    dogstatsdTags: ['env:prod'],
  });
  const wrong = await load(
    hcl('telemetry { statsd_address = "a:0" dogstatsd_addr = "unix:///run/dsd.socket" }'),
  );
  const reason = 'has no effect, because only host or host:port is sent to, got';
  expect(wrong.warnings).toEqual([
    `flag -hcl: telemetry.statsd_address: ${reason} "a:0"`,
    `flag -hcl: telemetry.dogstatsd_addr: ${reason} "unix:///run/dsd.socket"`,
  ]);
});

test('kv_max_value_size may be as large as a log entry, and a larger value has no effect, with a warning', async () => {
  const limit = (bytes: number): ConfigSources => hcl(`limits { kv_max_value_size = ${bytes} }`);
  expect((await load(limit(15 * 1024 * 1024))).warnings).toEqual([]);
  expect((await load(limit(16 * 1024 * 1024))).warnings).toEqual([
    'flag -hcl: limits.kv_max_value_size: has no effect above 15728640, the largest entry of the log',
  ]);
});

test('settings of access control are read even while it is off', async () => {
  const off = await load(hcl('acl { enabled = false default_policy = "deny" }'));
  expect(off.acl).toMatchObject({ isEnabled: false, defaultPolicy: 'deny' });
  const unset = await load(hcl('acl { default_policy = "allow" tokens { agent = "t" } }'));
  expect(unset.acl.tokens.agent).toBe('t');
});

test('autopilot is on with the documented defaults, and every part of it can be set', async () => {
  expect((await load(hcl(''))).autopilot).toEqual({
    cleanupDeadServers: true,
    lastContactThresholdMs: 200,
    trailingLogCountMax: 250,
    minQuorum: 0,
    serverStabilizationTimeMs: 10_000,
    redundancyZoneTag: '',
    upgradeVersionTag: '',
    disableUpgradeMigration: false,
  });
  const { autopilot, warnings } = await load(
    hcl(`autopilot { cleanup_dead_servers = false last_contact_threshold = "1s" max_trailing_logs = 500
      min_quorum = 3 server_stabilization_time = "30s" redundancy_zone_tag = "zone"
      upgrade_version_tag = "build" disable_upgrade_migration = true }`),
  );
  expect(autopilot).toEqual({
    cleanupDeadServers: false,
    lastContactThresholdMs: 1000,
    trailingLogCountMax: 500,
    minQuorum: 3,
    serverStabilizationTimeMs: 30_000,
    redundancyZoneTag: 'zone',
    upgradeVersionTag: 'build',
    disableUpgradeMigration: true,
  });
  expect(warnings).toEqual([]);
});

test('an unusable address to join is left out with a warning, unless no other is given', async () => {
  expect(await load(hcl('retry_join = ["consul_server_1:", "consul_server_2"]'))).toMatchObject({
    retryJoin: ['consul_server_2'],
    warnings: [expect.stringContaining('got "consul_server_1:", which is left out')],
  });
  expect(await problemsOf(hcl('retry_join = ["consul_server_1:"]'))).toEqual([
    expect.stringContaining('retry_join: must hold addresses'),
  ]);
});

test("the interval of Consul's federation states is accepted, and said to have no effect", async () => {
  const key = 'federation_state_anti_entropy_sync_interval';
  expect((await load(hcl(`${key} = "5s"`))).warnings).toEqual([expect.stringContaining(key)]);
});

test('dial_only together with the WAN pool leads to a warning', async () => {
  const dialOnly = 'server = true dial_only = true';
  expect(await load(hcl(dialOnly))).toMatchObject({ isDialOnly: true, warnings: [] });
  const { warnings } = await load(hcl(`${dialOnly} retry_join_wan = ["10.1.0.1"]`));
  expect(warnings).toEqual([
    'flag -hcl: dial_only: does not help in the WAN pool, whose servers must dial each other: use a network area instead of retry_join_wan',
  ]);
});

describe('errors', () => {
  test('several errors are reported together, each with its file, key and bound', async () => {
    files['/bad.json'] = JSON.stringify({
      datacentre: 'x',
      ports: { http: 70_000, htp: 1 },
      log_level: 'loud',
      retry_interval: '5parsecs',
      services: [{ port: 1 }, { name: 'a', checks: [{ http: 'http://x' }] }],
    });
    expect(await problemsOf({ paths: ['/bad.json'] })).toEqual([
      '/bad.json: ports.http: must be a whole number, from -1 to 65535, got 70000',
      '/bad.json: ports: unknown key "htp"; did you mean "http"?',
      '/bad.json: retry_interval: must be a duration such as "10s", at least 1s, got "5parsecs"',
      '/bad.json: services[0]: must have a name',
      '/bad.json: services[1].checks[0]: Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or GRPC checks',
      '/bad.json: log_level: must be one of trace, debug, info, warn, error, got "loud"',
      '/bad.json: unknown key "datacentre"; did you mean "datacenter"?',
    ]);
  });

  test.each<[string, string]>([
    ['bootstrap = true', 'flag -hcl: bootstrap: needs server = true'],
    ['bootstrap_expect = 3', 'flag -hcl: bootstrap_expect: needs server = true'],
    ['dial_only = true', 'flag -hcl: dial_only: needs server = true'],
    [
      'ui_config { content_path = "/v1/kv/" }',
      'flag -hcl: ui_config.content_path: must be a path outside /v1/, got "/v1/kv/"',
    ],
    [
      'server = true bootstrap = true bootstrap_expect = 3',
      'flag -hcl: bootstrap: cannot be used with bootstrap_expect',
    ],
    [
      'segment = "a" server = true',
      'flag -hcl: segment: can only be set on clients; servers list segments',
    ],
    [
      'segments = [{ name = "a", port = 1 }]',
      'flag -hcl: segments: can only be set on servers; clients set segment',
    ],
    [
      'server = true segments = [{ name = "a", port = 1 }, { name = "a", port = 2 }]',
      'flag -hcl: segments[1].name: must be given once, "a" is repeated',
    ],
    ['server = true segments = [{ name = "a" }]', 'flag -hcl: segments[0].port: must be given'],
    ['ports { http = 8600 }', 'flag -hcl: ports.dns: must differ from ports.http, both are 8600'],
    [
      'server = true ports { server = -1 }',
      'flag -hcl: ports.server: cannot be disabled on a server',
    ],
    [
      'advertise_addr = "0.0.0.0"',
      'flag -hcl: advertise_addr: must be one address that others reach, got 0.0.0.0',
    ],
    ['bind_addr = "nonsense"', 'flag -hcl: bind_addr: must be an IP address, got "nonsense"'],
    [
      'verify_incoming_rpc = true ca_file = "/tls/ca"',
      'flag -hcl: tls.internal_rpc.verify_incoming: needs cert_file and key_file',
    ],
    [
      'retry_join = ["provider=aws tag_key=x"]',
      'flag -hcl: retry_join: provider=aws needs both tag_key and tag_value',
    ],
    [
      'gossip_lan { probe_timeout = "2s" }',
      'flag -hcl: gossip_lan.probe_timeout: must be below probe_interval (1000ms), got 2000ms',
    ],
    [
      'check { name = "a" interval = "1s" ttl = "1s" script = "true" }',
      'flag -hcl: check[0].script: a program is given with its arguments; for a shell: args = ["sh", "-c", "..."]',
    ],
    [
      'server = true\nagentless { callers = ["10.0.0.1"] }',
      'flag -hcl: agentless.callers: must hold networks such as 10.0.0.0/8, or 10.0.0.1/32 for one address, got "10.0.0.1"',
    ],
    [
      'agentless { check_targets = ["fd00::/8"] }',
      'flag -hcl: agentless.check_targets: needs server = true',
    ],
    ['alt_domain = "consul"', 'flag -hcl: alt_domain: must differ from domain, both are consul.'],
    [
      'audit { enabled = true sink "a" { type = "file" } }',
      'flag -hcl: audit.sink.a.path: must be given',
    ],
    [
      'acl { tokens { initial_management = "anonymous" } }',
      'flag -hcl: acl.tokens.initial_management: must not be one of allow, anonymous, deny, manage, <hidden>, which nobody can sign in with',
    ],
    [
      'encrypt = "secret"',
      'flag -hcl: encrypt: must be base64 of 16, 24 or 32 bytes (make one with "konsul keygen")',
    ],
  ])('%s', async (text, problem) => {
    expect(await problemsOf(hcl(text))).toEqual([problem]);
  });

  test('a missing or read-only data directory is refused', async () => {
    expect(await problemsOf({})).toEqual(['data_dir: must be given (or use -dev)']);
    expect(await problemsOf({ flags: flags(['data-dir', '/readonly']) })).toEqual([
      'flag -data-dir: data_dir: /readonly cannot be written: EACCES: permission denied',
    ]);
  });

  test('-dev cannot be combined with bootstrap_expect, and the error names the flag', async () => {
    expect(await problemsOf({ isDev: true, flags: flags(['bootstrap-expect', '3']) })).toEqual([
      'flag -bootstrap-expect: bootstrap_expect: cannot be used with -dev',
    ]);
    expect(await problemsOf({ isDev: true, flags: flags(['http-port', 'x']) })).toEqual([
      'flag -http-port: ports.http: must be a whole number, from -1 to 65535, got "x"',
    ]);
  });

  test('files that cannot be read or parsed are named, with the position of the error', async () => {
    files['/broken.hcl'] = 'a = \n}';
    files['/broken.json'] = '{';
    files['/list.yaml'] = '- 1';
    expect(await problemsOf({ paths: ['/nowhere.json'] })).toEqual([
      '/nowhere.json: does not exist',
    ]);
    expect(await problemsOf({ paths: ['/broken.hcl'] })).toEqual([
      '/broken.hcl: line 2, column 1: expected a value, got }',
    ]);
    expect((await problemsOf({ paths: ['/broken.json'] }))[0]).toMatch(/^\/broken\.json: /);
    expect(await problemsOf({ paths: ['/list.yaml'] })).toEqual([
      '/list.yaml: must hold keys and values',
    ]);
    files['/file.conf'] = 'server = true';
    expect(await problemsOf({ paths: ['/file.conf'] })).toEqual([
      '/file.conf: must end in .json, .hcl, .yaml or .yml, or be read with -config-format',
    ]);
  });

  test('a machine that has only loopback gets an error that names the setting to use', async () => {
    const loopback = { interfaceName: 'lo', address: '127.0.0.1', isIpv6: false };
    const lonely: ConfigHost = {
      ...host,
      addresses: (options) => (options?.hasLoopback === true ? [loopback] : []),
    };
    await expect(loadConfig(hcl(''), { host: lonely })).rejects.toThrow(
      'bind_addr: no private IPv4 address found (this machine has 127.0.0.1); set bind_addr or advertise_addr',
    );
    const template = hcl('bind_addr = "{{ GetPrivateIP }}"');
    await expect(loadConfig(template, { host: lonely })).rejects.toThrow(
      'bind_addr: is a template that fits no address here: this machine has 127.0.0.1; write the address itself, got "{{ GetPrivateIP }}"',
    );
  });

  test('with several private addresses, the error asks the operator to choose one', async () => {
    const crowded: ConfigHost = {
      ...host,
      addresses: () => [
        { interfaceName: 'a', address: '10.0.0.1', isIpv6: false },
        { interfaceName: 'b', address: '192.168.0.1', isIpv6: false },
      ],
    };
    await expect(loadConfig(hcl(''), { host: crowded })).rejects.toThrow(
      'bind_addr: several private IPv4 addresses found (10.0.0.1, 192.168.0.1); set bind_addr or advertise_addr',
    );
  });
});

describe('files that cannot be used', () => {
  test('are all reported, together with wrong flags', async () => {
    files['/one.json'] = '{"a"';
    files['/two.yaml'] = 'a: [1';
    const problems = await problemsOf({
      paths: ['/one.json', '/nodir', '/two.yaml'],
      flags: flags(['node-meta', 'novalue'], ['http-port', 'x']),
    });
    expect(problems).toHaveLength(5);
    expect(problems[0]).toMatch(/^\/one\.json: .*line 1 column \d+/);
    expect(problems[1]).toBe('/nodir: does not exist');
    expect(problems[2]).toMatch(/^\/two\.yaml: .*[^:]$/);
    expect(problems.slice(3).sort()).toEqual([
      expect.stringMatching(/^flag -http-port: /),
      'flag -node-meta: must be key:value, got "novalue"',
    ]);
  });

  test('a byte order mark at the start of a file is ignored', async () => {
    files['/marked.json'] = '\uFEFF{"datacenter": "dc7"}';
    const config = await load({ paths: ['/marked.json'], flags: flags(['data-dir', '/d']) });
    expect(config.datacenter).toBe('dc7');
  });

  test('a refused configuration creates no data directory', async () => {
    prepared.length = 0;
    await problemsOf({ flags: flags(['data-dir', '/d'], ['http-port', '70000']) });
    await problemsOf({ flags: flags(['data-dir', '/d'], ['bootstrap-expect', '3']) });
    expect(prepared).toEqual([]);
  });
});

test.each([
  ['', 120_000],
  ['agentless { callers = ["10.0.0.0/24"] }', 660_000],
  ['agentless { callers = ["10.0.0.0/24"] }\nhttp_config { idle_timeout = "2m" }', 120_000],
])('with %j, a server closes an idle connection after %i ms', async (hcl, idleTimeoutMs) => {
  const { http } = await load({ isDev: true, hcl: [hcl] });
  expect(http.idleTimeoutMs).toBe(idleTimeoutMs);
});

test('global_data.primary_executes may be on, but not off', async () => {
  const loading = (value: string) =>
    load({ isDev: true, hcl: [`global_data { primary_executes = "${value}" }`] });
  await expect(loading('on')).resolves.toBeDefined();
  await expect(loading('off')).rejects.toThrow(/primary_executes/);
});
