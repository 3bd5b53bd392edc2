import { expect, test } from 'vitest';
import { subjectOf } from './subject.js';

test.each([
  ['web', { name: 'web' }],
  ['s1.dc2', { name: 's1.dc2' }],
  ['a.node.example', { name: 'a.node.example' }],
  ['db.consul', { name: 'db.consul' }],
  ['web.service.consul', { name: 'web' }],
  ['v2.Web.Service.DC2.Consul.', { name: 'Web', datacenter: 'dc2' }],
  ['web.service.dc2.dc.corp.example', { name: 'web', datacenter: 'dc2' }],
  ['web.service.global.consul', { name: 'web' }],
  ['_web._tcp.service.consul', { name: 'web' }],
  ['_web._tcp.dc2.consul', { name: 'web', datacenter: 'dc2' }],
  ['web.service.global', { name: 'web' }],
  ['a.b.node.dc3.consul', { name: 'a.b', datacenter: 'dc3' }],
])('%s names %o', (asked, subject) => {
  expect(subjectOf(asked, { domain: 'consul.', altDomain: 'corp.example' })).toEqual(subject);
});
