import type { Peer } from '@konsul/rpc';

/**
 * The parts of an HTTP API request that may appear in a trace. Keys, names and tokens are left out.
 */
export interface TracedHttpRequest {
  readonly method: string;
  /** The route's pattern, such as `/v1/kv/*`. */
  readonly route: string;
  /** The caller's header `traceparent`; empty: none. */
  readonly traceparent: string;
  /** Returns the HTTP status that the caller gets for an error. */
  readonly statusOf: (error: unknown) => number;
}

/** One attempt to pass a request to another agent. */
export interface TracedHop {
  readonly endpoint: string;
  /** The datacenter that the request is for; empty: this one. */
  readonly datacenter: string;
  readonly peer: Peer;
  /** Whether the request waits for a change. */
  readonly isBlocking: boolean;
}

/**
 * Records the path of a request through the agents as spans. Each method runs `work` once and
 * returns its result. An agent that sends no traces has no tracer.
 */
export interface Tracer {
  /** Records an HTTP request. Traces begin only here, so the agent's background work makes none. */
  http<Response extends { readonly status?: number }>(
    request: TracedHttpRequest,
    work: () => Promise<Response>,
  ): Promise<Response>;
  /** Records a hop. `work` gets the W3C `traceparent` for the envelope, if there is a trace. */
  hop<Result>(
    hop: TracedHop,
    work: (traceparent: string | undefined) => Promise<Result>,
  ): Promise<Result>;
  /** Continues the trace of a request that another agent sent. It makes no span. */
  resume<Result>(traceparent: string | undefined, work: () => Promise<Result>): Promise<Result>;
  /** Records the work of the server that answers. */
  answer<Result>(endpoint: string, work: () => Promise<Result>): Promise<Result>;
}
