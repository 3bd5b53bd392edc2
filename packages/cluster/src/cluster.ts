import type {
  CallMetadata,
  ReceivedBody,
  RpcHandler,
  SentBody,
  TlsCredentials,
  TypedMethod,
} from '@konsul/rpc';
import type {
  Clock,
  Disk,
  EventSource,
  Logger,
  Metrics,
  Network,
  Rng,
  StandardSchema,
} from '@konsul/runtime';
import type { HostLookup } from '@konsul/swim';
import type { ClusterError } from './errors.js';
import type { GivenReplicateOptions, Group } from './group.js';
import type { Store } from './store/api/store.js';
import type { CopyOptions, GivenStoreOptions } from './store/api/store-options.js';
import type { UncheckedGroup } from './unchecked-group.js';
import type { WaitOptions } from './wait-options.js';

/** A text, or its bytes as `readFileSync` gives them. */
export type TextOrBytes = string | Uint8Array;

/** Certificates of your own, in PEM, and the names of those that may join. */
export interface ClusterCertificates {
  readonly certificatePem: TextOrBytes;
  readonly privateKeyPem: TextOrBytes;
  readonly authorityPem: TextOrBytes;
  /**
   * The DNS names in the certificates of all members and clients. In `*.shop.example.com`, the star
   * stands for one label. `'any'` accepts every certificate, and suits a CA that serves only this cluster.
   */
  readonly names: readonly string[] | 'any';
}

/** The options of {@link startCluster}. All members may have the same ones. */
export interface ClusterOptions {
  /** Keeps clusters apart, also on one machine or at a reused address. At most 128 characters. */
  readonly name: string;
  /**
   * DNS names or addresses of members, as a list or separated by commas. They are asked for as long
   * as this member runs, and may include its own. Default none: the members are on this machine.
   */
  readonly peers?: string | readonly string[] | undefined;
  /**
   * 32 or more random characters, from which TLS is derived. While you change it, give the new one
   * and the old one, in this order. Required unless `tls` is given. The data on disk does not
   * depend on it.
   */
  readonly secret?: TextOrBytes | readonly (TextOrBytes | undefined)[] | undefined;
  /**
   * In place of `secret`. Credentials of `@konsul/rpc` check names by their own options, and can be
   * reloaded while the member runs.
   */
  readonly tls?: ClusterCertificates | TlsCredentials | undefined;
  /** The handlers of calls, each made by `handle` of a method from `defineMethod`. */
  readonly methods?: readonly (readonly [name: string, handler: RpcHandler])[] | undefined;
  /**
   * With `'typed'`, requests, messages, commands and answers keep `Buffer`, `Uint8Array`, `Date`, `Map`,
   * `Set`, `BigInt`, `undefined` and all numbers. Other classes are refused, and so are these values
   * while a member lacks the option. Default: JSON, with a warning for each kind of value that it
   * changes. A request with a `Map`, a `Set` or a promise then fails, and such a part of an answer throws
   * when it is used. `'json'` has no warnings, and lets those parts of calls and answers arrive as `{}`.
   */
  readonly codec?: 'typed' | 'json' | undefined;
  /**
   * The availability zone or rack of this member. The votes of the store and of `replicate` spread over
   * regions, then zones, then machines. Letter case does not count.
   */
  readonly zone?: string | undefined;
  /** The region of this member, as one word. Zones of different regions may have the same name. */
  readonly region?: string | undefined;
  /**
   * The regions that vote, as a list or separated by commas. The first leads, unless another reaches more
   * members. Other regions vote only while these have too few machines. Default: all, in no order.
   */
  readonly home?: string | readonly string[] | undefined;
  /** The IP address to listen on. Default: all, or loopback if no peer is on another machine. */
  readonly host?: string | undefined;
  /**
   * The member takes the first free one of 64 ports from here. Default 7950; 0 for any port. It is
   * also the port of peers that name none.
   */
  readonly port?: number | string | undefined;
  /**
   * The IP address at which others reach this member, with a port if that is mapped. Default: `host`,
   * or else the address of this machine that is nearest to the peers. The member is not ready while
   * peers answer but none reaches it there.
   */
  readonly advertise?: string | undefined;
  /**
   * The memory limit of this process, below which the store stops growing. Default: the limit of its
   * container. With 0, this member's memory never stops a write.
   */
  readonly containerBytes?: number | string | undefined;
  /** Default: warnings and errors go to the standard error. */
  readonly logger?: Logger | undefined;
  readonly metrics?: Metrics | undefined;
  readonly clock?: Clock | undefined;
  readonly rng?: Rng | undefined;
  /** Holds the directories of `replicate` and `openStore`. Default: the machine's file system. */
  readonly disk?: Disk | undefined;
  /** A simulated network, for tests. It needs `host`, and carries no TLS. */
  readonly network?: Network | undefined;
  /** Resolves the names in `peers`. Default: the system. */
  readonly lookup?: HostLookup | undefined;
}

/** A running process of the cluster. */
export interface ClusterMember {
  /** Its address, as `host:port`. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** Differs for each start of a process, also at the same address. */
  readonly run: string;
}

/** The events of a {@link Cluster}. They are about other members; `members` is already up to date. */
export type ClusterEvents = {
  /** A member has started, or is back after it was taken for failed. */
  'member-joined': [member: ClusterMember];
  /** A member has called `close`. */
  'member-left': [member: ClusterMember];
  /** A member has stopped answering. It may be dead, frozen or cut off. */
  'member-failed': [member: ClusterMember];
  /** A part of this member has stopped for good. Restart the process. */
  fault: [error: unknown];
};

/** The options of a call. */
export interface ClusterCallOptions extends WaitOptions {
  /** Texts for the handler's `call.metadata`, such as the context of a trace. */
  readonly metadata?: CallMetadata | undefined;
}

/** One member's part of the result of `callAll`. */
export type MemberAnswer<Answer> =
  | { readonly member: string; readonly answer: Answer; readonly error?: undefined }
  | { readonly member: string; readonly answer?: undefined; readonly error: ClusterError };

/** The sender of a message, or of messages that may be lost. */
export interface MessageSource {
  /** The member's name. */
  readonly sender: string;
}

/** The options of {@link Topic.subscribe}. */
export interface SubscribeOptions {
  /** Called whenever a message since the subscription may have been lost. */
  readonly onGap?: ((source: MessageSource) => unknown) | undefined;
}

/** Messages to all members. Those of one sender arrive in order, across all topics, and never twice. */
export interface Topic<Input, Output = Input> {
  /**
   * Sends a value of at most 1 MiB of JSON to the subscribers of all members, this one included. It
   * never waits, and delivers nothing before it returns.
   *
   * @throws ClusterError INVALID_VALUE, TOO_LARGE, CLOSED
   */
  publish(value: Input): void;
  /**
   * Errors of the listener are logged. A promise that it returns is not waited for.
   *
   * @returns a function that ends the subscription.
   */
  subscribe(
    listener: (value: Output, source: MessageSource) => unknown,
    options?: SubscribeOptions,
  ): () => void;
}

/** The state of a member, for a probe or a page. */
export interface ClusterStatus {
  /**
   * Turns true when `ready` resolves. After that only a fault of this member, a first `replicate` or
   * `openStore`, or `close` turns it false, so that the failure of one member does not take all others out of a load balancer.
   */
  readonly isReady: boolean;
  /**
   * By the last second's progress, each group keeps its majority without this member. It is false when
   * that is not known, and true without a group. It is no lock: two members can both say true. For an
   * idle store it may be up to 5 s old, unlike {@link Cluster.canStop}.
   */
  readonly canStop: boolean;
  /** Says why this member is not ready, or why its group or its store takes no commands. */
  readonly problem: string | undefined;
  readonly memberCount: number;
}

/** An async `apply` gives no group, so a program that uses one does not compile. */
type UnlessAsync<Answer, Result> = [Answer] extends [never]
  ? Result
  : Answer extends PromiseLike<unknown>
    ? never
    : Result;

/** This process as a member of its cluster. `await using` closes it. */
export interface Cluster extends EventSource<ClusterEvents>, AsyncDisposable {
  /** The name of this member: its address, as `host:port`. */
  readonly name: string;
  /** The living members as this one sees them, itself included, ordered by name. */
  members(): readonly ClusterMember[];
  /** The member that owns a key. During a partition each side has an owner, so this is no lock. */
  owner(key: string): ClusterMember;
  /**
   * Calls a method at one member, which may be this one.
   *
   * @throws ClusterError UNREACHABLE, REMOTE, TIMEOUT, UNKNOWN_METHOD, INVALID_VALUE and others
   */
  call<Request, Answer>(
    member: ClusterMember | string,
    method: TypedMethod<Request, Answer>,
    request: NoInfer<Request>,
    options?: ClusterCallOptions,
  ): Promise<Answer>;
  /**
   * Calls a method at the owner of a key. While the owner changes, the call is tried again if it has
   * certainly not run, or if the method is repeatable.
   *
   * @throws ClusterError as `call` does
   */
  callOwner<Request, Answer>(
    key: string,
    method: TypedMethod<Request, Answer>,
    request: NoInfer<Request>,
    options?: ClusterCallOptions,
  ): Promise<Answer>;
  /**
   * Calls a method at every member, this one included, and gives an answer or an error for each. It leaves
   * out the processes of `konsul-cluster serve`.
   */
  callAll<Request, Answer>(
    method: TypedMethod<Request, Answer>,
    request: NoInfer<Request>,
    options?: ClusterCallOptions,
  ): Promise<readonly MemberAnswer<Answer>[]>;
  /** A topic. Both ends check its messages against the schema. */
  topic<Schema extends StandardSchema<unknown> | undefined = undefined>(
    name: string,
    schema?: Schema,
  ): Topic<SentBody<Schema>, ReceivedBody<Schema>>;
  /** A topic whose messages have a type, which nothing checks while the program runs. */
  topic<Value>(name: string): Topic<Value>;
  /**
   * Opens the maps, locks, schedules and queues that all members share. Every member calls it, once. It
   * resolves when the directory is open. Calls wait, up to their timeout, until the store is founded;
   * that needs `expect` machines, and every member must have opened it. Until then it does not delay `ready`.
   *
   * @throws ClusterError INVALID_CONFIG, DIRECTORY_UNUSABLE, CLOSED; STORE_FULL if a copy's heap is too small
   */
  openStore(options: GivenStoreOptions | CopyOptions): Promise<Store>;
  /**
   * Keeps a state equal on all members. Every member calls it, once. It resolves when the directory
   * is open, and does not wait for other members.
   *
   * @throws ClusterError INVALID_CONFIG, DIRECTORY_UNUSABLE, CLOSED
   */
  replicate<Answer, Schema extends undefined = undefined, Saved = never, Command = unknown>(
    options: GivenReplicateOptions<Schema, Answer, Saved, Command>,
  ): Promise<UnlessAsync<Answer, UncheckedGroup<Command, Answer>>>;
  /** The same, with a schema that gives commands their type. */
  replicate<Answer, Schema extends StandardSchema<unknown> | undefined = undefined, Saved = never>(
    options: GivenReplicateOptions<Schema, Answer, Saved>,
  ): Promise<UnlessAsync<Answer, Group<SentBody<Schema>, Answer>>>;
  /**
   * Resolves when this member can serve. In the group of `replicate` and in a founded store it must have
   * caught up, and either vote or find all voters present, so a rolling deployment may then go on. Without `timeoutMs` it waits for ever.
   * Without a group or a store it waits for no number of members; check `members().length`.
   *
   * @throws ClusterError TIMEOUT, ABORTED, STOPPED, CLOSED
   */
  ready(options?: WaitOptions): Promise<void>;
  status(): ClusterStatus;
  /**
   * Wakes an idle store, and then gives `status().canStop`. That takes milliseconds, and up to 1.5 s if a
   * voter has just fallen silent. Never rejects.
   */
  canStop(): Promise<boolean>;
  /**
   * Hands over leadership, vote and keys, lets running handlers, jobs, locks and commands end, sends the waiting
   * messages, and stops. Any number of members may close at once. A voter waits up to 15 s for a spare
   * that stays to get its vote. The other steps have limits of seconds, but a restore of the state is
   * waited for. `replicate`, `ready`, `submit` and `read` fail with `CLOSED` only when closing has
   * ended. Never rejects.
   */
  close(): Promise<void>;
}
