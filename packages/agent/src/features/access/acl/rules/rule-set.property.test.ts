import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import type { AclRule } from './rule.js';
import { RuleSet } from './rule-set.js';

const names = ['', 'a', 'a/', 'a/b', 'a/b/c', 'ab', 'b'] as const;
const name = fc.constantFrom(...names);
const rule: fc.Arbitrary<AclRule> = fc.record({
  word: fc.constant('key' as const),
  name,
  isPrefix: fc.boolean(),
  level: fc.constantFrom('deny', 'read', 'list', 'write' as const),
});
const access = fc.constantFrom('read', 'list', 'write' as const);

const granted = { deny: '', read: 'read', list: 'read list', write: 'read list write' };
type Access = 'read' | 'list' | 'write';

/**
 * A simple second implementation to compare with: it goes through all rules for each question,
 * without any index.
 */
function decideSlowly(
  rules: readonly AclRule[],
  asked: string,
  right: Access,
): boolean | undefined {
  const speaking = rules.filter((one) =>
    one.isPrefix ? asked.startsWith(one.name) : asked === one.name,
  );
  const exact = speaking.filter((one) => !one.isPrefix);
  const longest = Math.max(...speaking.map((one) => one.name.length));
  const nearest = exact.length > 0 ? exact : speaking.filter((one) => one.name.length === longest);
  if (nearest.length === 0) return undefined;
  return (
    nearest.every((one) => one.level !== 'deny') &&
    nearest.some((one) => granted[one.level].includes(right))
  );
}

describe('a rule set', () => {
  test.prop([fc.array(rule, { maxLength: 8 }), name, access])(
    'gives the same answers as a search through all rules',
    (rules, asked, right) => {
      const answer = new RuleSet(rules).decide({ resource: 'key', name: asked, access: right });
      expect(answer).toBe(decideSlowly(rules, asked, right));
    },
  );

  test.prop([fc.array(rule, { maxLength: 8 }), name, access])(
    'allows a tree of names only if it allows every possible name in it',
    (rules, prefix, right) => {
      const set = new RuleSet(rules);
      const tree = set.decide({ resource: 'key', name: prefix, access: right, isPrefix: true });
      // For each name, also test `name~`, which no rule mentions, so that only prefix rules can
      // apply to it.
      const below = names
        .flatMap((one) => [one, `${one}~`])
        .filter((one) => one.startsWith(prefix));
      const answers = below.map((one) => decideSlowly(rules, one, right));
      if (tree === true) expect(answers).not.toContain(false);
      if (tree === true) expect(answers).not.toContain(undefined);
      if (tree === undefined) expect(answers).not.toContain(false);
      if (tree === false) expect(answers).toContain(false);
    },
  );

  test.prop([fc.array(rule, { maxLength: 8 }), name, access])(
    'does not depend on the order of policies',
    (rules, asked, right) => {
      const demand = { resource: 'key', name: asked, access: right } as const;
      const answer = new RuleSet([...rules].reverse()).decide(demand);
      expect(answer).toBe(new RuleSet(rules).decide(demand));
    },
  );
});
