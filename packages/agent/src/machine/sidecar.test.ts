import { describe, expect, it } from 'vitest';
import { serviceWith } from '../../test/support/definitions.js';
import type { ServiceRegistration } from '../features/data/catalog/local-services.js';
import { sidecarIdsOf, withSidecar } from './sidecar.js';

const RANGE = { sidecarMinPort: 21_000, sidecarMaxPort: 21_255 };
const DEFAULTS = { nodeAddress: '10.0.0.1', ranges: [RANGE] };
const web = serviceWith({ id: 'web-1', service: 'web', port: 80, tags: ['v1'], meta: { a: 'b' } });
const empty = serviceWith({ id: '', service: '', port: 0 });

function registration(parts: Partial<ServiceRegistration> = {}): ServiceRegistration {
  const sidecar = { service: empty, checks: [], token: '' };
  return { service: web, checks: [], token: 't', replaceExistingChecks: false, sidecar, ...parts };
}

describe('the sidecar proxy of a service', () => {
  it('gets its settings from the service', () => {
    const [own, proxy] = withSidecar(registration(), new Map(), DEFAULTS);
    expect(own).toEqual({ service: web, checks: [], token: 't', replaceExistingChecks: false });
    expect(proxy).toEqual({
      token: 't',
      replaceExistingChecks: false,
      service: {
        ...empty,
        id: 'web-1-sidecar-proxy',
        service: 'web-sidecar-proxy',
        kind: 'connect-proxy',
        tags: ['v1'],
        meta: { a: 'b' },
        port: 21_000,
        proxy: {
          destinationServiceName: 'web',
          destinationServiceId: 'web-1',
          settings: '{"LocalServiceAddress":"127.0.0.1","LocalServicePort":80}',
        },
      },
      checks: [
        { name: 'Connect Sidecar Listening', tcp: '127.0.0.1:21000', intervalMs: 10_000 },
        { name: 'Connect Sidecar Aliasing web-1', aliasService: 'web-1' },
      ],
    });
  });

  it.each([
    ['fd00::1', '', '::1'],
    ['fd00::1', 'fd00::2', '::1'],
    ['fd00::1', '10.0.0.2', '127.0.0.1'],
    ['10.0.0.1', 'fd00::2', '127.0.0.1'],
  ])('on the node %s forwards to a service at "%s" by %s', (nodeAddress, address, loopback) => {
    const given = registration({ service: { ...web, address } });
    const [, proxy] = withSidecar(given, new Map(), { ...DEFAULTS, nodeAddress });
    expect(proxy?.service.proxy?.settings).toContain(`"LocalServiceAddress":"${loopback}"`);
  });

  it('keeps its port, or gets the lowest free port', () => {
    const portOf = (services: readonly [string, number][]): number | undefined =>
      withSidecar(
        registration(),
        new Map(services.map(([id, port]) => [id, serviceWith({ id, service: id, port })])),
        DEFAULTS,
      )[1]?.service.port;
    expect(
      portOf([
        ['a', 21_000],
        ['b', 21_002],
      ]),
    ).toBe(21_001);
    expect(
      portOf([
        ['a', 21_000],
        ['web-1-sidecar-proxy', 21_007],
      ]),
    ).toBe(21_007);
    expect(portOf(Array.from({ length: 256 }, (_, at) => [`s${at}`, 21_000 + at]))).toBe(0);
  });

  it('uses the settings that are given for it', () => {
    const proxy = {
      destinationServiceName: '',
      destinationServiceId: '',
      settings: '{"Mode":"x"}',
    };
    const given = { ...empty, service: 'front', port: 99, tags: ['p'], address: '10.0.0.9', proxy };
    const checks = [{ name: 'c', ttlMs: 1 }];
    const both = withSidecar(
      registration({ sidecar: { service: given, checks, token: 's' } }),
      new Map(),
      DEFAULTS,
    );
    expect(both[1]).toMatchObject({
      token: 's',
      checks,
      service: { service: 'front', port: 99, tags: ['p'], address: '10.0.0.9' },
    });
    expect(JSON.parse(both[1]?.service.proxy?.settings ?? '')).toMatchObject({
      Mode: 'x',
      LocalServicePort: 80,
    });
  });

  it('has the weights of the service', () => {
    const weights = { passing: 9, warning: 2 };
    const [, proxy] = withSidecar(
      registration({ service: { ...web, weights } }),
      new Map(),
      DEFAULTS,
    );
    expect(proxy?.service.weights).toEqual(weights);
  });

  it.each([
    [{ Config: { bind_address: '10.0.0.7', bind_port: 22_000 } }, '', '10.0.0.7:22000'],
    [{ Config: { bind_address: '0.0.0.0' } }, '203.0.113.9', '127.0.0.1:21000'],
    [{ Config: { bind_address: '::1' } }, '', '[::1]:21000'],
    [{ LocalServiceAddress: '172.17.0.2' }, '', '127.0.0.1:21000'],
    [{}, '10.0.0.9', '10.0.0.9:21000'],
  ])('with %j and the address "%s" is checked at %s', (settings, address, tcp) => {
    const proxy = {
      destinationServiceName: '',
      destinationServiceId: '',
      settings: JSON.stringify(settings),
    };
    const sidecar = { service: { ...empty, address, proxy }, checks: [], token: '' };
    expect(withSidecar(registration({ sidecar }), new Map(), DEFAULTS)[1]?.checks[0]?.tcp).toBe(
      tcp,
    );
  });

  it('is removed with the service, unless it belongs to another one', () => {
    const [, proxy] = withSidecar(registration(), new Map(), DEFAULTS);
    if (proxy === undefined) throw new Error('there is a proxy');
    const services = new Map([[proxy.service.id, proxy.service]]);
    expect(sidecarIdsOf('web-1', services)).toEqual(['web-1-sidecar-proxy']);
    expect(sidecarIdsOf('web', services)).toEqual([]);
    const others = { ...proxy.service, kind: '' };
    expect(sidecarIdsOf('web-1', new Map([[others.id, others]]))).toEqual([]);
  });
});
