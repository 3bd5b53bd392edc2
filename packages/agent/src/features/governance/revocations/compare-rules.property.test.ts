import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { AclDemand } from '../../../request/access-rule.js';
import { rulesOfTexts } from '../../access/acl/caller-rules.js';
import { compareRules } from './compare-rules.js';

const levels = fc.constantFrom('read', 'write');
const rules = fc.array(
  fc.oneof(
    fc
      .tuple(
        fc.constantFrom('key', 'key_prefix', 'service', 'service_prefix'),
        fc.constantFrom('', 'a', 'ab', 'b'),
        levels,
      )
      .map(([word, name, level]) => `${word} "${name}" { policy = "${level}" }`),
    fc
      .tuple(fc.constantFrom('operator', 'mesh', 'acl'), levels)
      .map(([word, level]) => `${word} = "${level}"`),
  ),
  { maxLength: 4 },
);

const ACCESSES = ['read', 'list', 'write'] as const;
const NAMES = ['', 'a', 'b', 'c', 'aa', 'ab', 'ba', 'aba'];
const demands: readonly AclDemand[] = ACCESSES.flatMap((access) => [
  ...(['key', 'service', 'intention'] as const).flatMap((resource) =>
    NAMES.map((name) => ({ resource, name, access })),
  ),
  ...(['operator', 'mesh', 'acl'] as const).map((resource) => ({ resource, name: '', access })),
]);

test('the comparison agrees with trying all names', async () => {
  const policies = fc.constantFrom('allow', 'deny');
  await fc.assert(
    fc.property(rules, rules, rules, policies, (both, lost, gained, defaultPolicy) => {
      const texts = { before: [...both, ...lost], after: [...both, ...gained] };
      const [was = [], is = []] = [texts.before, texts.after].map((all) => {
        const set = rulesOfTexts(all);
        const isOpen = ({ resource }: AclDemand) => defaultPolicy === 'allow' && resource !== 'acl';
        return demands.filter((demand) => set?.decide(demand) ?? isOpen(demand));
      });
      const isWider = is.some((demand) => !was.includes(demand));
      const expected = isWider ? 'wider' : is.length < was.length ? 'narrower' : 'same';
      expect(compareRules(texts, defaultPolicy)).toBe(expected);
    }),
    { numRuns: 500 },
  );
});

test.each([
  ['key "a" { policy = "deny" }'],
  ['service "a" { policy = "read" intentions = "deny" }'],
  ['not a rule'],
])('losing %s counts as wider, even if nothing else allows it', (text) => {
  expect(compareRules({ before: [text], after: [] }, 'deny')).toBe('wider');
});
