import {
  type AccessLevel,
  type AclRule,
  allows,
  strongerLevel,
} from '../../src/features/access/acl/rules/rule.js';
import type { AclDemand, AclResource } from '../../src/request/access-rule.js';
import { foldCase, toByteString } from '../../src/store/byte-string.js';

/** The rules of one resource. */
interface Ruled {
  readonly exact: Map<string, AccessLevel>;
  readonly prefixes: Map<string, AccessLevel>;
  /** The distinct lengths of the prefixes, longest first. */
  lengths: readonly number[];
  /** The names in the rules that allow no write, by their lower-case form. */
  readonly unwritable: { readonly exact: Spellings; readonly prefixes: Spellings };
}

type Spellings = Map<string, string[]>;

/** The resources whose names lookups take in any letter case. A session has the name of its node. */
const CASELESS: readonly AclResource[] = ['intention', 'node', 'query', 'service', 'session'];

/** The rule set of release 0.8, which merges all rules into one index. Tests compare with it. */
export class MergedRuleSet {
  readonly #ruled = new Map<AclResource, Ruled>();

  /** If several rules name the same thing, `deny` wins, or else the rule that allows the most. */
  constructor(rules: Iterable<AclRule>) {
    for (const rule of mergeRules(rules)) {
      this.#add(rule.word, rule, rule.level);
      if (rule.word === 'service') this.#add('intention', rule, intentionsOf(rule));
    }
    for (const ruled of this.#ruled.values()) {
      const lengths = new Set(Array.from(ruled.prefixes.keys(), (prefix) => prefix.length));
      ruled.lengths = [...lengths].sort((left, right) => right - left);
    }
  }

  /** The names and prefixes whose rules allow an access. No rule allows it on a name that begins otherwise. */
  namesAllowing(resource: AclResource, access: AclDemand['access']): readonly string[] {
    const { exact = [], prefixes = [] } = this.#ruled.get(resource) ?? {};
    return [...exact, ...prefixes].flatMap(([name, level]) =>
      allows(level, access) ? [name] : [],
    );
  }

  /**
   * Whether the rules grant a right. If a rule names exactly this name, it decides; otherwise the
   * rule with the longest matching prefix does. Undefined: no rule matches.
   */
  decide(demand: AclDemand): boolean | undefined {
    const { resource, name, access, isPrefix = false, isAny = false } = demand;
    const ruled = this.#ruled.get(resource);
    if (ruled === undefined) {
      // Without rules of their own, `mesh` and `peering` follow the rule for `operator`.
      const isOperators = resource === 'mesh' || resource === 'peering';
      return isOperators ? this.decide({ ...demand, resource: 'operator' }) : undefined;
    }
    if (isPrefix) return decideTree(ruled, name, access);
    if (isAny) return decideAny(ruled, access);
    if (this.guardedSpellingOf(demand) !== undefined) return false;
    const level = levelOf(ruled, name);
    return level === undefined ? undefined : allows(level, access);
  }

  /**
   * The name of a write in another letter case, if a rule for that spelling denies it or only reads.
   * Lookups ignore the case, so a writer of `DB` would get the calls for `db`.
   */
  guardedSpellingOf({ resource, name, access }: AclDemand): string | undefined {
    const ruled = this.#ruled.get(resource);
    if (ruled === undefined || access !== 'write' || !CASELESS.includes(resource)) return undefined;
    const { exact, prefixes } = ruled.unwritable;
    const folded = foldCase(name);
    const starts = ruled.lengths.flatMap((length) =>
      length > name.length ? [] : (prefixes.get(folded.slice(0, length)) ?? []),
    );
    return [...(exact.get(folded) ?? []), ...starts]
      .map((start) => start + name.slice(start.length))
      .find((spelling) => spelling !== name && levelOf(ruled, spelling) !== 'write');
  }

  #add(resource: AclResource, { name, isPrefix }: AclRule, level: AccessLevel): void {
    let ruled = this.#ruled.get(resource);
    if (ruled === undefined) {
      const unwritable = { exact: new Map(), prefixes: new Map() };
      ruled = { exact: new Map(), prefixes: new Map(), lengths: [], unwritable };
      this.#ruled.set(resource, ruled);
    }
    // Store the name of a key as a byte string, because `decide` gets the names of keys in that
    // form.
    const asked = resource === 'key' ? toByteString(name) : name;
    (isPrefix ? ruled.prefixes : ruled.exact).set(asked, level);
    if (level === 'write' || !CASELESS.includes(resource)) return;
    const spellings = isPrefix ? ruled.unwritable.prefixes : ruled.unwritable.exact;
    spellings.set(foldCase(name), [...(spellings.get(foldCase(name)) ?? []), name]);
  }
}

/**
 * Merges rules that have the same word and name and are both exact or both prefix rules. A
 * service's intention rights are merged separately from its access level.
 */
function mergeRules(rules: Iterable<AclRule>): Iterable<AclRule> {
  const merged = new Map<string, AclRule>();
  for (const rule of rules) {
    const place = `${rule.word} ${rule.isPrefix} ${rule.name}`;
    const other = merged.get(place);
    merged.set(place, other === undefined ? rule : mergeTwo(other, rule));
  }
  return merged.values();
}

function mergeTwo(one: AclRule, other: AclRule): AclRule {
  const level = strongerLevel(one.level, other.level);
  const intentions =
    one.intentions !== undefined && other.intentions !== undefined
      ? strongerLevel(one.intentions, other.intentions)
      : (one.intentions ?? other.intentions);
  return { ...one, level, ...(intentions === undefined ? {} : { intentions }) };
}

/** A right to read or write a service includes reading its intentions, unless the rule says otherwise. */
function intentionsOf({ level, intentions }: AclRule): AccessLevel {
  return intentions ?? (level === 'deny' ? 'deny' : 'read');
}

function levelOf(ruled: Ruled, name: string): AccessLevel | undefined {
  return ruled.exact.get(name) ?? coveringLevel(ruled, name);
}

function coveringLevel({ prefixes, lengths }: Ruled, name: string): AccessLevel | undefined {
  for (const length of lengths) {
    if (length > name.length) continue;
    const level = prefixes.get(name.slice(0, length));
    if (level !== undefined) return level;
  }
  return undefined;
}

/**
 * Returns true if any rule allows the access, for whatever name. Otherwise returns false if there
 * is a rule for the empty prefix, and undefined (no rule decides) if there is none.
 */
function decideAny({ exact, prefixes }: Ruled, access: AclDemand['access']): boolean | undefined {
  for (const levels of [exact.values(), prefixes.values()]) {
    for (const level of levels) if (allows(level, access)) return true;
  }
  return prefixes.has('') ? false : undefined;
}

/**
 * Whether the access is allowed on every name that begins with `prefix`: the rule that covers the
 * prefix must allow it, and no rule below the prefix may refuse it. Returns undefined if no rule
 * refuses it and none covers the prefix; the default policy then decides.
 */
function decideTree(
  ruled: Ruled,
  prefix: string,
  access: AclDemand['access'],
): boolean | undefined {
  for (const rules of [ruled.exact, ruled.prefixes]) {
    for (const [name, level] of rules) {
      if (name.startsWith(prefix) && !allows(level, access)) return false;
    }
  }
  const covering = coveringLevel(ruled, prefix);
  return covering === undefined ? undefined : allows(covering, access);
}
