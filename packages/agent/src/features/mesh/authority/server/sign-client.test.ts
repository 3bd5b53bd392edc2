import { describe, expect, test } from 'vitest';
import { clientSubjectOf } from './sign-client.js';

const place = { trustDomain: 'x.consul', datacenter: 'dc1', domain: 'consul' };
const request = { name: 'web-1', datacenter: 'dc1' };
const nothing = { dns: [], ips: [], uris: [], otherCount: 0 };

describe('a client that asks for a certificate', () => {
  test('gets a certificate for its node, with the names that it asked for', () => {
    const asked = { ...nothing, dns: ['web.example', 'localhost'], ips: ['10.0.0.1'] };
    expect(clientSubjectOf(asked, request, place)).toEqual({
      identity: { type: 'client', trustDomain: 'x.consul', datacenter: 'dc1', node: 'web-1' },
      commonName: 'client.dc1.consul',
      dns: ['client.dc1.consul', 'localhost', 'web.example'],
      ips: ['127.0.0.1', '::1', '10.0.0.1'],
    });
  });

  test.each(['server.dc1.consul', 'SERVER.dc2.consul.', 'a.server.dc1.consul', '*.dc1.consul'])(
    'does not get names of servers, such as %s',
    (name) => {
      expect(clientSubjectOf({ ...nothing, dns: [name] }, request, place)).toContain(
        'only servers',
      );
    },
  );

  test('is told the reason if its name, datacenter or wished names are refused', () => {
    expect(clientSubjectOf(nothing, { ...request, datacenter: 'dc2' }, place)).toBe(
      'the agent is of datacenter "dc2", and this one is "dc1"',
    );
    expect(clientSubjectOf(nothing, { ...request, name: 'a b' }, place)).toContain(
      '"a b" is not a valid node name',
    );
    const uris = ['spiffe://x.consul/agent/server/dc/dc1'];
    expect(clientSubjectOf({ ...nothing, uris }, request, place)).toContain(
      'names and IP addresses',
    );
  });
});
