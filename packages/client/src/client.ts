import type { Rng } from '@konsul/runtime/core';
import {
  type Clock,
  createSystemRng,
  hostOutputs,
  type Logger,
  type OptionRules,
  option,
  systemClock,
} from '@konsul/runtime/internal';
import type { ResponseOf } from './api/routes.js';
import type { Answer } from './calls/answer.js';
import { ApiClient } from './calls/api-client.js';
import type { CallOptions, OptionsArgument, UntypedOptions } from './calls/call-options.js';
import { linkedController } from './calls/timers.js';
import type { Transport } from './calls/transport.js';
import { ApiError } from './errors.js';
import { type Connection, openConnection, readConnectionOptions } from './node/connection.js';
import type { ConnectionOptions } from './node/connection-settings.js';
import { keepProcessAlive } from './node/keep-alive.js';
import { type Context, type DurationOption, refuse, waitRule } from './recipes/context.js';
import { KeyValue } from './recipes/key-value.js';
import { type LeaderWork, type LeadOptions, lead } from './recipes/lead.js';
import { fencesOf } from './recipes/leader-writes.js';
import { acquireLock, type Lock, type LockOptions } from './recipes/lock.js';
import { type RegisterOptions, type Registration, register } from './recipes/registration.js';
import { type WatchableRouteName, type WatchOptions, watchRoute } from './recipes/watch.js';

export interface ClientOptions extends ConnectionOptions {
  /** Gets the failures that the client overcomes by itself; `console` fits. Default: the standard error. */
  readonly logger?: Logger | undefined;
  /**
   * A call fails if no data arrives for this long; 0 for no limit. Blocking queries, streams,
   * snapshots and an operator's changes are spared. Default 30 s.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * How long watches, live values, registrations and locks wait at their start for an agent that is
   * not up yet; true for ever. Default false: they fail at once, so that a wrong address shows.
   */
  readonly waitForAgent?: boolean | DurationOption | undefined;
  /** Replaces the connection to the agent, and so `agent`, `tls` and the variables. */
  readonly transport?: Transport | undefined;
  /** Default: the machine's clock. */
  readonly clock?: Clock | undefined;
  /** Spreads the times of repeated calls. Default: the machine's randomness. */
  readonly rng?: Rng | undefined;
}

const RULES: OptionRules<Omit<ClientOptions, keyof ConnectionOptions>> = {
  required: {},
  optional: {
    logger: option.logger,
    timeoutMs: option.rule(
      'a number of at least 0',
      (value) => typeof value === 'number' && value >= 0,
    ),
    waitForAgent: waitRule,
    transport: option.callback,
    clock: option.clock,
    rng: option.rng,
  },
};

/** Longer than an agent waits for a leader, or for a global write to become durable. */
const TIMEOUT_MS = 30_000;
/** The routes that may be silent for minutes although they work. */
const SLOW_ROUTE =
  /^\w+ \/v1\/snapshot|^(PUT|POST|DELETE) \/v1\/(operator\/|agent\/(join|leave|reload))/;

/** A client of one agent: typed calls, watches, registrations, locks and leader election. */
export class Client extends ApiClient implements AsyncDisposable {
  /** The key-value store. */
  readonly kv: KeyValue;
  /** The client's way to the agent, which discovery and the mesh share if they get the client. */
  readonly connection: Connection;
  readonly #context: Context;
  readonly #timeoutMs: number;
  /** Aborted first: it ends watches and campaigns. */
  readonly #closing = new AbortController();
  /** Aborted last, after the cleanups: it ends all calls. */
  readonly #closed = new AbortController();
  readonly #cleanups = new Set<() => Promise<void>>();
  #finished: Promise<void> | undefined;
  #hasAnswered = false;

  /** Call {@link createClient} instead. */
  constructor(given: ClientOptions) {
    const options = readConnectionOptions(given, { call: 'createClient', rules: RULES }, refuse);
    const { clock = systemClock, rng = createSystemRng() } = options;
    const { logger } = hostOutputs(options);
    const connection = openConnection(options);
    super(async (request) => {
      const response = await connection.send(request);
      this.#hasAnswered = true;
      return response;
    });
    this.connection = connection;
    this.#timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
    this.#context = {
      api: this,
      clock,
      rng,
      logger,
      closing: this.#closing.signal,
      token: connection.token,
      waitForAgent: options.waitForAgent ?? false,
      hasAnswered: () => this.#hasAnswered,
      onClose: (cleanup) => {
        this.#cleanups.add(cleanup);
        return () => void this.#cleanups.delete(cleanup);
      },
      // Another clock is a simulated one, which its owner keeps running.
      keepAlive: clock === systemClock ? keepProcessAlive : (work) => work,
    };
    this.kv = new KeyValue(this.#context);
  }

  /**
   * Yields the answer to a read, and again whenever it has changed; undefined while the agent
   * answers 404. The watch outlasts restarts and restores. It ends with `signal` or `close`.
   *
   * @throws ApiError if the first read fails, or the token stays refused.
   */
  watch<Name extends WatchableRouteName>(
    name: Name,
    ...[options]: OptionsArgument<CallOptions<Name> & WatchOptions>
  ): AsyncGenerator<ResponseOf<Name> | undefined, void> {
    return watchRoute(this.#context, name, options ?? {});
  }

  /**
   * Registers an instance of a service with the agent, and sends its heartbeats. If the agent loses
   * the instance, as in a restart, the next heartbeat registers it again.
   */
  register(options: RegisterOptions): Promise<Registration> {
    return this.#context.keepAlive(register(this.#context, options));
  }

  /**
   * Waits until this process is the only holder of a key. Outages meanwhile only prolong the wait.
   *
   * @throws the reason of `options.signal`, or ApiError if the token is refused or the key is no lock.
   */
  lock(key: string, options: LockOptions = {}): Promise<Lock> {
    return this.#context.keepAlive(acquireLock(this.#context, key, options));
  }

  /**
   * Runs `work` while this process is the leader among all that name the key. If the leadership is
   * lost, the term's signal is aborted, and so are the work's writes through a client; when the work has
   * ended, the process stands again.
   *
   * @returns the result of work that ends by itself, or undefined after `options.signal` or `close`.
   * @throws an error of the work, or as {@link lock}.
   */
  lead<Result>(
    key: string,
    work: LeaderWork<Result>,
    options: LeadOptions = {},
  ): Promise<Result | undefined> {
    return this.#context.keepAlive(lead(this.#context, key, work, options));
  }

  /** Ends watches and campaigns, gives up locks and deregisters services. Other calls then fail with `CLOSED`. */
  close(): Promise<void> {
    this.#finished ??= this.#context.keepAlive(this.#close());
    return this.#finished;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  protected override async send<Body>(
    name: string,
    options: UntypedOptions,
  ): Promise<Answer<Body>> {
    const call = linkedController(options.signal, this.#closed.signal, ...fencesOf(name, options));
    try {
      const { timeoutMs = isPatient(name, options) ? 0 : this.#timeoutMs } = options;
      return await super.send<Body>(name, { ...options, timeoutMs, signal: call.signal });
    } finally {
      call.abort(null);
    }
  }

  async #close(): Promise<void> {
    const reason = new ApiError('CLOSED', 'the client was closed');
    this.#closing.abort(reason);
    await Promise.all([...this.#cleanups].map((cleanup) => cleanup()));
    this.#closed.abort(reason);
    this.connection.close();
  }
}

function isPatient(name: string, { query = {}, onData }: UntypedOptions): boolean {
  const { index, hash }: { index?: unknown; hash?: unknown } = query;
  return Boolean(index || hash || onData) || SLOW_ROUTE.test(name);
}

/**
 * Creates a client of the agent that the options or the variables `KONSUL_HTTP_*` and
 * `CONSUL_HTTP_*` name. It connects with its first call.
 *
 * @throws ApiError `INVALID_ARGUMENT` for an option, an address or a file that cannot be used.
 */
export function createClient(options: ClientOptions = {}): Client {
  return new Client(options);
}
