import { invariant } from '@konsul/runtime/core/internal';
import { Breaker, type BreakerTimings } from './breaker.js';
import type { ListCheck } from './list-check.js';
import type { RouterServer } from './router-server.js';
import type { ServingState } from './serving.js';
import type { StickyOrder } from './sticky-order.js';

/** The search for a server that takes the place of one that cannot serve. */
interface Search {
  readonly failing: ListedServer;
  /** The first other server that has said that it serves. */
  found?: ListedServer;
}

/** A server, with the breaker that decides whether it gets calls. */
export interface ListedServer {
  readonly server: RouterServer;
  readonly breaker: Breaker;
  /** When the server last said that it cannot serve; undefined once it has said otherwise. */
  notServingAtMs?: number | undefined;
}

/**
 * The servers of one datacenter, as seen through one area. The first one whose breaker is closed
 * gets the next call.
 *
 * Source: Consul's soft-fail behaviour. Gossip can move a failed server to the end but never remove
 * it. A server is only excluded from calls if it does not answer a ping or the host's heartbeats,
 * and only until it answers or joins again.
 */
export class ServerList {
  readonly #timings: BreakerTimings;
  #listed: ListedServer[] = [];
  #search: Search | undefined;
  /** Whether the datacenter was last reported as offline. */
  isReportedOffline = false;
  check: ListCheck | undefined;
  nextCheckAtMs: number;
  /** The earliest time for another check between the periodic ones. */
  nextEarlyCheckAtMs: number = Number.NEGATIVE_INFINITY;
  /** Set at the first check of a list whose order is kept. */
  stickyOrder: StickyOrder | undefined;

  constructor(firstCheckAtMs: number, timings: BreakerTimings) {
    this.nextCheckAtMs = firstCheckAtMs;
    this.#timings = timings;
  }

  get listed(): readonly ListedServer[] {
    return this.#listed;
  }

  get servers(): readonly RouterServer[] {
    return this.#listed.map(({ server }) => server);
  }

  /** True when the breakers of all servers in the list are open, so that none can be called. */
  get isOffline(): boolean {
    return this.#listed.every(({ breaker }) => breaker.isOpen);
  }

  /** The servers that get calls, in the order in which calls try them. */
  get callable(): readonly RouterServer[] {
    return this.#listed.filter(({ breaker }) => !breaker.isOpen).map(({ server }) => server);
  }

  find(name: string): ListedServer | undefined {
    return this.#listed.find(({ server }) => server.name === name);
  }

  /**
   * Adds a server at the end, or replaces the server of the same name in place. A server that joins
   * is evidently alive, so its breaker starts closed.
   */
  put(server: RouterServer): void {
    const index = this.#listed.findIndex((listed) => listed.server.name === server.name);
    // Always create a new breaker: the result of a ping to the server's former address says nothing
    // about its new address.
    const listed = { server, breaker: new Breaker(this.#timings) };
    if (index === -1) this.#listed.push(listed);
    else this.#listed[index] = listed;
  }

  remove(name: string): void {
    this.#listed = this.#listed.filter(({ server }) => server.name !== name);
  }

  /**
   * Moves the first server to the end if it has this name. A server further back keeps its place.
   * @returns whether the order has changed.
   */
  setBack(name: string): boolean {
    const [head, ...rest] = this.#listed;
    if (head === undefined || head.server.name !== name || rest.length === 0) return false;
    this.#reorder([...rest, head]);
    return true;
  }

  /**
   * Records the result of a ping; false: no answer. In a search, the first server that serves takes
   * the first place, but only if the failing server still fails then: after a long election, all
   * recover together. It keeps that place when others recover, since each move costs its callers reads.
   */
  notePing(listed: ListedServer, result: ServingState | false, nowMs: number): void {
    if (result === false) listed.breaker.onDead(nowMs);
    else listed.breaker.onAlive();
    listed.notServingAtMs = result === 'not-serving' ? nowMs : undefined;
    const search = this.#search;
    if (search === undefined) return;
    const { failing } = search;
    if (listed === failing) {
      if (result === false || result === 'not-serving') this.#preferFound();
      else this.#search = undefined;
    } else if (result === 'serving' && search.found === undefined) {
      search.found = listed;
      failing.notServingAtMs = undefined;
      if (failing.breaker.isOpen) this.#preferFound();
      else failing.breaker.onDoubt(nowMs);
    }
  }

  /** Records that a server cannot serve, and has all others pinged, to find one that can. */
  noteNotServing(listed: ListedServer, nowMs: number): void {
    listed.notServingAtMs = nowMs;
    if (this.#search?.failing === listed) this.#preferFound();
    this.#search = { failing: listed };
    for (const other of this.#listed) if (other !== listed) other.breaker.onDoubt(nowMs);
  }

  /** Ends a search that has found a server, and gives it the first place, unless the first server serves. */
  #preferFound(): void {
    const { failing, found } = this.#search ?? {};
    if (found === undefined) return;
    this.#search = undefined;
    // Calls that were under way at a failing server can begin a second search after the first has ended.
    const [first] = this.#listed;
    const isFirstServing =
      first !== failing && first?.notServingAtMs === undefined && !first?.breaker.isOpen;
    if (isFirstServing || !this.#listed.includes(found)) return;
    this.#reorder([found, ...this.#listed.filter((one) => one !== found)]);
  }

  /**
   * Reorders the list after a check: it gets the order of `candidates`, rotated so that
   * the chosen server (at `position`) comes first. Servers that left during the check are
   * dropped; servers that joined go to the end.
   *
   * @returns false when the server that answered has left; the list then stays as it is.
   */
  adopt(candidates: readonly RouterServer[], position: number): boolean {
    const current = new Map(this.#listed.map((listed) => [listed.server.name, listed]));
    const answered = current.get(candidates[position]?.name ?? '');
    if (answered === undefined) return false;
    const rotated = [...candidates.slice(position), ...candidates.slice(0, position)];
    const ordered: ListedServer[] = [];
    for (const { name } of rotated) {
      const listed = current.get(name);
      if (listed === undefined) continue;
      ordered.push(listed);
      current.delete(name);
    }
    this.#reorder([...ordered, ...current.values()]);
    answered.breaker.onAlive();
    return true;
  }

  #reorder(listed: ListedServer[]): void {
    const servers = new Set(listed);
    const isSame =
      listed.length === this.#listed.length && this.#listed.every((one) => servers.has(one));
    invariant(isSame, 'a new order has added or dropped a server');
    this.#listed = listed;
  }
}
