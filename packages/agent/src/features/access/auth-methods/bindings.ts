import { compileFilter } from '../../../kit/filter/filter-expression.js';
import type { FilterField } from '../../../kit/filter/filter-schema.js';
import type { AclGrants, AclLink } from '../acl/model.js';
import type { BindingRule } from './model.js';
import type { Identity } from './proof/identity.js';

/** The rights that a login gives, from all matching binding rules. */
export interface Bindings extends AclGrants {
  readonly roles: readonly AclLink[];
}

/** The data that the rights of a login depend on, besides the binding rules. */
export interface BindingFacts {
  readonly datacenter: string;
  readonly schema: FilterField;
  hasRole(name: string): boolean;
  hasPolicy(name: string): boolean;
}

/**
 * Collects the rights that all matching rules of an auth method give to an identity, or says why a
 * name cannot be filled in.
 */
export function bindingsOf(
  rules: readonly BindingRule[],
  identity: Identity,
  facts: BindingFacts,
): Bindings | FillProblem {
  const fitting = rules.filter((rule) => isFitting(rule, identity, facts.schema));
  const bound = {
    service: [] as string[],
    node: [] as string[],
    role: [] as string[],
    policy: [] as string[],
  };
  const templates: { readonly templateName: string; readonly name: string }[] = [];
  for (const { bindType, bindName, templateName } of fitting) {
    const isTemplate = bindType === 'templated-policy';
    const filled = fillName(isTemplate ? templateName : bindName, identity.variables);
    if (filled.type === 'problem') return filled;
    if (isTemplate) templates.push({ templateName: bindName, name: filled.name });
    else if (Object.hasOwn(bound, bindType)) {
      bound[bindType as keyof typeof bound].push(filled.name);
    }
  }
  const { datacenter } = facts;
  return {
    serviceIdentities: bound.service.map((serviceName) => ({ serviceName, datacenters: [] })),
    nodeIdentities: bound.node.map((nodeName) => ({ nodeName, datacenter })),
    templatedPolicies: templates.map((template) => ({ ...template, datacenters: [] })),
    roles: bound.role.filter((name) => facts.hasRole(name)).map(linkTo),
    policies: bound.policy.filter((name) => facts.hasPolicy(name)).map(linkTo),
  };
}

/** Whether the bindings give any rights at all. */
export function isBound({ roles, policies, ...others }: Bindings): boolean {
  const { serviceIdentities, nodeIdentities, templatedPolicies } = others;
  const all = [roles, policies, serviceIdentities, nodeIdentities, templatedPolicies];
  return all.some((given) => given.length > 0);
}

/**
 * Whether a rule applies to an identity. A selector that does not fit the method's fields matches
 * nobody; this can happen after the method was changed.
 */
function isFitting({ selector }: BindingRule, { view }: Identity, schema: FilterField): boolean {
  if (selector === '') return true;
  const filter = compileFilter(selector, schema);
  return filter.type === 'filter' && filter.matches(view);
}

function linkTo(name: string): AclLink {
  return { id: '', name };
}

/**
 * Fills in a name with a sample value for every variable, to check that the result can be a valid
 * name.
 */
export function tryName(template: string, variables: readonly string[]): FilledName | FillProblem {
  return fillName(template, new Map(variables.map((name) => [name, 'fake'])));
}

/** Matches a variable such as `${name}`, and `$${`, which stands for a literal `${`. */
const PLACE = /\$\$\{|\$\{([^}]*)\}?/g;

/** A text in which every `${...}` was replaced. */
export interface FilledName {
  readonly type: 'name';
  readonly name: string;
}

/** Why the variables of a text cannot be replaced. */
export interface FillProblem {
  readonly type: 'problem';
  readonly reason: string;
}

/**
 * Replaces every `${...}` with the value of its variable. Returns a problem instead if a variable
 * is unknown.
 */
export function fillName(
  template: string,
  variables: ReadonlyMap<string, string>,
): FilledName | FillProblem {
  let reason: string | undefined;
  const name = template.replace(PLACE, (place, inner?: string) => {
    if (inner === undefined) return place === '$${' ? '${' : place;
    const value = place.endsWith('}') ? variables.get(inner.trim()) : undefined;
    const known = [...variables.keys()].join(', ') || 'none';
    if (value === undefined) reason ??= `${place} is none of its variables, which are ${known}`;
    return value ?? '';
  });
  return reason === undefined ? { type: 'name', name } : { type: 'problem', reason };
}
