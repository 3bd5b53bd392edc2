import { foldCase } from '../../../store/byte-string.js';
import { type State, tablesIndex } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { KnownRules } from './known-rules.js';
import { type NamedLookup, policiesOf, rolesOf } from './lookup.js';
import type { AclGrants, AclLink, AclPolicy, AclToken } from './model.js';
import { type CompiledRules, compileText } from './rules/compiled-rules.js';
import { RULES_LENGTH_MAX } from './rules/read-rules.js';
import { RuleSet } from './rules/rule-set.js';
import { findTemplate, nodeIdentityRules, serviceIdentityRules } from './rules/templates.js';
import { policyTable, roleTable } from './table.js';

/** The compiled rules of each policy. A changed policy is a new object, so entries never go stale. */
const compiledPolicies = new WeakMap<AclPolicy, CompiledRules | undefined>();
/** All agents of a process share it, as they share the heap. */
export const knownRules: KnownRules = new KnownRules();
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
 * templates. Returns undefined if any of them cannot be read, for example those of a later release,
 * because skipping an unreadable rule could allow something that it denies. A token that is in use
 * keeps its set until its own rules change.
 */
export function rulesOfToken(
  state: State,
  token: AclToken,
  datacenter: string,
): RuleSet | undefined {
  const policies = stampOf(state.trees[policyTable.name]);
  const roles = stampOf(state.trees[roleTable.name]);
  const known = knownRules.get(token, datacenter);
  if (known !== undefined && known.policies === policies && known.roles === roles) {
    return known.rules;
  }
  const parts = partsOf(state, token, datacenter);
  if (known?.rules !== undefined && consistsOf(known.rules, parts)) {
    known.policies = policies;
    known.roles = roles;
    return known.rules;
  }
  const rules = joinParts(parts);
  knownRules.set(token, datacenter, { policies, roles, rules });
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
  return joinParts(texts.map(compileText));
}

/** Compiled rules; undefined stands for a text that cannot be read. */
type Parts = readonly (CompiledRules | undefined)[];

function partsOf(state: State, token: AclToken, datacenter: string): Parts {
  const holders = holdersOf(state, token);
  return [
    ...linkedPolicies(state, holders, datacenter).map(compilePolicy),
    ...holders.flatMap((grants) => madeRules(grants, datacenter)).map(compileText),
  ];
}

function consistsOf(rules: RuleSet, parts: Parts): boolean {
  return rules.parts.length === parts.length && rules.parts.every((one, at) => one === parts[at]);
}

function holdersOf(state: State, token: AclToken): readonly AclGrants[] {
  return [token, ...linked(token.roles, rolesOf(state))];
}

function joinParts(parts: Parts): RuleSet | undefined {
  return parts.every((part) => part !== undefined) ? RuleSet.of(parts) : undefined;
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

function compilePolicy(policy: AclPolicy): CompiledRules | undefined {
  if (!compiledPolicies.has(policy)) compiledPolicies.set(policy, compileText(policy.rules));
  return compiledPolicies.get(policy);
}

/** The rule texts that a token gets from its identities and templated policies. */
function madeRules(
  { serviceIdentities, nodeIdentities, templatedPolicies }: AclGrants,
  here: string,
): readonly string[] {
  const identities = [
    ...serviceIdentities
      .filter(({ datacenters }) => countsIn(datacenters, here))
      .map(({ serviceName }) => serviceIdentityRules(serviceName)),
    ...nodeIdentities
      .filter(({ datacenter }) => countsIn([datacenter], here))
      .map(({ nodeName }) => nodeIdentityRules(nodeName)),
  ];
  return [
    ...joinTexts(identities),
    ...templatedPolicies
      .filter(({ datacenters }) => countsIn(datacenters, here))
      // A template that this release does not know becomes an unreadable rule, so that the whole
      // set is refused.
      .map(({ templateName, name }) => findTemplate(templateName)?.rulesOf(name) ?? '?'),
  ];
}

/** A gateway may have hundreds of identities, and each decision looks into the rules of every text. */
function joinTexts(texts: readonly string[]): readonly string[] {
  const joined: string[] = [];
  for (const text of texts) {
    const last = joined.at(-1);
    if (last === undefined || last.length + text.length >= RULES_LENGTH_MAX) joined.push(text);
    else joined[joined.length - 1] = `${last}\n${text}`;
  }
  return joined;
}

function countsIn(datacenters: readonly string[], here: string): boolean {
  return datacenters.length === 0 || datacenters.some((one) => foldCase(one) === foldCase(here));
}
