/**
 * How much a rule allows. Except for `deny`, each level includes the lower ones; from high to low:
 * write, list, read.
 */
export type AccessLevel = 'deny' | 'read' | 'list' | 'write';

/** The resources whose rules have no name, such as `operator = "read"`. */
export const scalarWords = ['acl', 'keyring', 'mesh', 'operator', 'peering'] as const;

/**
 * The resources whose rules have a name, such as `node "web-1" { ... }` or `node_prefix "web-" {
 * ... }`.
 */
export const namedWords = ['agent', 'event', 'key', 'node', 'query', 'service', 'session'] as const;

/** The resource that a rule is about: the rule's first word, without `_prefix`. */
export type RuleWord = (typeof scalarWords)[number] | (typeof namedWords)[number];

/** One rule of a policy. */
export interface AclRule {
  readonly word: RuleWord;
  /** The name in the rule, as written; empty for rules without a name. */
  readonly name: string;
  /** Whether the rule applies to all names with this prefix, not to this name alone. */
  readonly isPrefix: boolean;
  readonly level: AccessLevel;
  /** In rules of services: the access to intentions whose destination is the service. */
  readonly intentions?: AccessLevel;
}

const strictest: readonly AccessLevel[] = ['deny', 'write', 'list', 'read'];

/**
 * The access level that counts if several policies name the same thing: `deny`, or else the one
 * that allows more.
 */
export function strongerLevel(left: AccessLevel, right: AccessLevel): AccessLevel {
  return strictest.indexOf(left) < strictest.indexOf(right) ? left : right;
}

/** Like {@link strongerLevel} for the access to intentions, which a rule may leave out. */
export function strongerIntentions(
  left: AccessLevel | undefined,
  right: AccessLevel | undefined,
): AccessLevel | undefined {
  return left !== undefined && right !== undefined ? strongerLevel(left, right) : (left ?? right);
}

/** Whether a level includes an access. */
export function allows(level: AccessLevel, access: 'read' | 'list' | 'write'): boolean {
  switch (level) {
    case 'write':
      return true;
    case 'list':
      return access !== 'write';
    case 'read':
      return access === 'read';
    case 'deny':
      return false;
  }
}
