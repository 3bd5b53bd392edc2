import type {
  PortListener,
  RpcServerOptions,
  TlsCredentials,
  TypedConnectionPool,
} from '@konsul/rpc';
import type { Clock, Endpoint, Logger, Metrics, Network, Rng } from '@konsul/runtime';
import type { Serf, SerfOptions } from '@konsul/serf';
import type { ServingState } from './core/serving.js';
import type { DatacenterCalls } from './node/datacenter-calls.js';
import type { FederationRouter } from './node/federation-router.js';

/** The options of `startFederatedServer`. */
export interface FederatedServerOptions {
  /** The name of our own datacenter, without a dot. */
  readonly datacenter: string;
  /** Unique within the datacenter. Gossip knows the server as `name.datacenter`. */
  readonly name: string;
  /**
   * The one port for calls and gossip; port 0 lets the system choose. Workers of `node:cluster`
   * cannot share it.
   */
  readonly bind: Endpoint;
  /** The IP address and port at which others reach us. Needed if `bind` is a wildcard. Default: `bind`. */
  readonly advertise?: Endpoint;
  /**
   * The other datacenters, each with addresses (`host:port`) of some of its servers, which are
   * tried in the background, also after a restart of those. With an empty list, that
   * datacenter must name us. Our own datacenter may be among them, so that its servers find each
   * other while all others are down. All servers can use the same list. Two datacenters are linked
   * if each has the other here. With `{}`, the server reaches nobody until `link` is called.
   */
  readonly peers: Readonly<Record<string, readonly string[]>>;
  /**
   * Makes this server a hub: whether it passes the calls of a linked datacenter on to another. It is
   * asked for each call, and about each pair twice a second, so it must be cheap. Default: never.
   */
  readonly mayRelay?: ((from: string, to: string) => boolean) | undefined;
  /**
   * The linked datacenters through which we call those without a link, and from which we accept
   * relayed calls. They are trusted to name the true `call.origin`. Default: none.
   */
  readonly hubs?: readonly string[] | undefined;
  /**
   * If true, a caller that is neither of our own datacenter nor of a linked one gets the error
   * `NOT_LINKED`. Only `tls` proves a caller's datacenter. Default true.
   */
  readonly refusesUnlinked?: boolean | undefined;
  /** The methods that this server answers, as for `createRpcServer`. */
  readonly methods: RpcServerOptions['methods'];
  /**
   * Tells whether this server can do its work, for example by `servingStateOf`. While it cannot,
   * callers prefer the other servers of its datacenter. Default: it always can.
   */
  readonly serving?: () => ServingState;
  /** The names of methods that run even while `serving` says that this server cannot serve. */
  readonly exempt?: readonly string[];
  /**
   * From `createTlsCredentials`. With it, a handler's `call.peer.datacenter` is empty unless the caller's
   * certificate names that datacenter. With `false`, everybody who reaches the port can call and join.
   * Required unless the server is on loopback, or has `network`.
   */
  readonly tls?: TlsCredentials | false | undefined;
  /**
   * Options of each gossip pool, such as `tags` and `keyring`. The default `profile` is `wan`. The pools accept
   * changes of keys only with `onKeyringChange`, and then share one keyring. So take each step of a
   * rotation in all `areas` of the federation before the next step.
   */
  readonly gossip?: Pick<
    SerfOptions,
    'tags' | 'profile' | 'tuning' | 'swim' | 'keyring' | 'onKeyringChange' | 'lookup'
  >;
  /** The network, such as a simulated one. Default: the machine's TCP. */
  readonly network?: Network;
  readonly clock?: Clock;
  readonly rng?: Rng;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/**
 * A running server. Its `callAll` has a result for our own datacenter, each linked one, each to which
 * a hub says that it relays, and each that a hub has offered since the start. In the first 5 s of a link, calls wait for it.
 */
export interface FederatedServer extends DatacenterCalls, AsyncDisposable {
  /** The address at which others reach this server. */
  readonly endpoint: Endpoint;
  readonly router: FederationRouter;
  /** The gossip pool that is shared with each linked datacenter, by its name. */
  readonly areas: ReadonlyMap<string, Serf>;
  /** With `pool`, it carries further protocols on the same port, such as Raft. */
  readonly listener: PortListener;
  readonly pool: TypedConnectionPool;
  /**
   * Adds an entry to this server's `peers` until it closes, or replaces the entry's addresses. It does
   * not wait for the other side. As in `peers`, the entry may list the servers of our own datacenter.
   */
  link(datacenter: string, addresses?: readonly string[]): Promise<void>;
  /**
   * Removes an entry of this server's `peers`, if there is one. No further call goes over the link, and
   * none is accepted unless `refusesUnlinked` is false. Resolves when this server has left the gossip pool.
   * A datacenter behind a hub can call as long as the hub relays; after that, `callAll` leaves it out.
   */
  unlink(datacenter: string): Promise<void>;
  /**
   * Waits until each of the datacenters has a route, directly or through a hub.
   *
   * @param datacenters - default: all linked ones.
   * @param options - `timeoutMs` is 30 s by default, and 0 for no limit.
   * @throws RouterError DATACENTER_UNREACHABLE, which names the missing ones; or the signal's reason.
   */
  whenReachable(
    datacenters?: readonly string[],
    options?: { readonly timeoutMs?: number; readonly signal?: AbortSignal },
  ): Promise<void>;
  /** Tells the other servers that this one goes for good. Close it afterwards. */
  leave(): Promise<void>;
  /** Lets running calls end for up to 5 s, and frees the port. Closing twice is harmless. */
  close(): Promise<void>;
}
