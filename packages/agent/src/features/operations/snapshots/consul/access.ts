import { jsonNamesOf } from '../../../../config/plain-fields.js';
import { builtInPolicies, RESERVED_ID_PREFIX } from '../../../access/acl/built-in.js';
import { policyFields, roleFields, tokenFields } from '../../../access/acl/model.js';
import { authMethodFields, bindingRuleFields } from '../../../access/auth-methods/model.js';
import { METHOD_TYPES } from '../../../access/auth-methods/proof/method-config.js';
import { fieldOf, itemsOf, picked, textOf, timeMsOf } from './consul-records.js';
import type { Packed } from './msgpack.js';

/** An object of access control, as a body for the API. */
export type AccessBody = Readonly<Record<string, unknown>>;

/**
 * The ACL objects of a snapshot, in the order in which they can be imported: policies and roles
 * before the tokens that link to them.
 */
export interface TakenAccess {
  readonly policies: readonly AccessBody[];
  readonly roles: readonly AccessBody[];
  readonly authMethods: readonly AccessBody[];
  readonly bindingRules: readonly AccessBody[];
  readonly tokens: readonly AccessBody[];
}

/**
 * Buffers a snapshot's ACL records until all have been read, because tokens come before the
 * policies and roles that they link to.
 */
export class AccessRecords {
  readonly #records: Readonly<Record<string, Packed[]>> = {
    ACLPolicy: [],
    ACLRole: [],
    ACLAuthMethod: [],
    ACLBindingRule: [],
    ACLToken: [],
  };

  /** Adds a record. @returns false if the record does not belong to access control. */
  add(type: string, value: Packed): boolean {
    const records = Object.hasOwn(this.#records, type) ? this.#records[type] : undefined;
    records?.push(value);
    return records !== undefined;
  }

  /**
   * Selects the objects that can be imported.
   *
   * @param nowMs Milliseconds since 1970; expired tokens are left out.
   * @param leave is called for each object that is left out, with a plural description of its kind.
   * @throws RangeError for invalid times.
   */
  taken(nowMs: number, leave: (what: string) => void): TakenAccess {
    const { ACLPolicy = [], ACLRole = [], ACLToken = [] } = this.#records;
    const { ACLAuthMethod = [], ACLBindingRule = [] } = this.#records;
    // A Consul snapshot may contain links to deleted policies and roles. They grant nothing, so
    // drop them.
    const known = [...builtInPolicies.map(({ id }) => id), ...[...ACLPolicy, ...ACLRole].map(idOf)];
    const ids = new Set(known);
    const authMethods = ACLAuthMethod.flatMap((method) => methodOf(method, leave));
    const names = new Set(authMethods.map((method) => method['Name']));
    const bindingRules = ACLBindingRule.flatMap((rule) => {
      if (names.has(textOf(rule, 'AuthMethod'))) return [picked(rule, RULE_FIELDS)];
      leave('binding rules of auth methods that are not here');
      return [];
    });
    return {
      // Built-in policies exist in every cluster already.
      policies: ACLPolicy.filter((policy) => !idOf(policy).startsWith(RESERVED_ID_PREFIX)).map(
        (policy) => picked(policy, POLICY_FIELDS),
      ),
      roles: ACLRole.map((role) => ({
        ...picked(role, jsonNamesOf(roleFields)),
        ...grantsOf(role, ids),
      })),
      authMethods,
      bindingRules,
      tokens: ACLToken.flatMap((token) => tokenOf(token, { ids, nowMs, leave })),
    };
  }
}

const POLICY_FIELDS = jsonNamesOf(policyFields);
const METHOD_FIELDS = [...jsonNamesOf(authMethodFields), 'MaxTokenTTL', 'TokenLocality', 'Config'];
const RULE_FIELDS = [...jsonNamesOf(bindingRuleFields), 'BindVars'];
const TOKEN_FIELDS = [...jsonNamesOf(tokenFields), 'Local', 'AuthMethod'];

function idOf(value: Packed): string {
  return textOf(value, 'ID');
}

function methodOf(method: Packed, leave: (what: string) => void): readonly AccessBody[] {
  const type = textOf(method, 'Type');
  if (!METHOD_TYPES.includes(type)) {
    leave(`auth methods of type ${type}`);
  } else if (itemsOf(fieldOf(method, 'NamespaceRules')).length > 0) {
    leave('auth methods with rules for namespaces');
  } else {
    return [picked(method, METHOD_FIELDS)];
  }
  return [];
}

function tokenOf(
  token: Packed,
  {
    ids,
    nowMs,
    leave,
  }: {
    readonly ids: ReadonlySet<string>;
    readonly nowMs: number;
    readonly leave: (what: string) => void;
  },
): readonly AccessBody[] {
  const accessorId = textOf(token, 'AccessorID');
  // Skip legacy tokens from Consul versions before policies existed. They have inline rules or no
  // accessor id.
  if (accessorId === '' || textOf(token, 'Rules') !== '') {
    leave('legacy tokens');
    return [];
  }
  const expirationMs = timeMsOf(token, 'ExpirationTime');
  if (expirationMs !== undefined && expirationMs <= nowMs) {
    leave('expired tokens');
    return [];
  }
  const grants = { ...grantsOf(token, ids), Roles: linksOf(token, 'Roles', ids) };
  // The anonymous token exists in every cluster already. If it has no rights in the snapshot, do
  // not change it.
  const isEmpty = Object.values(grants).every((list) => list.length === 0);
  if (accessorId.startsWith(RESERVED_ID_PREFIX) && isEmpty) return [];
  const createdMs = timeMsOf(token, 'CreateTime');
  return [
    {
      ...picked(token, TOKEN_FIELDS),
      ...grants,
      ...(createdMs === undefined ? {} : { CreateTime: new Date(createdMs).toISOString() }),
      ...(expirationMs === undefined
        ? {}
        : { ExpirationTime: new Date(expirationMs).toISOString() }),
    },
  ];
}

function grantsOf(
  value: Packed,
  ids: ReadonlySet<string>,
): Readonly<Record<string, readonly unknown[]>> {
  return {
    Policies: linksOf(value, 'Policies', ids),
    ServiceIdentities: itemsOf(fieldOf(value, 'ServiceIdentities')).map((identity) =>
      picked(identity, ['ServiceName', 'Datacenters']),
    ),
    NodeIdentities: itemsOf(fieldOf(value, 'NodeIdentities')).map((identity) =>
      picked(identity, ['NodeName', 'Datacenter']),
    ),
    TemplatedPolicies: itemsOf(fieldOf(value, 'TemplatedPolicies')).map((policy) =>
      picked(policy, ['TemplateName', 'TemplateVariables', 'Datacenters']),
    ),
  };
}

function linksOf(
  value: Packed,
  field: 'Policies' | 'Roles',
  ids: ReadonlySet<string>,
): readonly { readonly ID: string }[] {
  const links = itemsOf(fieldOf(value, field)).map((link) => ({ ID: idOf(link) }));
  return links.filter(({ ID }) => ids.has(ID));
}
