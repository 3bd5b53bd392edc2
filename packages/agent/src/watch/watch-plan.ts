import type { WatchSubject, WatchType } from '../config/watch-subject.js';
import { WatchResult } from './watch-result.js';

/** A request to the API of an agent. */
export interface WatchRequest {
  /** The path after `/v1/`. */
  readonly path: string;
  readonly query: Readonly<Record<string, string | true | readonly string[] | undefined>>;
}

/** The answer to a watch's request. */
export interface WatchAnswer {
  /** The HTTP status: 200, or 404 if the request was for a key that does not exist. */
  readonly status: number;
  /** The header `X-Consul-Index`, or `X-Consul-Contenthash` if there is none. */
  readonly index: string;
  readonly body: string;
}

/** A change that is passed to a handler. */
export interface WatchChange {
  /** The present state, as JSON in one line. */
  readonly text: string;
  /** The index of the answer; undefined: the answer has none. */
  readonly index: string | undefined;
}

/**
 * Decides which request a watch sends next, and whether the answer is a change. Source: Consul's watch
 * plans.
 */
export class WatchPlan {
  readonly #subject: WatchSubject & { readonly type: WatchType };
  readonly #result: WatchResult;
  /**
   * The index for the next blocking query. If empty, the next request returns the current state at
   * once.
   */
  #index = '';
  #failureCount = 0;

  /** @param subject must have been checked by `watchObjection`. */
  constructor(subject: WatchSubject) {
    this.#subject = subject as WatchSubject & { readonly type: WatchType };
    this.#result = new WatchResult(this.#subject.type);
  }

  next(): WatchRequest {
    const { path, query } = QUESTIONS[this.#subject.type](this.#subject);
    const waitsBy = this.#subject.type === 'agent_service' ? 'hash' : 'index';
    const wanted = {
      dc: this.#subject.datacenter || undefined,
      stale: this.#subject.isStale === true ? (true as const) : undefined,
      filter: this.#subject.filter || undefined,
      ...query,
      [waitsBy]: this.#index || undefined,
    };
    const given = Object.entries(wanted).filter(([, value]) => value !== undefined);
    return { path, query: Object.fromEntries(given) };
  }

  /**
   * Evaluates an answer. @returns the change for the handler; undefined: nothing has changed.
   * @throws RangeError for an answer without an index.
   */
  take({ status, index, body }: WatchAnswer): WatchChange | undefined {
    // Refuse an answer without an index: without one, later requests cannot block, and the watch
    // would spin.
    if (index === '') throw new RangeError('the answer has no index');
    this.#failureCount = 0;
    const before = this.#index;
    if (index === before) return undefined;
    // If the index goes back, the server's state was replaced, for example by a backup. Start again
    // with the present state.
    this.#index = this.#isBehind(index, before) ? '' : index;
    const text = this.#result.change(status === 404 ? '' : body);
    if (text === undefined) return undefined;
    const hasIndex = this.#subject.type !== 'agent_service';
    return { text, index: hasIndex ? index : undefined };
  }

  /** Counts a failure. @returns the pause before the next request. */
  fail(): number {
    this.#failureCount += 1;
    return Math.min(RETRY_MS_MAX, RETRY_MS * this.#failureCount ** 2);
  }

  /**
   * Whether the index has decreased. Always false for the indexes of events and for hashes, which
   * have no order.
   */
  #isBehind(index: string, before: string): boolean {
    if (before === '' || ['event', 'agent_service'].includes(this.#subject.type)) return false;
    return Number(index) < Number(before);
  }
}

const RETRY_MS = 5000;
const RETRY_MS_MAX = 180_000;

type Question = (subject: WatchSubject) => WatchRequest;

const QUESTIONS: Readonly<Record<WatchType, Question>> = {
  key: ({ key = '' }) => ({ path: `kv/${encodePath(key.replace(/^\//, ''))}`, query: {} }),
  keyprefix: ({ prefix = '' }) => ({
    path: `kv/${encodePath(prefix.replace(/^\//, ''))}`,
    query: { recurse: true },
  }),
  services: () => ({ path: 'catalog/services', query: {} }),
  nodes: () => ({ path: 'catalog/nodes', query: {} }),
  service: ({ service = '', tags, isPassingOnly }) => ({
    path: `health/service/${encodePath(service)}`,
    query: { tag: tags, passing: isPassingOnly === true ? '1' : undefined },
  }),
  checks: ({ service = '', state }) => ({
    path:
      service === ''
        ? `health/state/${encodePath(state || 'any')}`
        : `health/checks/${encodePath(service)}`,
    query: {},
  }),
  event: ({ name }) => ({ path: 'event/list', query: { name: name || undefined } }),
  agent_service: ({ serviceId = '' }) => ({
    path: `agent/service/${encodePath(serviceId)}`,
    query: {},
  }),
  connect_roots: () => ({ path: 'agent/connect/ca/roots', query: {} }),
  connect_leaf: ({ service = '' }) => ({
    path: `agent/connect/ca/leaf/${encodePath(service)}`,
    query: {},
  }),
};

function encodePath(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}
