import { expect, test } from 'vitest';
import { itemText } from './item-text';

const common = { Description: 'shop', ModifyIndex: 1 };

test('the text of a policy has its name, datacenters and rules', () => {
  expect(itemText({ ...common, Name: 'p', Datacenters: ['dc1'], Rules: 'acl = "read"' })).toBe(
    'Name: p\nDescription: shop\nDatacenters: dc1\nacl = "read"',
  );
});

test('the text of a token has a line for each source of permissions, and no secret', () => {
  const token = {
    ...common,
    SecretID: 'secret',
    Roles: [{ ID: '1', Name: 'team' }],
    TemplatedPolicies: [{ TemplateName: 'builtin/service', TemplateVariables: { name: 'web' } }],
  };
  expect(itemText(token)).toBe('Description: shop\nrole team\nbuiltin/service web');
});
