import type { AclDemand } from '../../../request/access-rule.js';
import { toByteString } from '../../../store/byte-string.js';
import { permissionsFrom } from '../../access/acl/bearer-permissions.js';
import { rulesOfTexts } from '../../access/acl/caller-rules.js';
import { type AclRule, namedWords, scalarWords } from '../../access/acl/rules/rule.js';
import type { RuleSet } from '../../access/acl/rules/rule-set.js';

/** `wider`: at least one right is gained. `narrower`: none is gained, and at least one is lost. */
export type RightsChange = 'wider' | 'same' | 'narrower';

const RESOURCES = [...scalarWords, ...namedWords, 'intention'] as const;
const ACCESSES = ['read', 'list', 'write'] as const;

/**
 * Compares the rights that two lists of rule texts give. Fewer rules can give more rights, since a
 * rule for a longer prefix overrides one for a shorter prefix. Losing a `deny` rule always counts
 * as `wider`, and so does a text that cannot be read.
 */
export function compareRules(
  texts: { readonly before: readonly string[]; readonly after: readonly string[] },
  defaultPolicy: 'allow' | 'deny',
): RightsChange {
  const [former, present] = [rulesOfTexts(texts.before), rulesOfTexts(texts.after)];
  if (former === undefined || present === undefined) return 'wider';
  const [before, after] = [rulesIn(former), rulesIn(present)];
  const [denied, stillDenied] = [denialsIn(before), denialsIn(after)];
  if ([...denied].some((denial) => !stillDenied.has(denial))) return 'wider';
  const bearer = { accessorId: '', isAnonymous: false };
  const was = permissionsFrom({ rules: former, defaultPolicy, bearer });
  const is = permissionsFrom({ rules: present, defaultPolicy, bearer });
  let isNarrower = stillDenied.size > denied.size;
  for (const demand of demandsFor([...before, ...after])) {
    if (was(demand) === is(demand)) continue;
    if (is(demand)) return 'wider';
    isNarrower = true;
  }
  return isNarrower ? 'narrower' : 'same';
}

function rulesIn({ parts }: RuleSet): readonly AclRule[] {
  return parts.flatMap((part) => [...part.rules()]);
}

function denialsIn(rules: readonly AclRule[]): ReadonlySet<string> {
  return new Set(
    rules.flatMap(({ word, isPrefix, name, level, intentions }) => [
      ...(level === 'deny' ? [`${word} ${isPrefix} ${name}`] : []),
      ...(intentions === 'deny' ? [`intention ${isPrefix} ${name}`] : []),
    ]),
  );
}

/**
 * One demand for each class of names that the rules cannot tell apart: the name in a rule, and the
 * names that only begin with it.
 */
function* demandsFor(rules: readonly AclRule[]): Generator<AclDemand> {
  for (const resource of RESOURCES) {
    const word = resource === 'intention' ? 'service' : resource;
    const names = rules.filter((rule) => rule.word === word).map(({ name }) => name);
    const isNamed = namedWords.some((one) => one === word);
    for (const given of new Set(['', ...names])) {
      const name = resource === 'key' ? toByteString(given) : given;
      for (const access of ACCESSES) {
        yield { resource, name, access };
        if (isNamed) yield { resource, name: `${name}\0`, access };
      }
    }
  }
}
