import type { AclDemand, AclResource } from '../../../../request/access-rule.js';
import { foldCase } from '../../../../store/byte-string.js';
import { CompiledRules, type WordRules } from './compiled-rules.js';
import {
  type AccessLevel,
  type AclRule,
  allows,
  strongerIntentions,
  strongerLevel,
} from './rule.js';

type Access = AclDemand['access'];
type Form = 'exact' | 'prefixes';

const FORMS: readonly Form[] = ['exact', 'prefixes'];

/** The resources whose names lookups take in any letter case. A session has the name of its node. */
const CASELESS: readonly AclResource[] = ['intention', 'node', 'query', 'service', 'session'];

/**
 * The joined rules of any number of policies. If several rules name the same thing, `deny` wins, or
 * else the rule that allows the most. The set copies no rule: each decision looks into every part.
 */
export class RuleSet {
  #parts: readonly CompiledRules[];

  constructor(rules: readonly AclRule[]) {
    this.#parts = rules.length === 0 ? [] : [new CompiledRules(rules)];
  }

  static of(parts: readonly CompiledRules[]): RuleSet {
    const set = new RuleSet([]);
    set.#parts = parts;
    return set;
  }

  get parts(): readonly CompiledRules[] {
    return this.#parts;
  }

  /** A text that is equal only for sets that decide alike, so that their tokens can share results. */
  describe(): string {
    return this.#parts.map((part) => part.describe()).join();
  }

  /** The names and prefixes whose rules allow an access. No rule allows it on a name that begins otherwise. */
  namesAllowing(resource: AclResource, access: Access): readonly string[] {
    return [...new Set(this.#rulesOn(resource).namesAllowing(access))];
  }

  /**
   * Whether the rules grant a right. If a rule names exactly this name, it decides; otherwise the
   * rule with the longest matching prefix does. Undefined: no rule matches.
   */
  decide(demand: AclDemand): boolean | undefined {
    const { resource, name, access, isPrefix = false, isAny = false } = demand;
    const rules = this.#rulesOn(resource);
    if (rules.isEmpty) {
      // Without rules of their own, `mesh` and `peering` follow the rule for `operator`.
      const isOperators = resource === 'mesh' || resource === 'peering';
      return isOperators ? this.decide({ ...demand, resource: 'operator' }) : undefined;
    }
    if (isPrefix) return rules.decideTree(name, access);
    if (isAny) return rules.decideAny(access);
    if (this.guardedSpellingOf(demand) !== undefined) return false;
    const level = rules.levelOf(name);
    return level === undefined ? undefined : allows(level, access);
  }

  /**
   * The name of a write in another letter case, if a rule for that spelling denies it or only reads.
   * Lookups ignore the case, so a writer of `DB` would get the calls for `db`.
   */
  guardedSpellingOf({ resource, name, access }: AclDemand): string | undefined {
    if (access !== 'write' || !CASELESS.includes(resource)) return undefined;
    return this.#rulesOn(resource).unwritableSpellingOf(name);
  }

  #rulesOn(resource: AclResource): ResourceRules {
    const word = resource === 'intention' ? 'service' : resource;
    const found: WordRules[] = [];
    for (const { words } of this.#parts) {
      const rules = words.get(word);
      if (rules !== undefined) found.push(rules);
    }
    return new ResourceRules(found, resource === 'intention');
  }
}

/**
 * The rules of all parts of a set on one resource. Rules with one name allow an access together only
 * if one of them does, and refuse it only if one of them does. So a search may begin in single parts.
 */
class ResourceRules {
  readonly #parts: readonly WordRules[];
  readonly #isIntention: boolean;

  constructor(parts: readonly WordRules[], isIntention: boolean) {
    this.#parts = parts;
    this.#isIntention = isIntention;
  }

  get isEmpty(): boolean {
    return this.#parts.length === 0;
  }

  levelOf(name: string): AccessLevel | undefined {
    return this.#joinedLevel('exact', name) ?? this.#coveringLevel(name);
  }

  *namesAllowing(access: Access): Generator<string> {
    for (const form of FORMS) {
      for (const part of this.#parts) {
        for (const [name, rule] of part[form]) {
          if (this.#ruleAllows(rule, access) && !this.#refuses(form, name, access)) yield name;
        }
      }
    }
  }

  /**
   * Returns true if any rule allows the access, for whatever name. Otherwise returns false if there
   * is a rule for the empty prefix, and undefined (no rule decides) if there is none.
   */
  decideAny(access: Access): boolean | undefined {
    if (this.namesAllowing(access).next().done !== true) return true;
    return this.#joinedLevel('prefixes', '') === undefined ? undefined : false;
  }

  /**
   * Whether the access is allowed on every name that begins with `prefix`: the rule that covers the
   * prefix must allow it, and no rule below the prefix may refuse it. Returns undefined if no rule
   * refuses it and none covers the prefix; the default policy then decides.
   */
  decideTree(prefix: string, access: Access): boolean | undefined {
    for (const part of this.#parts) {
      const names = this.#namesRefusing(part, access);
      for (let at = firstFrom(names, prefix); at < names.length; at += 1) {
        const name = names[at] as string;
        if (!name.startsWith(prefix)) break;
        if (FORMS.some((form) => this.#refuses(form, name, access))) return false;
      }
    }
    const covering = this.#coveringLevel(prefix);
    return covering === undefined ? undefined : allows(covering, access);
  }

  unwritableSpellingOf(name: string): string | undefined {
    const folded = foldCase(name);
    if (folded === name && this.#parts.every((part) => part.spellings === undefined)) {
      return undefined;
    }
    const lengths = [...new Set(this.#parts.flatMap((part) => part.lengths))]
      .filter((length) => length <= name.length)
      .sort((left, right) => right - left);
    return [
      ...this.#spellings('exact', folded),
      ...lengths.flatMap((length) => this.#spellings('prefixes', folded.slice(0, length))),
    ]
      .map((start) => start + name.slice(start.length))
      .find((spelling) => spelling !== name && this.levelOf(spelling) !== 'write');
  }

  /** The names in the rules that have this lower-case form. */
  #spellings(form: Form, folded: string): readonly string[] {
    return this.#parts.flatMap(
      (part) => part.spellings?.[form].get(folded) ?? (part[form].has(folded) ? folded : []),
    );
  }

  #coveringLevel(name: string): AccessLevel | undefined {
    let longest = -1;
    for (const { prefixes, lengths } of this.#parts) {
      for (const length of lengths) {
        if (length <= longest) break;
        if (length <= name.length && prefixes.has(name.slice(0, length))) longest = length;
      }
    }
    return longest < 0 ? undefined : this.#joinedLevel('prefixes', name.slice(0, longest));
  }

  /** The level of all rules with one name. Their rights on intentions are joined separately. */
  #joinedLevel(form: Form, name: string): AccessLevel | undefined {
    let level: AccessLevel | undefined;
    let intentions: AccessLevel | undefined;
    for (const part of this.#parts) {
      const rule = (form === 'exact' ? part.exact : part.prefixes).get(name);
      if (rule === undefined) continue;
      level = level === undefined ? rule.level : strongerLevel(level, rule.level);
      intentions = strongerIntentions(intentions, rule.intentions);
    }
    return level !== undefined && this.#isIntention ? intentionLevel(level, intentions) : level;
  }

  #refuses(form: Form, name: string, access: Access): boolean {
    const level = this.#joinedLevel(form, name);
    return level !== undefined && !allows(level, access);
  }

  #ruleAllows({ level, intentions }: AclRule, access: Access): boolean {
    return allows(this.#isIntention ? intentionLevel(level, intentions) : level, access);
  }

  #namesRefusing(part: WordRules, access: Access): readonly string[] {
    const kind = this.#isIntention ? `${access} intentions` : access;
    part.refusing ??= {};
    part.refusing[kind] ??= [...part.exact, ...part.prefixes]
      .flatMap(([name, rule]) => (this.#ruleAllows(rule, access) ? [] : name))
      .sort();
    return part.refusing[kind];
  }
}

/** A right to read or write a service includes reading its intentions, unless the rule says otherwise. */
function intentionLevel(level: AccessLevel, intentions: AccessLevel | undefined): AccessLevel {
  return intentions ?? (level === 'deny' ? 'deny' : 'read');
}

/** The position of the first name that does not sort before `from`. */
function firstFrom(sorted: readonly string[], from: string): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as string) < from) low = middle + 1;
    else high = middle;
  }
  return low;
}
