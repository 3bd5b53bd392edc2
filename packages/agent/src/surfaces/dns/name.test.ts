import { describe, expect, test } from 'vitest';
import { type DnsLookup, parseDnsName } from './name.js';

const domains = ['consul.', 'alt.example.'];

function lookup(name: string, isSrv = false): DnsLookup {
  return parseDnsName(name, domains, isSrv).lookup;
}

const datacenter = undefined;

test.each<[string, DnsLookup]>([
  ['web-1.node.consul.', { type: 'node', node: 'web-1', datacenter }],
  ['a.b.c.node.DC2.consul.', { type: 'node', node: 'a.b.c', datacenter: 'dc2' }],
  ['Web.Service.Consul.', { type: 'service', service: 'web', tag: undefined, datacenter }],
  [
    'v1.2.web.service.dc2.consul.',
    { type: 'service', service: 'web', tag: 'v1.2', datacenter: 'dc2' },
  ],
  [
    'web.service.dc2.dc.consul.',
    { type: 'service', service: 'web', tag: undefined, datacenter: 'dc2' },
  ],
  ['_web._tcp.service.consul.', { type: 'service', service: 'web', tag: undefined, datacenter }],
  [
    '_web._prod.service.dc2.consul.',
    { type: 'service', service: 'web', tag: 'prod', datacenter: 'dc2' },
  ],
  ['near.web.query.consul.', { type: 'query', query: 'near.web', datacenter }],
  ['_q1._tcp.query.consul.', { type: 'query', query: 'q1', datacenter }],
  ['0a000005.addr.dc1.consul.', { type: 'address', address: '10.0.0.5' }],
  ['20010db8000000000000000000000001.addr.consul.', { type: 'address', address: '2001:db8::1' }],
  ['0a0000.addr.consul.', { type: 'address', address: undefined }],
  ['nothex.addr.consul.', { type: 'unknown' }],
  ['5.0.0.10.in-addr.arpa.', { type: 'pointer', address: '10.0.0.5' }],
  [`${'1.'.padEnd(64, '0.')}ip6.arpa.`, { type: 'pointer', address: '::1' }],
  ['300.0.0.10.in-addr.arpa.', { type: 'outside' }],
  ['0.10.in-addr.arpa.', { type: 'reverse-branch' }],
  ['in-addr.arpa.', { type: 'reverse-branch' }],
  ['8.b.d.0.1.0.0.2.ip6.arpa.', { type: 'reverse-branch' }],
  ['0-25.0.0.10.in-addr.arpa.', { type: 'outside' }],
  ['consul.', { type: 'apex' }],
  ['web.service.alt.example.', { type: 'service', service: 'web', tag: undefined, datacenter }],
  ['web.service.dc1.too.many.consul.', { type: 'unknown' }],
  ['web.service.peer1.peer.consul.', { type: 'unknown' }],
  ['service.consul.', { type: 'branch', datacenter }],
  ['node.dc2.consul.', { type: 'branch', datacenter: 'dc2' }],
  ['_tcp.service.consul.', { type: 'branch', datacenter }],
  ['_tcp.consul.', { type: 'branch', datacenter }],
  ['_web._tcp.dc2.consul.', { type: 'branch', datacenter: 'dc2' }],
  ['dc.consul.', { type: 'branch', datacenter }],
  ['dc2.dc.consul.', { type: 'branch', datacenter: 'dc2' }],
  ['dc2.consul.', { type: 'branch', datacenter: 'dc2' }],
  ['nonsense.dc2.consul.', { type: 'unknown' }],
  [
    'web.connect.dc2.consul.',
    { type: 'service', service: 'web', tag: undefined, isConnect: true, datacenter: 'dc2' },
  ],
  [
    'http.port.web.service.consul.',
    { type: 'service', service: 'web', tag: undefined, port: 'http', datacenter: undefined },
  ],
  [
    'port.web.service.consul.',
    { type: 'service', service: 'web', tag: 'port', datacenter: undefined },
  ],
  [
    '_web._tcp.service.metrics.port.consul.',
    { type: 'service', service: 'web', tag: undefined, port: 'metrics', datacenter: undefined },
  ],
  [
    'v2.web.service.Metrics.port.dc2.dc.consul.',
    { type: 'service', service: 'web', tag: 'v2', port: 'metrics', datacenter: 'dc2' },
  ],
  [
    'web.service.dc2.dc.metrics.port.consul.',
    { type: 'service', service: 'web', tag: undefined, port: 'metrics', datacenter: 'dc2' },
  ],
  [
    'web.service.port.consul.',
    { type: 'service', service: 'web', tag: undefined, datacenter: 'port' },
  ],
  ['port.consul.', { type: 'branch', datacenter: undefined }],
  ['metrics.port.consul.', { type: 'branch', datacenter: undefined }],
  ['_tcp.service.metrics.port.consul.', { type: 'branch', datacenter: undefined }],
  ['port.dc2.dc.consul.', { type: 'branch', datacenter: 'dc2' }],
  ['dc.metrics.port.consul.', { type: 'branch', datacenter: undefined }],
  ['web.service.a.port.b.port.consul.', { type: 'unknown' }],
  ['a.port.web.service.b.port.consul.', { type: 'unknown' }],
  ['a.node.metrics.port.consul.', { type: 'unknown' }],
  ['example.com.', { type: 'outside' }],
  ['notconsul.', { type: 'outside' }],
  ['.', { type: 'outside' }],
])('%s', (name, expected) => {
  expect(lookup(name)).toEqual(expected);
});

describe('the word "service"', () => {
  test('may be left out only in SRV questions', () => {
    const expected = { type: 'service', service: 'web', tag: undefined, datacenter: 'dc2' };
    expect(lookup('_web._tcp.dc2.consul.', true)).toEqual(expected);
    expect(lookup('_web._tcp.dc2.consul.', false)).toEqual({ type: 'branch', datacenter: 'dc2' });
  });
});

test('the parser returns the domain that the question used', () => {
  expect(parseDnsName('x.node.ALT.example.', domains, false).domain).toBe('alt.example.');
  expect(parseDnsName('x.node.consul.', domains, false).domain).toBe('consul.');
});
