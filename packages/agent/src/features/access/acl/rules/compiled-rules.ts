import { foldCase, toByteString } from '../../../../store/byte-string.js';
import { readRules } from './read-rules.js';
import { type AclRule, type RuleWord, strongerIntentions, strongerLevel } from './rule.js';

/** Estimates of the memory of compiled rules, with the indexes that decisions add later. */
const BASE_BYTES = 1000;
const RULE_BYTES = 350;

/** The exact rules or the prefix rules of one word, by name. */
export type RulesByName = ReadonlyMap<string, AclRule>;

/** The rules of one word in one policy. */
export interface WordRules {
  readonly exact: RulesByName;
  readonly prefixes: RulesByName;
  /** The distinct lengths of the prefixes, longest first. */
  readonly lengths: readonly number[];
  /** The names of all rules by their lower-case form. Undefined if all are in lower case. */
  readonly spellings: Readonly<Record<'exact' | 'prefixes', Spellings>> | undefined;
  /** The sorted names of the rules that refuse an access. Each list is added by its first use. */
  refusing: Record<string, readonly string[]> | undefined;
}

type Spellings = ReadonlyMap<string, readonly string[]>;

const NO_RULES: RulesByName = new Map();

/** The indexed rules of one policy or identity. All tokens that have it refer to one such object. */
export class CompiledRules {
  readonly words: ReadonlyMap<RuleWord, WordRules>;
  /** An estimate of the memory that this object keeps. */
  readonly bytes: number;
  #description: string | undefined;

  constructor(rules: readonly AclRule[], textLength = 0) {
    const words = new Set(rules.map(({ word }) => word));
    this.words = new Map(Array.from(words, (word) => [word, indexWord(rules, word)]));
    this.bytes = BASE_BYTES + RULE_BYTES * rules.length + textLength;
  }

  /** A text that is equal only for equal rules. */
  describe(): string {
    this.#description ??= JSON.stringify(Array.from(this.rules(), Object.values));
    return this.#description;
  }

  *rules(): Generator<AclRule> {
    for (const { exact, prefixes } of this.words.values()) {
      yield* exact.values();
      yield* prefixes.values();
    }
  }
}

/** An entry lasts as long as a policy or a token refers to its rules. */
const byText = new Map<string, WeakRef<CompiledRules>>();
const collected = new FinalizationRegistry<string>((text) => {
  // The text may have been compiled again since.
  if (byText.get(text)?.deref() === undefined) byText.delete(text);
});

/** The compiled rules of a text, which equal texts share. Undefined if the text cannot be read. */
export function compileText(text: string): CompiledRules | undefined {
  const known = byText.get(text)?.deref();
  if (known !== undefined) return known;
  const read = readRules(text);
  if (read.type !== 'rules') return undefined;
  const compiled = new CompiledRules(read.rules, text.length);
  byText.set(text, new WeakRef(compiled));
  collected.register(compiled, text);
  return compiled;
}

function indexWord(rules: readonly AclRule[], word: RuleWord): WordRules {
  const exact = byName(rules.filter((rule) => rule.word === word && !rule.isPrefix));
  const prefixes = byName(rules.filter((rule) => rule.word === word && rule.isPrefix));
  const lengths = new Set(Array.from(prefixes.keys(), (prefix) => prefix.length));
  const hasUpperCase = [...exact.keys(), ...prefixes.keys()].some((one) => one !== foldCase(one));
  return {
    exact,
    prefixes,
    lengths: [...lengths].sort((left, right) => right - left),
    spellings:
      hasUpperCase && word !== 'key'
        ? { exact: spellingsOf(exact), prefixes: spellingsOf(prefixes) }
        : undefined,
    refusing: undefined,
  };
}

function byName(rules: readonly AclRule[]): RulesByName {
  if (rules.length === 0) return NO_RULES;
  const merged = new Map<string, AclRule>();
  for (const rule of rules) {
    // Decisions get the names of keys as byte strings.
    const name = rule.word === 'key' ? toByteString(rule.name) : rule.name;
    const other = merged.get(name) ?? rule;
    const { word, isPrefix } = rule;
    const level = strongerLevel(other.level, rule.level);
    const intentions = strongerIntentions(other.intentions, rule.intentions);
    merged.set(name, { word, name: rule.name, isPrefix, level, ...(intentions && { intentions }) });
  }
  return merged;
}

function spellingsOf(rules: RulesByName): Spellings {
  const spellings = new Map<string, readonly string[]>();
  for (const name of rules.keys()) {
    spellings.set(foldCase(name), [...(spellings.get(foldCase(name)) ?? []), name]);
  }
  return spellings;
}
