import { formatGoDuration } from '@konsul/runtime/core/internal';
import { compileFilter } from '../../../kit/filter/filter-expression.js';
import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import { otherHome } from '../../global/federation/home.js';
import { roleOf } from '../../global/federation/table.js';
import { IDENTITY_NAME } from '../acl/grants.js';
import { findTemplate } from '../acl/rules/templates.js';
import { LIFETIME_MAX_MS, LIFETIME_MIN_MS } from '../acl/token-lifetime.js';
import { tryName } from './bindings.js';
import type { AuthMethodDefinition, BindingRuleDefinition } from './model.js';
import { selectorSchema, variableNames } from './proof/identity.js';
import { type MethodConfig, readMethodConfig } from './proof/method-config.js';
import { authMethodTable, bindingRuleTable } from './table.js';

/**
 * Fills in a missing type from the existing auth method. The type cannot change, so requests need
 * not repeat it.
 */
export function completedMethod(method: AuthMethodDefinition, state: State): AuthMethodDefinition {
  if (method.kind !== '') return method;
  const kind = treeOf(state, authMethodTable).get(tableKey(method.name))?.kind ?? '';
  return { ...method, kind };
}

/** Returns the reason why an auth method cannot work, or undefined if it can. */
export function methodProblem(
  method: AuthMethodDefinition,
  state: State,
  datacenter: string,
): CommandFailure | undefined {
  const read = readMethodConfig(method);
  const reason = read.type === 'problem' ? read.reason : localityProblem(method, state, datacenter);
  if (reason !== undefined) return invalid(`Invalid Auth Method: ${reason}`);
  const { maxTokenTtlMs: ttlMs } = method;
  if (ttlMs === 0) return undefined;
  const [isMore, boundMs] =
    ttlMs > LIFETIME_MAX_MS ? [true, LIFETIME_MAX_MS] : [false, LIFETIME_MIN_MS];
  if (!isMore && ttlMs >= LIFETIME_MIN_MS) return undefined;
  const bound = `${isMore ? 'more' : 'less'} than ${durationText(boundMs)}`;
  return invalid(`MaxTokenTTL ${durationText(ttlMs)} cannot be ${bound}`);
}

/** Returns why this datacenter cannot give the tokens that a method promises, or else undefined. */
export function localityProblem(
  { tokenLocality }: AuthMethodDefinition,
  state: State,
  datacenter: string,
): string | undefined {
  if (!['', 'local', 'global'].includes(tokenLocality)) {
    return "TokenLocality should be one of 'local' or 'global'";
  }
  // Only the home may have methods with global tokens. Otherwise an administrator of one other
  // datacenter could make tokens for all.
  const home = otherHome(state, datacenter);
  if (tokenLocality !== 'global' || home === undefined) return undefined;
  const isPrimary = home === roleOf(state).record?.primary;
  const title = isPrimary ? 'the primary datacenter' : 'the home of the federation';
  return `TokenLocality 'global' can only be used in ${title}, which is "${home}"`;
}

/**
 * Fills in a missing auth method from the existing binding rule. A rule's method cannot change, so
 * requests need not repeat it.
 */
export function completedRule(rule: BindingRuleDefinition, state: State): BindingRuleDefinition {
  if (rule.authMethod !== '') return rule;
  const authMethod = treeOf(state, bindingRuleTable).get(tableKey(rule.id))?.authMethod ?? '';
  return { ...rule, authMethod };
}

/**
 * Returns the reason why the new version of a binding rule could never give any rights, or
 * undefined if it can give some.
 */
export function replacementProblem(
  rule: BindingRuleDefinition,
  state: State,
): CommandFailure | undefined {
  const existing = treeOf(state, bindingRuleTable).get(tableKey(rule.id));
  // Skip the check if the rule does not exist or its method would change: the command itself
  // refuses such a request.
  const isComparable =
    existing !== undefined && tableKey(existing.authMethod) === tableKey(rule.authMethod);
  return isComparable ? ruleProblem(rule, state) : undefined;
}

/**
 * Returns the reason why a binding rule could never give any rights, or undefined if it can give
 * some.
 */
export function ruleProblem(rule: BindingRuleDefinition, state: State): CommandFailure | undefined {
  const { authMethod, selector, bindType, bindName } = rule;
  if (authMethod === '') return invalid('Invalid Binding Rule: no AuthMethod is set');
  const method = treeOf(state, authMethodTable).get(tableKey(authMethod));
  if (method === undefined) {
    return invalid(`cannot find auth method with name ${JSON.stringify(authMethod)}`);
  }
  const config = readMethodConfig(method);
  if (config.type === 'problem') return invalid(`Invalid Auth Method: ${config.reason}`);
  if (selector !== '') {
    const filter = compileFilter(selector, selectorSchema(config));
    if (filter.type === 'failure') {
      return invalid(`invalid Binding Rule: Selector is invalid: ${filter.message}`);
    }
  }
  if (bindType === '') return invalid('Invalid Binding Rule: no BindType is set');
  if (bindName === '') return invalid('Invalid Binding Rule: no BindName is set');
  const reason = nameProblem(rule, config);
  return reason === undefined ? undefined : invalid(`Invalid Binding Rule: ${reason}`);
}

/** The valid names for each bind type. */
const NAMES: Readonly<Record<string, RegExp>> = {
  service: IDENTITY_NAME,
  node: IDENTITY_NAME,
  role: /^[A-Za-z0-9_-]{1,256}$/,
  policy: /^[A-Za-z0-9_/-]{1,128}$/,
};

function nameProblem(rule: BindingRuleDefinition, config: MethodConfig): string | undefined {
  const { bindType, bindName, templateName } = rule;
  const variables = variableNames(config);
  if (bindType === 'templated-policy') {
    const template = findTemplate(bindName);
    if (template === undefined) {
      return `invalid BindName: no templated policy is called ${JSON.stringify(bindName)}`;
    }
    const filled = tryName(templateName, variables);
    if (filled.type === 'problem') return `invalid BindVars: ${filled.reason}`;
    if (template.isNamed === (filled.name !== '')) return undefined;
    const needed = template.isNamed ? 'needs the variable Name' : 'has no variables';
    return `invalid BindVars: ${JSON.stringify(bindName)} ${needed}`;
  }
  const pattern = Object.hasOwn(NAMES, bindType) ? NAMES[bindType] : undefined;
  if (pattern === undefined) return `unknown BindType ${JSON.stringify(bindType)}`;
  const filled = tryName(bindName, variables);
  if (filled.type === 'problem') return `invalid BindName: ${filled.reason}`;
  return pattern.test(filled.name) ? undefined : 'invalid BindName';
}

function invalid(reason: string): CommandFailure {
  return commandFailure('INVALID', reason);
}

function durationText(ms: number): string {
  return formatGoDuration(ms * 1e6);
}
