import type { Cancel, Clock } from '@konsul/runtime';
import type { RouterServer } from '../core/router-server.js';
import type { PingResult, Route, RouteFinder } from './route.js';

const DEFAULT_PING_INTERVAL_MS = 1000;
/** The time after which an unanswered ping means silence. */
const PING_TIMEOUT_MS = 1000;
/** The interval at which a ping on a busy link is checked again. */
const RECHECK_MS = 500;

/** The server at which a call waits. */
export interface WatchedServer {
  readonly router: RouteFinder;
  readonly route: Route;
  /** Identifies the server among all of the router. */
  readonly place: string;
  readonly clock: Clock;
}

/** A call that waits at a server. */
export interface Waiter {
  /** Called once if the server stops answering. */
  readonly onSilent: () => void;
  /** Called after each ping that finds the server unable to serve while another one can. */
  readonly onOtherServing: (other: RouterServer) => void;
}

/** Pings the server of a route, also of one that cannot tell whether it serves. Never rejects. */
export function pingRoute(route: Route): Promise<PingResult> {
  return route.isAlive().then(
    (isAlive) => isAlive && (route.servingState?.() ?? true),
    () => false,
  );
}

/**
 * Whether a server that fell silent answers in time again. Its first answer may be that of an old
 * ping, so a second one is timed. Never rejects.
 */
export async function hasRecovered(route: Route, clock: Clock): Promise<boolean> {
  if ((await pingRoute(route)) === false) return false;
  const sentAtMs = clock.nowMs();
  return (await pingRoute(route)) !== false && clock.nowMs() - sentAtMs < PING_TIMEOUT_MS;
}

/**
 * Finds a server for the calls that wait at one that cannot serve. Finds none if their own has
 * recovered by the time of the other's answer, as at the end of an election. Never rejects.
 */
export async function findReplacement(route: Route): Promise<RouterServer | undefined> {
  const other = await route.findServing?.().catch(() => undefined);
  if (other === undefined) return undefined;
  const own = await pingRoute(route);
  return own === false || own === 'not-serving' ? other : undefined;
}

/** Calls `onOverdue` when a ping that leaves now has had `timeoutMs`, and no busy link explains that. */
export function whenOverdue(
  { route, clock }: Pick<WatchedServer, 'route' | 'clock'>,
  timeoutMs: number,
  onOverdue: () => void,
): Cancel {
  const sinceMs = clock.nowMs();
  const check = (): void => {
    if (route.isDelayed?.(sinceMs) !== true) onOverdue();
    else cancel = clock.schedule(clock.nowMs() + RECHECK_MS, check);
  };
  let cancel = clock.schedule(sinceMs + timeoutMs, check);
  return () => cancel();
}

const watchesByRouter = new WeakMap<RouteFinder, Map<string, ServerWatch>>();

/**
 * Pings a server while calls wait at it. A server that is frozen, cut off or without a leader closes
 * no connection, so nothing else tells such calls. All calls of a router share one ping and one timer
 * for each server. The answer to another call puts the ping off; see `Route.reportServed`.
 *
 * @param provenAtMs - the last time at which the server is known to have served.
 * @returns a function that ends this caller's interest.
 */
export function watchServer(server: WatchedServer, waiter: Waiter, provenAtMs: number): Cancel {
  const { router, place } = server;
  const watches = watchesByRouter.get(router) ?? new Map<string, ServerWatch>();
  watchesByRouter.set(router, watches);
  const watch =
    watches.get(place) ?? new ServerWatch(server, provenAtMs, () => watches.delete(place));
  watches.set(place, watch);
  return watch.add(waiter);
}

/** Pings a server at once if calls wait at it, and their ping is not under way. */
export function pingWatchedServer(router: RouteFinder, place: string): void {
  watchesByRouter.get(router)?.get(place)?.pingNow();
}

class ServerWatch {
  readonly #server: WatchedServer;
  readonly #onEnded: () => void;
  readonly #listeners = new Set<Waiter>();
  #cancelTimer: Cancel = () => undefined;
  #isPinging = false;
  #isEnded = false;

  constructor(server: WatchedServer, provenAtMs: number, onEnded: () => void) {
    this.#server = server;
    this.#onEnded = onEnded;
    this.#pingLater(provenAtMs);
  }

  add(listener: Waiter): Cancel {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) this.#end();
    };
  }

  pingNow(): void {
    if (this.#isPinging) return;
    this.#isPinging = true;
    this.#cancelTimer();
    this.#cancelTimer = whenOverdue(this.#server, PING_TIMEOUT_MS, () => this.#onSilent());
    void pingRoute(this.#server.route).then((result) => {
      this.#isPinging = false;
      if (result === false) return this.#onSilent();
      this.#pingLater(this.#server.clock.nowMs());
      if (result === 'not-serving' && !this.#isEnded) void this.#offerOther();
    });
  }

  #pingLater(provenAtMs: number): void {
    const { clock, route } = this.#server;
    const atMs = provenAtMs + (route.pingIntervalMs?.() ?? DEFAULT_PING_INTERVAL_MS);
    this.#cancelTimer();
    if (this.#isEnded) return;
    this.#cancelTimer = clock.schedule(atMs, () => {
      const servedAtMs = route.servedAtMs?.() ?? provenAtMs;
      if (servedAtMs > provenAtMs) this.#pingLater(servedAtMs);
      else this.pingNow();
    });
  }

  async #offerOther(): Promise<void> {
    const other = await findReplacement(this.#server.route);
    if (other === undefined || this.#isEnded) return;
    for (const listener of [...this.#listeners]) listener.onOtherServing(other);
  }

  #onSilent(): void {
    if (this.#isEnded) return;
    this.#end();
    // Send new calls to another server first, since those that wake up now cause further ones.
    this.#server.route.reportFailure();
    for (const listener of this.#listeners) listener.onSilent();
  }

  #end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#cancelTimer();
    this.#onEnded();
  }
}
