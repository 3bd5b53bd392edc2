import { expect, test } from 'vitest';
import { defaultSettings } from '../../config/defaults.js';
import { searchDomains } from './machine-names.js';
import { SiteRule } from './site-rule.js';

const machine = { names: ['Web-1.corp.example.com'], domains: ['corp.example.com'] };

function ruleOf(http: object = {}, isHostChecked = true): SiteRule {
  const config = {
    nodeName: 'node.a',
    domain: 'consul.',
    altDomain: 'sd.example.org',
    http: { ...defaultSettings.http, ...http },
  };
  return new SiteRule(config, machine, isHostChecked);
}

test.each([
  ...[
    '127.0.0.1:8500',
    '10.0.0.1',
    '[::1]:8500',
    'localhost:8500',
    'LOCALHOST.',
    'ui.localhost',
    '',
  ],
  ...['node.a:8500', 'web-1.corp.example.com', 'consul.corp.example.com:8500'],
  ...['consul.service.consul:8500', 'node.a.node.dc1.sd.example.org', 'web.service.consul.'],
  ...[
    'consul-server',
    'consul_server:8500',
    'consul-server.consul.svc',
    'a.b.svc.cluster.local:8500',
  ],
  ...['consul-server.default:8500', 'consul.shop_default', 'nas.home.arpa', 'a.lan', 'a.k8s'],
  ...['host.docker.internal:8500', 'ip-10-0-0-1.eu-west-1.compute.internal'],
])('the agent can be read at %j', (host) => {
  expect(ruleOf().refusalOf('GET', { host })).toBeUndefined();
});

test.each([
  'other.dev',
  'other.de:8500',
  'a.xn--p1ai',
  'A.COM.',
  'a.com..',
  'notcorp.example.com',
  'consul.evil.com',
  'a b',
])('a web page that reaches the agent by the foreign host name %j cannot read anything', (host) => {
  expect(ruleOf().refusalOf('GET', { host })).toContain('http_config.allowed_hosts');
  // With TLS, any host name is accepted: the browser has compared it with the certificate.
  expect(ruleOf({}, false).refusalOf('GET', { host })).toBeUndefined();
});

test('the configuration can allow further host names', () => {
  const rule = ruleOf({ allowedHosts: ['https://Consul.Example.com/', '*.example.net'] });
  for (const host of ['consul.example.com:8500', 'a.b.example.net']) {
    expect(rule.refusalOf('GET', { host }), host).toBeUndefined();
  }
  expect(rule.refusalOf('GET', { host: 'example.net' })).toBeDefined();
  expect(
    ruleOf({ allowedHosts: ['*'] }).refusalOf('GET', { host: 'a.example.com' }),
  ).toBeUndefined();
});

const host = '127.0.0.1:8500';

test.each([
  ['a program', {}],
  ["a page of the agent's own", { origin: 'http://127.0.0.1:8500' }],
  [
    'such a page behind a proxy that says so',
    {
      origin: 'https://c.example',
      'x-forwarded-host': 'c.example',
    },
  ],
  [
    'such a page by the word of the browser',
    {
      origin: 'https://c.example',
      'sec-fetch-site': 'same-origin',
    },
  ],
  ['an extension of the browser', { origin: 'chrome-extension://abcdef' }],
])('%s may send changes', (_who, headers) => {
  expect(ruleOf().refusalOf('POST', { host, ...headers })).toBeUndefined();
});

test.each([
  ['another site', { origin: 'https://evil.example' }],
  ['another port', { origin: 'http://127.0.0.1:8080', 'sec-fetch-site': 'same-site' }],
  ['a frame without an origin', { origin: 'null' }],
  ['a page that hides its origin', { 'sec-fetch-site': 'cross-site' }],
] as const)('a page of %s may not send changes, but may link to the agent', (_who, headers) => {
  for (const method of ['POST', 'PUT', 'DELETE', 'OPTIONS']) {
    expect(ruleOf().refusalOf(method, { host, ...headers }), method).toContain('allowed_hosts');
  }
  expect(ruleOf().refusalOf('GET', { host, ...headers })).toBeUndefined();
});

test('web pages whose host is configured may send changes', () => {
  const origin = 'https://consul.example.com';
  for (const http of [
    { allowedHosts: ['consul.example.com'] },
    { responseHeaders: { 'access-control-allow-origin': origin } },
    { responseHeaders: { 'Access-Control-Allow-Origin': '*' } },
  ]) {
    expect(ruleOf(http).refusalOf('POST', { host, origin })).toBeUndefined();
  }
});

test('a host with the default port of its scheme equals the host without a port', () => {
  const headers = { host: 'c.localhost:443', origin: 'https://c.localhost' };
  expect(ruleOf().refusalOf('POST', headers)).toBeUndefined();
});

test('only the last list of search domains in resolv.conf counts', () => {
  expect(searchDomains('domain a.example\nsearch b.example  c.example\n# search d\n')).toEqual([
    'b.example',
    'c.example',
  ]);
  expect(searchDomains('nameserver 10.0.0.1\n')).toEqual([]);
});
