import { type Item, itemKinds } from '@konsul/replicator/core/internal';
import { demand } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import { nobody } from '../../access/acl/authorizer.js';
import { ruleTextsOf } from '../../access/acl/caller-rules.js';
import { deletedBootstrap, isDeletedBootstrap } from '../../access/acl/deleted-bootstrap.js';
import type { AclGrants, AclToken } from '../../access/acl/model.js';
import {
  policyDefinitionCodec,
  policyTable,
  roleDefinitionCodec,
  roleTable,
  tokenDefinitionCodec,
  tokenTable,
} from '../../access/acl/table.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { kindOf } from '../../global/federation/replace-items.js';
import { compareRules, type RightsChange } from './compare-rules.js';

/** The settings that decide what rules allow. */
export interface RightsSettings {
  readonly datacenters: readonly string[];
  readonly defaultPolicy: 'allow' | 'deny';
}

/** The new value of an item; undefined deletes it. */
export interface Replacement {
  readonly value: Uint8Array | undefined;
}

type PresentItem = Item & { readonly value: Uint8Array };

/** A value that may replace an item, and whether it must take a right away to be worth a write. */
interface Candidate extends Replacement {
  readonly mustNarrow: boolean;
}

/**
 * Decides about the changes of tokens, policies and roles in one report. A change is accepted only
 * if no token gains a right by it, together with the changes that were accepted before.
 */
export class AclNarrower {
  #state: State;
  readonly #settings: RightsSettings;

  constructor(state: State, settings: RightsSettings) {
    this.#state = state;
    this.#settings = settings;
  }

  /**
   * Yields after each token that it has examined, since a policy can have any number of them.
   *
   * @param reported the valid value that replaced `present` in the reporting datacenter.
   * @returns undefined if the item stays as it is.
   */
  *narrow(
    present: PresentItem,
    reported: Uint8Array | undefined,
  ): Generator<undefined, Replacement | undefined> {
    for (const { value, mustNarrow } of candidatesFor(present, reported)) {
      const after = withValue(this.#state, present.key, value);
      const isTokenGone = isDeletedToken(present.kind, value);
      const change = isTokenGone ? 'narrower' : yield* this.#compare(present, after);
      if (change === 'wider' || (mustNarrow && change === 'same')) continue;
      this.#state = after;
      return { value };
    }
    return undefined;
  }

  *#compare(item: PresentItem, after: State): Generator<undefined, RightsChange> {
    const { datacenters, defaultPolicy } = this.#settings;
    const before = this.#state;
    const compared = new Set<string>();
    let result: RightsChange = 'same';
    for (const token of holdersOf(before, item)) {
      yield;
      if (token === undefined) continue;
      const changed = item.kind === itemKinds.aclToken && treeOf(after, tokenTable).get(item.key);
      const grants = JSON.stringify({ ...grantsOf(token), roles: token.roles });
      if (compared.has(grants)) continue;
      compared.add(grants);
      for (const datacenter of datacenters) {
        const texts = {
          before: ruleTextsOf(before, token, datacenter),
          after: ruleTextsOf(after, changed || token, datacenter),
        };
        const change = compareRules(texts, defaultPolicy);
        if (change === 'wider') return change;
        if (change === 'narrower') result = change;
      }
    }
    return result;
  }
}

/** Whether the value of an item is that of a deleted token. */
function isDeletedToken(kind: Item['kind'], value: Uint8Array | undefined): boolean {
  if (kind !== itemKinds.aclToken) return false;
  return value === undefined || isDeletedBootstrap(demand(tokenDefinitionCodec.decode(value)));
}

/** The values to try in place of an item, in this order. Names stay, because they must be unique. */
function candidatesFor(
  { kind, value }: PresentItem,
  reported: Uint8Array | undefined,
): readonly Candidate[] {
  // Any change would end the mark, and with it the deletion.
  if (isDeletedToken(kind, value)) return [];
  const deletion = [{ value: undefined, mustNarrow: false }];
  if (reported === undefined) return deletion;
  if (kind === itemKinds.aclPolicy) {
    const { rules, datacenters } = demand(policyDefinitionCodec.decode(reported));
    const next = { ...demand(policyDefinitionCodec.decode(value)), rules, datacenters };
    return [{ value: policyDefinitionCodec.encode(next), mustNarrow: true }];
  }
  if (kind === itemKinds.aclRole) {
    const role = demand(roleDefinitionCodec.decode(value));
    const grants = grantsOf(demand(roleDefinitionCodec.decode(reported)));
    return withGrants(role, grants, (next) => roleDefinitionCodec.encode(next));
  }
  const token = demand(tokenDefinitionCodec.decode(value));
  const other = demand(tokenDefinitionCodec.decode(reported));
  // The token was deleted, and another one was created with its accessor.
  if (other.secretId !== token.secretId) return deletion;
  if (isDeletedBootstrap(other)) {
    return [{ value: tokenDefinitionCodec.encode(deletedBootstrap(token)), mustNarrow: false }];
  }
  const grants = { ...grantsOf(other), roles: other.roles };
  return withGrants(token, grants, (next) => tokenDefinitionCodec.encode(next));
}

/** A token or role with the reported grants, and then with only those that both sides have. */
function withGrants<Holder extends AclGrants>(
  holder: Holder,
  grants: AclGrants,
  encode: (holder: Holder) => Uint8Array,
): readonly Candidate[] {
  const common = { ...holder };
  for (const [field, reported] of Object.entries(grants) as [keyof AclGrants, unknown[]][]) {
    const kept = holder[field].filter((one) => reported.some((other) => isSame(one, other)));
    Object.assign(common, { [field]: kept });
  }
  return [
    { value: encode({ ...holder, ...grants }), mustNarrow: true },
    ...(isSame(common, holder) ? [] : [{ value: encode(common), mustNarrow: false }]),
  ];
}

function grantsOf(holder: AclGrants): AclGrants {
  const { policies, serviceIdentities, nodeIdentities, templatedPolicies } = holder;
  return { policies, serviceIdentities, nodeIdentities, templatedPolicies };
}

/**
 * The tokens whose rights depend on an item, and undefined for each other token that was visited.
 * Tokens with only this policy or role stand in for the local tokens of other datacenters.
 */
function* holdersOf(state: State, { key, kind }: Item): Generator<AclToken | undefined> {
  if (kind === itemKinds.aclToken) {
    yield treeOf(state, tokenTable).get(key);
    return;
  }
  const policy = treeOf(state, policyTable).get(key);
  const hasPolicy = ({ policies }: AclGrants): boolean =>
    policies.some(({ id }) => id === policy?.id);
  const bare = { ...nobody, policies: [], roles: [] };
  if (policy !== undefined) yield { ...bare, policies: [{ id: policy.id, name: '' }] };
  const roles = new Set<string>();
  for (const { key: roleKey, value: role } of treeOf(state, roleTable).entries()) {
    if (roleKey !== key && !hasPolicy(role)) continue;
    roles.add(role.id);
    yield { ...bare, roles: [{ id: role.id, name: '' }] };
  }
  for (const { value: token } of treeOf(state, tokenTable).entries()) {
    yield hasPolicy(token) || token.roles.some(({ id }) => roles.has(id)) ? token : undefined;
  }
}

function withValue(state: State, key: string, value: Uint8Array | undefined): State {
  const transaction = new StateTransaction(state, Number.MAX_SAFE_INTEGER - 1);
  const kind = kindOf(globalKindsOf(state), key);
  if (value === undefined) kind?.delete(transaction, key);
  else kind?.put(transaction, key, value);
  return transaction.commit().state;
}
