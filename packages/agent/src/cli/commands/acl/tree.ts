import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from '../../command.js';

type AclCommands = CommandTree<CommandContext>;

const authMethod: AclCommands = {
  create: {
    synopsis: 'Creates an auth method',
    load: async () => (await import('./auth-method.js')).authMethodCreate,
  },
  delete: {
    synopsis: 'Deletes an auth method',
    load: async () => (await import('./auth-method.js')).authMethodDelete,
  },
  list: {
    synopsis: 'Lists auth methods',
    load: async () => (await import('./auth-method.js')).authMethodList,
  },
  read: {
    synopsis: 'Shows an auth method',
    load: async () => (await import('./auth-method.js')).authMethodRead,
  },
  update: {
    synopsis: 'Changes an auth method',
    load: async () => (await import('./auth-method.js')).authMethodUpdate,
  },
};

const bindingRule: AclCommands = {
  create: {
    synopsis: 'Creates a binding rule',
    load: async () => (await import('./binding-rule.js')).bindingRuleCreate,
  },
  delete: {
    synopsis: 'Deletes a binding rule',
    load: async () => (await import('./binding-rule.js')).bindingRuleDelete,
  },
  list: {
    synopsis: 'Lists binding rules',
    load: async () => (await import('./binding-rule.js')).bindingRuleList,
  },
  read: {
    synopsis: 'Shows a binding rule',
    load: async () => (await import('./binding-rule.js')).bindingRuleRead,
  },
  update: {
    synopsis: 'Changes a binding rule',
    load: async () => (await import('./binding-rule.js')).bindingRuleUpdate,
  },
};

const policy: AclCommands = {
  create: {
    synopsis: 'Creates a policy',
    load: async () => (await import('./policy.js')).policyCreate,
  },
  delete: {
    synopsis: 'Deletes a policy',
    load: async () => (await import('./policy.js')).policyDelete,
  },
  list: {
    synopsis: 'Lists policies',
    load: async () => (await import('./policy.js')).policyList,
  },
  read: {
    synopsis: 'Shows a policy',
    load: async () => (await import('./policy.js')).policyRead,
  },
  update: {
    synopsis: 'Changes a policy',
    load: async () => (await import('./policy.js')).policyUpdate,
  },
};

const role: AclCommands = {
  create: {
    synopsis: 'Creates a role',
    load: async () => (await import('./role.js')).roleCreate,
  },
  delete: {
    synopsis: 'Deletes a role',
    load: async () => (await import('./role.js')).roleDelete,
  },
  list: {
    synopsis: 'Lists roles',
    load: async () => (await import('./role.js')).roleList,
  },
  read: {
    synopsis: 'Shows a role',
    load: async () => (await import('./role.js')).roleRead,
  },
  update: {
    synopsis: 'Changes a role',
    load: async () => (await import('./role.js')).roleUpdate,
  },
};

const token: AclCommands = {
  clone: {
    synopsis: 'Creates a token with the permissions of another',
    load: async () => (await import('./token.js')).tokenClone,
  },
  create: {
    synopsis: 'Creates a token',
    load: async () => (await import('./token.js')).tokenCreate,
  },
  delete: {
    synopsis: 'Deletes a token',
    load: async () => (await import('./token.js')).tokenDelete,
  },
  list: {
    synopsis: 'Lists tokens',
    load: async () => (await import('./token.js')).tokenList,
  },
  read: {
    synopsis: 'Shows a token',
    load: async () => (await import('./token.js')).tokenRead,
  },
  update: {
    synopsis: 'Changes a token',
    load: async () => (await import('./token-update.js')).tokenUpdate,
  },
};

const templatedPolicy: AclCommands = {
  list: {
    synopsis: 'Lists the policy templates',
    load: async () => (await import('./templated-policy.js')).templatedPolicyList,
  },
  preview: {
    synopsis: 'Shows the policy that a template produces',
    load: async () => (await import('./templated-policy.js')).templatedPolicyPreview,
  },
  read: {
    synopsis: 'Shows the purpose of a template',
    load: async () => (await import('./templated-policy.js')).templatedPolicyRead,
  },
};

/** The commands below `acl`. */
export const aclCommands: AclCommands = {
  'auth-method': {
    synopsis: 'Works with auth methods, by which callers log in',
    children: authMethod,
  },
  'binding-rule': {
    synopsis: 'Works with binding rules, which give permissions to logins',
    children: bindingRule,
  },
  bootstrap: {
    synopsis: 'Creates the bootstrap token, which has all permissions',
    load: async () => (await import('./bootstrap.js')).aclBootstrap,
  },
  policy: { synopsis: 'Works with policies: rules for tokens and roles', children: policy },
  role: { synopsis: 'Works with roles: permissions that several tokens share', children: role },
  'set-agent-token': {
    synopsis: 'Gives the agent a token for its own use',
    load: async () => (await import('./set-agent-token.js')).setAgentToken,
  },
  'templated-policy': {
    synopsis: 'Works with templated policies, which are made from a name',
    children: templatedPolicy,
  },
  token: { synopsis: 'Works with tokens, which give callers their permissions', children: token },
};
