import { type Cancel, Cancellation, type CancelSignal } from '@konsul/runtime/internal';
import { FAR_MS } from '../core/leader-delay.js';
import type { RouterServer } from '../core/router-server.js';
import { withSignal } from './attempt-signal.js';
import type { PingResult, Route, RouteFinder } from './route.js';
import type { RoutedCallOptions } from './routed-call-options.js';
import {
  findReplacement,
  hasRecovered,
  pingRoute,
  pingWatchedServer,
  watchServer,
  whenOverdue,
} from './server-watch.js';

/** One round of a call's attempts goes to at most this many servers. */
const ATTEMPT_COUNT_MAX = 3;
/**
 * If the first server has not answered after this time, it is pinged. If the ping stays unanswered
 * for the same time again, a repeatable call is also sent to another server.
 */
const FIRST_PACE_MS = 1000;
/** Like {@link FIRST_PACE_MS}, for every further server that the call tries. */
const NEXT_PACE_MS = 300;
/**
 * How long a ping may stay unanswered before the call abandons that server. A call that was sent
 * and must not run twice keeps waiting.
 */
const TIMEOUT_MS = 3000;
/** Progress proves for this long that the server is alive. */
const STALL_MS = 1000;
/** The pause between the rounds of a call that waits at a silent server doubles up to this. */
const RETRY_MS_MAX = 16_000;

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

interface OpenAttempt {
  readonly route: Route;
  readonly cancellation: Cancellation;
  readonly isLastResort: boolean;
  readonly startedAtMs: number;
  isSent: boolean;
  progressAtMs: number;
  /** The server has refused the call, and the router looks for one that serves. */
  isRefused: boolean;
  /** The server has fallen silent while the call waited there, and has not recovered. */
  isSilent: boolean;
  cancelTimer: Cancel;
}

class RoutedCall<Answer> {
  readonly #options: RoutedCallOptions<Answer>;
  readonly #settle: Settle<Answer>;
  readonly #signal: CancelSignal | undefined;
  readonly #open = new Set<OpenAttempt>();
  readonly #placeOf: (server: RouterServer) => string;
  readonly #tried = new Set<string>();
  readonly #onAbort = (): void => {
    for (const { cancellation } of this.#open) cancellation.abort();
  };
  /** A server that has refused the call. It gets the call again if no other server takes it. */
  #refuser: Route | undefined;
  #lastError: unknown;
  #retryMs = FIRST_PACE_MS;
  #isSettled = false;

  constructor(options: RoutedCallOptions<Answer>, settle: Settle<Answer>) {
    this.#options = options;
    this.#placeOf = options.placeOf ?? addressOf;
    this.#settle = settle;
    this.#signal = options.signal ?? options.cancellation;
  }

  start(): void {
    this.#signal?.addEventListener('abort', this.#onAbort, { once: true });
    this.#tryNext();
  }

  /**
   * Sends the call to the next server. If no server is left, the call ends when its last running
   * attempt does.
   */
  #tryNext(): void {
    if (this.#isSettled) return;
    if (this.#tried.size > 0) this.#options.onFailover?.();
    this.#sendToUntried();
  }

  #sendToUntried(): void {
    const { router, datacenter, canTake = () => true } = this.#options;
    try {
      const isTried = (server: RouterServer): boolean =>
        this.#tried.size >= ATTEMPT_COUNT_MAX ||
        (this.#tried.size > 0 && this.#tried.has(this.#placeOf(server))) ||
        !canTake(server);
      const route = router.findRoute(datacenter, { isTried });
      // The search may still find a server. A write could not move there, so it lets itself be refused.
      this.#attempt(route, this.#options.isRepeatable && route.isLastResort === true);
    } catch (error) {
      if (this.#returnToRefuser()) return;
      this.#lastError ??= error;
      const [oldest] = this.#open;
      if (oldest === undefined) this.#end(() => this.#settle.reject(this.#lastError));
      else if (this.#open.values().every(({ isSilent }) => isSilent)) this.#retryLater(oldest);
    }
  }

  /**
   * A call that is left with silent servers may never get an answer, and the others may only have
   * been in an election. So it tries those again, unless an answer has begun to arrive, or the
   * silent server recovers meanwhile.
   */
  #retryLater(silent: OpenAttempt): void {
    silent.cancelTimer();
    this.#after(silent, this.#retryMs, () => {
      this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
      const sinceMs = this.#options.clock.nowMs() - STALL_MS;
      if (this.#open.values().some(({ progressAtMs }) => progressAtMs > sinceMs))
        return this.#retryLater(silent);
      this.#beginRound();
      this.#sendToUntried();
    });
    void hasRecovered(silent.route, this.#options.clock).then((isBack) => {
      if (!isBack || !silent.isSilent || silent.isRefused || !this.#open.has(silent)) return;
      silent.isSilent = false;
      silent.cancelTimer();
      this.#retryMs = FIRST_PACE_MS;
      this.#beginRound();
      this.#watch(silent, this.#options.clock.nowMs());
    });
  }

  /** All servers count as untried again, except for those at which the call waits. */
  #beginRound(): void {
    this.#tried.clear();
    for (const { route } of this.#open) this.#tried.add(this.#placeOf(route.server));
  }

  /** @returns false if no server has refused the call. */
  #returnToRefuser(): boolean {
    const route = this.#refuser;
    this.#refuser = undefined;
    if (route !== undefined) this.#attempt(route, true);
    return route !== undefined;
  }

  /** The route to a server, unless it has left or cannot take this call. */
  #routeTo(server: RouterServer): Route | undefined {
    const { router, datacenter, canTake = () => true } = this.#options;
    const place = this.#placeOf(server);
    const isTried = (one: RouterServer): boolean => this.#placeOf(one) !== place || !canTake(one);
    try {
      return router.findRoute(datacenter, { isTried });
    } catch {
      return undefined;
    }
  }

  #attempt(route: Route, isLastResort: boolean): void {
    const paceMs = this.#tried.size === 0 ? FIRST_PACE_MS : NEXT_PACE_MS;
    this.#tried.add(this.#placeOf(route.server));
    const cancellation = new Cancellation();
    const attempt: OpenAttempt = {
      route,
      cancellation,
      isLastResort,
      startedAtMs: this.#options.clock.nowMs(),
      isSent: false,
      progressAtMs: Number.NEGATIVE_INFINITY,
      isRefused: false,
      isSilent: false,
      cancelTimer: () => undefined,
    };
    const onSent = (): void => {
      attempt.isSent = true;
    };
    this.#open.add(attempt);
    this.#after(attempt, paceMs, () => this.#askWhetherAlive(attempt, paceMs));
    const given = withSignal({
      cancellation,
      onSent,
      onProgress: () => {
        attempt.progressAtMs = this.#options.clock.nowMs();
      },
      isLastResort,
    });
    this.#options.send(route.server, given).then(
      (answer) => {
        if (this.#options.isRefusable && !isLastResort) this.#reportServed(attempt);
        this.#close(attempt);
        this.#end(() => this.#settle.resolve(answer));
      },
      (error: unknown) => this.#onFailed(attempt, error),
    );
    if (this.#signal?.aborted === true) cancellation.abort();
  }

  #reportServed({ route, startedAtMs }: OpenAttempt): void {
    const { clock, isLongPoll } = this.#options;
    route.reportServed?.(startedAtMs);
    if (!isLongPoll && clock.nowMs() - startedAtMs >= FAR_MS) route.reportLate?.();
  }

  #after(attempt: OpenAttempt, delayMs: number, act: () => void): void {
    const { clock } = this.#options;
    attempt.cancelTimer = clock.schedule(clock.nowMs() + delayMs, act);
  }

  /** @returns true if the attempt has made progress lately; it is then checked again later. */
  #waitsForTransfer(attempt: OpenAttempt): boolean {
    const leftMs = attempt.progressAtMs + STALL_MS - this.#options.clock.nowMs();
    if (leftMs < 1) return false;
    attempt.cancelTimer();
    this.#after(attempt, leftMs, () => this.#askWhetherAlive(attempt, FIRST_PACE_MS));
    return true;
  }

  #askWhetherAlive(attempt: OpenAttempt, paceMs: number): void {
    if (this.#waitsForTransfer(attempt)) return;
    const { clock, isLongPoll, isRepeatable } = this.#options;
    const servedAtMs = attempt.route.servedAtMs?.() ?? Number.NEGATIVE_INFINITY;
    if (isLongPoll && isRepeatable && servedAtMs >= attempt.startedAtMs) {
      this.#watch(attempt, servedAtMs);
      return;
    }
    this.#warnWaitingCalls(attempt);
    const server = { route: attempt.route, clock };
    attempt.cancelTimer = whenOverdue(server, paceMs, () => {
      if (this.#waitsForTransfer(attempt)) return;
      attempt.cancelTimer = whenOverdue(server, TIMEOUT_MS - paceMs, () => this.#giveUp(attempt));
      if (this.#options.isRepeatable) this.#tryNext();
    });
    const onPingResult = (result: PingResult): void => {
      if (!this.#open.has(attempt)) return;
      attempt.cancelTimer();
      if (result === false) this.#giveUp(attempt);
      else if (this.#options.isRepeatable) this.#watch(attempt, clock.nowMs());
      if (result !== 'not-serving') return;
      // A write that was sent cannot move, but the search spares the next ones this server.
      void findReplacement(attempt.route).then((other) => {
        if (other !== undefined && this.#options.isRepeatable) this.#move(attempt, other);
      });
    };
    void pingRoute(attempt.route).then((result) => {
      if (!attempt.isRefused) onPingResult(result);
    });
  }

  /**
   * Answers put off the pings of the calls that wait at a server. So a missing answer must bring the
   * next one forward, or those calls would on average notice a fault later than with regular pings.
   */
  #warnWaitingCalls({ route }: OpenAttempt): void {
    const { router, isRefusable } = this.#options;
    if (isRefusable) pingWatchedServer(router, this.#placeOf(route.server));
  }

  /**
   * Also sends a long call, such as a blocking query, to another server if its own falls silent.
   * The first attempt stays open, since the server may only be slow.
   */
  #watch(attempt: OpenAttempt, provenAtMs: number): void {
    const { router, clock } = this.#options;
    const { route } = attempt;
    attempt.cancelTimer = watchServer(
      { router, clock, route, place: this.#placeOf(route.server) },
      {
        onSilent: () => {
          if (this.#waitsForTransfer(attempt)) return;
          attempt.isSilent = true;
          this.#tryNext();
        },
        onOtherServing: (other) => this.#move(attempt, other),
      },
      provenAtMs,
    );
  }

  /**
   * Takes a repeatable call away from a server that cannot serve. The attempt there is cancelled,
   * since its answer would be old.
   */
  #move(attempt: OpenAttempt, to: RouterServer): void {
    const route = this.#open.has(attempt) && !attempt.isRefused ? this.#routeTo(to) : undefined;
    if (route === undefined) return;
    this.#abandonAll();
    // A call may wait for hours, so servers that it has left count as untried again.
    this.#tried.clear();
    this.#attempt(route, false);
  }

  /**
   * Sends a refused call to a server that can serve, or else to the same server again. A repeatable
   * call waits only briefly for the search, since it can still move afterwards.
   */
  #onRefused(attempt: OpenAttempt): void {
    attempt.isRefused = true;
    attempt.cancelTimer();
    this.#warnWaitingCalls(attempt);
    const goOn = (other?: RouterServer): void => {
      if (!this.#open.has(attempt)) return;
      this.#close(attempt);
      this.#refuser = attempt.route;
      const isNew = other !== undefined && !this.#tried.has(this.#placeOf(other));
      const route = isNew && this.#tried.size < ATTEMPT_COUNT_MAX && this.#routeTo(other);
      if (route) this.#attempt(route, false);
      else this.#returnToRefuser();
    };
    this.#after(attempt, this.#options.isRepeatable ? NEXT_PACE_MS : FIRST_PACE_MS, () => goOn());
    void findServing(attempt.route).then(goOn);
  }

  /**
   * Abandons the attempt at a silent server, and tries the next server. If the request was already
   * sent and must not run twice, the call keeps waiting instead.
   */
  #giveUp(attempt: OpenAttempt): void {
    if (!this.#open.has(attempt)) return;
    if (this.#waitsForTransfer(attempt)) return;
    if (attempt.isSent && !this.#options.isRepeatable) return;
    this.#close(attempt);
    attempt.cancellation.abort();
    this.#tryNext();
  }

  #onFailed(attempt: OpenAttempt, error: unknown): void {
    if (!this.#open.has(attempt)) return;
    if (!attempt.isLastResort && this.#options.isNotServing?.(error) === true) {
      this.#onRefused(attempt);
      return;
    }
    this.#close(attempt);
    const outcome = this.#options.judge(error);
    if (outcome === 'answered') {
      this.#end(() => this.#settle.reject(error));
      return;
    }
    this.#lastError = error;
    attempt.route.reportFailure();
    if (outcome === 'not-run' || this.#options.isRepeatable) this.#tryNext();
    else this.#end(() => this.#settle.reject(error));
  }

  #close(attempt: OpenAttempt): void {
    this.#open.delete(attempt);
    attempt.cancelTimer();
  }

  #end(settle: () => void): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.#signal?.removeEventListener('abort', this.#onAbort);
    this.#abandonAll();
    settle();
  }

  #abandonAll(): void {
    for (const attempt of this.#open) {
      this.#close(attempt);
      attempt.cancellation.abort();
    }
  }
}

async function findServing(route: Route): Promise<RouterServer | undefined> {
  return await route.findServing?.().catch(() => undefined);
}

/** Identifies a server by its address, since several areas may know the same server. */
function addressOf({ endpoint }: RouterServer): string {
  return `${endpoint.host} ${endpoint.port}`;
}
