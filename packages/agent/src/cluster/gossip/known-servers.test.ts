import { expect, test } from 'vitest';
import { clientMember, serverMember } from '../../../test/support/pool-members.js';
import { ServerChanges } from './known-servers.js';

test('a client concerns the servers only if it has the name or id of one', () => {
  let servers = [serverMember('a'), serverMember('b')];
  const changes = new ServerChanges(() => servers);
  expect(changes.areAmong([clientMember('c')])).toBe(false);
  expect(changes.areAmong([clientMember('c'), serverMember('new')])).toBe(true);
  expect(changes.areAmong([{ ...clientMember('a'), name: 'renamed' }])).toBe(true);
  servers = [serverMember('a')];
  expect(changes.areAmong([clientMember('b')])).toBe(true);
  expect(changes.areAmong([clientMember('b')])).toBe(false);
});
