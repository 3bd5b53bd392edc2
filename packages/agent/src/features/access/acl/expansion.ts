import { demandAll } from '../../../kit/access-rules.js';
import type { AccessRule } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { tableKey, toByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { count, flag, listCodec, many, messageCodec, text } from '../../../store/message.js';
import { type State, tablesIndex } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { anybody, reader } from './access-rules.js';
import { namesOf } from './endpoints.js';
import { policiesOf, rolesOf, tokensOf } from './lookup.js';
import type { AclPolicy, AclRole, AclToken } from './model.js';
import { policyTable, roleTable, tokenTable } from './table.js';
import type { AccessorInput } from './token-commands.js';

/** The policies and roles that a token is linked to, in full. */
export interface TokenExpansion {
  readonly policies: readonly AclPolicy[];
  readonly roles: readonly AclRole[];
}

/** Allows callers who may read tokens, and any caller who asks about its own token. */
const ownOrReader: AccessRule<AccessorInput, never> = {
  ...demandAll(() => []),
  authorise(request, state, may) {
    const own = tableKey(may.bearer?.accessorId ?? '');
    const rule = own === tableKey(request.accessorId) ? anybody : reader;
    return rule.authorise(request, state, may);
  },
};

/**
 * The policies and roles of a token, and the policies of its roles. Both lists are empty if the
 * token does not exist.
 */
export const tokenExpansion: ReadEndpoint<AccessorInput, TokenExpansion> = {
  name: 'ACL.TokenExpansion',
  kind: 'read',
  rule: ownOrReader,
  request: messageCodec<AccessorInput>({ accessorId: text(1) }),
  response: messageCodec<TokenExpansion>({
    policies: many(1, policyTable.record),
    roles: many(2, roleTable.record),
  }),
  read(state, { accessorId }, watch) {
    const token = tokensOf(state, watch).byAccessor(accessorId);
    const index = tablesIndex(state, tokenTable, roleTable, policyTable);
    return {
      index,
      value: token === undefined ? { policies: [], roles: [] } : expand(state, token),
    };
  },
};

function expand(state: State, token: AclToken): TokenExpansion {
  const roles = token.roles
    .map(({ id }) => rolesOf(state).byId(id))
    .filter((role) => role !== undefined);
  const links = [token, ...roles].flatMap(({ policies }) => policies);
  const policies = new Set(links.map(({ id }) => policiesOf(state).byId(id)));
  return {
    roles: roles.map(namesOf(state, ignoredWatches).role),
    policies: [...policies].filter((policy) => policy !== undefined),
  };
}

/** A right that a caller wants to know about. */
export interface RightQuestion {
  readonly resource: string;
  readonly name: string;
  readonly access: string;
  /** Asks about all names that begin with `name`. */
  readonly isPrefix: boolean;
  /** In responses, 1 if the caller has the right and 0 if not. Always 0 in requests. */
  readonly isAllowed: number;
}

const questions: Codec<readonly RightQuestion[]> = listCodec(
  messageCodec<RightQuestion>({
    resource: text(1),
    name: text(2),
    access: text(3),
    isAllowed: count(4),
    isPrefix: flag(5),
  }),
);

/**
 * Answers which of the listed rights the caller has. It needs no special right, since callers could
 * also find out by trying.
 */
export const aclAuthorize: ReadEndpoint<readonly RightQuestion[], readonly RightQuestion[]> = {
  name: 'ACL.Authorize',
  isUrgent: true,
  kind: 'read',
  rule: {
    authorise: anybody.authorise,
    show: (asked, may) => ({
      value: asked.map((one) => {
        // Decisions get the names of keys as byte strings.
        const name = one.resource === 'key' ? toByteString(one.name) : one.name;
        const demand = { ...one, name } as unknown as Parameters<typeof may>[0];
        return { ...one, isAllowed: may(demand) ? 1 : 0 };
      }),
      isTrimmed: false,
    }),
  },
  request: questions,
  response: questions,
  read: (state, asked) => ({ index: tablesIndex(state, tokenTable, policyTable), value: asked }),
};
