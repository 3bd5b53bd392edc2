import {
  backoffMs,
  type ProtocolCore,
  type Rng,
  randomBetween,
  TokenBucket,
} from '@konsul/runtime/core/internal';

/**
 * The number of idle connections that this server keeps open to each server of the peer datacenter.
 */
const IDLE_COUNT = 2;

/** Pause after a failure. It doubles with each further one, up to the longest pause. */
const PAUSE_MS_MIN = 200;
const PAUSE_MS_MAX = 5_000;

/**
 * A connection that stayed open and idle for this long proves that the peer accepts our idle
 * connections. When it is lost, the backoff starts again at the shortest pause.
 */
const STABLE_MS = 10_000;

/**
 * The rate limit for dials to one peer, as a token bucket. The capacity lets a peer use many
 * connections at once, for example after it starts. The refill rate keeps a faulty peer from making
 * this server dial constantly.
 */
const DIALS = { capacityCount: 20, refillMs: 100 };

export type ReverseInput =
  /** The servers of the peer datacenter that accept connections. */
  | { readonly type: 'servers'; readonly names: readonly string[] }
  | ServerNews
  | { readonly type: 'tick' };

/** Something happened to the connections with one server. */
type ServerNews =
  | { readonly type: 'opened'; readonly name: string }
  | { readonly type: 'refused'; readonly name: string }
  /** An idle connection is no longer idle: the server uses it, or it was lost. */
  | { readonly type: 'ended'; readonly name: string; readonly isUsed: boolean }
  /**
   * The network, for example a NAT, has silently dropped the connections to a server: neither end
   * sees them close.
   */
  | { readonly type: 'forgotten'; readonly name: string };

export type ReverseEffect =
  /** Open a connection; report the result with the input `opened` or `refused`. */
  | { readonly type: 'dial'; readonly name: string }
  /** Close the idle connections to a server. No input reports the result. */
  | { readonly type: 'close'; readonly name: string };

interface Server {
  idleCount: number;
  isDialling: boolean;
  failureCount: number;
  openedAtMs: number;
  /** The time before which this server must not be dialled again. */
  pausedUntilMs: number;
  readonly allowance: TokenBucket;
}

/**
 * Decides when a server that accepts no incoming connections dials the peers that need to call it.
 */
export class ReversePlan implements ProtocolCore<ReverseInput, ReverseEffect> {
  readonly #rng: Rng;
  readonly #servers = new Map<string, Server>();

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  /** The total number of idle connections to all servers. */
  get idleCount(): number {
    let count = 0;
    for (const { idleCount } of this.#servers.values()) count += idleCount;
    return count;
  }

  nextDeadlineMs(): number | undefined {
    const wanting = [...this.#servers.values()].filter(isWanting);
    return wanting.length === 0
      ? undefined
      : Math.min(...wanting.map(({ pausedUntilMs }) => pausedUntilMs));
  }

  step(input: ReverseInput, nowMs: number): readonly ReverseEffect[] {
    const closed = this.#note(input, nowMs);
    const dials: ReverseEffect[] = [];
    for (const [name, server] of this.#servers) {
      if (!isWanting(server) || nowMs < server.pausedUntilMs) continue;
      if (server.allowance.take(nowMs)) {
        server.isDialling = true;
        dials.push({ type: 'dial', name });
      } else server.pausedUntilMs = nowMs + DIALS.refillMs;
    }
    return [...closed.map((name): ReverseEffect => ({ type: 'close', name })), ...dials];
  }

  /**
   * Updates the state from an input.
   * @returns the servers whose idle connections must be closed.
   */
  #note(input: ReverseInput, nowMs: number): readonly string[] {
    if (input.type === 'tick') return [];
    if (input.type === 'servers') return this.#onServers(input.names, nowMs);
    const server = this.#servers.get(input.name);
    if (server === undefined) return input.type === 'opened' ? [input.name] : [];
    return this.#onNews(input, server, nowMs) ? [input.name] : [];
  }

  /**
   * Updates one server's state from an event.
   * @returns whether its idle connections must be closed.
   */
  #onNews(news: ServerNews, server: Server, nowMs: number): boolean {
    switch (news.type) {
      case 'opened':
        server.isDialling = false;
        server.idleCount += 1;
        server.openedAtMs = nowMs;
        return false;
      case 'refused':
        server.isDialling = false;
        this.#pause(server, nowMs);
        return false;
      case 'ended':
        server.idleCount -= 1;
        if (news.isUsed || nowMs >= server.openedAtMs + STABLE_MS) server.failureCount = 0;
        if (!news.isUsed) this.#pause(server, nowMs);
        return false;
      case 'forgotten':
        server.idleCount = 0;
        server.pausedUntilMs = nowMs;
        return true;
    }
  }

  #onServers(names: readonly string[], nowMs: number): readonly string[] {
    const gone = [...this.#servers.keys()].filter((name) => !names.includes(name));
    for (const name of gone) this.#servers.delete(name);
    for (const name of names) {
      if (this.#servers.has(name)) continue;
      this.#servers.set(name, {
        idleCount: 0,
        isDialling: false,
        failureCount: 0,
        openedAtMs: nowMs,
        pausedUntilMs: nowMs,
        allowance: new TokenBucket({ ...DIALS, nowMs }),
      });
    }
    return gone;
  }

  /**
   * Backs off with jitter: all servers of a site lose their connections together, and must not all
   * reconnect at once.
   */
  #pause(server: Server, nowMs: number): void {
    // Connections that are lost together count as one failure.
    if (nowMs < server.pausedUntilMs) return;
    server.failureCount += 1;
    const pauseMs = backoffMs(server.failureCount, { minMs: PAUSE_MS_MIN, maxMs: PAUSE_MS_MAX });
    server.pausedUntilMs = nowMs + randomBetween(this.#rng, 0, pauseMs);
  }
}

function isWanting({ idleCount, isDialling }: Server): boolean {
  return !isDialling && idleCount < IDLE_COUNT;
}
