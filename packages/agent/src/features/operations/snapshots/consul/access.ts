import { jsonNamesOf } from '../../../../config/plain-fields.js';
import { tableKey } from '../../../../store/byte-string.js';
import { Hooks } from '../../../../store/hooks.js';
import { emptyState, type State, treeOf } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { importedTokenBody, policyBody, roleBody } from '../../../access/acl/acl-body.js';
import {
  builtInPolicies,
  managementPolicy,
  RESERVED_ID_PREFIX,
} from '../../../access/acl/built-in.js';
import { policyFields, roleFields, tokenFields } from '../../../access/acl/model.js';
import { policyTable, roleTable, tokenTable } from '../../../access/acl/table.js';
import { authMethodBody, bindingRuleBody } from '../../../access/auth-methods/auth-method-body.js';
import { authMethodFields, bindingRuleFields } from '../../../access/auth-methods/model.js';
import { METHOD_TYPES } from '../../../access/auth-methods/proof/method-config.js';
import { authMethodTable, bindingRuleTable } from '../../../access/auth-methods/table.js';
import { methodProblem, ruleProblem } from '../../../access/auth-methods/validation.js';
import { fieldOf, itemsOf, picked, type RecordsOf, textOf, timeMsOf } from './consul-records.js';
import { type Conversion, demandValid, indexesOf } from './conversion.js';
import { Denials } from './denials.js';
import type { Packed } from './msgpack.js';
import { isEnterprise } from './origin.js';
import { flattenRules } from './scoped-rules.js';

const METHOD_FIELDS = [...jsonNamesOf(authMethodFields), 'MaxTokenTTL', 'TokenLocality', 'Config'];
const RULE_FIELDS = [...jsonNamesOf(bindingRuleFields), 'BindVars'];
const TOKEN_FIELDS = [...jsonNamesOf(tokenFields), 'Local', 'AuthMethod'];

/** The tables of access control. A cluster that has it turned off gets none of their rows. */
export const ACCESS_TABLES: readonly number[] = [
  policyTable,
  roleTable,
  authMethodTable,
  bindingRuleTable,
  tokenTable,
].map(({ number }) => number);

/**
 * Converts access control. Every object comes after those that it links to.
 *
 * @param nowMs Milliseconds since 1970; expired tokens are left out.
 * @throws RangeError for invalid times.
 */
export function convertAccess(into: Conversion, recordsOf: RecordsOf, nowMs: number): void {
  // A snapshot may contain links to deleted policies and roles. They grant nothing, so drop them.
  const ids = new Set([
    ...builtInPolicies.map(({ id }) => id),
    ...[...recordsOf('ACLPolicy'), ...recordsOf('ACLRole')].map(idOf),
  ]);
  const denials = new Denials(recordsOf);
  const isOfEnterprise = isEnterprise(recordsOf);
  for (const policy of recordsOf('ACLPolicy')) convertPolicy(into, policy, denials, isOfEnterprise);
  for (const record of recordsOf('ACLRole')) {
    const subject = denials.subjectOf('role', record);
    into.attempt(subject, record, () => {
      const body = { ...picked(record, jsonNamesOf(roleFields)), ...grantsOf(record, ids) };
      const role = { ...roleBody.read(body, 'role'), ...indexesOf(record) };
      into.add(subject, [roleTable, role], { counts: { roles: 1 } });
    });
  }
  const methods = convertMethods(into, recordsOf('ACLAuthMethod'));
  for (const rule of recordsOf('ACLBindingRule')) convertRule(into, rule, { methods, denials });
  for (const token of recordsOf('ACLToken')) convertToken(into, token, { ids, nowMs });
}

function idOf(record: Packed): string {
  return textOf(record, 'ID');
}

function convertPolicy(
  into: Conversion,
  record: Packed,
  denials: Denials,
  isOfEnterprise: boolean,
): void {
  // Built-in policies exist in every cluster already.
  if (idOf(record).startsWith(RESERVED_ID_PREFIX)) return;
  const subject = denials.subjectOf('policy', record);
  into.attempt(subject, record, () => {
    const policy = policyBody.read(picked(record, jsonNamesOf(policyFields)), 'policy');
    const { text: rules, remarks, mayWiden } = flattenRules(policy.rules, isOfEnterprise);
    const row = { ...policy, rules, ...indexesOf(record) };
    into.add(subject, [policyTable, row], { counts: { policies: 1 } });
    if (remarks.length > 0) into.note({ ...subject, denies: mayWiden }, remarks.join('; '));
  });
}

/** @returns a state with the converted methods, against which their rules can be validated. */
function convertMethods(into: Conversion, records: readonly Packed[]): State {
  const empty = emptyState({ hooks: new Hooks([]) });
  const converted = new StateTransaction(empty, 1);
  for (const record of records) {
    const subject = { kind: 'auth method', name: textOf(record, 'Name') };
    into.attempt(subject, record, () => {
      const type = textOf(record, 'Type');
      if (!METHOD_TYPES.includes(type)) return into.leave(subject, `Konsul has no type ${type}`);
      if (itemsOf(fieldOf(record, 'NamespaceRules')).length > 0) {
        return into.leave(subject, 'it has rules for namespaces');
      }
      const method = authMethodBody.read(picked(record, METHOD_FIELDS), 'method');
      demandValid(methodProblem(method, empty, ''));
      const row = { ...method, ...indexesOf(record) };
      converted.table(authMethodTable).put(row);
      into.add(subject, [authMethodTable, row], { counts: { 'auth methods': 1 } });
    });
  }
  return converted.commit().state;
}

function convertRule(
  into: Conversion,
  record: Packed,
  { methods, denials }: { readonly methods: State; readonly denials: Denials },
): void {
  // Nobody logs in with a method that is left out.
  const method = treeOf(methods, authMethodTable).get(tableKey(textOf(record, 'AuthMethod')));
  const denies = method !== undefined && denials.isBoundBy(record);
  const subject = { kind: 'binding rule', name: idOf(record), denies };
  into.attempt(subject, record, () => {
    const rule = bindingRuleBody.read(picked(record, RULE_FIELDS), 'rule');
    const problem = ruleProblem(rule, methods);
    // The rule is of no use without its method, and the method's message has the reason.
    if (problem !== undefined) return into.leave(subject, problem.message);
    const row = { ...rule, ...indexesOf(record) };
    into.add(subject, [bindingRuleTable, row], { counts: { 'binding rules': 1 } });
  });
}

function convertToken(
  into: Conversion,
  record: Packed,
  { ids, nowMs }: { readonly ids: ReadonlySet<string>; readonly nowMs: number },
): void {
  const accessorId = textOf(record, 'AccessorID');
  const isAnonymous = accessorId.startsWith(RESERVED_ID_PREFIX);
  const name = accessorId || textOf(record, 'Description');
  // The holder of a missing token is refused, but callers without a token get the default policy.
  const subject = {
    kind: 'token',
    name,
    denies: isAnonymous,
    isCopied: fieldOf(record, 'Local') !== true,
  };
  into.attempt(subject, record, () => {
    if (accessorId === '' || textOf(record, 'Rules') !== '') {
      return into.leave(subject, 'it is a legacy token; give it policies in place of its rules');
    }
    const expirationMs = timeMsOf(record, 'ExpirationTime');
    if (expirationMs !== undefined && expirationMs <= nowMs) {
      return into.leave(subject, 'it has expired', 'unneeded');
    }
    const grants = {
      ...grantsOf(record, ids),
      Roles: linksOf(record, 'Roles', ids),
      // A legacy token of this type may do everything, whatever its links are.
      ...(textOf(record, 'Type') === 'management' && { Policies: [{ ID: managementPolicy.id }] }),
    };
    // The anonymous token exists in every cluster. Without rights in the snapshot, it is unchanged.
    if (isAnonymous && Object.values(grants).every((list) => list.length === 0)) return;
    const iso = (ms: number | undefined): string | null =>
      ms === undefined ? null : new Date(ms).toISOString();
    const times = {
      CreateTime: iso(timeMsOf(record, 'CreateTime')),
      ExpirationTime: iso(expirationMs),
    };
    const body = { ...picked(record, TOKEN_FIELDS), ...grants, ...times };
    const token = { ...importedTokenBody.read(body, 'token'), ...indexesOf(record) };
    into.add(subject, [tokenTable, token], { counts: { tokens: 1 } });
  });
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
