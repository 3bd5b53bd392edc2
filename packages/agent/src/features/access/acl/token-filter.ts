import type { Codec } from '../../../store/codec.js';
import { messageCodec, text } from '../../../store/message.js';
import type { AclLink, AclToken } from './model.js';

/** Selects tokens. An empty field matches all. */
export interface TokenFilter {
  readonly policyId: string;
  readonly roleId: string;
  readonly authMethod: string;
  readonly serviceName: string;
}

/** Servers of 0.10 read the numbers 1 and 2 as other fields. They skip these, and send all tokens. */
export const tokenFilterCodec: Codec<TokenFilter> = messageCodec({
  policyId: text(3),
  roleId: text(4),
  authMethod: text(5),
  serviceName: text(6),
});

/** Makes a function that says whether a token matches the filter. */
export function tokenMatcher(filter: TokenFilter): (token: AclToken) => boolean {
  const method = filter.authMethod.toLowerCase();
  const service = filter.serviceName;
  return ({ policies, roles, authMethod, serviceIdentities }) =>
    isLinked(policies, filter.policyId) &&
    isLinked(roles, filter.roleId) &&
    (method === '' || authMethod.toLowerCase() === method) &&
    (service === '' || serviceIdentities.some(({ serviceName }) => serviceName === service));
}

/** Whether one of the links points to this id. An empty id matches every list. */
export function isLinked(links: readonly AclLink[], id: string): boolean {
  return id === '' || links.some((link) => link.id.toLowerCase() === id.toLowerCase());
}
