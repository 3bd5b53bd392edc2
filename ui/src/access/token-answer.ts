import type * as api from '@konsul/client/api';
/** The sources of a token's rights, in words. */
export function grantsOf(token: api.AclTokenListEntry): string {
  const names = [
    ...(token.Policies ?? []).map(({ Name }) => Name),
    ...(token.Roles ?? []).map(({ Name }) => `role ${Name}`),
    ...(token.ServiceIdentities ?? []).map(({ ServiceName }) => `service ${ServiceName}`),
    ...(token.NodeIdentities ?? []).map(({ NodeName }) => `node ${NodeName}`),
    ...(token.TemplatedPolicies ?? []).map(({ TemplateName }) => TemplateName),
  ];
  return names.join(', ') || 'none';
}
