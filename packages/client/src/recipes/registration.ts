import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { randomUuid } from '@konsul/runtime/core/internal';
import { type OptionRules, option } from '@konsul/runtime/internal';
import type { AgentServiceRegistration } from '../api/index.js';
import { linkedController, sleepUntil } from '../calls/timers.js';
import { isApiError, isRefusal } from '../errors.js';
import {
  CALL_MS_MAX,
  type CallLimits,
  type Context,
  checkedOptions,
  type DurationOption,
  durationRule,
  millisecondsOf,
  refuse,
  signalRule,
  waitRule,
} from './context.js';
import { outlastElection, RetryPolicy } from './retry.js';

export interface RegisterOptions {
  /** The name of the service. */
  readonly name: string;
  /** Unique on this agent. Default: name, address and port, as far as known, such as `orders-8080`. */
  readonly id?: string | undefined;
  /** A server on which `listen` was called. It gives the port, and the address if it is bound to one. */
  readonly server?: Server | undefined;
  /** Default: that of `server`, else none. */
  readonly port?: number | undefined;
  /**
   * Default: that of `server`, else that of the agent's node. Without a local agent, give it unless
   * the load balancer sets `X-Forwarded-For`.
   */
  readonly address?: string | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly meta?: Readonly<Record<string, string>> | undefined;
  /**
   * The instance turns critical if no heartbeat arrives for this long, or for twice as long without
   * a local agent. Default `10s`.
   */
  readonly ttl?: DurationOption | undefined;
  /** The agent removes an instance that is critical for this long. Default `1m`, its lower limit. */
  readonly deregisterAfter?: DurationOption | undefined;
  /**
   * Asked before each heartbeat. The instance is critical while this throws, hangs, or gives false,
   * null, 0 or an empty text. A function that returns nothing passes unless it throws.
   */
  readonly health?: (() => boolean | Promise<boolean>) | undefined;
  /** Further fields of the registration, such as `Weights`, `Connect` or more `Checks`. */
  readonly definition?: Partial<AgentServiceRegistration> | undefined;
  /** How long to wait for an agent that is not up yet; true for ever. Default: as the client says. */
  readonly waitForAgent?: boolean | DurationOption | undefined;
  /** Aborts the first registration. It has no effect afterwards. */
  readonly signal?: AbortSignal | undefined;
}

/** An instance of a service, which this process keeps registered. It does not keep the process running. */
export interface Registration extends AsyncDisposable {
  readonly id: string;
  /** Why the last heartbeat has failed; undefined if it has arrived. */
  readonly error: Error | undefined;
  /**
   * Ends the heartbeats, and removes the instance, unless another process has registered its id since.
   *
   * @returns false if the agent could not be told. The instance then turns critical after its `ttl`.
   */
  deregister(): Promise<boolean>;
}

const RULES: OptionRules<RegisterOptions> = {
  required: { name: option.text },
  optional: {
    id: option.text,
    server: option.methods<Server>('address', 'once'),
    port: option.integer(1, 65_535),
    address: option.text,
    tags: option.texts,
    meta: option.dictionary,
    ttl: durationRule,
    deregisterAfter: durationRule,
    health: option.callback,
    definition: option.dictionary,
    waitForAgent: waitRule,
    signal: signalRule,
  },
};

const OWN_DATACENTER = 'a service is registered in the datacenter of its agent';
const NAMES = {
  call: 'register',
  aliases: { ttlMs: 'ttl', deregisterCriticalServiceAfter: 'deregisterAfter' },
  refused: {
    service: 'use name',
    host: 'use address',
    check: 'use health and ttl, or definition.Checks',
    checks: 'use definition.Checks',
    weights: 'use definition.Weights',
    connect: 'use definition.Connect',
    token: 'give it to createClient',
    dc: OWN_DATACENTER,
    datacenter: OWN_DATACENTER,
  },
};

/** Begins the notes of the heartbeat's check, which tell two processes with the same id apart. */
const OWNER_PREFIX = 'Registration ';

/** Two heartbeats may be lost before the instance turns critical. */
const BEATS_PER_TTL = 3;
/** A long TTL must not delay the return after a restart of the agent. */
const BEAT_MS_MAX = 10_000;
/** Node waits for every attempt to connect, so attempts without a pause would keep the process running. */
const PAUSE_MS_MIN = 100;

type Health = { readonly Status: 'passing' | 'critical'; readonly Output: string };

/** Registers an instance with the agent, and keeps it registered. */
export async function register(context: Context, given: RegisterOptions): Promise<Registration> {
  const options = checkedOptions(given, RULES, NAMES);
  const starting = linkedController(options.signal, context.closing);
  try {
    const bound = options.server && (await boundAddress(context, options.server, starting.signal));
    const isAnyAddress = bound === undefined || ['::', '0.0.0.0'].includes(bound.address);
    const { definition } = options;
    const heartbeat = new Heartbeat(context, {
      ...options,
      id: options.id ?? definition?.ID,
      port: options.port ?? bound?.port ?? definition?.Port,
      address: options.address ?? (isAnyAddress ? definition?.Address : bound.address),
    });
    await heartbeat.start(starting.signal);
    return heartbeat;
  } finally {
    starting.abort();
  }
}

async function boundAddress(
  { clock }: Context,
  server: Server,
  signal: AbortSignal,
): Promise<AddressInfo> {
  if (server.address() === null) {
    const waiting = linkedController(signal);
    const late = sleepUntil(clock, clock.nowMs() + CALL_MS_MAX, waiting.signal);
    await Promise.race([once(server, 'listening', { signal: waiting.signal }), late]).finally(() =>
      waiting.abort(),
    );
    signal.throwIfAborted();
  }
  const bound = server.address();
  if (bound === null) refuse('server does not listen; call its listen first');
  return typeof bound === 'string'
    ? refuse(`server must listen on a port; it listens on ${bound}`)
    : bound;
}

/**
 * An agent that has lost a check answers 404, and older releases of Consul 500. Servers without a
 * leader answer 500 too, but have lost nothing, and a new registration would end a maintenance.
 */
function isUnknownCheck(error: unknown): boolean {
  if (!isApiError(error)) return false;
  return error.status === 404 || (error.status === 500 && error.code === 'INTERNAL');
}

class Heartbeat implements Registration {
  readonly id: string;
  error: Error | undefined;
  readonly #context: Context;
  readonly #options: RegisterOptions;
  readonly #ttlMs: number;
  readonly #owner: string;
  /** That of the token which the agent keeps for the instance, to write the catalogue with it. */
  #tokenVersion = 0;
  readonly #ending = new AbortController();
  /** Ends after the last request that could register the instance. Never rejects. */
  #beating: Promise<unknown> = Promise.resolve();
  #deregistered: Promise<boolean> | undefined;
  #forget: () => void = () => undefined;

  constructor(context: Context, options: RegisterOptions) {
    const { id, name, address, port, ttl = '10s' } = options;
    // Containers that share an agent often have the same port.
    this.id = id || [name, address, port].filter(Boolean).join('-');
    this.#context = context;
    this.#options = options;
    this.#ttlMs = millisecondsOf(ttl);
    this.#owner = OWNER_PREFIX + randomUuid(context.rng);
  }

  async start(signal: AbortSignal): Promise<void> {
    const policy = new RetryPolicy(this.#context, this.#options.waitForAgent);
    const first = policy.repeat(signal, async () => {
      const health = await this.#health(signal);
      signal.throwIfAborted();
      await this.#register(health);
    });
    this.#beating = first.then(
      () => this.#beat(),
      () => undefined,
    );
    // The client may close while the first request is on its way.
    this.#forget = this.#context.onClose(async () => void (await this.deregister()));
    await first.catch((error: unknown) => {
      this.#forget();
      throw error;
    });
    // The request itself is not aborted, because it could then arrive after the deregistration.
    if (!signal.aborted) return;
    await this.deregister();
    throw signal.reason;
  }

  deregister(): Promise<boolean> {
    this.#deregistered ??= this.#context.keepAlive(this.#deregister());
    return this.#deregistered;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.deregister();
  }

  async #deregister(): Promise<boolean> {
    const { api, logger } = this.#context;
    this.#ending.abort();
    await this.#beating;
    try {
      await outlastElection(this.#context, async (restMs) => {
        if (await this.#isTakenOver(restMs())) return;
        const call = { params: { id: this.id }, query: this.#caller, ...this.#limits };
        await api.find('PUT /v1/agent/service/deregister/*id', { ...call, timeoutMs: restMs() });
      });
      return true;
    } catch (error) {
      logger.warn('a service was not deregistered', { id: this.id, error });
      return false;
    } finally {
      this.#forget();
    }
  }

  /** A process that replaces this one on the same port has the same id. */
  async #isTakenOver(timeoutMs: number): Promise<boolean> {
    const answer = await this.#context.api.request('GET /v1/agent/checks', {
      query: { filter: `CheckID == ${JSON.stringify(this.#checkId)}`, ...this.#caller },
      accepts: [400, 403, 404, 429, 500],
      ...this.#limits,
      timeoutMs,
    });
    if (answer.status === 500 && answer.toError().code === 'NO_LEADER') throw answer.toError();
    const notes = answer.status === 200 ? answer.json()?.[this.#checkId]?.Notes : undefined;
    return notes?.startsWith(OWNER_PREFIX) === true && notes !== this.#owner;
  }

  async #beat(): Promise<void> {
    const { clock, logger } = this.#context;
    const { signal } = this.#ending;
    for (let startedAtMs = clock.nowMs(); ;) {
      const nextAtMs = Math.max(startedAtMs + this.#beatMs, clock.nowMs() + PAUSE_MS_MIN);
      await sleepUntil(clock, nextAtMs, signal);
      startedAtMs = clock.nowMs();
      const health = signal.aborted ? undefined : await this.#health(signal);
      if (health === undefined || signal.aborted) return;
      try {
        await this.#report(health);
        this.error = undefined;
      } catch (error) {
        // A refused token does not pass by itself, so it also shows after other failures.
        const isNew = this.error === undefined || (isRefused(error) && !isRefused(this.error));
        logger[isNew ? 'warn' : 'debug']('a heartbeat has failed', { id: this.id, error });
        this.error = error as Error;
      }
    }
  }

  async #report(health: Health): Promise<void> {
    const limits: CallLimits = {
      // If a server behind a load balancer hangs, the next heartbeat must still reach another in time.
      timeoutMs: Math.min(this.#ttlMs, CALL_MS_MAX),
      isBackground: true,
      queue: { to: 'agent', kind: 'renewal' },
    };
    const call = { params: { id: this.#checkId }, query: this.#caller, body: health, ...limits };
    try {
      await this.#context.api.call('PUT /v1/agent/check/update/*id', call);
    } catch (error) {
      if (!isUnknownCheck(error)) throw error;
      await this.#register(health);
      this.#context.logger.info('a service was registered again', { id: this.id });
    }
    if (this.#tokenVersion === this.#context.token.version) return;
    // Checks that others have added since, such as that of a maintenance, must stay.
    await this.#register(health, { replacesChecks: false });
  }

  async #register({ Status }: Health, { replacesChecks = true } = {}): Promise<void> {
    // Read first: if the token changes during the call, the next heartbeat registers again.
    const { version } = this.#context.token;
    const { name, port, address, tags, meta, definition, deregisterAfter = '1m' } = this.#options;
    const heartbeat = {
      CheckID: this.#checkId,
      Name: 'Heartbeat',
      Notes: this.#owner,
      TTL: `${this.#ttlMs}ms`,
      DeregisterCriticalServiceAfter: `${millisecondsOf(deregisterAfter)}ms`,
      Status,
    };
    await this.#context.api.call('PUT /v1/agent/service/register', {
      query: { 'replace-existing-checks': replacesChecks, ...this.#caller },
      body: {
        ...definition,
        ID: this.id,
        Name: name,
        Port: port,
        Address: address,
        Tags: tags ?? definition?.Tags,
        Meta: meta ?? definition?.Meta,
        Checks: [heartbeat, ...(definition?.Checks ?? [])],
      },
      ...this.#limits,
    });
    this.#tokenVersion = version;
  }

  async #health(signal: AbortSignal): Promise<Health> {
    const { clock } = this.#context;
    const { health = () => true } = this.#options;
    const ask = async (): Promise<Health> => {
      const result: unknown = await health();
      return result || result === undefined
        ? { Status: 'passing', Output: '' }
        : { Status: 'critical', Output: 'The service reports that it is not healthy.' };
    };
    const asking = linkedController(signal);
    const limit = sleepUntil(clock, clock.nowMs() + this.#beatMs, asking.signal);
    try {
      return await Promise.race([ask(), limit.then(() => Promise.reject('no answer in time'))]);
    } catch (error) {
      return { Status: 'critical', Output: `The health function has failed: ${String(error)}` };
    } finally {
      asking.abort();
    }
  }

  get #checkId(): string {
    return `service:${this.id}:heartbeat`;
  }

  /**
   * Tells servers which instance is calling, since a load balancer may hide that. Instances at
   * different addresses can then have the same id, as they can with local agents, which ignore it.
   */
  get #caller(): { readonly address?: string } {
    const { address } = this.#options;
    return address ? { address } : {};
  }

  get #beatMs(): number {
    return Math.min(this.#ttlMs / BEATS_PER_TTL, BEAT_MS_MAX);
  }

  get #limits(): CallLimits {
    return { timeoutMs: CALL_MS_MAX, isBackground: true, queue: { to: 'agent' } };
  }
}

function isRefused(error: unknown): boolean {
  return isApiError(error) && isRefusal(error);
}
