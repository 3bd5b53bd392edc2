import { expect, test } from 'vitest';
import { placesOf } from './listed-places.js';

test('a proxy in another datacenter dials wan_ipv4 of the service, or else of its node', () => {
  const Node = {
    Address: '10.0.0.1',
    TaggedAddresses: { wan: '10.0.0.1', wan_ipv4: '203.0.113.1' },
  };
  const TaggedAddresses = { wan_ipv4: { Address: '203.0.113.2', Port: 8080 } };
  const instances = [
    { Node, Service: { Address: '', Port: 80 }, Checks: [] },
    { Node, Service: { Address: '10.0.0.2', Port: 80, TaggedAddresses }, Checks: [] },
  ];
  const dialled = (isFar: boolean) =>
    placesOf(instances, { isFar }).map(({ host, port }) => `${host}:${port}`);
  expect(dialled(true)).toEqual(['203.0.113.1:80', '203.0.113.2:8080']);
  expect(dialled(false)).toEqual(['10.0.0.1:80', '10.0.0.2:80']);
});
