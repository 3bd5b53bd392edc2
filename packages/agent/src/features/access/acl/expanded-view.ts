import type * as api from '@konsul/client/api';
import type { HttpConfig } from '../../../kit/http/route.js';
import type { TokenExpansion } from './expansion.js';
import type { AclGrants, AclToken } from './model.js';
import { findTemplate, nodeIdentityRules, serviceIdentityRules } from './rules/templates.js';
import { policyView, roleView, syntheticPolicyView, tokenView } from './views.js';

/** A token with all policies and roles that give it rights. */
export function expandedTokenView(
  token: AclToken,
  { policies, roles }: TokenExpansion,
  config: Pick<HttpConfig, 'nodeName' | 'acl'>,
): api.AclTokenExpanded {
  const made = [token, ...roles].flatMap(madePolicies);
  const distinct = new Map(made.map((policy) => [policy.ID, policy]));
  return {
    ...tokenView(token),
    ExpandedPolicies: [...policies.map(policyView), ...distinct.values()],
    ExpandedRoles: roles.map(roleView),
    NamespaceDefaultPolicyIDs: null,
    NamespaceDefaultRoleIDs: null,
    AgentACLDefaultPolicy: config.acl.defaultPolicy,
    AgentACLDownPolicy: config.acl.downPolicy,
    ResolvedByAgent: config.nodeName,
  };
}

/** The policies that identities and templates generate. */
function madePolicies(grants: AclGrants): readonly api.AclPolicy[] {
  const { serviceIdentities, nodeIdentities, templatedPolicies } = grants;
  return [
    ...serviceIdentities.map(({ serviceName, datacenters }) =>
      syntheticPolicyView(serviceIdentityRules(serviceName), datacenters, 'service identity'),
    ),
    ...nodeIdentities.map(({ nodeName, datacenter }) =>
      syntheticPolicyView(nodeIdentityRules(nodeName), [datacenter], 'node identity'),
    ),
    ...templatedPolicies.flatMap(({ templateName, name, datacenters }) => {
      const template = findTemplate(templateName);
      const source = `templated policy: ${templateName}`;
      return template === undefined
        ? []
        : [syntheticPolicyView(template.rulesOf(name), datacenters, source)];
    }),
  ];
}
