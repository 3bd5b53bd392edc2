import { ReconnectPolicy, RpcError } from '@konsul/rpc/internal';
import type { Clock, Rng } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import type { VirtualClock } from '@konsul/simulation';

/**
 * The ways in which a link fails. `black-hole`: bytes are lost, and connections notice nothing.
 * `one-way`: only one direction loses them. `reset`: connections end, and new ones are refused.
 */
export type CutKind = 'black-hole' | 'one-way' | 'reset';

export interface Link {
  readonly ends: readonly [string, string];
  readonly latencyMs: number;
  cut: { readonly kind: CutKind; readonly from: string; readonly sinceMs: number } | undefined;
}

/** A connection that has sent something is closed if nothing arrives for this long. */
const KEEP_ALIVE_MS = 15_000;
const DIAL_TIMEOUT_MS = 10_000;
/** The times at which TCP sends its SYN, including the retransmissions. */
const DIAL_AGAIN_MS = [0, 1000, 3000, 7000];
const REDIAL_DELAY_MS_MAX = 1000;
const RENEWAL_TIMEOUT_MS = 1500;

/** One connection. Bytes arrive in order, so a lost one holds up all that follow. */
export class Connection {
  isOpen = true;
  readonly calls: Set<(error: RpcError) => void> = new Set();
  /**
   * For each sending datacenter, the time until which its bytes are held back behind earlier lost
   * ones.
   */
  readonly heldUntilMs: Map<string, number> = new Map();
  /** When the caller last received data. */
  heardAtMs = 0;

  close(detail: string): void {
    this.isOpen = false;
    const error = new RpcError('CONNECTION_CLOSED', detail, { mayHaveRun: true });
    for (const fail of [...this.calls]) fail(error);
  }
}

interface Parcel {
  readonly link: Link;
  readonly from: string;
  readonly connection: Connection;
  readonly deliver: () => void;
}

/** Connections between the servers of datacenters, over links that can be cut. */
export class RelayNetwork {
  readonly links: readonly Link[];
  readonly #clock: VirtualClock;
  readonly #rng: Rng;
  readonly #connections = new Map<Link, Set<Connection>>();
  #stuck: Parcel[] = [];

  constructor(clock: VirtualClock, rng: Rng, links: readonly Link[]) {
    this.#clock = clock;
    this.#rng = rng;
    this.links = links;
  }

  linkOf(one: string, other: string): Link | undefined {
    return this.links.find(({ ends }) => ends.includes(one) && ends.includes(other));
  }

  cut(link: Link, kind: CutKind): void {
    const from = link.ends[this.#rng.uint32() % 2] ?? '';
    link.cut = { kind, from, sinceMs: this.#clock.nowMs() };
    if (kind !== 'reset') return;
    for (const connection of this.#connections.get(link) ?? []) connection.close('reset');
  }

  /**
   * Restores a link. Lost bytes are retransmitted after a delay that grows with the duration of the
   * cut.
   */
  heal(link: Link): void {
    const nowMs = this.#clock.nowMs();
    const longestMs = nowMs - (link.cut?.sinceMs ?? nowMs);
    link.cut = undefined;
    const parcels = this.#stuck.filter((parcel) => parcel.link === link);
    this.#stuck = this.#stuck.filter((parcel) => parcel.link !== link);
    for (const parcel of parcels) {
      const { from, connection } = parcel;
      if ((connection.heldUntilMs.get(from) ?? 0) <= nowMs) {
        connection.heldUntilMs.set(from, nowMs + randomBetween(this.#rng, 0, longestMs));
      }
      this.#arrive(parcel);
    }
  }

  /** Delivers bytes to the other end of a link, unless the connection is closed first. */
  carry(parcel: Parcel): void {
    const { latencyMs } = parcel.link;
    this.#clock.schedule(this.#clock.nowMs() + latencyMs, () => this.#arrive(parcel));
  }

  #arrive(parcel: Parcel): void {
    const { link, from, connection, deliver } = parcel;
    if (!connection.isOpen) return;
    if (loses(link, from)) {
      this.#stuck.push(parcel);
      this.#clock.schedule(this.#clock.nowMs() + KEEP_ALIVE_MS, () => {
        if (this.#stuck.includes(parcel) && connection.isOpen) connection.close('silent');
      });
      return;
    }
    const untilMs = connection.heldUntilMs.get(from) ?? 0;
    if (untilMs <= this.#clock.nowMs()) deliver();
    else this.#clock.schedule(untilMs, () => connection.isOpen && deliver());
  }

  /**
   * Opens a connection. On failure, rejects with an RpcError that marks the call as not run.
   *
   * @param host the clock of the called server. The server only answers the greeting while this
   * clock runs.
   */
  dial(link: Link, host: Clock): Promise<Connection> {
    const startedAtMs = this.#clock.nowMs();
    return new Promise((resolve, reject) => {
      let isOver = false;
      const end = (settle: () => void): void => {
        if (!isOver) settle();
        isOver = true;
      };
      const later = (delayMs: number, act: () => void): void => {
        this.#clock.schedule(startedAtMs + delayMs, () => isOver || act());
      };
      for (const delayMs of DIAL_AGAIN_MS) {
        later(delayMs + link.latencyMs, () => {
          if (link.cut?.kind !== 'reset') return;
          end(() => reject(new RpcError('DIAL_FAILED', 'connection refused')));
        });
        // Opening takes two round trips: one for the TCP handshake and one for the hello.
        later(delayMs + 4 * link.latencyMs, () => {
          if (link.cut !== undefined) return;
          host.schedule(host.nowMs(), () => end(() => resolve(this.#connect(link))));
        });
      }
      later(DIAL_TIMEOUT_MS, () => end(() => reject(new RpcError('DIAL_TIMEOUT', 'no answer'))));
    });
  }

  #connect(link: Link): Connection {
    const connection = new Connection();
    const known = this.#connections.get(link) ?? new Set();
    this.#connections.set(link, known.add(connection));
    return connection;
  }
}

function loses({ cut }: Link, from: string): boolean {
  return cut !== undefined && (cut.kind !== 'one-way' || cut.from === from);
}

/** The entry of a simulated connection pool for the connection to one server. */
export class RelaySlot {
  readonly #policy: ReconnectPolicy;
  readonly #dial: () => Promise<Connection>;
  readonly #clock: Clock;
  #current: Connection | undefined;
  #dialling: Promise<Connection> | undefined;
  #renewal: Promise<boolean> | undefined;

  constructor(clock: Clock, rng: Rng, dial: () => Promise<Connection>) {
    this.#policy = new ReconnectPolicy(rng, { delayMsMax: REDIAL_DELAY_MS_MAX });
    this.#dial = dial;
    this.#clock = clock;
  }

  async acquire(): Promise<Connection> {
    if (this.#current?.isOpen === true) return this.#current;
    if (this.#dialling !== undefined) return await this.#dialling;
    if (this.#clock.nowMs() < this.#policy.retryAtMs) {
      throw new RpcError('DIAL_FAILED', 'it failed a moment ago');
    }
    this.#dialling = this.#dial();
    try {
      this.#current = await this.#dialling;
      this.#policy.onSuccess();
      return this.#current;
    } catch (error) {
      this.#policy.onFailure(this.#clock.nowMs());
      throw error;
    } finally {
      this.#dialling = undefined;
    }
  }

  /**
   * Replaces the connection if the server answers on a new connection but not on the current one.
   */
  renew(): Promise<boolean> {
    this.#renewal ??= this.#renew().finally(() => {
      this.#renewal = undefined;
    });
    return this.#renewal;
  }

  async #renew(): Promise<boolean> {
    const startedAtMs = this.#clock.nowMs();
    const tooLate = new Promise<undefined>((resolve) => {
      this.#clock.schedule(startedAtMs + RENEWAL_TIMEOUT_MS, () => resolve(undefined));
    });
    const fresh = await Promise.race([this.#dial().catch(() => undefined), tooLate]);
    const isHeard = (this.#current?.heardAtMs ?? 0) > startedAtMs;
    if (fresh === undefined || isHeard) return false;
    this.#current?.close('replaced');
    this.#current = fresh;
    return true;
  }
}
