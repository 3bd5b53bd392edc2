// Keeps the values of config entries within Envoy's bounds. Envoy refuses a whole response for one
// bad value, and the owner of one service writes values for the Envoys of all its callers.
// Source: the validation rules in Envoy's API v3.

import { utf8Length } from '@konsul/runtime/core/internal';
import { itemsOf } from './config-lookup.js';
import type { BalancingPlan, RequestMatch, RoutePlan } from './mesh-plan.js';
import { re2SizeOf } from './re2-size.js';
import { routeSettingsOf, type StoredRoute } from './request-routes.js';
import { quotePattern } from './rule-pattern.js';
import { balancingOf } from './upstream-tuning.js';

/** Gets a text about each value that is changed or left out. The text quotes no stored text. */
export type Warn = (warning: string) => void;

/** A stored route with its settings. */
export type BoundedRoute = readonly [stored: StoredRoute, settings: Omit<RoutePlan, 'shares'>];

/** Envoy allows 8,388,608 entries. They would cost each caller 400 MB for each target. */
const RING_SIZE_MAX = 16_384;
const RING_SIZE_DEFAULT = 1024;
/** Envoy has no upper bound, and draws this many instances for each call. */
const [CHOICE_COUNT_MIN, CHOICE_COUNT_MAX] = [2, 100];
const QUERY_NAME_BYTES_MAX = 1024;
/** The most instructions of all patterns in a router. Each caller's Envoy compiles and keeps them. */
const ROUTER_SIZE_MAX = 2_000_000;
const NOT_IN_HEADERS = /[\0\r\n]/g;

/** Whether Envoy takes a text as the name of a header to read. */
export function isHeaderName(name: string): boolean {
  return name !== '' && name.search(NOT_IN_HEADERS) < 0;
}

/** The pattern that matches the methods of a route, and no others. */
export function methodsPatternOf({ methods }: RequestMatch): string {
  // Envoy refuses an empty pattern.
  return methods.map(quotePattern).join('|') || '^$';
}

/** The pattern for the path of a route whose path is of the type `regex`. */
export function pathPatternOf({ path, ignoresCase }: RequestMatch): string {
  return ignoresCase ? `(?i)${path.text}` : path.text;
}

/** Reads the `LoadBalancer` of a resolver. A ring always gets both of its sizes. */
export function boundedBalancingOf(stored: unknown, warn: Warn): BalancingPlan | undefined {
  const given = balancingOf(stored);
  if (given === undefined) return undefined;
  const clamped = (field: string, value: number | undefined, min: number, max: number) => {
    const used = value && Math.min(Math.max(value, min), max);
    if (used !== value) warn(`${field} must be ${min} to ${max}, so ${value} counts as ${used}`);
    return used;
  };
  const hashKeys = given.hashKeys.filter(
    ({ type, name, cookiePath }) =>
      type === 'source_ip' || (name !== '' && isHeaderName(name + cookiePath)),
  );
  if (hashKeys.length < given.hashKeys.length) {
    warn('HashPolicies without a FieldValue, or with a line end or NUL, are left out');
  }
  const plan = { ...given, hashKeys };
  if (given.policy === 'least_request') {
    const count = clamped('ChoiceCount', given.choiceCount, CHOICE_COUNT_MIN, CHOICE_COUNT_MAX);
    return { ...plan, choiceCount: count };
  }
  if (given.policy !== 'ring_hash') return plan;
  // Without a maximum, the weights of the instances could enlarge the ring up to Envoy's limit.
  const max = clamped('MaximumRingSize', given.ringSizeMax, 1, RING_SIZE_MAX) ?? RING_SIZE_MAX;
  const min = clamped('MinimumRingSize', given.ringSizeMin, 1, max);
  return { ...plan, ringSizeMin: min ?? Math.min(RING_SIZE_DEFAULT, max), ringSizeMax: max };
}

/**
 * Reads the `Routes` of a router. A route with a condition that Envoy refuses is left out as a
 * whole, since it would match more requests without that condition.
 */
export function boundedRoutesOf(routes: unknown, warn: Warn): readonly BoundedRoute[] {
  let sizeLeft = ROUTER_SIZE_MAX;
  return itemsOf(routes as StoredRoute[]).flatMap((stored, at): BoundedRoute[] => {
    const settings = routeSettingsOf(stored);
    const size = patternsOf(settings.match).reduce((sum, one) => sum + re2SizeOf(one), 0);
    const problem = matchProblem(settings.match) ?? sizeProblem(size, sizeLeft);
    if (problem !== undefined) {
      warn(`Routes[${at}] is left out: ${problem}`);
      return [];
    }
    sizeLeft -= size;
    const prefixRewrite = settings.prefixRewrite?.replace(NOT_IN_HEADERS, encodeURIComponent);
    if (prefixRewrite !== settings.prefixRewrite) {
      warn(`the PrefixRewrite of Routes[${at}] has a line end or NUL, which is percent-encoded`);
    }
    return [[stored, { ...settings, prefixRewrite }]];
  });
}

function patternsOf(match: RequestMatch): readonly string[] {
  const conditions = [...match.headers, ...match.queryParameters];
  return [
    ...(match.path.type === 'regex' ? [pathPatternOf(match)] : []),
    ...(match.methods.length > 0 ? [methodsPatternOf(match)] : []),
    ...conditions.flatMap(({ type, text }) => (type === 'regex' ? text : [])),
  ];
}

function matchProblem({ path, headers, queryParameters }: RequestMatch): string | undefined {
  if (!headers.every(({ name }) => isHeaderName(name))) {
    return 'the Name of a Header is empty, or has a line end or NUL';
  }
  if (queryParameters.some(({ name }) => name === '' || utf8Length(name) > QUERY_NAME_BYTES_MAX)) {
    return `the Name of a QueryParam must have 1 to ${QUERY_NAME_BYTES_MAX} bytes`;
  }
  const isEmpty = [path, ...headers, ...queryParameters].some(
    ({ type, text }) => type !== 'present' && text === '',
  );
  return isEmpty ? 'a condition has a list in place of a string' : undefined;
}

function sizeProblem(size: number, sizeLeft: number): string | undefined {
  if (!Number.isFinite(size)) return 'a regular expression is not valid RE2, or is too large';
  return size > sizeLeft ? 'the regular expressions of the router are too large in all' : undefined;
}
