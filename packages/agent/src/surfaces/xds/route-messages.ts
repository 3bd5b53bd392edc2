import {
  type HeaderChanges,
  methodsPatternOf,
  pathPatternOf,
  type RequestMatch,
  type RetryPlan,
  type RoutePlan,
  type SharePlan,
} from '@konsul/mesh/core/internal';
import {
  envoyFormatOf,
  isChangeable,
  NEW_HEADER_COUNT_MAX,
} from '../../features/mesh/config-entries/envoy-headers.js';
import type { Message } from './envoy-fields.js';
import { plugin, valueMatch } from './envoy-parts.js';
import { hashKeysOf, hashPolicyOf } from './tuning-messages.js';

const [APPEND, OVERWRITE] = [0, 2];
const WEIGHT_TOTAL = 1_000_000;
/** The connections that a call may try, if the router names no number of retries. */
export const CONNECT_ATTEMPT_COUNT = 5;
/** The service has not seen the request after these failures, so a retry is always safe. */
const UNSEEN = ['connect-failure', 'refused-stream', 'reset-before-request'];

type ClusterOf = (share: SharePlan) => string;

export function weightOf({ share }: SharePlan): number {
  return Math.round(share * WEIGHT_TOTAL) || 1;
}

export function envoyRouteOf(route: RoutePlan, clusterOf: ClusterOf): Message<'Route'> {
  const { match, retry } = route;
  const methods = { name: ':method', ...valueMatch('regex', methodsPatternOf(match)) };
  const isAfterAnswer =
    retry !== undefined && retry.onStatusCodes.length + retry.onConditions.length > 0;
  return {
    match: matchOf(match, match.methods.length > 0 ? [methods] : []),
    route: {
      weightedClusters: sharesOf(route, clusterOf),
      prefixRewrite: route.prefixRewrite,
      // Envoy's default is 15 s.
      timeout: route.requestTimeoutMs ?? 0,
      idleTimeout: route.idleTimeoutMs,
      hashPolicy: hashKeysOf(route.shares).map(hashPolicyOf),
      retryPolicy: {
        retryOn: [...new Set([...UNSEEN, ...conditionsOf(retry)])].join(),
        numRetries: retry?.count ?? (isAfterAnswer ? 1 : CONNECT_ATTEMPT_COUNT - 1),
        retriableStatusCodes: retry?.onStatusCodes,
        retryHostPredicate: plugin('OtherHosts', {}),
        hostSelectionRetryMaxAttempts: 3,
      },
    },
    ...headerChangesOf(route),
  };
}

/** The route for a gRPC client, or none if no call can match: all are POST, without a query. */
export function clientRoutesOf(
  route: RoutePlan,
  clusterOf: ClusterOf,
): readonly Message<'Route'>[] {
  const { match, retry, requestTimeoutMs } = route;
  const isPost = match.methods.length === 0 || match.methods.includes('POST');
  if (!isPost || match.queryParameters.length > 0) return [];
  const retryOn = retry?.onConditions.join();
  const action = {
    weightedClusters: sharesOf(route, clusterOf),
    maxStreamDuration:
      requestTimeoutMs === undefined ? undefined : { maxStreamDuration: requestTimeoutMs },
    retryPolicy: retryOn ? { retryOn, numRetries: retry?.count } : undefined,
  };
  return [{ match: matchOf(match, []), route: action }];
}

function conditionsOf(retry: RetryPlan | undefined): readonly string[] {
  const ofCodes = retry?.onStatusCodes.length ? ['retriable-status-codes'] : [];
  return [...ofCodes, ...(retry?.onConditions ?? [])];
}

function matchOf(match: RequestMatch, further: readonly Message<'Header'>[]): Message<'Match'> {
  const { path, ignoresCase, headers, queryParameters } = match;
  const paths = {
    exact: { path: path.text },
    prefix: { prefix: path.text },
    regex: { safeRegex: { regex: pathPatternOf(match) } },
  };
  return {
    ...paths[path.type],
    caseSensitive: !ignoresCase,
    headers: [
      ...headers.map(({ name, type, text, isInverted }) => ({
        name: name.toLowerCase() === 'host' ? ':authority' : name.toLowerCase(),
        invertMatch: isInverted,
        ...valueMatch(type, text),
      })),
      ...further,
    ],
    queryParameters: queryParameters.map(({ name, type, text }) => ({
      name,
      ...valueMatch(type, text),
    })),
  };
}

function sharesOf({ shares }: RoutePlan, clusterOf: ClusterOf): Message<'Shares'> {
  return {
    clusters: shares.map((share) => ({
      name: clusterOf(share),
      weight: weightOf(share),
      ...headerChangesOf(share),
    })),
  };
}

function headerChangesOf({
  requestHeaders,
  responseHeaders,
}: RoutePlan | SharePlan): Omit<Message<'Share'>, 'name' | 'weight'> {
  const added = ({ add, set }: HeaderChanges): readonly Message<'NewHeader'>[] =>
    [...newHeadersOf(set, OVERWRITE), ...newHeadersOf(add, APPEND)].slice(0, NEW_HEADER_COUNT_MAX);
  const removed = ({ remove }: HeaderChanges): readonly string[] =>
    remove.filter((name) => isChangeable(name));
  return {
    requestHeadersToAdd: added(requestHeaders),
    requestHeadersToRemove: removed(requestHeaders),
    responseHeadersToAdd: added(responseHeaders),
    responseHeadersToRemove: removed(responseHeaders),
  };
}

function newHeadersOf(
  values: HeaderChanges['add'],
  appendAction: number,
): readonly Message<'NewHeader'>[] {
  return Object.entries(values)
    .filter(([key, value]) => isChangeable(key, value))
    .map(([key, value]) => ({ header: { key, value: envoyFormatOf(value) }, appendAction }));
}
