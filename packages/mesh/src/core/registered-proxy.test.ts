import { expect, test } from 'vitest';
import { defaultGatewayMode } from './config-lookup.js';
import { planOfRegistration, type RegisteredProxy } from './registered-proxy.js';

function planOf(settings: RegisteredProxy['Proxy']): ReturnType<typeof planOfRegistration> {
  const proxy = { DestinationServiceName: 'web', LocalServicePort: 80, ...settings };
  return planOfRegistration({ ID: 'p', Kind: 'connect-proxy', Port: 21_000, Proxy: proxy });
}

const db = { DestinationName: 'db', LocalBindPort: 9191 };

test("the keys of Consul's built-in proxy have their effect, and all others are named", () => {
  const Config = { bind_address: '10.0.0.1', bind_port: '22000', protocol: 'http' };
  const query = { ...db, DestinationType: 'prepared_query', Config: { connect_timeout_ms: 250 } };
  const socket = { DestinationName: 'db', LocalBindSocketPath: '/s', LocalBindSocketMode: '0660' };
  expect(
    planOf({ Config, Mode: 'transparent', Expose: {}, Upstreams: [query, socket] }),
  ).toMatchObject({
    inbound: { listen: { host: '10.0.0.1', port: 22_000 }, local: { host: '127.0.0.1', port: 80 } },
    upstreams: [{ isQuery: true, connectTimeoutMs: 250 }, { listen: { path: '/s', mode: 0o660 } }],
    ignored: ['Mode', 'Config.protocol'],
  });
});

test.each([
  [{ ...db, MeshGateway: { Mode: 'lokal' } }, 'needs local, remote or none'],
  [{ DestinationName: 'db' }, 'needs a LocalBindPort'],
])('the upstream %j is refused', (upstream, text) => {
  expect(planOf({ Upstreams: [upstream] })).toContain(`upstream "db" ${text}`);
});

test('the most exact gateway mode decides', () => {
  const mode = (Mode: string) => ({ MeshGateway: { Mode } });
  expect(planOf({ ...mode('local'), Upstreams: [db, { ...db, ...mode('None') }] })).toMatchObject({
    upstreams: [{ gatewayMode: 'local' }, { gatewayMode: 'none' }],
  });
  const ofService = { UpstreamConfig: { Overrides: [{ Name: 'db', ...mode('none') }] } };
  const modes = ['db', 'cache'].map((name) => defaultGatewayMode(name, ofService, mode('local')));
  expect(modes).toEqual(['none', 'local']);
});

test('an override of the wrong form leaves the gateway mode to the others', () => {
  const own = { Name: 'DB', MeshGateway: { Mode: 'none' } };
  const modeWith = (Overrides: unknown) =>
    defaultGatewayMode('db', { UpstreamConfig: { Overrides } } as never, undefined);
  for (const odd of [null, { Name: [7] }, { Name: ['db'] }, { Name: 5 }, { Name: { toString: 1 } }])
    expect(modeWith([odd, own])).toBe('none');
  expect(modeWith(own)).toBe('');
  expect(modeWith([{ Name: 'db', MeshGateway: { Mode: { toString: 1 } } }])).toBe('');
});

test('an upstream of a peer, or one for transparent mode, is named and leaves the others open', () => {
  const ofPeer = { DestinationName: 'far', LocalBindPort: 9192, DestinationPeer: 'other' };
  const Upstreams = [ofPeer, { DestinationName: 'any' }, db];
  expect(planOf({ Mode: 'transparent', Upstreams })).toMatchObject({
    upstreams: [{ service: 'db' }],
    ignored: [
      'Mode',
      'the upstream far (there is no peering: name its datacenter instead)',
      'the upstream any (it has no LocalBindPort)',
    ],
  });
});

test('the proxy of a service without a port keeps its own port for the health check', () => {
  const healthPort = { host: '::', port: 21_000 };
  expect(planOf({ LocalServicePort: 0 })).toMatchObject({ inbound: undefined, healthPort });
  expect(planOf({})).not.toHaveProperty('healthPort');
});
