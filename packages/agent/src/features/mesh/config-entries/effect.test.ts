import { expect, test } from 'vitest';
import { noEffectNotice } from './effect.js';
import type { JsonObject } from './table.js';

const noticeOn = (kind: string, content: JsonObject): string | undefined =>
  noEffectNotice({ kind, name: 'web', content })?.replace('in effect, but ', '');

test.each<[string, JsonObject, string | undefined]>([
  ['service-defaults', { Mode: 'direct', Meta: { a: 'b' }, Expose: {} }, undefined],
  ['service-defaults', { Mode: 'transparent' }, 'nothing here acts on Mode'],
  [
    'service-defaults',
    { Expose: { Checks: true, Paths: [{ Path: '/health', ListenerPort: 81 }] } },
    'only Envoy acts on Expose.Paths, and nothing here acts on Expose.Checks',
  ],
  [
    'service-defaults',
    { Expose: { Paths: [{ Path: '/health', ListenerPort: 65_536 }] } },
    'only Envoy acts on Expose.Paths, and Expose.Paths[0] has no effect: its ports must be 1 to 65535',
  ],
  [
    'service-defaults',
    {
      UpstreamConfig: {
        Overrides: [
          { Name: 'db', Protocol: 'http', MeshGateway: { Mode: 'local' } },
          { Name: 'api', Protocol: 'grpc', EnvoyClusterJSON: '{}' },
        ],
      },
    },
    'only Envoy acts on UpstreamConfig.Overrides.Protocol, and nothing here acts on UpstreamConfig.Overrides.EnvoyClusterJSON',
  ],
  [
    'proxy-defaults',
    { Config: { envoy_stats_tags: ['a=b'], bind_port: 1, 'ü\r\n': 1 } },
    'only Envoy acts on Config.envoy_stats_tags, and nothing here acts on Config.bind_port, Config.???',
  ],
  ['service-resolver', { LoadBalancer: { Policy: 'maglev' } }, 'only Envoy acts on LoadBalancer'],
  [
    'service-resolver',
    { LoadBalancer: { Policy: 'ring-hash' } },
    'nothing here acts on a LoadBalancer without a known Policy',
  ],
  ['service-resolver', { RequestTimeout: '5s' }, 'only Envoy acts on RequestTimeout'],
  [
    'service-splitter',
    { Splits: [{ Weight: 100, RequestHeaders: { Set: { a: 'b' } } }] },
    'only Envoy acts on RequestHeaders',
  ],
  ['ingress-gateway', {}, 'kept and shown; nothing here acts on it'],
])('the notice on a %s with %j names the proxy that acts', (kind, content, notice) => {
  expect(noticeOn(kind, content)).toBe(notice);
});

test('the notice on a router names its readers and the protocol that they need', () => {
  expect(noticeOn('service-router', {})).toMatch(/^only Envoy and gRPC clients.*Protocol http/);
});

test('the notice fits a header, however many keys the entry has', () => {
  const keys = Array.from({ length: 1000 }, (_, at) => [`${at}${'x'.repeat(500)}`, 1]);
  const notice = noticeOn('proxy-defaults', { Config: Object.fromEntries(keys) });
  expect(notice).toMatch(/^.{100,2000} and 980 more$/);
});
