import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import { type Filtered, filteredOut, filterMap } from '../../../store/filtered.js';
import { listCodec, messageCodec, text } from '../../../store/message.js';
import { listValues } from '../../../store/read-table.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { anybody, reader, tokenReader } from './access-rules.js';
import { type BootstrapResult, bootstrapResultCodec } from './bootstrap-commands.js';
import { isDeletedBootstrap, unlessDeleted } from './deleted-bootstrap.js';
import { hiddenTarget, type LinkKind } from './hidden-links.js';
import { policiesOf, rolesOf, tokensOf } from './lookup.js';
import type { AclLink, AclPolicy, AclRole, AclToken, TokenDefinition } from './model.js';
import { policyTable, roleTable, tokenDefinitionCodec, tokenTable } from './table.js';
import type { AccessorInput } from './token-commands.js';
import { type TokenFilter, tokenFilterCodec, tokenMatcher, traitAskedBy } from './token-filter.js';

/** The request for a policy or role by its id, or by its name if the id is empty. */
export interface AclQuery {
  readonly id: string;
  readonly name: string;
}

/** Codec of {@link AclQuery}. */
export const queryCodec: Codec<AclQuery> = messageCodec({ id: text(1), name: text(2) });
const policiesCodec = listCodec(policyTable.record);
const rolesCodec = listCodec(roleTable.record);
const tokensCodec = listCodec(tokenTable.record);

/** One policy, as a list of one or none. */
export const policyGet: ReadEndpoint<AclQuery, readonly AclPolicy[]> = {
  name: 'ACL.PolicyRead',
  kind: 'read',
  // A request without an id or a name only tests the caller's permission.
  globalRead: ({ id, name }) => (id || name ? 'item' : undefined),
  readsGlobal: () => true,
  rule: reader,
  request: queryCodec,
  response: policiesCodec,
  read(state, { id, name }, watch) {
    const policies = policiesOf(state, watch);
    const found = id === '' ? policies.byName(name) : policies.byId(id);
    return { index: tablesIndex(state, policyTable), value: found === undefined ? [] : [found] };
  },
};

/** Lists all policies, sorted by id. The request's fields are ignored. */
export const policyList: ReadEndpoint<AclQuery, readonly AclPolicy[], Filtered<AclPolicy>> = {
  name: 'ACL.PolicyList',
  kind: 'read',
  readsGlobal: () => true,
  rule: reader,
  request: queryCodec,
  response: policiesCodec,
  read: (state, _request, watch) => listValues(state, policyTable, watch),
};

/** One role, as a list of one or none. */
export const roleGet: ReadEndpoint<AclQuery, readonly AclRole[]> = {
  name: 'ACL.RoleRead',
  kind: 'read',
  globalRead: () => 'item',
  readsGlobal: () => true,
  rule: reader,
  request: queryCodec,
  response: rolesCodec,
  read(state, { id, name }, watch) {
    const roles = rolesOf(state, watch);
    const found = id === '' ? roles.byName(name) : roles.byId(id);
    const naming = namesOf(state, watch);
    return {
      index: tablesIndex(state, roleTable, policyTable),
      value: found === undefined ? [] : [naming.role(found)],
    };
  },
};

/** Lists all roles, sorted by id. The request's fields are ignored. */
export const roleList: ReadEndpoint<AclQuery, readonly AclRole[], Filtered<AclRole>> = {
  name: 'ACL.RoleList',
  kind: 'read',
  readsGlobal: () => true,
  rule: reader,
  request: queryCodec,
  response: rolesCodec,
  read(state, _request, watch) {
    const roles = listValues(state, roleTable, watch).value;
    const value = filterMap(roles, namesOf(state, watch).role);
    return { index: tablesIndex(state, roleTable, policyTable), value };
  },
};

/** One token by its accessor, as a list of one or none. */
export const tokenGet: ReadEndpoint<AccessorInput, readonly AclToken[]> = {
  name: 'ACL.TokenRead',
  kind: 'read',
  globalRead: () => 'item',
  rule: tokenReader,
  request: messageCodec<AccessorInput>({ accessorId: text(1) }),
  response: tokensCodec,
  read(state, { accessorId }, watch) {
    return oneToken(state, tokensOf(state, watch).byAccessor(accessorId), watch);
  },
};

/** The request for the caller's own token. */
export interface SecretInput {
  readonly secretId: string;
}

/**
 * Finds a token by its secret, as a list of one or none. Any caller who knows the secret may read
 * its token.
 */
export const tokenSelf: ReadEndpoint<SecretInput, readonly AclToken[]> = {
  name: 'ACL.TokenSelf',
  kind: 'read',
  rule: anybody,
  request: messageCodec<SecretInput>({ secretId: text(1) }),
  response: tokensCodec,
  read(state, { secretId }, watch) {
    return oneToken(state, tokensOf(state, watch).bySecret(secretId), watch);
  },
};

/** Lists all local and global tokens that match the filter. */
export const tokenList: ReadEndpoint<TokenFilter, readonly AclToken[], Filtered<AclToken>> = {
  name: 'ACL.TokenList',
  kind: 'read',
  globalRead: () => 'list',
  rule: tokenReader,
  request: tokenFilterCodec,
  response: tokensCodec,
  read(state, filter, watch) {
    const isWanted = tokenMatcher(filter);
    const trait = traitAskedBy(filter);
    const tree = treeOf(state, tokenTable, trait === undefined ? undefined : 'trait');
    const naming = namesOf(state, watch);
    const value = filterMap(tree.entriesWatched(trait ?? '', watch), ({ value: one }) =>
      isWanted(one) && !isDeletedBootstrap(one) ? naming.token(one) : filteredOut,
    );
    return { index: tablesIndex(state, tokenTable, roleTable, policyTable), value };
  },
};

function oneToken(
  state: State,
  row: AclToken | undefined,
  watch: WatchSet,
): { readonly index: number; readonly value: readonly AclToken[] } {
  const found = unlessDeleted(row);
  const naming = namesOf(state, watch);
  const index = tablesIndex(state, tokenTable, roleTable, policyTable);
  return { index, value: found === undefined ? [] : [naming.token(found)] };
}

/**
 * Fills in the current names of linked policies and roles, and drops links to deleted ones. A link
 * stays while a rollout of the deletion is under way, so that a client which writes back what it has
 * read does not remove it.
 */
export function namesOf(
  state: State,
  watch: WatchSet,
): { role(role: AclRole): AclRole; token(token: AclToken): AclToken } {
  // Watch all policies and all roles, since any of them may be renamed. They change rarely, so this
  // wakes few queries.
  listValues(state, policyTable, watch);
  listValues(state, roleTable, watch);
  const [policies, roles] = [linkNamer(state, 'policy'), linkNamer(state, 'role')];
  return {
    role: (role) => ({ ...role, policies: policies(role.policies) }),
    token: (token) => ({
      ...token,
      policies: policies(token.policies),
      roles: roles(token.roles),
    }),
  };
}

/** Looks each target up only once, since the tokens of a list share few policies and roles. */
function linkNamer(
  state: State,
  kind: LinkKind,
): (links: readonly AclLink[]) => readonly AclLink[] {
  const targets = kind === 'policy' ? policiesOf(state) : rolesOf(state);
  const named = new Map<string, AclLink>();
  const withName = ({ id }: AclLink): AclLink | undefined => {
    if (!named.has(id)) {
      const found = targets.byId(id) ?? hiddenTarget(state, kind, id);
      if (found !== undefined) named.set(id, { id, name: found.name });
    }
    return named.get(id);
  };
  return (links) => links.map(withName).filter((link) => link !== undefined);
}

/** Makes the first management token. Only the leader can read the reset file that allows another. */
export const aclBootstrap: ServerEndpoint<TokenDefinition, BootstrapResult> = {
  name: 'ACL.BootstrapTokens',
  kind: 'server',
  rule: anybody,
  request: tokenDefinitionCodec,
  response: bootstrapResultCodec,
  isLeaderOnly: true,
  isRepeatable: false,
};
