import { foldCase } from '../../../store/byte-string.js';
import { type State, tablesIndex } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { type NamedLookup, policiesOf, rolesOf } from './lookup.js';
import type { AclGrants, AclLink, AclPolicy, AclToken } from './model.js';
import { type PolicyRules, type RulesProblem, readRules } from './rules/read-rules.js';
import { RuleSet } from './rules/rule-set.js';
import { findTemplate, nodeIdentityRules, serviceIdentityRules } from './rules/templates.js';
import { policyTable, roleTable } from './table.js';

/**
 * A cache entry: the rules of a token, and the stamps of the trees of policies and roles from which
 * they were computed. The entry is valid until one of these trees changes.
 */
interface Known {
  readonly policies: unknown;
  readonly roles: unknown;
  readonly rules: RuleSet | undefined;
}

/** The parsed rules of each policy. A changed policy is a new object, so entries never go stale. */
const readPolicies = new WeakMap<AclPolicy, PolicyRules | RulesProblem>();
/** The rules of each token by datacenter: this datacenter and the federation's home. */
const knownTokens = new WeakMap<AclToken, Map<string, Known>>();
const stamps = new WeakMap<object, object>();

/** Identifies a version of a tree without keeping it in memory, as each idle token otherwise would. */
function stampOf(tree: object | undefined): object | undefined {
  if (tree === undefined) return undefined;
  let stamp = stamps.get(tree);
  if (stamp === undefined) {
    stamp = {};
    stamps.set(tree, stamp);
  }
  return stamp;
}

/**
 * The rules that a token has in a datacenter: those of its policies, roles, identities and
 * templates. Returns undefined if any of them cannot be read, for example by an older release,
 * because skipping an unreadable rule could allow something that it denies.
 */
export function rulesOfToken(
  state: State,
  token: AclToken,
  datacenter: string,
): RuleSet | undefined {
  const policies = stampOf(state.trees[policyTable.name]);
  const roles = stampOf(state.trees[roleTable.name]);
  const byDatacenter = knownTokens.get(token) ?? new Map<string, Known>();
  const known = byDatacenter.get(datacenter);
  if (known !== undefined && known.policies === policies && known.roles === roles) {
    return known.rules;
  }
  const rules = collectRules(state, token, datacenter);
  byDatacenter.set(datacenter, { policies, roles, rules });
  knownTokens.set(token, byDatacenter);
  return rules;
}

/** Records in `watch` the roles and policies that a token links to, also those that are missing. */
export function watchRulesOf(state: State, token: AclToken, watch: WatchSet): void {
  const policies = policiesOf(state, watch);
  for (const grants of [token, ...linked(token.roles, rolesOf(state, watch))]) {
    for (const { id } of grants.policies) policies.byId(id);
  }
}

/** Whether all roles and policies exist that a token links to. */
export function hasAllLinks(state: State, token: AclToken): boolean {
  const roles = linked(token.roles, rolesOf(state));
  const links = [token, ...roles].flatMap(({ policies }) => policies);
  return (
    roles.length === token.roles.length && linked(links, policiesOf(state)).length === links.length
  );
}

/** An index since which the rules of a token have not changed. */
export function rulesIndexOf(state: State, token: AclToken): number {
  const roles = linked(token.roles, rolesOf(state));
  const links = [token, ...roles].flatMap(({ policies }) => policies);
  const sources = [token, ...roles, ...linked(links, policiesOf(state))];
  // A deleted role or policy leaves only the index of its table.
  const least = hasAllLinks(state, token) ? 0 : tablesIndex(state, roleTable, policyTable);
  return sources.reduce((newest, { modifyIndex }) => Math.max(newest, modifyIndex), least);
}

/** The rules of a token as texts, for agents that hold no replicated state. */
export function ruleTextsOf(state: State, token: AclToken, datacenter: string): readonly string[] {
  const holders = holdersOf(state, token);
  return [
    ...linkedPolicies(state, holders, datacenter).map(({ rules }) => rules),
    ...holders.flatMap((grants) => madeRules(grants, datacenter)),
  ];
}

/** Joins rule texts into one set; undefined if any of them cannot be read. */
export function rulesOfTexts(texts: readonly string[]): RuleSet | undefined {
  return joinRules(texts.map(readRules));
}

function collectRules(state: State, token: AclToken, datacenter: string): RuleSet | undefined {
  const holders = holdersOf(state, token);
  return joinRules([
    ...linkedPolicies(state, holders, datacenter).map(readPolicy),
    ...holders.flatMap((grants) => madeRules(grants, datacenter)).map(readRules),
  ]);
}

function holdersOf(state: State, token: AclToken): readonly AclGrants[] {
  return [token, ...linked(token.roles, rolesOf(state))];
}

function joinRules(read: readonly (PolicyRules | RulesProblem)[]): RuleSet | undefined {
  const usable = read.filter((one) => one.type === 'rules');
  if (usable.length < read.length) return undefined;
  return new RuleSet(usable.flatMap(({ rules }) => rules));
}

function linkedPolicies(
  state: State,
  holders: readonly AclGrants[],
  datacenter: string,
): readonly AclPolicy[] {
  const links = holders.flatMap((grants) => grants.policies);
  const found = new Set(linked(links, policiesOf(state)));
  return [...found].filter(({ datacenters }) => countsIn(datacenters, datacenter));
}

/**
 * The policies or roles that links point to. Links to deleted ones are skipped, so they grant
 * nothing.
 */
function linked<Value>(links: readonly AclLink[], things: NamedLookup<Value>): readonly Value[] {
  return links.map(({ id }) => things.byId(id)).filter((value) => value !== undefined);
}

function readPolicy(policy: AclPolicy): PolicyRules | RulesProblem {
  const known = readPolicies.get(policy);
  if (known !== undefined) return known;
  const read = readRules(policy.rules);
  readPolicies.set(policy, read);
  return read;
}

/** The rule texts that a token gets from its identities and templated policies. */
function madeRules(
  { serviceIdentities, nodeIdentities, templatedPolicies }: AclGrants,
  here: string,
): readonly string[] {
  return [
    ...serviceIdentities
      .filter(({ datacenters }) => countsIn(datacenters, here))
      .map(({ serviceName }) => serviceIdentityRules(serviceName)),
    ...nodeIdentities
      .filter(({ datacenter }) => countsIn([datacenter], here))
      .map(({ nodeName }) => nodeIdentityRules(nodeName)),
    ...templatedPolicies
      .filter(({ datacenters }) => countsIn(datacenters, here))
      // A template that this release does not know becomes an unreadable rule, so that the whole
      // set is refused.
      .map(({ templateName, name }) => findTemplate(templateName)?.rulesOf(name) ?? '?'),
  ];
}

function countsIn(datacenters: readonly string[], here: string): boolean {
  return datacenters.length === 0 || datacenters.some((one) => foldCase(one) === foldCase(here));
}
