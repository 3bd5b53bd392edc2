import { randomBetween } from '@konsul/runtime/core';
import { type Rng, randomBelow, seededRng } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { kvApply, kvGet } from '../../src/features/data/kv/endpoints.js';
import { RequestError } from '../../src/request/request-error.js';
import type { CutKind, Link } from './relay-network.js';
import { RelayOracle, type RelayPolicy } from './relay-oracle.js';
import { drawTopology, type Topology } from './relay-topologies.js';
import { RelayWorld, type SimulatedServer, type Tampering } from './relay-world.js';

const DURATION_MS = 30_000;
/** Time for the servers to find each other. */
const START_MS = 3000;
/**
 * Time for the last calls to end. A lost write only fails when the keep-alive closes its
 * connection.
 */
const END_MS = 25_000;
const CALL_INTERVAL_MS = 50;
/** The time after which a new route must be known everywhere. */
const SETTLE_MS = 2500;
/** How long a cut link may go unnoticed, so that a write may still be sent over it. */
const UNNOTICED_MS = 1500;
const CUT_KINDS: readonly CutKind[] = ['black-hole', 'one-way', 'reset'];

/** The result of a run. */
export interface RelayRun {
  /** The violated guarantees, each with the time and the call. */
  readonly violations: readonly string[];
  readonly callCount: number;
  /** Answered calls that went through another datacenter. */
  readonly relayedCount: number;
  /** Whether the policies let two datacenters without a common link call each other. */
  readonly hasRelayedPair: boolean;
  /**
   * The duration of the slowest read between two datacenters that had a permitted route the whole
   * time.
   */
  readonly slowestReadMs: number;
}

export interface RelayRunOptions {
  /**
   * The datacenters and links to simulate. Default: 4 to 13 datacenters with random links and
   * policies.
   */
  readonly topology?: Topology;
  readonly tampering?: Tampering;
  /** Whether the event loops of servers stop for a moment. Default true. */
  readonly hasHangs?: boolean;
}

/**
 * Makes calls between datacenters while links are cut and servers hang. These guarantees must hold:
 *
 * 1. No call is answered if the policies allow no route.
 * 2. Every call ends. It succeeds if a permitted route has existed for a short while and remains. A
 *    write may still fail if a link has just failed, or fails during the write.
 * 3. A write that fails although a route remained is reported with an unknown outcome.
 * 4. No write is applied twice, and one that succeeded is applied once.
 */
export async function runRelays(seed: number, options: RelayRunOptions = {}): Promise<RelayRun> {
  return await new Run(seed, options).run();
}

class Run {
  readonly #clock = new VirtualClock();
  readonly #rng: Rng;
  readonly #names: readonly string[];
  readonly #links: readonly Link[];
  readonly #mayRelay: RelayPolicy;
  readonly #world: RelayWorld;
  readonly #history: RelayOracle[] = [];
  readonly #violations: string[] = [];
  readonly #hasHangs: boolean;
  /** Descriptions of the calls that have not ended yet. */
  readonly #openCalls = new Set<string>();
  #slowestReadMs = 0;
  #callCount = 0;
  #relayedCount = 0;

  constructor(seed: number, { topology, tampering = {}, hasHangs = true }: RelayRunOptions) {
    this.#rng = seededRng(seed);
    const { names, links, mayRelay } = topology ?? drawTopology(this.#rng);
    this.#names = names;
    this.#links = links;
    this.#mayRelay = mayRelay;
    this.#hasHangs = hasHangs;
    this.#world = new RelayWorld({
      clock: this.#clock,
      seed,
      links: this.#links,
      datacenters: new Map(this.#names.map((name) => [name, 1 + randomBelow(this.#rng, 3)])),
      mayRelay: this.#mayRelay,
      tampering,
    });
    this.#note();
  }

  async run(): Promise<RelayRun> {
    const at = (atMs: number, act: () => void): void => void this.#clock.schedule(atMs, act);
    for (let atMs = START_MS; atMs < DURATION_MS; atMs += CALL_INTERVAL_MS) {
      at(atMs, () => void this.#call());
    }
    for (
      let atMs = START_MS + 2000;
      atMs < DURATION_MS;
      atMs += randomBetween(this.#rng, 2000, 6000)
    ) {
      at(atMs, () => this.#changeLink());
      if (this.#hasHangs) at(atMs + 500, () => this.#hang());
    }
    await this.#world.runWhile(() => this.#clock.nowMs() < DURATION_MS);
    await this.#world.runWhile(
      () => this.#openCalls.size > 0 && this.#clock.nowMs() < DURATION_MS + END_MS,
    );
    for (const what of this.#openCalls) this.#violations.push(`2: ${what} never ended`);
    for (const [place, times] of this.#world.applied) {
      if (times > 1) this.#violations.push(`4: ${place} was applied ${times} times`);
    }
    return {
      violations: this.#violations,
      callCount: this.#callCount,
      relayedCount: this.#relayedCount,
      hasRelayedPair: this.#hasRelayedPair(),
      slowestReadMs: this.#slowestReadMs,
    };
  }

  #hasRelayedPair(): boolean {
    const everyLink = new RelayOracle(this.#links, this.#mayRelay, 0);
    const isRelayed = (from: string, to: string): boolean =>
      from !== to && !this.#world.network.linkOf(from, to) && everyLink.hasRoute(from, to);
    return this.#names.some((from) => this.#names.some((to) => isRelayed(from, to)));
  }

  /** Picks a random link. Cuts it if it works, and heals it if it is cut. */
  #changeLink(): void {
    const cut = this.#links.filter((one) => one.cut !== undefined);
    const isHealing = cut.length > 0 && randomBelow(this.#rng, 2) === 0;
    const link = this.#one(isHealing ? cut : this.#links);
    if (link.cut === undefined) this.#world.network.cut(link, this.#one(CUT_KINDS));
    else this.#world.network.heal(link);
    this.#note();
  }

  /** Stops the event loop of a server for a moment. */
  #hang(): void {
    const { clock } = this.#one(this.#world.servers);
    clock.hold();
    this.#clock.schedule(this.#clock.nowMs() + randomBetween(this.#rng, 50, 900), () =>
      clock.release(),
    );
  }

  #note(): void {
    const working = this.#links.filter(({ cut }) => cut === undefined);
    this.#history.push(new RelayOracle(working, this.#mayRelay, this.#clock.nowMs()));
  }

  /** Whether a permitted route existed during the whole time. */
  #hadRoute({ from, to, sinceMs }: Journey): boolean {
    return this.#history.every((oracle, index) => {
      const untilMs = this.#history[index + 1]?.sinceMs ?? Number.POSITIVE_INFINITY;
      return untilMs <= sinceMs || oracle.hasRoute(from, to);
    });
  }

  async #call(): Promise<void> {
    const caller = this.#one(this.#world.servers);
    const to = this.#one(this.#names);
    if (to === caller.datacenter) return;
    this.#callCount += 1;
    const key = `w${this.#callCount}w`;
    const isWrite = randomBelow(this.#rng, 2) === 0;
    const startedAtMs = this.#clock.nowMs();
    const what = `${isWrite ? 'write' : 'read'} ${key} ${caller.name}>${to} at ${startedAtMs} ms`;
    const journey = { from: caller.datacenter, to, sinceMs: startedAtMs - SETTLE_MS };
    this.#openCalls.add(what);
    try {
      const route = await send(caller, to, isWrite ? key : undefined);
      if (!isWrite && this.#hadRoute(journey)) {
        this.#slowestReadMs = Math.max(this.#slowestReadMs, this.#clock.nowMs() - startedAtMs);
      }
      if (route.length > 1) this.#relayedCount += 1;
      const everyLink = new RelayOracle(this.#links, this.#mayRelay, 0);
      if (!everyLink.hasRoute(journey.from, to)) this.#violations.push(`1: ${what} by ${route}`);
      const times = this.#world.applied.get(`${to} ${key}`) ?? 0;
      if (isWrite && times !== 1) this.#violations.push(`4: ${what} was applied ${times} times`);
    } catch (error) {
      if (!this.#hadRoute(journey)) return;
      const isChanged = (this.#history.at(-1)?.sinceMs ?? 0) > startedAtMs - UNNOTICED_MS;
      const isUnknown = error instanceof RequestError && error.code === 'UNKNOWN_OUTCOME';
      if (isWrite && isChanged && isUnknown) return;
      this.#violations.push(`${isWrite && isChanged ? 3 : 2}: ${what} failed: ${error}`);
    } finally {
      this.#openCalls.delete(what);
    }
  }

  #one<Item>(items: readonly Item[]): Item {
    return items[randomBelow(this.#rng, items.length)] as Item;
  }
}

interface Journey {
  readonly from: string;
  readonly to: string;
  readonly sinceMs: number;
}

/**
 * Writes `key` in another datacenter, or makes a read there if no key is given.
 * @returns the datacenters that the call went through.
 */
export async function send(
  { path }: SimulatedServer,
  datacenter: string,
  key?: string,
): Promise<readonly string[]> {
  let route: readonly string[] = [];
  const onRoute = (found: readonly string[]): void => {
    route = found;
  };
  const options = { datacenter, onRoute };
  if (key === undefined) await path.read(kvGet, { key: 'k' }, options);
  else {
    const value = new Uint8Array(1);
    await path.write(kvApply, { type: 'kv-set', key, value, flags: 0n }, options);
  }
  return route;
}
