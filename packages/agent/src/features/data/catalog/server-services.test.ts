import { expect, test } from 'vitest';
import { ClosedDatacenter } from '../../../../test/support/closed-datacenter.js';
import { serviceWith } from '../../../../test/support/definitions.js';
import { catalogRegister } from './endpoints.js';
import { withServerServices } from './server-services.js';

function registration(node: string, service: string) {
  const place = { id: '', address: '10.0.0.1', datacenter: 'dc1', taggedAddresses: {}, meta: {} };
  return {
    type: 'register',
    node: { node, ...place },
    skipNodeUpdate: false,
    service: serviceWith({ id: service, service }),
    checks: [],
  } as const;
}

test.each([
  ['s1', 's1', 'konsul-global-data', true],
  ['s1', 's1', 'konsul-backup', true],
  ['s1', 's1', 'web', false],
  ['s1', 's1', 'consul', false],
  ['c1', 's1', 'konsul-global-data', false],
  ['c1', 'c1', 'konsul-global-data', false],
])('the token of node %s may register on %s the service %s: %s', (own, node, service, isOk) => {
  const datacenter = new ClosedDatacenter(() => ({ wallMs: () => 0 }));
  datacenter.apply(registration('s1', 'consul'));
  datacenter.apply(registration('c1', 'db'));
  const secret = datacenter.tokenWith(`node "${own}" { policy = "write" }`);
  const { state } = datacenter.holder;
  const may = withServerServices(datacenter.authorizer.permissionsOf(secret), state);
  const refusal = catalogRegister.rule.authorise(registration(node, service), state, may);
  expect(refusal).toEqual(isOk ? undefined : expect.stringContaining(`"${service}"`));
  // A certificate of the service needs the permission without a node.
  expect(may({ resource: 'service', name: service, access: 'write' })).toBe(false);
});
