import { expect, test } from 'vitest';
import { checkWith, serviceWith } from '../../../../test/support/definitions.js';
import type { AclPermissions } from '../../../request/access-rule.js';
import { emptyState } from '../../../store/state.js';
import { stateSchema } from '../../state-machine.js';
import { summaryInstances, summaryServices } from '../catalog/lookup-endpoints.js';
import type { GlobalPiece } from '../catalog/lookup-messages.js';
import type { ServiceHealth } from '../catalog/service-health.js';
import { statusSummary, summaryPlaces } from './endpoints.js';

const indexes = { createIndex: 0, modifyIndex: 0 };

function instance(node: string, service: string): ServiceHealth {
  const address = { address: '10.0.0.1', taggedAddresses: {}, meta: {} };
  return {
    node: { node, id: '', datacenter: 'dc2', ...address, ...indexes },
    service: { ...serviceWith({ id: service, service }), node, ...indexes },
    checks: [{ ...checkWith({ checkId: 'c' }), serviceName: service, serviceTags: [], ...indexes }],
  };
}

const covered = { datacenter: 'dc2', ageMs: 1, linkType: 'wan', passing: 2, warning: 0 };
const pieces: readonly GlobalPiece[] = [
  { covered: { ...covered, service: 'web' }, instances: [] },
  { covered: undefined, instances: [instance('open', 'web')] },
  { covered: undefined, instances: [instance('closed', 'web')] },
];

const mayRead =
  (...names: readonly string[]): AclPermissions =>
  ({ resource, name, access }) =>
    access === 'read' && names.includes(`${resource}:${name}`);

test('an answer shows the instances whose node and service the token may read', () => {
  const { value, isTrimmed } = summaryInstances.rule.show(
    pieces,
    mayRead('service:web', 'node:open'),
  );
  expect(value.flatMap(({ instances }) => instances)).toEqual([instance('open', 'web')]);
  expect(value[0]).toBe(pieces[0]);
  expect(isTrimmed).toBe(true);
});

test('without the right to read the service, not even its size is shown', () => {
  const { value } = summaryInstances.rule.show(pieces, mayRead('node:open', 'node:closed'));
  expect(value.flatMap(({ instances }) => instances)).toEqual([]);
  expect(value[0]?.covered).toMatchObject({ datacenter: 'dc2', passing: 0, warning: 0 });
});

test('the list of services shows those that the token may read', () => {
  const services = ['db', 'web'].map((service) => ({ service, tags: [] }));
  const { value, isTrimmed } = summaryServices.rule.show(services, mayRead('service:web'));
  expect([value, isTrimmed]).toEqual([[services[1]], true]);
});

test('the datacenters of a service are shown only to a token that may read the service', () => {
  const places = [{ ...covered, service: 'web' }];
  expect(summaryPlaces.rule.show(places, mayRead('service:web')).value).toEqual(places);
  expect(summaryPlaces.rule.show(places, mayRead('service:db')).value).toEqual([]);
});

test('a caller that asks for everything must be allowed to read everything, or prove membership', () => {
  const request = { from: 'dc2', clusterId: '', after: { index: 0, key: '', goneUpTo: 0 } };
  const ask = (seals: readonly Uint8Array[], may: AclPermissions): string | undefined =>
    statusSummary.rule.authorise({ ...request, seals }, emptyState(stateSchema), may);
  expect(ask([], mayRead('service:web'))).toContain("lacks permission 'node:read'");
  expect(ask([], () => true)).toBeUndefined();
  // The rule accepts any seals (proofs of membership); the server verifies them later against its
  // federation's secrets.
  expect(ask([new Uint8Array(32)], () => false)).toBeUndefined();
});
