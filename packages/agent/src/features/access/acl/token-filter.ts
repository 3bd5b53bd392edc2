import { type ByteString, tableKey } from '../../../store/byte-string.js';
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

/** The indexed fields. A fleet has a service in nearly every token, so keys for those would cost too much memory. */
const FIELDS = ['policyId', 'roleId', 'authMethod'] as const;
/** A key has only the end of a value, to save memory. The filter drops other tokens under that key. */
const KEY_LENGTH = 8;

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

/** The prefixes under which the index `trait` holds a token: one for each value of an indexed field. */
export function traitsOf(token: AclToken): readonly ByteString[] {
  const traits = [
    ...token.policies.map(({ id }) => traitKey('policyId', id)),
    ...token.roles.map(({ id }) => traitKey('roleId', id)),
    ...(token.authMethod === '' ? [] : [traitKey('authMethod', token.authMethod)]),
  ];
  return [...new Set(traits)];
}

/** A prefix of the index `trait` that holds all matching tokens; undefined if the filter sets no indexed field. */
export function traitAskedBy(filter: TokenFilter): ByteString | undefined {
  const field = FIELDS.find((one) => filter[one] !== '');
  return field && traitKey(field, filter[field]);
}

function traitKey(field: (typeof FIELDS)[number], value: string): ByteString {
  return tableKey(String(FIELDS.indexOf(field)), value.toLowerCase().slice(-KEY_LENGTH));
}

/** Whether one of the links points to this id. An empty id matches every list. */
export function isLinked(links: readonly AclLink[], id: string): boolean {
  return id === '' || links.some((link) => link.id.toLowerCase() === id.toLowerCase());
}
