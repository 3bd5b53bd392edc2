// The inputs and effects of `CallCore`. `id` names an attempt, and `Route` is the driver's way to a server.

/** Tells what a failed attempt means for the call. */
export type AttemptOutcome =
  /**
   * The error is the outcome of the call: the server answered with it, or another server would not
   * help.
   */
  | 'answered'
  /** The attempt has certainly not run, so the call goes to another server. */
  | 'not-run'
  /** The attempt may have run. The call goes to another server only if it is repeatable. */
  | 'may-have-run';

/** A server that can take the call. */
export interface Target<Route> {
  readonly route: Route;
  /** Servers with the same place count as one. */
  readonly place: string;
}

/** News about one attempt. It is ignored once the attempt is closed. */
export type AttemptInput<Route> = { readonly id: number } & (
  | /** The request has left, so it may run. */ { readonly type: 'sent' }
  /** Bytes of the request or the answer have arrived. */
  | { readonly type: 'progress' }
  | { readonly type: 'failed'; readonly outcome: AttemptOutcome; readonly error: unknown }
  /** The server cannot serve, and has not run the call. */
  | { readonly type: 'refused' }
  /** The attempt's timer has expired. `servedAtMs` is the last time at which its server served another call. */
  | { readonly type: 'due'; readonly servedAtMs: number }
  | { readonly type: 'ping-result'; readonly result: 'serving' | 'not-serving' | 'failed' }
  /** The watched server has stopped answering. */
  | { readonly type: 'silent' }
  /** The probed server answers in time again. */
  | { readonly type: 'recovered' }
  /** The attempt's server cannot serve, and this one can. */
  | { readonly type: 'other-serving'; readonly target: Target<Route> }
  | { readonly type: 'search-result'; readonly target: Target<Route> | undefined }
);

export type CallInput<Route> =
  | { readonly type: 'start' }
  /** The answer to `find`. `isLastResort`: the server has just said that it cannot serve. */
  | { readonly type: 'found'; readonly target: Target<Route>; readonly isLastResort: boolean }
  | { readonly type: 'not-found'; readonly error: unknown }
  | { readonly type: 'retry-due' }
  /** The first answer ends the call, even that of a closed attempt. */
  | { readonly type: 'answered'; readonly id: number }
  | AttemptInput<Route>;

/** An attempt has one timer or watch at a time. Each of these but the last three replaces the former one. */
export type AttemptEffect = { readonly id: number } & (
  | /** Answer with `due` after the time. */ { readonly type: 'wait'; readonly waitMs: number }
  /** Answer with `ping-result`, and with `due` when the ping is overdue. */
  | { readonly type: 'ping'; readonly waitMs: number }
  /** Answer with `due` when the ping under way is overdue by this much more. */
  | { readonly type: 'await-ping'; readonly waitMs: number }
  /** Ping at intervals, and answer with `silent` or `other-serving`. */
  | { readonly type: 'watch'; readonly provenAtMs: number }
  /** Look for a server that serves. Answer with `search-result`, and with `due` after the time. */
  | { readonly type: 'search'; readonly waitMs: number }
  /** Only wait for the answer. */
  | { readonly type: 'hold' }
  /** Forget the attempt. `cancels`: its request is still open. */
  | { readonly type: 'close'; readonly cancels: boolean }
  /** Answer with `other-serving` if another server serves while this one does not. */
  | { readonly type: 'find-replacement' }
  /** Answer with `recovered` if the server answers pings in time. */
  | { readonly type: 'probe' }
  /** Move the server to the end of the router's list. */
  | { readonly type: 'report-failure' }
);

/** Opens an attempt, and includes its first `wait`. */
export interface SendEffect<Route> {
  readonly type: 'send';
  readonly id: number;
  readonly target: Target<Route>;
  /** The server must take the call instead of refusing it. */
  readonly isLastResort: boolean;
  readonly waitMs: number;
}

export type CallEffect<Route> =
  /** Answer at once with `found` or `not-found`, and leave out the places for which `isTried` holds. It comes last. */
  | { readonly type: 'find' }
  | SendEffect<Route>
  /** A server has failed the call, or has fallen silent. */
  | { readonly type: 'failover' }
  /** Answer with `retry-due` after the time. It replaces an earlier timer of this kind. */
  | { readonly type: 'retry'; readonly waitMs: number }
  | { readonly type: 'cancel-retry' }
  | { readonly type: 'resolve' }
  | { readonly type: 'reject'; readonly error: unknown }
  | AttemptEffect;
