import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { MergedRuleSet } from '../../../../../test/support/merged-rule-set.js';
import type { AclDemand, AclResource } from '../../../../request/access-rule.js';
import { toByteString } from '../../../../store/byte-string.js';
import { permissionsFrom } from '../bearer-permissions.js';
import { CompiledRules } from './compiled-rules.js';
import { type AclRule, namedWords, type RuleWord, scalarWords } from './rule.js';
import { RuleSet } from './rule-set.js';

const NAMES = ['', 'w', 'W', 'web', 'Web', 'WEB', 'web-x', 'Web-x', 'acme', 'acme-x/', 'é'];
/** Each name, and one that only begins with it. */
const ASKED = [...NAMES, 'wEb'].flatMap((name) => [name, `${name}~`]);
const ACCESSES = ['read', 'list', 'write'] as const;

const level = fc.constantFrom('deny', 'read', 'write' as const);

function ruleOf(word: RuleWord, names: readonly string[]): fc.Arbitrary<AclRule> {
  const isScalar = scalarWords.some((one) => one === word);
  const rule = fc.record({
    word: fc.constant(word),
    name: fc.constantFrom(...(isScalar ? [''] : names)),
    isPrefix: isScalar ? fc.constant(false) : fc.boolean(),
    level: word === 'key' ? fc.constantFrom('deny', 'read', 'list', 'write' as const) : level,
  });
  if (word !== 'service') return rule;
  return fc.oneof(
    rule,
    fc.tuple(rule, level).map(([one, intentions]) => ({ ...one, intentions })),
  );
}

/** A case has few words and names, so that the rules of different policies often meet. */
const cases = fc
  .tuple(
    fc.oneof(
      fc.constantFrom<RuleWord[]>(['service'], ['key'], ['operator', 'mesh', 'peering']),
      fc.subarray<RuleWord>([...namedWords, ...scalarWords], { minLength: 1, maxLength: 2 }),
    ),
    fc.subarray(NAMES, { minLength: 1, maxLength: 6 }),
  )
  .chain(([words, names]) => {
    const rule = fc.oneof(...words.map((word) => ruleOf(word, names)));
    const resources: AclResource[] = words.includes('service') ? [...words, 'intention'] : words;
    return fc.record({
      resources: fc.constant(resources),
      policies: fc.array(fc.array(rule, { maxLength: 5 }), { minLength: 1, maxLength: 4 }),
    });
  });

function demandsOn(resources: readonly AclResource[]): readonly AclDemand[] {
  return resources.flatMap((resource) =>
    ASKED.flatMap((given) => {
      const name = resource === 'key' ? toByteString(given) : given;
      return ACCESSES.map((access) => ({ resource, name, access }));
    }),
  );
}

function answersOf(set: RuleSet | MergedRuleSet, demand: AclDemand): string {
  return [
    set.decide(demand),
    set.decide({ isPrefix: true, ...demand }),
    set.guardedSpellingOf(demand),
    ...(demand.name === ''
      ? [
          set.decide({ isAny: true, ...demand }),
          JSON.stringify([...new Set(set.namesAllowing(demand.resource, demand.access))].sort()),
        ]
      : []),
  ].join();
}

const compile = (rules: readonly AclRule[]): CompiledRules => new CompiledRules(rules);

describe('a set that refers to compiled policies', () => {
  test.prop([cases], { numRuns: 150 })(
    'decides as one merged index does, also if other sets have used its policies',
    ({ resources, policies }) => {
      const parts = policies.map(compile);
      for (const from of [1, 0]) {
        const set = RuleSet.of(parts.slice(from));
        const merged = new MergedRuleSet(policies.slice(from).flat());
        const differing = demandsOn(resources).filter(
          (demand) => answersOf(set, demand) !== answersOf(merged, demand),
        );
        expect(differing).toEqual([]);
      }
    },
  );

  test.prop([cases, fc.constantFrom('allow', 'deny' as const)])(
    'allows reading a prefix exactly if it allows reading each name that begins with it',
    ({ resources, policies }, defaultPolicy) => {
      const rules = RuleSet.of(policies.map(compile));
      const bearer = { accessorId: '', isAnonymous: false };
      const may = permissionsFrom({ rules, defaultPolicy, bearer });
      for (const resource of resources) {
        const reads = demandsOn([resource]).filter(({ access }) => access === 'read');
        const refused = reads.filter((demand) => !may(demand));
        const inexact = reads.filter(
          (demand) =>
            may({ isPrefix: true, ...demand }) ===
            refused.some(({ name }) => name.startsWith(demand.name)),
        );
        expect(inexact).toEqual([]);
      }
    },
  );

  test.prop([cases], { numRuns: 10 })(
    'has another description if one rule differs',
    ({ policies }) => {
      const rule: AclRule = { word: 'service', name: 'db', isPrefix: false, level: 'read' };
      const variants: readonly AclRule[] = [
        rule,
        { ...rule, word: 'node' },
        { ...rule, name: 'DB' },
        { ...rule, isPrefix: true },
        { ...rule, level: 'deny' },
        { ...rule, intentions: 'deny' },
      ];
      const descriptions = [...variants, rule].map((one) =>
        RuleSet.of([...policies, [one]].map(compile)).describe(),
      );
      expect(new Set(descriptions).size).toBe(variants.length);
    },
  );
});
