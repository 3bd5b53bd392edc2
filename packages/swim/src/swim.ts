import type { Clock, Endpoint, EventSource, Logger, Metrics, Rng } from '@konsul/runtime';
import type { SwimProfile } from './config.js';
import type { SwimCodec } from './core/codec.js';
import type { SwimConfig } from './core/config.js';
import type { SwimDelegate } from './core/delegate.js';
import type { JoinFailure } from './core/effect.js';
import type { Member } from './core/member.js';
import type { SwimEvents } from './events.js';
import type { HostLookup } from './node/addresses.js';
import type { RetryJoinOptions } from './node/retry-join.js';
import type { SeedOptions } from './node/seeds.js';
import type { SwimTransport } from './transport.js';
import type { MemberlistCodecOptions } from './wire/memberlist-codec.js';

/** The options of a member. The name is required, and off loopback a label or a key in `wire`. */
export interface SwimOptions extends SeedOptions {
  /** Unique within the cluster, 1 to 255 bytes. */
  readonly name: string;
  /** The profile for all other defaults. Default `lan`. */
  readonly profile?: SwimProfile;
  /** Values that differ from the profile. */
  readonly tuning?: Partial<Omit<SwimConfig, 'name'>>;
  /**
   * The address to bind. Default `0.0.0.0:7946`; port 0 lets the system choose. `0.0.0.0` serves
   * IPv6 too if an IPv6 address is announced.
   */
  readonly bind?: Endpoint;
  /**
   * The address to announce instead of the bound one: an IP address and a port; port 0
   * stands for the bound port.
   */
  readonly advertise?: Endpoint;
  /** The member's initial metadata, at most 512 bytes. Default empty. */
  readonly meta?: Uint8Array;
  /**
   * Label, keys, compression and limits of the wire format. A member that binds another address than
   * loopback needs a label or a key, unless it has a `transport`; `label: ''` chooses none.
   */
  readonly wire?: MemberlistCodecOptions;
  /** Replaces memberlist's format, and excludes `wire`. */
  readonly codec?: SwimCodec;
  /**
   * The hooks of a protocol on top of SWIM, which can add data to push-pull exchanges and reject
   * members. A hook that throws or returns a wrong type is logged, and the member goes on: a veto then
   * refuses, and `localState` and `ackPayload` send nothing. Default none.
   */
  readonly delegate?: SwimDelegate;
  /** The transport for gossip. Default: UDP and TCP on the `bind` address. */
  readonly transport?: SwimTransport;
  readonly clock?: Clock;
  readonly rng?: Rng;
  /** Resolves names given to `join` and `seeds`. Default the system's. */
  readonly lookup?: HostLookup;
  /** Gets warnings of problems in the background. Default: the standard error. */
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/** The result of a join. */
export interface JoinResult {
  /** Number of peers that accepted, 1 or more. `join` counts our own address too, `retryJoin` does not. */
  readonly contactedCount: number;
  readonly failures: readonly JoinFailure[];
  /**
   * The address of another member that holds our name; undefined if there is none. The cluster
   * accepts us only after it has declared that member dead. That takes a few seconds if the member
   * is our own earlier process, which was killed at another address. It never happens if two
   * running members use the same name.
   */
  readonly nameHeldBy?: Endpoint;
  /**
   * The number of live members that did not fit into our member table; see `memberCountMax`.
   * Undefined for none.
   */
  readonly turnedAwayCount?: number;
}

/** One member of a cluster. `await using` stops it, without a leave. */
export interface Swim extends EventSource<SwimEvents>, AsyncDisposable {
  readonly config: SwimConfig;
  /**
   * This member's health score; 0 is healthy. A higher score means that it has trouble receiving or
   * answering messages.
   */
  readonly healthScore: number;
  /**
   * Binds the addresses and starts as a cluster of one member.
   *
   * @throws SwimError ALREADY_STARTED; INVALID_ADDRESS when the address to announce is not an IP address with
   * a port; INVALID_CONFIG when our own filter or delegate rejects it; NOT_RUNNING when the member is stopped
   * meanwhile. Errors of the transport, if it cannot bind, are passed on.
   */
  start(): Promise<void>;
  /** Stops at once without telling the other members; see {@link leave}. Stopping twice is harmless. */
  stop(): Promise<void>;
  /**
   * Exchanges state with all addresses of all peers: `host`, `host:port` or `name/host:port`. The default
   * port is the one that this member is bound to.
   *
   * @throws SwimError JOIN_FAILED when no peer accepts; INVALID_ADDRESS when no peer can be parsed
   * or resolved; NOT_RUNNING.
   */
  join(peers: readonly string[]): Promise<JoinResult>;
  /**
   * Tries until another member accepts the join, since members that start together are not all running
   * at the same moment. Our own address may be among the peers and does not count. Names that do not
   * resolve yet are looked up again. {@link leave} ends the attempts, with a `contactedCount` of 0.
   *
   * @throws SwimError INVALID_ADDRESS for a text that is not an address; NOT_RUNNING, even if the member is
   * stopped later; or the reason of `signal`. A stop or an abort is no unhandled rejection.
   */
  retryJoin(peers: readonly string[], options?: RetryJoinOptions): Promise<JoinResult>;
  /**
   * Announces that this member leaves, and resolves when that was sent often enough. The member still answers
   * until it is stopped, and cannot join again. Calling it again waits for the first call.
   *
   * @throws SwimError TIMEOUT after `timeoutMs` (default 5,000, at most a day);
   * INVALID_ARGUMENT; NOT_RUNNING.
   */
  leave(timeoutMs?: number): Promise<void>;
  /** Alive and suspected members, including this one. */
  members(): readonly Member[];
  /** All known members, including dead ones and those that left. */
  knownMembers(): readonly Member[];
  /** A known member by its name. */
  member(name: string): Member | undefined;
  /** This member. @throws SwimError NOT_RUNNING before the start. */
  localMember(): Member;
  /**
   * Announces new meta, and resolves when that was sent often enough.
   *
   * @throws SwimError INVALID_ARGUMENT when `meta` is not a Uint8Array; TOO_LARGE above 512 bytes; TIMEOUT
   * after `timeoutMs` (default 5,000); NOT_RUNNING.
   */
  updateMeta(meta: Uint8Array, timeoutMs?: number): Promise<void>;
  /**
   * Sends one datagram to a member. It may be lost, and always is if it is too large for the transport. UDP
   * carries 65,507 bytes including label and encryption; see {@link sendReliable}.
   *
   * @throws SwimError UNKNOWN_MEMBER, INVALID_ARGUMENT, NOT_RUNNING.
   */
  send(name: string, payload: Uint8Array): void;
  /**
   * Sends one message to a member over a stream. The limit is 20 MiB, or about 50 bytes less with
   * encryption. The receiver does not learn who sent it: `from` of its `user-message` has an
   * ephemeral port.
   *
   * @throws SwimError UNKNOWN_MEMBER, INVALID_ARGUMENT, NOT_RUNNING, UNREACHABLE, TIMEOUT,
   * TOO_LARGE.
   */
  sendReliable(name: string, payload: Uint8Array): Promise<void>;
  /**
   * Pings a member once. @returns the round trip in ms. @throws SwimError
   * UNKNOWN_MEMBER, NOT_RUNNING, TIMEOUT.
   */
  ping(name: string): Promise<number>;
  /**
   * Sends a payload to every other member, in datagrams. A newer one with the same name replaces it.
   * A payload may be lost, and may arrive several times.
   *
   * Above 17 members, an equal payload that has arrived here within the last second counts as passed
   * on, and goes only to a few members. So put an id into each payload.
   *
   * @throws SwimError NOT_RUNNING; INVALID_ARGUMENT; TOO_LARGE when it does not fit into a packet
   * of `packetBytesMax`.
   */
  broadcast(payload: Uint8Array, name?: string): void;
}
