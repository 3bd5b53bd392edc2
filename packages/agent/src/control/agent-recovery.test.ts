import { expect, test } from 'vitest';
import type { AclDemand } from '../request/access-rule.js';
import { RequestError } from '../request/request-error.js';
import { withRecovery } from './agent-recovery.js';

const noServers = {
  permissionsOf: (): never => {
    throw new RequestError('DENIED', 'ACL not found');
  },
};

function rights(secret: string, own: string): (demand: string) => boolean {
  const may = withRecovery(noServers, { nodeName: 'n1', token: () => own }).permissionsOf(secret);
  return (demand) => {
    const [resource, access, name = ''] = demand.split(' ');
    return (may as (demand: AclDemand) => boolean)({ resource, access, name } as AclDemand);
  };
}

test('the recovery token may manage its own agent and see the nodes, and nothing else', () => {
  const may = rights('r', 'r');
  expect(['agent read n1', 'agent write n1', 'node read n2'].map(may)).toEqual([true, true, true]);
  const others = [
    'agent read n2',
    'node write n1',
    'service read web',
    'operator read',
    'acl read',
  ];
  expect(others.filter(may)).toEqual([]);
});

test.each([
  ['', ''],
  ['', 'r'],
  ['x', ''],
  ['R', 'r'],
])('%j is not %j', (shown, own) => {
  expect(() => rights(shown, own)).toThrow('ACL not found');
});
