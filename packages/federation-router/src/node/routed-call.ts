import { type Cancel, Cancellation, type CancelSignal } from '@konsul/runtime/internal';
import { CallCore } from '../core/call-core.js';
import type {
  AttemptEffect,
  CallEffect,
  CallInput,
  SendEffect,
  Target,
} from '../core/call-messages.js';
import { FAR_MS } from '../core/leader-delay.js';
import type { RouterServer } from '../core/router-server.js';
import { withSignal } from './attempt-signal.js';
import type { PingResult, Route } from './route.js';
import type { RoutedCallOptions } from './routed-call-options.js';
import {
  findReplacement,
  hasRecovered,
  pingRoute,
  pingWatchedServer,
  watchServer,
  whenOverdue,
} from './server-watch.js';

/**
 * Calls a datacenter, and fails over to another server when one fails. A server that does not
 * receive the call moves to the end of its list. Another server is then tried at once, unless that
 * could run the call twice. A slow server is pinged, and the call waits for it as long as it
 * answers pings; for a repeatable call they continue at intervals. If the server does not answer
 * one, a repeatable call is also sent to another server, and the first answer counts; a call that is
 * not repeatable keeps waiting once it was sent.
 *
 * A server that cannot serve refuses the call, or says so in a ping while a repeatable call waits.
 * The call then moves to a server that says it can serve. If there is none, it stays.
 *
 * Rejects with the error of the last attempt, or with that of {@link RouteFinder.findRoute}.
 */
export function callDatacenter<Answer>(options: RoutedCallOptions<Answer>): Promise<Answer> {
  return new Promise((resolve, reject) => new RoutedCall(options, { resolve, reject }).start());
}

interface Settle<Answer> {
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: unknown) => void;
}

interface OpenAttempt extends Target<Route> {
  readonly id: number;
  readonly cancellation: Cancellation;
  /** Ends the attempt's timer or watch. */
  cancelTimer: Cancel | undefined;
}

/** Executes the effects of a {@link CallCore} with the router, the clock and the caller's `send`. */
class RoutedCall<Answer> {
  readonly #options: RoutedCallOptions<Answer>;
  readonly #settle: Settle<Answer>;
  readonly #signal: CancelSignal | undefined;
  readonly #core: CallCore<Route>;
  readonly #open = new Map<number, OpenAttempt>();
  readonly #placeOf: (server: RouterServer) => string;
  readonly #onAbort = (): void => {
    for (const { cancellation } of this.#open.values()) cancellation.abort();
  };
  #cancelRetry: Cancel | undefined;
  #answer: Answer | undefined;

  constructor(options: RoutedCallOptions<Answer>, settle: Settle<Answer>) {
    this.#options = options;
    this.#core = new CallCore(options);
    this.#placeOf = options.placeOf ?? addressOf;
    this.#settle = settle;
    this.#signal = options.signal ?? options.cancellation;
  }

  start(): void {
    this.#signal?.addEventListener('abort', this.#onAbort, { once: true });
    this.#step({ type: 'start' }, this.#options.clock.nowMs());
  }

  #step(input: CallInput<Route>, nowMs: number = this.#options.clock.nowMs()): void {
    for (const effect of this.#core.step(input, nowMs)) this.#execute(effect, nowMs);
  }

  #execute(effect: CallEffect<Route>, nowMs: number): void {
    switch (effect.type) {
      case 'find':
        this.#step(this.#find(), nowMs);
        return;
      case 'send':
        this.#send(effect, nowMs);
        return;
      case 'failover':
        this.#options.onFailover?.();
        return;
      case 'retry': {
        const retry = (): void => this.#step({ type: 'retry-due' });
        this.#cancelRetry?.();
        this.#cancelRetry = this.#options.clock.schedule(nowMs + effect.waitMs, retry);
        return;
      }
      case 'cancel-retry':
        this.#cancelRetry?.();
        return;
      case 'resolve':
        this.#signal?.removeEventListener('abort', this.#onAbort);
        this.#settle.resolve(this.#answer as Answer);
        return;
      case 'reject':
        this.#signal?.removeEventListener('abort', this.#onAbort);
        this.#settle.reject(effect.error);
        return;
      default:
        this.#executeAt(this.#open.get(effect.id) as OpenAttempt, effect, nowMs);
    }
  }

  #executeAt(attempt: OpenAttempt, effect: AttemptEffect, nowMs: number): void {
    const { clock } = this.#options;
    const { id, route } = attempt;
    switch (effect.type) {
      case 'close':
        this.#open.delete(id);
        attempt.cancelTimer?.();
        if (effect.cancels) attempt.cancellation.abort();
        return;
      case 'report-failure':
        route.reportFailure();
        return;
      case 'find-replacement':
        void findReplacement(route).then((other) => this.#offer(id, other));
        return;
      case 'probe':
        void hasRecovered(route, clock).then((isBack) => {
          if (isBack) this.#step({ type: 'recovered', id });
        });
        return;
      default:
        attempt.cancelTimer?.();
        attempt.cancelTimer = this.#await(attempt, effect, nowMs);
    }
  }

  /** Starts the timer or the watch of an attempt. */
  #await(attempt: OpenAttempt, effect: AttemptEffect, nowMs: number): Cancel | undefined {
    const { router, clock } = this.#options;
    const { id, route, place } = attempt;
    const onDue = (): void => this.#onDue(attempt);
    switch (effect.type) {
      case 'wait':
        return clock.schedule(nowMs + effect.waitMs, onDue);
      case 'ping':
        this.#warnWaitingCalls(place);
        void pingRoute(route).then((result) =>
          this.#step({ type: 'ping-result', id, result: pingResultOf(result) }),
        );
        return whenOverdue({ route, clock }, effect.waitMs, onDue);
      case 'await-ping':
        return whenOverdue({ route, clock }, effect.waitMs, onDue);
      case 'search':
        this.#warnWaitingCalls(place);
        void findServing(route).then((other) =>
          this.#step({ type: 'search-result', id, target: this.#targetAt(other) }),
        );
        return clock.schedule(nowMs + effect.waitMs, onDue);
      case 'watch': {
        const onSilent = (): void => this.#step({ type: 'silent', id });
        const onOtherServing = (other: RouterServer): void => this.#offer(id, other);
        const server = { router, clock, route, place };
        return watchServer(server, { onSilent, onOtherServing }, effect.provenAtMs);
      }
      default:
        return undefined;
    }
  }

  #find(): CallInput<Route> {
    try {
      const target = this.#findTarget((place) => this.#core.isTried(place));
      return { type: 'found', target, isLastResort: target.route.isLastResort === true };
    } catch (error) {
      return { type: 'not-found', error };
    }
  }

  /** The way to a server, unless it has left or cannot take this call. */
  #targetAt(server: RouterServer | undefined): Target<Route> | undefined {
    if (server === undefined) return undefined;
    const wanted = this.#placeOf(server);
    try {
      return this.#findTarget((place) => place !== wanted);
    } catch {
      return undefined;
    }
  }

  #findTarget(isLeftOut: (place: string) => boolean): Target<Route> {
    const { router, datacenter, canTake } = this.#options;
    const isTried = (server: RouterServer): boolean =>
      isLeftOut(this.#placeOf(server)) || (canTake !== undefined && !canTake(server));
    const route = router.findRoute(datacenter, { isTried });
    return { route, place: this.#placeOf(route.server) };
  }

  #offer(id: number, other: RouterServer | undefined): void {
    const target = this.#targetAt(other);
    if (target !== undefined) this.#step({ type: 'other-serving', id, target });
  }

  #send({ id, target, isLastResort, waitMs }: SendEffect<Route>, nowMs: number): void {
    const { clock, isRefusable } = this.#options;
    const { route, place } = target;
    const cancellation = new Cancellation();
    const cancelTimer = clock.schedule(nowMs + waitMs, () => this.#onDue(attempt));
    const attempt: OpenAttempt = { id, route, place, cancellation, cancelTimer };
    this.#open.set(id, attempt);
    const given = withSignal({
      cancellation,
      onSent: () => this.#step({ type: 'sent', id }),
      onProgress: () => this.#step({ type: 'progress', id }),
      isLastResort,
    });
    const onAnswer = (answer: Answer): void => {
      const answeredAtMs = clock.nowMs();
      if (isRefusable && !isLastResort) this.#reportServed(route, nowMs, answeredAtMs);
      this.#answer = answer;
      this.#step({ type: 'answered', id }, answeredAtMs);
    };
    const onError = (error: unknown): void => this.#onFailed(id, error, isLastResort);
    try {
      this.#options.send(route.server, given).then(onAnswer, onError);
    } catch (error) {
      queueMicrotask(() => onError(error));
    }
    if (this.#signal?.aborted === true) cancellation.abort();
  }

  #reportServed(route: Route, sentAtMs: number, nowMs: number): void {
    route.reportServed?.(sentAtMs);
    if (!this.#options.isLongPoll && nowMs - sentAtMs >= FAR_MS) route.reportLate?.();
  }

  #onFailed(id: number, error: unknown, isLastResort: boolean): void {
    if (!this.#open.has(id)) return;
    if (!isLastResort && this.#options.isNotServing?.(error) === true)
      this.#step({ type: 'refused', id });
    else this.#step({ type: 'failed', id, outcome: this.#options.judge(error), error });
  }

  #onDue({ id, route }: OpenAttempt): void {
    this.#step({ type: 'due', id, servedAtMs: route.servedAtMs?.() ?? Number.NEGATIVE_INFINITY });
  }

  /**
   * Answers put off the pings of the calls that wait at a server. So a missing answer must bring the
   * next one forward, or those calls would on average notice a fault later than with regular pings.
   */
  #warnWaitingCalls(place: string): void {
    const { router, isRefusable } = this.#options;
    if (isRefusable) pingWatchedServer(router, place);
  }
}

function pingResultOf(result: PingResult): 'serving' | 'not-serving' | 'failed' {
  if (result === false) return 'failed';
  return result === 'not-serving' ? result : 'serving';
}

async function findServing(route: Route): Promise<RouterServer | undefined> {
  return await route.findServing?.().catch(() => undefined);
}

/** Identifies a server by its address, since several areas may know the same server. */
function addressOf({ endpoint }: RouterServer): string {
  return `${endpoint.host} ${endpoint.port}`;
}
