import { expect, it } from 'vitest';
import { loadAgentConfig } from '../agent/load-agent-config.js';
import { loadConfig } from '../config/load-config.js';
import { configuredServices } from './definitions.js';

it('a file may describe the role of a service in the mesh', async () => {
  const config = await loadConfig({
    isDev: true,
    hcl: [
      `service {
        name = "web"
        ports = [{ name = "http", port = 80, default = true }, { name = "admin", port = 81 }]
        locality { region = "eu-1" zone = "b" }
        connect {
          sidecar_service {
            proxy {
              config { protocol = "http" nested { a = [1, 2] } }
              upstreams = [{ destination_name = "db", local_bind_port = 9191 }]
              upstreams { destination_name = "cache", local_bind_port = 9192 }
            }
          }
        }
      }
      service { name = "api" port = 90 connect { native = true } }
      service { name = "api2" port = 91 connect { sidecar_service {} } }`,
    ],
  });
  const services = configuredServices(config).map(({ service }) => service);
  expect(services.map(({ id, kind, port }) => [id, kind, port])).toEqual([
    ['web', '', 80],
    ['web-sidecar-proxy', 'connect-proxy', 21_000],
    ['api', '', 90],
    ['api2', '', 91],
    ['api2-sidecar-proxy', 'connect-proxy', 21_001],
  ]);
  expect(services[0]).toMatchObject({ locality: { region: 'eu-1', zone: 'b' } });
  expect(services[2]?.isConnectNative).toBe(true);
  const upstream = (DestinationName: string, LocalBindPort: number): object => ({
    DestinationType: 'service',
    DestinationName,
    LocalBindPort,
    MeshGateway: {},
  });
  expect(JSON.parse(services[1]?.proxy?.settings ?? '')).toEqual({
    LocalServiceAddress: '127.0.0.1',
    LocalServicePort: 80,
    Config: { protocol: 'http', nested: { a: [1, 2] } },
    Upstreams: [upstream('db', 9191), upstream('cache', 9192)],
  });
});

const load = (hcl: string) => loadAgentConfig({ isDev: true, hcl: [hcl] });
const withProxy = (settings: string): string =>
  `service { name = "web" port = 80 connect { sidecar_service { proxy { ${settings} } } } }`;

it('a file takes the keys that the API takes, and names no other namespace', async () => {
  const upstream = (namespace: string): string =>
    `upstreams { destination_name = "db" local_bind_port = 9191
      destination_namespace = "${namespace}" destination_partition = "default" }`;
  expect((await load(withProxy(upstream('default')))).warnings.join()).not.toContain('web');
  await expect(load(withProxy(upstream('team')))).rejects.toThrow('destination_namespace');
  await load(
    withProxy('envoy_extensions { name = "lua" } expose { paths { parsed_from_check = true } }'),
  );
  await load('check { name = "c" ttl = "1s" partition = "default" }');
});

it('only a mesh gateway may have the key consul-wan-federation', async () => {
  const service = (kind: string): string =>
    `service { name = "gate" kind = "${kind}" port = 8443 meta { consul-wan-federation = "1" } }`;
  await load(service('mesh-gateway'));
  await expect(load(service(''))).rejects.toThrow('reserved');
});

it('the settings that the built-in proxy ignores are named', async () => {
  const { warnings } = await load(
    withProxy(`mode = "transparent" expose { checks = true }
      upstreams { destination_name = "db" local_bind_port = 9191 destination_peer = "east" }`),
  );
  expect(warnings.join()).toContain('ignores Mode, Expose, the upstream db (there is no peering');
  expect(warnings.join()).toContain('; so does Envoy');
});

it('the settings that only Envoy acts on are named', async () => {
  const { warnings } = await load(withProxy('config { protocol = "http" other = 1 }'));
  expect(warnings.join()).toMatch(/ignores Config.*other.*; Envoy acts on Config.protocol$/);
  const forEnvoy = `xds { enabled = true }\n${withProxy('config { protocol = "http" }')}`;
  expect((await load(forEnvoy)).warnings.join()).not.toContain('ignores');
  const forBoth = `connect { run_proxies = true }\n${forEnvoy}`;
  expect((await load(forBoth)).warnings.join()).toContain('ignores Config.protocol');
});

const sidecars = (count: number): string =>
  Array.from(
    { length: count },
    (_, at) => `service { name = "s${at}" connect { sidecar_service {} } }`,
  ).join('\n');

it.each([
  ['sidecar_min_port = 22000 sidecar_max_port = 22001', [22_000, 22_001], 0],
  ['sidecar_min_port = 22000 sidecar_max_port = 22000', [22_000, 21_000], 1],
  ['sidecar_min_port = 22000', [21_000, 21_001], 2],
  ['sidecar_min_port = 0 sidecar_max_port = 0', [21_000, 21_001], 2],
])('with %s the sidecars of files get the ports %j', async (range, ports, warningCount) => {
  const config = await load(`ports { ${range} }\n${sidecars(2)}`);
  const proxies = configuredServices(config).filter(({ service }) => service.kind !== '');
  expect(proxies.map(({ service }) => service.port)).toEqual(ports);
  const warnings = config.warnings.filter((text) => text.includes('none is free from'));
  expect(warnings).toHaveLength(warningCount);
});

it('a sidecar for which no port is left is refused', async () => {
  await expect(load(sidecars(257))).rejects.toThrow(
    'none is free from ports.sidecar_min_port (21000) to ports.sidecar_max_port (21255)',
  );
});
