import { durationMs, itemsOf, textOf, wholeCount } from './config-lookup.js';
import type {
  HeaderChanges,
  RequestMatch,
  RetryPlan,
  RoutePlan,
  TextCondition,
} from './mesh-plan.js';
import type { StoredHeaderChanges } from './splits.js';
import type { Destination } from './targets.js';

interface StoredCondition {
  readonly Name?: string;
  readonly Exact?: string;
  readonly Prefix?: string;
  readonly Suffix?: string;
  readonly Regex?: string;
  readonly Invert?: boolean;
}

interface StoredMatch {
  readonly PathExact?: string;
  readonly PathPrefix?: string;
  readonly PathRegex?: string;
  readonly CaseInsensitive?: boolean;
  readonly Methods?: readonly string[] | null;
  readonly Header?: readonly StoredCondition[] | null;
  readonly QueryParam?: readonly StoredCondition[] | null;
}

interface RouteDestination extends Destination {
  readonly PrefixRewrite?: string;
  readonly RequestTimeout?: string;
  readonly IdleTimeout?: string;
  readonly NumRetries?: number;
  readonly RetryOnConnectFailure?: boolean;
  readonly RetryOnStatusCodes?: readonly number[] | null;
  readonly RetryOn?: readonly string[] | null;
  readonly RequestHeaders?: StoredHeaderChanges | null;
  readonly ResponseHeaders?: StoredHeaderChanges | null;
}

/** One of the `Routes` of a `service-router`. Without fields, it sends everything to the service. */
export interface StoredRoute {
  readonly Match?: { readonly HTTP?: StoredMatch | null } | null;
  readonly Destination?: RouteDestination | null;
}

/** The settings of a route beside its shares. Source: Consul's `service-router`. */
export function routeSettingsOf({ Match, Destination }: StoredRoute): Omit<RoutePlan, 'shares'> {
  const to = Destination ?? {};
  return {
    match: matchOf(blockOf(blockOf(Match).HTTP)),
    prefixRewrite: String(to.PrefixRewrite || '') || undefined,
    requestTimeoutMs: durationMs(to.RequestTimeout),
    idleTimeoutMs: durationMs(to.IdleTimeout),
    retry: retryOf(to),
    requestHeaders: headerChangesOf([to.RequestHeaders]),
    responseHeaders: headerChangesOf([to.ResponseHeaders]),
  };
}

/** Merges changes of headers, whose names become lower case. Of two values, the later one wins. */
export function headerChangesOf(
  all: readonly (StoredHeaderChanges | null | undefined)[],
): HeaderChanges {
  const merged = (field: 'Add' | 'Set'): Readonly<Record<string, string>> =>
    Object.fromEntries(
      all
        .flatMap((one) => Object.entries(one?.[field] ?? {}))
        .map(([name, value]) => [name.toLowerCase(), textOf(value)]),
    );
  const removed = all.flatMap((one) => itemsOf(one?.Remove)).map((name) => String(name));
  const remove = [...new Set(removed.map((name) => name.toLowerCase()))];
  return { add: merged('Add'), set: merged('Set'), remove };
}

function matchOf(match: StoredMatch): RequestMatch {
  return {
    path: pathOf(match),
    ignoresCase: match.CaseInsensitive === true,
    methods: listOf(match.Methods).map((method) => String(method).toUpperCase()),
    headers: listOf(match.Header).map(conditionOf),
    queryParameters: listOf(match.QueryParam).map(conditionOf),
  };
}

/** A write takes one value in place of a list. To skip it would make the route match more. */
function listOf<Item>(stored: readonly Item[] | null | undefined): readonly Item[] {
  const items: readonly unknown[] = [stored || []];
  return itemsOf(items.flat(Number.POSITIVE_INFINITY) as Item[]);
}

/** A write also takes a list in place of a block. */
function blockOf<Block extends object>(stored: Block | null | undefined): Partial<Block> {
  return Object.fromEntries(listOf([stored ?? {}]).flatMap(Object.entries)) as Partial<Block>;
}

function pathOf({ PathExact, PathPrefix, PathRegex }: StoredMatch): RequestMatch['path'] {
  if (PathExact) return { type: 'exact', text: String(PathExact) };
  if (PathRegex && !PathPrefix) return { type: 'regex', text: String(PathRegex) };
  return { type: 'prefix', text: String(PathPrefix || '/') };
}

function conditionOf(stored: StoredCondition): TextCondition {
  const { Name, Exact: exact, Regex: regex, Prefix: prefix, Suffix: suffix } = stored;
  const texts = { exact, regex, prefix, suffix };
  const type = (['exact', 'regex', 'prefix', 'suffix'] as const).find((one) => texts[one]);
  const text = type === undefined ? '' : String(texts[type]);
  return {
    name: String(Name ?? ''),
    type: type ?? 'present',
    text,
    isInverted: stored.Invert === true,
  };
}

function retryOf(to: RouteDestination): RetryPlan | undefined {
  const count = wholeCount(to.NumRetries);
  const onConnectFailure = to.RetryOnConnectFailure === true;
  const onStatusCodes = itemsOf(to.RetryOnStatusCodes).map(Number);
  const onConditions = itemsOf(to.RetryOn);
  const isSet = count || onConnectFailure || onStatusCodes.length + onConditions.length > 0;
  return isSet ? { count, onConnectFailure, onStatusCodes, onConditions } : undefined;
}
