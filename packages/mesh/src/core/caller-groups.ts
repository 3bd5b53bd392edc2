// The callers of an access plan as patterns, for a proxy that knows neither order nor negation.
import type { AccessDecision } from './http-permissions.js';
import type { AccessPlan } from './mesh-plan.js';
import { foldCase, isAmong } from './plan-access.js';
import { quotePattern } from './rule-pattern.js';

/** Callers about which the rules decide alike. */
export interface CallerGroup {
  /** Matches the whole URI of their certificates. It has RE2's syntax. */
  readonly pattern: string;
  readonly decision: Exclude<AccessDecision, false>;
}

// A name in a URI is made of these characters and escapes. A needless escape such as `%77eb` matches
// neither, so it cannot take `web` past a denial.
const CHARACTERS = [..."abcdefghijklmnopqrstuvwxyz0123456789_.!~*'()-"];
const ESCAPE = '%(?:[0189a-f][0-9a-f]|2[02-6bcf]|3[a-f]|40|5[b-e]|60|7[b-df])';
const NOTHING = String.raw`[^\s\S]`;
/** A longer name would nest the pattern too deep. */
const NAME_LENGTH_MAX = 512;
const ANY_UNIT = `(?:${classOf(CHARACTERS)}|${ESCAPE})`;

/**
 * Groups the callers that a plan admits, for a proxy that allows what any group of a caller allows.
 * {@link decideAccess} gives every URI of a group the group's decision, or allows it everything.
 * A caller may be in no group although it is allowed, if its name differs from that of a
 * restricted caller only in letter case, if its URI is spelled oddly, or if its name begins like a
 * restricted one of more than 512 characters.
 */
export function callerGroupsOf(plan: AccessPlan, trustDomain: string): readonly CallerGroup[] {
  const datacenters = plan.regions.reduce(commonPatterns, ['*']);
  if (datacenters.length === 0) return [];
  const anyOf = datacenters.map((one) =>
    one
      .split(/\*(.*)/s, 2)
      .map(spelled)
      .join(`${ANY_UNIT}*`),
  );
  const start = `spiffe://(?i:${quotePattern(trustDomain)})/ns/default/dc/(?i:${anyOf.join('|')})/svc/`;
  const names = new Map<AccessDecision, string[]>();
  const add = (decision: AccessDecision, pattern: string): void => {
    if (names.get(decision)?.push(pattern) === undefined) names.set(decision, [pattern]);
  };
  const [named, denied, restricted] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const wildcardAt = plan.rules.findIndex(({ source }) => source === '*');
  const rules = wildcardAt < 0 ? plan.rules : plan.rules.slice(0, wildcardAt);
  for (const { source, ignoresCase, decision } of rules) {
    const folded = foldCase(source);
    if (!named.has(source) && !denied.has(folded)) add(decision, spelled(source));
    named.add(source);
    if (ignoresCase) denied.add(folded);
    if (decision !== true) restricted.add(folded);
  }
  add(plan.rules[wildcardAt]?.decision ?? plan.isAllowedByDefault, namesExcept([...restricted]));
  return [...names].flatMap(([decision, patterns]) =>
    decision === false ? [] : { pattern: `${start}(?:${patterns.join('|')})`, decision },
  );
}

function encoded(name: string): string {
  return encodeURIComponent(name.replace(/\p{Surrogate}/gu, '\ufffd'));
}

function spelled(name: string): string {
  return quotePattern(encoded(name));
}

/** The patterns of the names that match both lists. */
function commonPatterns(some: readonly string[], others: readonly string[]): readonly string[] {
  const found = some.flatMap((one) =>
    others.flatMap((other) =>
      candidatesOf(one, other).filter((name) => isAmong([one], name) && isAmong([other], name)),
    ),
  );
  return [...new Set(found)];
}

/** The longer start and the longer end of two patterns, apart and in each overlap. */
function candidatesOf(one: string, other: string): readonly string[] {
  const parts = [one, other].map((pattern) => pattern.split(/\*(.*)/s, 2));
  if (parts.some(({ length }) => length === 1))
    return [one, other].filter((_, at) => parts[at]?.length === 1);
  const [start = '', end = ''] = [0, 1].map(
    (side) => parts.map((part) => part[side] ?? '').sort((a, b) => b.length - a.length)[0],
  );
  const overlaps = Array.from(end, (_, at) => start + end.slice(at + 1));
  return [`${start}*${end}`, ...overlaps];
}

interface Branch {
  isName: boolean;
  /** Whether a name goes on beyond the tree. No name that begins this way is matched. */
  isCut?: boolean;
  readonly next: Map<string, Branch>;
}

/** Matches all other names. Such a name leaves the tree of the given ones, or ends inside of it. */
function namesExcept(names: readonly string[]): string {
  const root: Branch = { isName: true, next: new Map() };
  for (const name of names) {
    let branch = root;
    const units = encoded(name).toLowerCase().match(/%..|./g) ?? [];
    for (const unit of units.slice(0, NAME_LENGTH_MAX)) {
      const next = branch.next.get(unit) ?? { isName: false, next: new Map() };
      branch.next.set(unit, next);
      branch = next;
    }
    branch.isName = true;
    branch.isCut ||= units.length > NAME_LENGTH_MAX;
  }
  const ending = endingIn(root);
  return `(?i:${leaving(root)}${ANY_UNIT}*${ending === undefined ? '' : `|${ending}`})`;
}

function leaving({ next }: Branch): string {
  const free = CHARACTERS.filter((one) => !next.has(one));
  const hasEscape = [...next.keys()].some((unit) => unit.length > 1);
  const ways = [
    ...(free.length > 0 ? [classOf(free)] : []),
    ...(hasEscape ? [] : [ESCAPE]),
    ...[...next].flatMap(([unit, branch]) =>
      branch.isCut ? [] : quotePattern(unit) + leaving(branch),
    ),
  ];
  // An empty group would match every name that gets here.
  return `(?:${ways.join('|') || NOTHING})`;
}

function endingIn({ isName, next }: Branch): string | undefined {
  const ways = [...next].flatMap(([unit, branch]) => {
    const rest = endingIn(branch);
    return rest === undefined ? [] : quotePattern(unit) + rest;
  });
  if (ways.length === 0) return isName ? undefined : '';
  return `(?:${ways.join('|')})${isName ? '' : '?'}`;
}

function classOf(characters: readonly string[]): string {
  return `[${characters.join('').replace('-', '\\-')}]`;
}
