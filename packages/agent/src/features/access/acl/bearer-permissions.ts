import type { AclBearer, AclPermissions } from '../../../request/access-rule.js';
import { anonymousToken } from './built-in.js';
import type { AclToken } from './model.js';
import type { RuleSet } from './rules/rule-set.js';

/**
 * Makes a function that decides whether a request is allowed: by the rules, or by the default
 * policy if no rule matches. Rights over access control itself always need a rule. If `rules` is
 * undefined, because they could not be read, nothing is allowed.
 */
export function permissionsFrom(parts: {
  readonly rules: RuleSet | undefined;
  readonly defaultPolicy: 'allow' | 'deny';
  readonly bearer: AclBearer;
}): AclPermissions {
  const { rules, defaultPolicy, bearer } = parts;
  const may: AclPermissions = (demand) => {
    if (rules === undefined) return false;
    return rules.decide(demand) ?? (defaultPolicy === 'allow' && demand.resource !== 'acl');
  };
  const reasonAgainst: AclPermissions['reasonAgainst'] = (demand) => {
    const spelling = rules?.guardedSpellingOf(demand);
    return spelling && `Lookups ignore letter case, and a rule forbids writing "${spelling}"`;
  };
  return Object.assign(may, { bearer, reasonAgainst, rules, defaultPolicy });
}

/** The parts of a caller's token that may be shown to others: never its secret. */
export function bearerOf({ accessorId }: Pick<AclToken, 'accessorId'>): AclBearer {
  return { accessorId, isAnonymous: accessorId === anonymousToken.accessorId };
}
