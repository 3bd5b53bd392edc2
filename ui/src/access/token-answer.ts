interface Named {
  readonly Name: string;
}

/** A token as the API returns it. The pages never show the secret of an existing token. */
export interface AclToken {
  readonly AccessorID: string;
  readonly Description: string;
  readonly Local: boolean;
  readonly CreateTime: string;
  readonly ExpirationTime?: string;
  readonly AuthMethod?: string;
  readonly Policies?: readonly Named[] | null;
  readonly Roles?: readonly Named[] | null;
  readonly ServiceIdentities?: readonly { readonly ServiceName: string }[] | null;
  readonly NodeIdentities?: readonly { readonly NodeName: string }[] | null;
  readonly TemplatedPolicies?: readonly { readonly TemplateName: string }[] | null;
}

/** The sources of a token's rights, in words. */
export function grantsOf(token: AclToken): string {
  const names = [
    ...(token.Policies ?? []).map(({ Name }) => Name),
    ...(token.Roles ?? []).map(({ Name }) => `role ${Name}`),
    ...(token.ServiceIdentities ?? []).map(({ ServiceName }) => `service ${ServiceName}`),
    ...(token.NodeIdentities ?? []).map(({ NodeName }) => `node ${NodeName}`),
    ...(token.TemplatedPolicies ?? []).map(({ TemplateName }) => TemplateName),
  ];
  return names.join(', ') || 'none';
}
