import { expect, test } from 'vitest';
import type { AclPermissions } from '../../../request/access-rule.js';
import { uiChanges } from './endpoints.js';
import { changeOf } from './recent-changes.js';

test('changes of policies, roles and tokens need acl:read', () => {
  const changes = ['policy', 'role', 'token'].map((kind) => ({
    ...changeOf(kind, 'web', 'created'),
    atMs: 1,
  }));
  const mayReadAcl: AclPermissions = ({ resource }) => resource === 'acl';
  const mayReadOthers: AclPermissions = ({ resource }) => resource !== 'acl';
  expect(uiChanges.rule.show(changes, mayReadAcl).value).toEqual(changes);
  expect(uiChanges.rule.show(changes, mayReadOthers).value).toEqual([]);
});
