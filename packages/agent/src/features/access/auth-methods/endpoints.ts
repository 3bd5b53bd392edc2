import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { writeEndpoint } from '../../../kit/write-endpoint.js';
import type { AccessRule } from '../../../request/access-rule.js';
import type { ReadEndpoint, ServerEndpoint, WriteEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Filtered, filterMap } from '../../../store/filtered.js';
import { Hooks } from '../../../store/hooks.js';
import { listCodec, messageCodec, text, textsByName } from '../../../store/message.js';
import { listValue, listValues } from '../../../store/read-table.js';
import { emptyState, type State, tablesIndex, treeOf } from '../../../store/state.js';
import { aclWrite, anybody, reader, writer } from '../acl/access-rules.js';
import { HIDDEN } from '../acl/built-in.js';
import { type AclQuery, queryCodec } from '../acl/endpoints.js';
import type { AclToken } from '../acl/model.js';
import type { IdInput } from '../acl/policy-commands.js';
import { tokenTable } from '../acl/table.js';
import { audienceProblem } from './audience-rule.js';
import { deleteAuthMethod, type MethodInput, setAuthMethod } from './method-commands.js';
import type {
  AuthMethod,
  AuthMethodDefinition,
  BindingRule,
  BindingRuleDefinition,
} from './model.js';
import {
  createBindingRule,
  deleteBindingRule,
  importBindingRule,
  updateBindingRule,
} from './rule-commands.js';
import { authMethodTable, bindingRuleTable, methodKey } from './table.js';
import {
  completedMethod,
  completedRule,
  methodProblem,
  replacementProblem,
  ruleProblem,
} from './validation.js';

const methodsCodec = listCodec(authMethodTable.record);
const rulesCodec = listCodec(bindingRuleTable.record);

/** Hides the service account token of Kubernetes methods from callers who may not change auth methods. */
const methodReader: AccessRule<unknown, readonly AuthMethod[]> = {
  authorise: reader.authorise,
  show: (methods, may) => ({
    value: may(aclWrite) ? methods : methods.map(withoutSecrets),
    isTrimmed: false,
  }),
};

function withoutSecrets(method: AuthMethod): AuthMethod {
  if (method.kind !== 'kubernetes') return method;
  const config = JSON.parse(method.config) as Readonly<Record<string, unknown>>;
  const shown = Object.entries(config).map(([field, value]) =>
    /^service_?account_?jwt$/i.test(field) ? [field, HIDDEN] : [field, value],
  );
  return { ...method, config: JSON.stringify(Object.fromEntries(shown)) };
}

/** One auth method, as a list of one or none. */
export const authMethodGet: ReadEndpoint<AclQuery, readonly AuthMethod[]> = {
  name: 'ACL.AuthMethodRead',
  kind: 'read',
  rule: methodReader,
  request: queryCodec,
  response: methodsCodec,
  read: (state, { name }, watch) => listValue(state, authMethodTable, tableKey(name), watch),
};

/** Lists all auth methods, sorted by name. The request's fields are ignored. */
export const authMethodList: ReadEndpoint<AclQuery, readonly AuthMethod[], Filtered<AuthMethod>> = {
  name: 'ACL.AuthMethodList',
  kind: 'read',
  rule: methodReader,
  request: queryCodec,
  response: methodsCodec,
  read: (state, _request, watch) => listValues(state, authMethodTable, watch),
};

/** One binding rule, as a list of one or none. */
export const bindingRuleGet: ReadEndpoint<AclQuery, readonly BindingRule[]> = {
  name: 'ACL.BindingRuleRead',
  kind: 'read',
  rule: reader,
  request: queryCodec,
  response: rulesCodec,
  read: (state, { id }, watch) => listValue(state, bindingRuleTable, tableKey(id), watch),
};

/** Lists the binding rules of the auth method `name`, or all of them, sorted by id. */
export const bindingRuleList: ReadEndpoint<
  AclQuery,
  readonly BindingRule[],
  Filtered<BindingRule>
> = {
  name: 'ACL.BindingRuleList',
  kind: 'read',
  rule: reader,
  request: queryCodec,
  response: rulesCodec,
  read(state, { name }, watch) {
    if (name === '') return listValues(state, bindingRuleTable, watch);
    const rules = treeOf(state, bindingRuleTable, 'method').entriesWatched(methodKey(name), watch);
    const index = tablesIndex(state, bindingRuleTable);
    return { index, value: filterMap(rules, ({ value }) => value) };
  },
};

/**
 * Adds two steps that run before an endpoint writes its command: the request is completed from the
 * current state, and then validated. The validation is not part of the command, because all
 * releases must apply the log in the same way, and another release may parse selectors differently.
 */
function judged<Request, Response>(
  endpoint: WriteEndpoint<Request, Response>,
  complete: (request: Request, state: State) => Request,
  problemOf: (
    request: Request,
    state: State,
    datacenter: string,
  ) => ReturnType<typeof methodProblem>,
): WriteEndpoint<Request, Response> {
  return {
    ...endpoint,
    command(given, facts, state = emptyState({ hooks: new Hooks([]) })) {
      const request = complete(given, state);
      return (
        problemOf(request, state, facts?.datacenter ?? '') ??
        endpoint.command(request, facts, state)
      );
    },
  };
}

export const authMethodSet: WriteEndpoint<AuthMethodDefinition, AuthMethod> = judged(
  writeEndpoint<AuthMethodDefinition, AuthMethod>(setAuthMethod, {
    name: 'ACL.AuthMethodSet',
    rule: writer,
    response: authMethodTable.record,
  }),
  completedMethod,
  (method, state, datacenter) =>
    methodProblem(method, state, datacenter) ?? audienceProblem(method, state),
);
export const authMethodDelete: WriteEndpoint<MethodInput, boolean> = writeEndpoint<
  MethodInput,
  boolean
>(deleteAuthMethod, { name: 'ACL.AuthMethodDelete', rule: writer, response: outcomeCodec });

export const bindingRuleCreate: WriteEndpoint<BindingRuleDefinition, BindingRule> = judged(
  writeEndpoint<BindingRuleDefinition, BindingRule>(createBindingRule, {
    name: 'ACL.BindingRuleCreate',
    rule: writer,
    response: bindingRuleTable.record,
  }),
  completedRule,
  ruleProblem,
);
export const bindingRuleUpdate: WriteEndpoint<BindingRuleDefinition, BindingRule> = judged(
  writeEndpoint<BindingRuleDefinition, BindingRule>(updateBindingRule, {
    name: 'ACL.BindingRuleUpdate',
    rule: writer,
    response: bindingRuleTable.record,
  }),
  completedRule,
  replacementProblem,
);
export const bindingRuleImport: WriteEndpoint<BindingRuleDefinition, BindingRule> = judged(
  writeEndpoint<BindingRuleDefinition, BindingRule>(importBindingRule, {
    name: 'ACL.BindingRuleImport',
    rule: writer,
    response: bindingRuleTable.record,
  }),
  completedRule,
  ruleProblem,
);
export const bindingRuleDelete: WriteEndpoint<IdInput, boolean> = writeEndpoint<IdInput, boolean>(
  deleteBindingRule,
  { name: 'ACL.BindingRuleDelete', rule: writer, response: outcomeCodec },
);

/** The request of a login: the auth method and a proof of identity. */
export interface LoginRequest {
  readonly authMethod: string;
  readonly bearerToken: string;
  /** Texts that the caller chooses; they become part of the token's description. */
  readonly meta: Readonly<Record<string, string>>;
}

/**
 * Makes a token for a caller who proves an identity to an auth method. The leader does this, since
 * its state always has the newest methods and rules. The leader may first have to fetch keys or ask
 * Kubernetes for a review.
 */
export const aclLogin: ServerEndpoint<LoginRequest, AclToken> = {
  name: 'ACL.Login',
  kind: 'server',
  rule: anybody,
  request: messageCodec<LoginRequest>({
    authMethod: text(1),
    bearerToken: text(2),
    meta: textsByName(3),
  }),
  response: tokenTable.record,
  isLeaderOnly: true,
  isRepeatable: false,
};
