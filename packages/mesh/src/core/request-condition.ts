// The rules for requests as one condition, for a proxy that sees only one reading of a request.
import { isHeaderName } from './envoy-bounds.js';
import type { HeaderRule, HttpRule, Permission, RequestRules } from './http-permissions.js';
import { decoded, escaped, type PathReading, readingsOf } from './path-readings.js';
import { re2SizeOf } from './re2-size.js';
import { patternProblem, quotePattern, respelled } from './rule-pattern.js';

/** A test of a header or pseudo-header, which fails if that is missing. */
export interface HeaderTest {
  /** In lower case. */
  readonly header: string;
  readonly type: 'present' | 'exact' | 'prefix' | 'suffix' | 'contains' | 'regex';
  readonly text: string;
  readonly ignoresCase?: boolean;
}

/**
 * A condition on a request as it was sent. Patterns have RE2's syntax and match the whole text;
 * `path` tests the path without the query.
 */
export type RequestCondition =
  | boolean
  | HeaderTest
  | { readonly path: string }
  | { readonly not: RequestCondition }
  | { readonly all: readonly RequestCondition[] }
  | { readonly any: readonly RequestCondition[] };

/** Conditions under which {@link mayRequest} surely allows a request. */
export interface RequestConditions {
  /** The headers whose values matter. A simple one has one line, and only ASCII without a comma. */
  readonly headers: readonly string[];
  /** For requests in which each of these headers is simple or missing. */
  readonly ifSimple: RequestCondition;
  /** For all requests, whether a test sees each line of a header or the joined lines. */
  readonly otherwise: RequestCondition;
}

/** `sure` implies a match in every reading, and a match in any reading implies `possible`. */
interface Bounds {
  readonly sure: RequestCondition;
  readonly possible: RequestCondition;
}

const UNKNOWN: Bounds = { sure: false, possible: true };
/** Each plan of a sidecar asks about all its permissions, also if only an instance has changed. */
const translatable = new WeakMap<Permission, boolean>();
const READINGS = readingsOf('/') ?? [];
const SEPARATOR = String.raw`(?:[/\\]|%2f|%5c)`;
const HAS_DOT_SEGMENT = { path: `(?i).*${SEPARATOR}(?:\\.|%2e){1,2}(?:(?:${SEPARATOR}|;|%3b).*)?` };
/** The readings of any other path differ only in the spelling of its characters. */
const IS_UNUSUAL = { path: String.raw`(?i).*(?:[;\\]|//|%(?:2f|3b|5c|25|.?[^0-9a-f]|.?$)).*` };
/** An escape that some reading decodes or puts in upper case. */
const RESPELLED = '.*%(?:[^89A-F]|.[^0-9A-F]|.?$).*';
const IS_WELL_FORMED = all([
  { header: ':path', type: 'regex', text: '/[!"$-~]*' },
  { header: ':method', type: 'regex', text: '[A-Z_-]+' },
  not({ header: ':authority', type: 'contains', text: ',' }),
  not(HAS_DOT_SEGMENT),
]);
/** A proxy adds, changes or removes these headers before it applies the rules. */
const CHANGED_HEADER =
  /^(?::(?!(?:path|method|authority)$).*|x-envoy-.*|x-forwarded-(?:proto|port|client-cert)|(?:proxy-)?connection|keep-alive|upgrade|te|transfer-encoding|content-length|expect|http2-settings)$/;

/**
 * Translates rules. Where that is not possible exactly, the conditions are stricter: a permission
 * that cannot be translated denies all requests that reach it.
 */
export function requestConditionsOf(given: RequestRules): RequestConditions {
  const end = given.permissions.findIndex((one) => !isTranslatable(one));
  const rules =
    end < 0 ? given : { permissions: given.permissions.slice(0, end), isAllowedByDefault: false };
  const tested = rules.permissions
    .flatMap(({ HTTP }) => HTTP?.Header ?? [])
    .filter((rule) => !isIndifferent(rule))
    .map(headerOf)
    .filter((name) => name !== ':path' && name !== ':method' && !CHANGED_HEADER.test(name));
  return {
    headers: [...new Set(tested)],
    ifSimple: conditionOf(rules, true),
    otherwise: conditionOf(rules, false),
  };
}

/** Whether a stored permission has fields of the right types, and Envoy takes all its tests. */
export function isTranslatable(permission: Permission): boolean {
  if (typeof permission !== 'object' || permission === null) return false;
  const known = translatable.get(permission) ?? isRuleTranslatable(permission.HTTP ?? {});
  translatable.set(permission, known);
  return known;
}

function isRuleTranslatable(rule: HttpRule): boolean {
  const [methods, headers] = [rule.Methods ?? [], rule.Header ?? []];
  if (Array.isArray(rule) || ![methods, headers].every(Array.isArray)) return false;
  if (headers.some((one) => typeof one?.Name !== 'string' || !isHeaderName(one.Name))) return false;
  const texts = [
    ...[rule.PathExact || '', rule.PathPrefix || '', rule.PathRegex || '', ...methods],
    ...headers.flatMap(({ Exact, Prefix, Suffix, Contains, Regex }) =>
      [Exact, Prefix, Suffix, Contains, Regex].filter(Boolean),
    ),
  ];
  if (texts.some((text) => typeof text !== 'string')) return false;
  const patterns = [rule.PathRegex, ...headers.map(({ Regex }) => Regex)];
  if (patterns.some((one) => one && patternProblem(one) !== undefined)) return false;
  const { sure, possible } = boundsOf(rule, true);
  return [...new Set([sure, possible].flatMap(patternsIn))].every((one) =>
    Number.isFinite(re2SizeOf(one)),
  );
}

function patternsIn(condition: RequestCondition): readonly string[] {
  if (typeof condition === 'boolean') return [];
  if ('not' in condition) return patternsIn(condition.not);
  if ('all' in condition) return condition.all.flatMap(patternsIn);
  if ('any' in condition) return condition.any.flatMap(patternsIn);
  if ('path' in condition) return [condition.path];
  return condition.type === 'regex' ? [condition.text] : [];
}

/** A permission allows a request that it surely matches, unless an earlier denial possibly does. */
function conditionOf(
  { permissions, isAllowedByDefault }: RequestRules,
  isSimple: boolean,
): RequestCondition {
  const [allowed, denied]: [RequestCondition[], RequestCondition[]] = [[], []];
  for (const { Action, HTTP, JWT } of permissions) {
    const { sure, possible } = boundsOf(HTTP ?? {}, isSimple);
    if (Action === 'allow' && !JWT) allowed.push(all([sure, not(any(denied))]));
    else denied.push(possible);
  }
  if (isAllowedByDefault) allowed.push(not(any(denied)));
  return all([IS_WELL_FORMED, any(allowed)]);
}

function boundsOf(rule: HttpRule, isSimple: boolean): Bounds {
  const { PathExact, PathPrefix, PathRegex, Methods, Header } = rule;
  const methods = (Methods ?? []).map(
    (one): HeaderTest => ({ header: ':method', type: 'exact', text: one.toUpperCase() }),
  );
  const parts = [
    exactly(methods.length === 0 || any(methods)),
    ...(PathExact ? [literalPath(PathExact, '')] : []),
    ...(PathPrefix ? [literalPath(PathPrefix, '.*')] : []),
    ...(PathRegex ? [pathPattern(PathRegex)] : []),
    ...(Header ?? []).map((one) => headerBounds(one, isSimple)),
  ];
  return {
    sure: all(parts.map(({ sure }) => sure)),
    possible: all(parts.map(({ possible }) => possible)),
  };
}

function literalPath(literal: string, rest: string): Bounds {
  const text = escaped(literal);
  const units = (part: string): string[] => part.match(/%[\dA-F]{2}|./gs) ?? [];
  const asSent = units(text).map((unit) => (unit.length > 1 ? `(?i:${unit})` : quotePattern(unit)));
  const isMatchable = !/%(?![\dA-F]{2})/.test(text) && !/[;\\]|\/\//.test(decoded(text));
  // A percent sign that stands for itself can match the start of any escape.
  const [start = '', ...cut] = text.split(/%(?:25|(?![\dA-F]{2}))/);
  const inAnySpelling = units(start).map((unit) => {
    const plain = decoded(unit);
    if (plain.length > 1) return `(?i:${plain})`;
    return `(?:${quotePattern(plain)}|(?i:%${plain.charCodeAt(0).toString(16).padStart(2, '0')}))`;
  });
  return {
    sure: isMatchable && { path: asSent.join('') + rest },
    possible: any([IS_UNUSUAL, { path: inAnySpelling.join('') + (cut.length > 0 ? '%.*' : rest) }]),
  };
}

function pathPattern(pattern: string): Bounds {
  return inEachReading({ path: RESPELLED }, ({ spellPart }) => ({
    path: respelled(pattern, spellPart),
  }));
}

/** Bounds a test that is known only for targets whose readings are equal. */
function inEachReading(
  isRespelled: RequestCondition,
  test: (reading: PathReading) => RequestCondition,
): Bounds {
  const differs = any([IS_UNUSUAL, isRespelled]);
  const tests = READINGS.map(test);
  return { sure: all([not(differs), ...tests]), possible: any([differs, ...tests]) };
}

function headerBounds(rule: HeaderRule, isSimple: boolean): Bounds {
  const header = headerOf(rule);
  if (header === ':path') {
    const isRespelled = { header, type: 'regex', text: RESPELLED } as const;
    return inEachReading(isRespelled, (reading) => headerCondition(rule, reading));
  }
  if (CHANGED_HEADER.test(header)) return UNKNOWN;
  const isAscii = textsOf(rule).every((text) => /^[ -~]*$/.test(text));
  const isKnown = isAscii && (isSimple || header === ':method' || isIndifferent(rule));
  if (isKnown) return exactly(headerCondition(rule, {}));
  return { sure: false, possible: { header, type: 'present', text: '' } };
}

function headerCondition(
  rule: HeaderRule,
  { spellStart, spellPart }: Partial<PathReading>,
): RequestCondition {
  const [header, ignoresCase] = [headerOf(rule), Boolean(rule.IgnoreCase)];
  const literals = [
    ['exact', rule.Exact, spellStart],
    ['prefix', rule.Prefix, spellStart],
    ['suffix', rule.Suffix, spellPart],
    ['contains', rule.Contains, spellPart],
  ] as const;
  const tests = literals.flatMap(([type, text, respell]): HeaderTest[] =>
    text ? [{ header, type, text: respell?.(text) ?? text, ignoresCase }] : [],
  );
  const { Regex: pattern, Invert: isInverted } = rule;
  if (pattern) {
    tests.push({
      header,
      type: 'regex',
      text: spellPart ? respelled(pattern, spellPart) : pattern,
    });
  }
  const isPresent: HeaderTest = { header, type: 'present', text: '' };
  if (tests.length === 0) return isInverted ? not(isPresent) : isPresent;
  return isInverted ? all([isPresent, not(all(tests))]) : all(tests);
}

function headerOf({ Name = '' }: HeaderRule): string {
  return Name.toLowerCase() === 'host' ? ':authority' : Name.toLowerCase();
}

function textsOf({ Exact, Prefix, Suffix, Contains, Regex }: HeaderRule): readonly string[] {
  return [Exact, Prefix, Suffix, Contains, Regex].flatMap((text) => text || []);
}

/** Whether a rule matches some line of a header exactly if it matches the joined lines. */
function isIndifferent(rule: HeaderRule): boolean {
  const { length } = textsOf(rule);
  return length === 0 || (length === 1 && !rule.Invert && /^[^,;]+$/.test(rule.Contains ?? ''));
}

function exactly(condition: RequestCondition): Bounds {
  return { sure: condition, possible: condition };
}

function not(condition: RequestCondition): RequestCondition {
  return typeof condition === 'boolean' ? !condition : { not: condition };
}

function all(conditions: readonly RequestCondition[]): RequestCondition {
  return joined(conditions, true, (rest) => ({ all: rest }));
}

function any(conditions: readonly RequestCondition[]): RequestCondition {
  return joined(conditions, false, (rest) => ({ any: rest }));
}

function joined(
  conditions: readonly RequestCondition[],
  neutral: boolean,
  join: (rest: readonly RequestCondition[]) => RequestCondition,
): RequestCondition {
  if (conditions.includes(!neutral)) return !neutral;
  const byText = conditions
    .filter((one) => one !== neutral)
    .map((one) => [JSON.stringify(one), one] as const);
  const rest = [...new Map(byText).values()];
  return rest.length > 1 ? join(rest) : (rest[0] ?? neutral);
}
