import { beforeAll, describe, expect, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import type { AgentConfig } from '../config/agent-config.js';
import type { ConfigSources } from '../config/load-config.js';
import { FakeConfigHost } from '../config/testing/fake-config-host.js';
import { isAgentError } from '../errors.js';
import { loadAgentConfig } from './load-agent-config.js';

const host = new FakeConfigHost();

beforeAll(async () => {
  const authority = await createAuthority('one');
  const other = await createAuthority('two');
  const issued = await authority.issue({ dnsName: 'server.dc1.consul' });
  const foreign = await other.issue({ dnsName: 'server.dc1.consul' });
  Object.assign(host.files, {
    '/tls/cert.pem': issued.certificatePem,
    '/tls/key.pem': issued.privateKeyPem,
    '/tls/other-key.pem': foreign.privateKeyPem,
    '/tls/other.pem': 'nothing',
    '/tls/empty.pem': '',
    '/tls/line.pem': issued.certificatePem.replaceAll('\n', ''),
    '/tls/damaged-ca.pem': `${authority.pem}\n${other.pem.replace('MII', 'MIK')}`,
    '/tls/ca.pem': authority.pem,
    '/tls/other-ca.pem': other.pem,
    '/hashed/5ed36f99.0': authority.pem,
    '/hashed/README': 'not a certificate',
    '/bare/README': 'not a certificate',
  });
});

const hcl = (text: string): ConfigSources => ({
  hcl: [`data_dir = "/d" insecure = true\n${text}`],
});

const load = (sources: ConfigSources): Promise<AgentConfig> => loadAgentConfig(sources, { host });

async function problemsOf(text: string): Promise<string[]> {
  const error: unknown = await load(hcl(text)).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!isAgentError(error, 'INVALID_CONFIG')) throw new Error(`not refused: ${text}`);
  return error.detail.split('\n').map((line) => line.replace('flag -hcl: ', ''));
}

async function warningsOf(text: string): Promise<string[]> {
  const { warnings } = await load(hcl(text));
  return warnings.map((line) => line.replace('flag -hcl: ', ''));
}

describe('configuration files that start Consul', () => {
  test("may have keys in any letter case and in Consul's older forms", async () => {
    const service = {
      ID: 'web-1',
      Name: 'web',
      Port: 80,
      EnableTagOverride: true,
      TaggedAddresses: { wan: { Address: '1.2.3.4', PORT: 81 } },
      Checks: [
        { HTTP: 'http://x/', Interval: '10s', DeregisterCriticalServiceAfter: '90m' },
        { scriptargs: ['a', ''], interval: '10s', serviceid: 'web-1', TLSSkipVerify: true },
      ],
    };
    host.files['/api.json'] = JSON.stringify({
      Service: service,
      Data_Dir: '/d',
      enablescriptchecks: true,
    });
    const { services } = await load({ paths: ['/api.json'] });
    expect(services).toEqual([
      {
        id: 'web-1',
        name: 'web',
        port: 80,
        enableTagOverride: true,
        taggedAddresses: { wan: { address: '1.2.3.4', port: 81 } },
        checks: [
          { http: 'http://x/', intervalMs: 10_000, deregisterCriticalServiceAfterMs: 5_400_000 },
          { args: ['a', ''], intervalMs: 10_000, serviceId: 'web-1', tlsSkipVerify: true },
        ],
      },
    ]);
  });

  test('may have empty values where a template variable was not set', async () => {
    const config = await load(
      hcl(`encrypt = "" retry_join = ["", "10.0.0.9"] advertise_addr = "" node_name = "" ca_file = ""
        log_level = "" bootstrap_expect = "" client_addr = "" domain = "" node_meta { rack = "" }`),
    );
    expect(config).toMatchObject({
      encryptKey: undefined,
      retryJoin: ['10.0.0.9'],
      advertiseAddress: '10.1.2.3',
      nodeName: 'host-1',
      logLevel: 'info',
      domain: 'consul.',
      nodeMeta: { rack: '' },
      warnings: [],
    });
    expect(await problemsOf('bind_addr = "" datacenter = ""')).toEqual([
      'datacenter: must be 1 to 63 of the characters A-Z a-z 0-9 _ and -, got ""',
    ]);
    expect(await problemsOf('bind_addr = ""')).toEqual([
      'bind_addr: must be an IP address, got ""',
    ]);
  });

  test('may be empty, and may have numbers and booleans in quotes', async () => {
    Object.assign(host.files, {
      '/conf/empty.json': '\n',
      '/conf/set.json':
        '{"data_dir": "/d", "server": "true", "insecure": "true", "ports": {"http": "8080"}}',
    });
    const config = await load({ paths: ['/conf'] });
    expect([config.isServer, config.ports.http]).toEqual([true, 8080]);
  });

  test('may have settings without effect here, which lead to warnings', async () => {
    const warnings =
      await warningsOf(`acl_enforce_version_8 = false acl_ttl = "30s" version = "1.15.0"
      ports { proxy_min_port = 20000 } telemetry { circonus_api_token = "x" } server_name = "a.b"
      snapshot_agent { http_addr = "x" } performance { raft_multiplier = 0 }
      disable_update_check = true disable_remote_exec = true ui_dir = "/a" session_ttl_min = "20s"
      raft_logstore { backend = "wal" } service { name = "a" connect { sidecar_service {} } }`);
    expect(warnings).toEqual([
      'acl_enforce_version_8 has no effect here, because these rules always apply, as in current Consul',
      'version has no effect here, because Consul overrides it with a fixed value, too',
      'ports.proxy_min_port has no effect here, because current Consul has no managed proxies either',
      'telemetry.circonus_api_token has no effect here, because nothing is sent to Circonus; see `statsd_address` and `prometheus_retention_time`',
      'server_name has no effect here, because checks expect their `tls_server_name` or their host in a certificate, as in current Consul',
      "snapshot_agent has no effect here, because Consul's agent ignores it, too; servers make backups with the block `backup`",
      'ui_dir has no effect here, because the files of that directory are not served; `ui_config.enabled` serves the built-in web interface',
      "raft_logstore has no effect here, because the log is always in Konsul's own write-ahead log, and servers do not compare its checksums with each other",
    ]);
  });

  test('may have keys that Consul has removed', async () => {
    const text = 'ports { rpc = 8400 } addresses { rpc = "127.0.0.1" } atlas_join = true';
    expect(await warningsOf(text)).toEqual([
      'ports.rpc has no effect here, because current Consul has removed the key',
      'addresses.rpc has no effect here, because current Consul has removed the key',
      'atlas_join has no effect here, because current Consul has removed the key',
    ]);
    const { telemetry } = await load(hcl('statsd_addr = "10.0.0.9:8125" dogstatsd_tags = ["a:b"]'));
    expect(telemetry).toMatchObject({ statsdAddress: '10.0.0.9:8125', dogstatsdTags: ['a:b'] });
  });

  test('may have a shell for a check outside of a container, which leads to a warning', async () => {
    const check = (name: string): string =>
      `check { name = "${name}" args = ["x"] interval = "5s" shell = "/bin/sh" }`;
    const warning = 'has a shell, which has no effect without docker_container_id';
    expect(
      await warningsOf(`
        enable_local_script_checks = true
        ${check('a')}
        service { name = "s" ${check('b')} }`),
    ).toEqual([`check "b": ${warning}`, `check "a": ${warning}`]);
  });

  test('may switch on functions that are missing here, which leads to a warning', async () => {
    expect(
      await warningsOf(
        'disable_remote_exec = false disable_host_node_id = false enable_debug = false',
      ),
    ).toEqual([
      'disable_remote_exec has no effect here, because the agent runs nothing that `exec` sends; use a watch of type `event`',
      'disable_host_node_id has no effect here, because generated ids are always random, so a machine that loses its data directory gets a new one; set `node_id` to keep it',
    ]);
  });

  test('are read in their order, and -config-format applies to all files of a directory', async () => {
    Object.assign(host.files, {
      '/dir/a.conf': 'datacenter = "a"',
      '/dir/b': 'node_name = "b"',
      '/dir/sub/c.hcl': 'datacenter = "c"',
      '/last.hcl': 'datacenter = "last" data_dir = "/d"',
    });
    const read = await load({ paths: ['/last.hcl', '/dir'], format: 'hcl' });
    expect([read.datacenter, read.nodeName]).toEqual(['a', 'b']);
    expect((await load({ paths: ['/dir', '/last.hcl'] })).datacenter).toBe('last');
  });

  test('may give the addresses of the node separately for IPv4 and IPv6', async () => {
    const config = await load(
      hcl(
        'advertise_addr_ipv4 = "10.0.0.7" advertise_addr_ipv6 = "fd00::7" advertise_addr_wan = "8.8.8.8"',
      ),
    );
    expect(config.advertiseAddress).toBe('10.0.0.7');
    expect(config.taggedAddresses).toEqual({
      lan: '10.0.0.7',
      lan_ipv4: '10.0.0.7',
      lan_ipv6: 'fd00::7',
      wan: '8.8.8.8',
      wan_ipv4: '8.8.8.8',
    });
    expect(await problemsOf('advertise_addr_ipv6 = "10.0.0.7"')).toEqual([
      'advertise_addr_ipv6: must be an IPv6 address, got "10.0.0.7"',
    ]);
  });

  test('may advertise a host name with a port; the agent announces its address', async () => {
    Object.assign(host.names, {
      'us-east.example.com': ['203.0.113.7', '2001:db8::7'],
      'v6.example.com': ['2001:db8::7'],
      'many.example.com': ['203.0.113.7', '203.0.113.8'],
      'host-1': ['127.0.1.1'],
    });
    const wan = async (text: string): Promise<unknown[]> => {
      const config = await load(hcl(`server = true advertise_addr_wan = "${text}"`));
      return [config.advertiseAddressWan, config.advertisePortWan, config.taggedAddresses['wan']];
    };
    expect(await wan('us-east.example.com:8302')).toEqual(['203.0.113.7', 8302, '203.0.113.7']);
    expect(await wan('us-east.example.com')).toEqual(['203.0.113.7', 0, '203.0.113.7']);
    expect(await wan('v6.example.com')).toEqual(['2001:db8::7', 0, '2001:db8::7']);
    expect(await wan('8.8.8.8:18302')).toEqual(['8.8.8.8', 18302, '8.8.8.8']);
    expect(await wan('[2001:db8::9]:8302')).toEqual(['2001:db8::9', 8302, '2001:db8::9']);
    const lan = await load(hcl('advertise_addr = "us-east.example.com"'));
    expect(lan.advertiseAddress).toBe('203.0.113.7');
    expect(await problemsOf('advertise_addr_wan = "gone.example.com:8302"')).toEqual([
      'advertise_addr_wan: "gone.example.com" cannot be looked up: getaddrinfo ENOTFOUND gone.example.com',
    ]);
    expect(await problemsOf('advertise_addr_wan = "many.example.com"')).toEqual([
      'advertise_addr_wan: "many.example.com" has several addresses (203.0.113.7, 203.0.113.8): give that of this machine',
    ]);
    expect(await warningsOf('advertise_addr = "host-1"')).toEqual([
      'advertise_addr: "host-1" is 127.0.1.1, which only this machine reaches',
    ]);
  });

  test('may name the members to join by templates', async () => {
    const { retryJoin } = await load(hcl('retry_join = ["{{ GetInterfaceIP `eth1` }}", "b:8301"]'));
    expect(retryJoin).toEqual(['8.8.4.4', 'b:8301']);
  });

  test.each([
    ['5s', true],
    ['10m', true],
    ['601s', false],
    ['0s', false],
  ])('with use_cache and a cache_max_age of %s warns: %s', async (age, warns) => {
    const warning = /^dns_config.cache_max_age: names stop resolving at most (5|600)s into an/;
    expect(await warningsOf(`dns_config { use_cache = true cache_max_age = "${age}" }`)).toEqual(
      warns ? [expect.stringMatching(warning)] : [],
    );
  });

  test('may have settings that a client ignores, or that a server does not need', async () => {
    expect(await warningsOf('retry_join_wan = ["10.0.0.1"]')).toEqual([
      'retry_join_wan: has no effect here, because clients do not join other datacenters',
    ]);
    expect(await warningsOf('global_data { durable_writes = true }')).toEqual([
      'global_data.durable_writes: has no effect here, because only servers read it',
    ]);
    expect(await warningsOf('server = true global_data { witness = true }')).toEqual([]);
    expect(await warningsOf('server = true service { name = "consul" }')).toEqual([
      'service "consul": is left out, because servers register it themselves',
    ]);
  });
});

describe('TLS', () => {
  test('versions may have old spellings, and the authorities may be in a directory', async () => {
    const config = await load(
      hcl('tls_min_version = "tls12" ca_path = "/hashed" verify_outgoing = true'),
    );
    expect(config.tls.internalRpc).toMatchObject({ caPath: '/hashed', minVersion: 'TLSv1_2' });
    expect(await warningsOf('tls { defaults { tls_min_version = "TLSv1_0" } }')).toEqual([
      'tls_min_version: TLSv1_0 is broken; TLSv1_2 is the oldest here',
    ]);
  });

  test('HTTPS needs no authority, and a missing certificate leads to a warning', async () => {
    const { tls, warnings } = await load(
      hcl('ports { https = 8501 } cert_file = "/tls/cert.pem" key_file = "/tls/key.pem"'),
    );
    expect([tls.https.certFile, warnings]).toEqual(['/tls/cert.pem', []]);
    expect(await warningsOf('ports { https = 8501 }')).toEqual([
      'ports.https: every handshake will fail without tls.https.cert_file and tls.https.key_file',
    ]);
  });

  test('a certificate without line ends is accepted, and a damaged one leads to a warning', async () => {
    const pair = 'cert_file = "/tls/line.pem" key_file = "/tls/key.pem"';
    expect(await warningsOf(`${pair} ca_file = "/tls/ca.pem"`)).toEqual([]);
    expect(await warningsOf(`${pair} ca_file = "/tls/damaged-ca.pem"`)).toEqual([
      'ca_file: 1 of its certificates cannot be read, and are ignored',
    ]);
  });

  test('a certificate that none of the authorities has signed leads to a warning', async () => {
    const pair = 'cert_file = "/tls/cert.pem" key_file = "/tls/key.pem"';
    expect(await warningsOf(`${pair} ca_file = "/tls/ca.pem"`)).toEqual([]);
    expect(await warningsOf(`${pair} ca_file = "/tls/other-ca.pem" ca_path = "/hashed"`)).toEqual(
      [],
    );
    expect(await warningsOf(`${pair} ca_file = "/tls/other-ca.pem"`)).toEqual([
      'cert_file: no CA in ca_file has issued the certificate; agents that trust only these CAs refuse it',
    ]);
  });

  test.each([
    ['ca_file = "/no"', ['ca_file: "/no" cannot be read: ENOENT: no such file']],
    [
      'ca_file = "/tls/other.pem"',
      [
        'ca_file: "/tls/other.pem" cannot be read: the file holds neither a certificate nor a key in PEM, saved as ASCII or UTF-8',
      ],
    ],
    [
      'cert_file = "/tls/empty.pem" key_file = "/tls/empty.pem"',
      ['cert_file', 'key_file'].map(
        (key) => `${key}: "/tls/empty.pem" cannot be read: the file is empty`,
      ),
    ],
    [
      'key_file = "/tls/key.pem" verify_incoming = true ca_path = "/hashed"',
      ['tls.internal_rpc: cert_file and key_file must be given together'],
    ],
    ['ca_path = "/bare"', ['ca_path: "/bare" cannot be read: no file in it holds a certificate']],
    [
      'cert_file = "/tls/cert.pem" key_file = "/tls/other-key.pem"',
      [expect.stringMatching(/^cert_file: cannot be used with key_file: .*key values mismatch/)],
    ],
  ])('%s is refused', async (text, problems) => {
    expect(await problemsOf(text)).toEqual(problems);
  });
});

describe('the networks in which members may be', () => {
  test.each([
    'serf_lan_allowed_cidrs = ["10.1.0.0/16"] serf_wan_allowed_cidrs = ["10.9.0.0/16"]',
    'server = true serf_wan_allowed_cidrs = ["fd00::/8", "10.9.0.0/16"] advertise_addr_wan = "10.9.0.1"',
  ])('hold the address of the agent: %s', async (text) => {
    expect(await warningsOf(text)).toEqual([]);
  });

  test.each([
    [
      'serf_lan_allowed_cidrs = ["10.9.0.0/16"]',
      'serf_lan_allowed_cidrs: must hold the address that this agent tells others, 10.1.2.3, got ["10.9.0.0/16"]',
    ],
    [
      'server = true serf_wan_allowed_cidrs = ["fd00::/8"]',
      'serf_wan_allowed_cidrs: must hold the address that this agent tells others, 10.1.2.3, got ["fd00::/8"]',
    ],
  ])('without it would keep the agent from starting: %s', async (text, problem) => {
    expect(await problemsOf(text)).toEqual([problem]);
  });
});

describe('services and checks are tested by the rules that the agent applies to the API', () => {
  test.each([
    [
      'service { name = "a" port = 1 connect { sidecar_service { address = "0.0.0.0" } } }',
      `service "a-sidecar-proxy": Invalid service address: nobody can call 0.0.0.0 or ::, and Consul's catalog refuses them, too; leave the address out to use that of the node`,
    ],
    [
      'service { name = "a" datacenter = "dc9" }',
      'service "a": belongs to the datacenter of this agent, "dc1", not to "dc9"',
    ],
    ['service { name = "a" failover { targets = 3 } }', 'service "a": Failover needs a Datacenter'],
    [
      'check { name = "x" args = ["a"] interval = "1s" }',
      "check \"x\": Scripts are disabled on this agent; to enable, configure 'enable_script_checks' or 'enable_local_script_checks' to true",
    ],
  ])('%s', async (text, problem) => {
    expect(await problemsOf(text)).toEqual([problem]);
  });

  test('a check may belong to a service that the API registers later', async () => {
    expect(await warningsOf('check { name = "c" ttl = "1m" service_id = "web" }')).toEqual([
      'check "c": waits until service "web" is registered, which no file does',
    ]);
  });
});
