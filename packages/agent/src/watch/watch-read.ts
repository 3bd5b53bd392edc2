import type {
  Answer,
  ApiClient,
  BlockingParameters,
  Position,
} from '@konsul/client/fetch/internal';
import type { WatchSubject, WatchType } from '../config/watch-subject.js';

/** The subject of a watch that `watchProblem` has accepted. */
export type CheckedSubject = WatchSubject & { readonly type: WatchType };

/** One answer to a watch. */
export interface WatchAnswer {
  /** The answer's index, or its hash if the route has no index. */
  readonly position: Position;
  /** The JSON as text; empty if the watched key does not exist. */
  readonly body: string;
}

/**
 * Reads the subject of a watch once. Source: Consul's watch plans.
 *
 * @throws RangeError for an answer without an index, since later reads could not block.
 */
export async function readWatch(
  client: ApiClient,
  subject: CheckedSubject,
  {
    blocking,
    signal,
  }: { readonly blocking?: BlockingParameters; readonly signal?: AbortSignal } = {},
): Promise<WatchAnswer> {
  const { datacenter, isStale, filter } = subject;
  const query = {
    dc: datacenter || undefined,
    stale: isStale,
    filter: filter || undefined,
    ...blocking,
  };
  const answer = await READS[subject.type](client, subject, { query, signal });
  const { position } = answer;
  if (!position.index && !position.hash) throw new RangeError('the answer has no index');
  return { position, body: answer.status === 404 ? '' : answer.text() };
}

interface ReadOptions {
  readonly query: BlockingParameters;
  readonly signal: AbortSignal | undefined;
}

type Read = (
  client: ApiClient,
  subject: WatchSubject,
  options: ReadOptions,
) => Promise<Answer<unknown>>;

const READS: Readonly<Record<WatchType, Read>> = {
  key: (client, { key = '' }, options) =>
    client.request('GET /v1/kv/*key', { ...options, params: keyOf(key), accepts: [404] }),
  keyprefix: (client, { prefix = '' }, { query, signal }) =>
    client.request('GET /v1/kv/*key', {
      params: keyOf(prefix),
      query: { ...query, recurse: true },
      accepts: [404],
      signal,
    }),
  services: (client, _subject, options) => client.request('GET /v1/catalog/services', options),
  nodes: (client, _subject, options) => client.request('GET /v1/catalog/nodes', options),
  service: (client, { service = '', tags, isPassingOnly }, { query, signal }) =>
    client.request('GET /v1/health/service/*name', {
      params: { name: service },
      query: { ...query, tag: tags, passing: isPassingOnly },
      signal,
    }),
  checks: (client, { service, state }, options) =>
    service
      ? client.request('GET /v1/health/checks/*name', { ...options, params: { name: service } })
      : client.request('GET /v1/health/state/*state', {
          ...options,
          params: { state: state || 'any' },
        }),
  event: (client, { name }, { query, signal }) =>
    client.request('GET /v1/event/list', { query: { ...query, name: name || undefined }, signal }),
  agent_service: (client, { serviceId = '' }, options) =>
    client.request('GET /v1/agent/service/*id', { ...options, params: { id: serviceId } }),
  connect_roots: (client, _subject, options) =>
    client.request('GET /v1/agent/connect/ca/roots', options),
  connect_leaf: (client, { service = '' }, options) =>
    client.request('GET /v1/agent/connect/ca/leaf/:service', { ...options, params: { service } }),
};

function keyOf(given: string): { readonly key: string } {
  return { key: given.replace(/^\//, '') };
}
