import { DATACENTER_NAME, DATACENTER_NAME_WORDS } from '../../../config/datacenter-name.js';
import { isFailure } from '../../../store/apply-entry.js';
import { foldCase, tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { type NamedLookup, policiesIn } from './lookup.js';
import type { AclGrants, AclLink } from './model.js';
import { findTemplate } from './rules/templates.js';

/** Service and node names that identities accept. Nodes with other names need a policy. */
export const IDENTITY_NAME: RegExp = /^[a-z0-9]([a-z0-9_-]{0,254}[a-z0-9])?$/;
const IDENTITY_NAME_WORDS = "Only lowercase alphanumeric characters, '-' and '_' are allowed";
/**
 * The names that a templated policy accepts. Characters that could end the quoted text in a rule
 * are excluded.
 */
const TEMPLATE_NAME = /^[^"\\$\p{Cc}]{1,256}$/u;

/** The object that gets the rights: a token or a role. */
export interface GrantOwner {
  readonly kind: 'token' | 'role';
  readonly isLocal: boolean;
}

/**
 * Resolves links given by id or by name into links by id, without duplicates. Returns a failure if
 * a linked policy or role does not exist.
 */
export function resolveLinks(
  kind: 'policy' | 'role',
  links: readonly AclLink[],
  things: NamedLookup<{ readonly id: string }>,
): readonly AclLink[] | CommandFailure {
  const ids = new Set<string>();
  for (const { id, name } of links) {
    const found = id === '' ? things.byName(name) : things.byId(id);
    if (found === undefined) {
      const how = id === '' ? `name ${JSON.stringify(name)}` : `ID ${JSON.stringify(id)}`;
      return commandFailure('INVALID', `No such ACL ${kind} with ${how}`);
    }
    ids.add(found.id);
  }
  return Array.from(ids, (id) => ({ id, name: '' }));
}

/**
 * Checks the rights of a token or role, and converts them into their stored form. Returns a failure
 * for an invalid identity or template, or an unknown policy.
 */
export function resolveGrants(
  transaction: StateTransaction,
  owner: GrantOwner,
  given: AclGrants,
): AclGrants | CommandFailure {
  const problem = identityProblem(owner, given) ?? templateProblem(owner, given);
  if (problem !== undefined) return commandFailure('INVALID', problem);
  const policies = resolveLinks('policy', given.policies, policiesIn(transaction));
  if (isFailure(policies)) return policies;
  return {
    policies,
    serviceIdentities: joinDatacenters(given.serviceIdentities, (one) => one.serviceName),
    nodeIdentities: distinct(given.nodeIdentities, (one) => tableKey(one.nodeName, one.datacenter)),
    templatedPolicies: joinDatacenters(
      given.templatedPolicies.map((one) => ({ ...one, templateName: foldCase(one.templateName) })),
      (one) => `${one.templateName} ${one.name}`,
    ),
  };
}

function identityProblem(
  { kind, isLocal }: GrantOwner,
  { serviceIdentities, nodeIdentities }: AclGrants,
): string | undefined {
  for (const { serviceName, datacenters } of serviceIdentities) {
    const identity = `Service identity ${JSON.stringify(serviceName)}`;
    if (serviceName === '') {
      return `Service identity is missing the service name field on this ${kind}`;
    }
    if (isLocal && datacenters.length > 0) {
      return `${identity} cannot specify a list of datacenters on a local token`;
    }
    if (!IDENTITY_NAME.test(serviceName)) {
      return `${identity} has an invalid name. ${IDENTITY_NAME_WORDS}`;
    }
    const problem = datacenterProblem("Service identity's datacenter", datacenters);
    if (problem !== undefined) return problem;
  }
  for (const { nodeName, datacenter } of nodeIdentities) {
    if (nodeName === '') return `Node identity is missing the node name field on this ${kind}`;
    if (datacenter === '') return `Node identity is missing the datacenter field on this ${kind}`;
    if (!IDENTITY_NAME.test(nodeName)) {
      return `Node identity has an invalid name. ${IDENTITY_NAME_WORDS}`;
    }
    const problem = datacenterProblem("Node identity's datacenter", [datacenter]);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function templateProblem(
  { kind, isLocal }: GrantOwner,
  { templatedPolicies }: AclGrants,
): string | undefined {
  for (const { templateName, name, datacenters } of templatedPolicies) {
    if (templateName === '') {
      return `templated policy is missing the template name field on this ${kind}`;
    }
    const quoted = JSON.stringify(templateName);
    const template = findTemplate(templateName);
    if (template === undefined) return `no such ACL templated policy with Name ${quoted}`;
    if (template.isNamed !== (name !== '') || (name !== '' && !TEMPLATE_NAME.test(name))) {
      const needed = template.isNamed
        ? 'needs the variable Name, without quotes, \\ and $'
        : 'has no variables';
      return `validation error for templated policy ${quoted}: it ${needed}`;
    }
    if (isLocal && datacenters.length > 0) {
      return `templated policy ${quoted} cannot specify a list of datacenters on a local token`;
    }
    const problem = datacenterProblem("templated policy's datacenter", datacenters);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/**
 * Returns an error for a text that is not a valid datacenter name, or undefined if all are valid.
 */
export function datacenterProblem(
  subject: string,
  datacenters: readonly string[],
): string | undefined {
  const wrong = datacenters.find((datacenter) => !DATACENTER_NAME.test(datacenter));
  if (wrong === undefined) return undefined;
  return `${subject} must be ${DATACENTER_NAME_WORDS}, got ${JSON.stringify(wrong)}`;
}

/**
 * Merges identities with the same name and joins their datacenters. An identity without datacenters
 * applies in all of them, and so does the merged one.
 */
function joinDatacenters<Item extends { readonly datacenters: readonly string[] }>(
  items: readonly Item[],
  nameOf: (item: Item) => string,
): readonly Item[] {
  const joined = new Map<string, Item>();
  for (const item of items) {
    const before = joined.get(nameOf(item)) ?? item;
    const isEverywhere = before.datacenters.length === 0 || item.datacenters.length === 0;
    const all = isEverywhere ? [] : [...before.datacenters, ...item.datacenters].map(foldCase);
    joined.set(nameOf(item), { ...item, datacenters: [...new Set(all)] });
  }
  return [...joined.values()];
}

function distinct<Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}
