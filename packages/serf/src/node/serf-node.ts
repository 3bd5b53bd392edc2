import { compilePattern } from '@konsul/runtime/core/internal';
import {
  checkOptions,
  createEventHub,
  createSystemRng,
  type Endpoint,
  HubSource,
  hostOutputs,
  type Logger,
  systemClock,
} from '@konsul/runtime/internal';
import {
  askSeeds,
  checkLabelChosen,
  checkSeeds,
  isSwimError,
  type JoinFailure,
  JoinLog,
  othersAmong,
  quietOnAbort,
  type RetryJoinOptions,
  readAddress,
  resolveEach,
  retryJoin,
  systemLookup,
} from '@konsul/swim/internal';
import { asSerf, resolveConfig } from '../config.js';
import type { SerfCodec } from '../core/codec.js';
import type { SerfConfig } from '../core/config.js';
import type { Coordinate } from '../core/coordinate.js';
import type { SerfMember } from '../core/member.js';
import type { QueryFilter, Tags } from '../core/messages.js';
import type { SerfStats } from '../core/stats.js';
import { checkArgument, isSerfError, refuseOption, SerfError } from '../errors.js';
import { SERF_EVENT_NAMES, type SerfEvents } from '../events.js';
import {
  FORCE_LEAVE_OPTION_RULES,
  JOIN_OPTION_RULES,
  QUERY_OPTION_RULES,
  RETRY_OPTION_RULES,
  readCallOptions,
  SERF_ARGUMENT_RULES,
  SERF_OPTION_RULES,
  USER_EVENT_OPTION_RULES,
} from '../option-rules.js';
import type {
  ForceLeaveOptions,
  JoinOptions,
  KeyManager,
  KeyResult,
  OutgoingQuery,
  QueryOptions,
  Serf,
  SerfOptions,
  SerfState,
  UserEventOptions,
} from '../serf.js';
import { createSerfCodec } from '../wire/serf-codec.js';
import { checkTagsSize } from './check-tags.js';
import { createKeyManager, type KeyRequestOptions } from './key-manager.js';
import { DEFAULT_BIND, SerfHost } from './serf-host.js';

const NO_BYTES: Uint8Array = new Uint8Array(0);

/**
 * Creates a member with Serf's format, UDP and TCP, and the system's clock, unless the options say otherwise.
 *
 * @throws SerfError INVALID_CONFIG with the option, its value and its bound.
 */
export function createSerf(options: SerfOptions): Serf {
  checkOptions(options, SERF_OPTION_RULES, refuseOption);
  return asSerf(() => new SerfNode(options));
}

class SerfNode extends HubSource<SerfEvents> implements Serf {
  readonly config: SerfConfig;
  readonly keys: KeyManager;
  readonly #options: SerfOptions;
  readonly #logger: Logger;
  readonly #codec: SerfCodec;
  readonly #host: SerfHost;
  readonly #left = new AbortController();

  constructor(options: SerfOptions) {
    const outputs = hostOutputs(options);
    const hub = createEventHub<SerfEvents>(outputs.logger, SERF_EVENT_NAMES);
    super(hub);
    const { wire, keyring = [] } = options;
    checkSeeds(options, { ...wire, keyring });
    this.#options = options;
    this.#logger = outputs.logger;
    this.config = resolveConfig(options);
    this.keys = createKeyManager(
      (request) => this.#requestKeys(request),
      () => this.members().flatMap(({ name, status }) => (status === 'failed' ? [name] : [])),
    );
    this.#codec = createSerfCodec(this.config.protocolVersion);
    this.#host = new SerfHost({ options, config: this.config, codec: this.#codec, hub, outputs });
    checkLabelChosen(options, { ...wire, keyring });
  }

  get state(): SerfState {
    return this.#host.state;
  }

  get memberCount(): number {
    return this.#host.core.memberCount;
  }

  async start(): Promise<void> {
    const tags = this.#options.tags ?? {};
    checkTagsSize(tags, this.#codec);
    await this.#host.start(tags);
    const { core, stopped } = this.#host;
    // A later join heals a partition, whose events are not old to this member.
    const isIgnoringOldEvents = (): boolean | undefined =>
      core.memberCount <= 1 ? this.#options.seedsIgnoreOldEvents : undefined;
    askSeeds({
      options: this.#options,
      defaultPort: this.#defaultPort,
      liveCount: () => core.liveMemberCount,
      isLiveAt: (endpoint) => core.isLiveAt(endpoint),
      join: (peers) =>
        this.#exchange(peers, { ignoreOldEvents: isIgnoringOldEvents() }).catch(
          (error: unknown) => {
            if (isSerfError(error, 'JOIN_FAILED')) return error.joinFailures;
            throw error;
          },
        ),
      signals: [stopped, this.#left.signal],
      clock: this.#options.clock ?? systemClock,
      rng: this.#options.rng ?? createSystemRng(),
      logger: this.#logger,
    });
  }

  stop(): Promise<void> {
    return this.#host.stop();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async join(peers: readonly string[], options: JoinOptions = {}): Promise<number> {
    this.#host.requireRunning();
    checkPeers(peers);
    const joinOptions = readCallOptions('join', options, JOIN_OPTION_RULES);
    const { endpoints, failures } = await this.#resolve(peers);
    this.#logLeftOut(failures);
    return (await this.#join(endpoints, joinOptions)).length;
  }

  retryJoin(
    peers: readonly string[],
    options: RetryJoinOptions & JoinOptions = {},
  ): Promise<number> {
    return quietOnAbort(this.#retryJoin(peers, options), [this.#host.stopped, options?.signal]);
  }

  async #retryJoin(
    peers: readonly string[],
    options: RetryJoinOptions & JoinOptions,
  ): Promise<number> {
    this.#host.requireRunning();
    checkPeers(peers);
    if (peers.length === 0) throw new SerfError('INVALID_ADDRESS', 'no peer was named');
    const { signal, intervalMs, ...joinOptions } = readCallOptions(
      'retryJoin',
      options,
      RETRY_OPTION_RULES,
    );
    checkAddresses(peers, this.#defaultPort);
    const { clock = systemClock } = this.#options;
    const log = new JoinLog({ logger: this.#logger, clock });
    return await retryJoin({
      ...(intervalMs === undefined ? {} : { intervalMs }),
      attempt: async () => {
        const { endpoints, failures } = await this.#resolve(peers, log);
        const agreed = await this.#join(endpoints, joinOptions, log);
        const others = await othersAmong(agreed, (peer) => this.#isOwn(peer));
        if (others.length === 0) return undefined;
        this.#logLeftOut(failures);
        log.joined();
        return others.length;
      },
      isPassing: (error) =>
        isSerfError(error, 'JOIN_FAILED') || isSerfError(error, 'INVALID_ADDRESS'),
      signals: [this.#host.stopped, ...(signal === undefined ? [] : [signal])],
      leaving: { signal: this.#left.signal, result: 0 },
      clock,
      rng: this.#options.rng ?? createSystemRng(),
    });
  }

  async #isOwn(to: Endpoint): Promise<boolean> {
    const ping = this.#host.run((commandId) => ({ type: 'ping', commandId, to }));
    const outcome = await ping.catch(() => undefined);
    return outcome?.type === 'pong' && outcome.isOwn;
  }

  /**
   * @param log - gets the failures, if the join is repeated.
   * @returns the peers that accepted.
   */
  async #join(
    endpoints: readonly Endpoint[],
    options: JoinOptions,
    log?: JoinLog,
  ): Promise<readonly Endpoint[]> {
    const failures = await this.#exchange(endpoints, options).catch((error: unknown) => {
      if (isSerfError(error, 'JOIN_FAILED')) log?.failed(error.joinFailures);
      throw error;
    });
    log?.failed(failures);
    const failed = new Set(failures.map(({ peer }) => peer));
    return endpoints.filter((peer) => !failed.has(peer));
  }

  /** @returns the peers that failed. @throws SerfError JOIN_FAILED if all did. */
  async #exchange(
    peers: readonly Endpoint[],
    options: JoinOptions,
  ): Promise<readonly JoinFailure[]> {
    const outcome = await this.#host.run((commandId) => ({
      type: 'join',
      commandId,
      peers,
      isIgnoringOldEvents: options.ignoreOldEvents,
      isNameChecked: options.isNameChecked ?? false,
      isDryRun: options.isDryRun ?? false,
    }));
    if (outcome.type !== 'joined') return [];
    if (outcome.nameHeldBy !== undefined) options.onNameHeld?.(outcome.nameHeldBy);
    if (outcome.turnedAwayCount !== undefined) options.onTurnedAway?.(outcome.turnedAwayCount);
    for (const failure of outcome.failures) options.onPeerFailed?.(failure);
    return outcome.failures;
  }

  async leave(): Promise<void> {
    this.#host.requireRunning();
    this.#left.abort();
    await this.#host.run((commandId) => ({ type: 'leave', commandId }));
  }

  async forceLeave(name: string, options: ForceLeaveOptions = {}): Promise<void> {
    checkArgument('name', name, SERF_ARGUMENT_RULES.member);
    const { prune, expel } = readCallOptions('forceLeave', options, FORCE_LEAVE_OPTION_RULES);
    const how = { node: name, isPrune: prune ?? false, isExpel: expel ?? false };
    await this.#host.run((commandId) => ({ type: 'force-leave', commandId, ...how }));
  }

  members(): readonly SerfMember[] {
    return this.#host.core.members();
  }

  missingNames(): readonly string[] {
    return this.#host.core.missingNames();
  }

  member(name: string): SerfMember | undefined {
    return this.#host.core.member(name);
  }

  localMember(): SerfMember {
    const member = this.#host.core.localMember;
    if (member === undefined) throw new SerfError('NOT_RUNNING', 'the member has not started');
    return member;
  }

  async setTags(tags: Tags): Promise<void> {
    checkArgument('tags', tags, SERF_ARGUMENT_RULES.tags);
    checkTagsSize(tags, this.#codec);
    await this.#host.run((commandId) => ({ type: 'set-tags', commandId, tags: { ...tags } }));
  }

  async userEvent(
    name: string,
    payload: Uint8Array = NO_BYTES,
    options: UserEventOptions = {},
  ): Promise<void> {
    checkArgument('name', name, SERF_ARGUMENT_RULES.name);
    checkArgument('payload', payload, SERF_ARGUMENT_RULES.payload);
    const canCoalesce =
      readCallOptions('userEvent', options, USER_EVENT_OPTION_RULES).coalesce ?? false;
    const event = { name, payload: new Uint8Array(payload), canCoalesce };
    await this.#host.run((commandId) => ({ type: 'user-event', commandId, ...event }));
  }

  async query(name: string, given: QueryOptions = {}): Promise<OutgoingQuery & AsyncDisposable> {
    checkArgument('name', name, SERF_ARGUMENT_RULES.name);
    if (typeof given === 'string' || ArrayBuffer.isView(given)) {
      refuseOption('the second argument of query is options, one of which is payload');
    }
    const options = readCallOptions('query', given, QUERY_OPTION_RULES);
    const { timeoutMs, relayFactor = 0, wantsAck = false, payload = NO_BYTES } = options;
    options.signal?.throwIfAborted();
    const query = await this.#host.runQuery(name, (commandId) => ({
      type: 'query',
      commandId,
      name,
      payload: new Uint8Array(payload),
      filters: filtersOf(options),
      wantsAck,
      relayFactor,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    }));
    if (options.signal !== undefined) query.cancelOn(options.signal);
    return query;
  }

  coordinate(): Coordinate | undefined {
    return this.#host.core.coordinate();
  }

  coordinateOf(name: string): Coordinate | undefined {
    return this.#host.core.coordinateOf(name);
  }

  stats(): SerfStats {
    return this.#host.core.stats();
  }

  get #defaultPort(): number {
    const { bind = DEFAULT_BIND } = this.#options;
    const ownPort = bind.port === 0 ? this.localMember().endpoint.port : bind.port;
    return this.#options.defaultPort ?? ownPort;
  }

  async #resolve(
    peers: readonly string[],
    log?: JoinLog,
  ): Promise<{
    readonly endpoints: readonly Endpoint[];
    readonly failures: readonly JoinFailure[];
  }> {
    const { lookup = systemLookup } = this.#options;
    const defaultPort = this.#defaultPort;
    const { endpoints, failures, firstReason } = await resolveEach(peers, { defaultPort, lookup });
    log?.failed(failures);
    if (endpoints.length === 0 && failures.length > 0) throw addressError(firstReason);
    return { endpoints, failures };
  }

  #logLeftOut(failures: readonly JoinFailure[]): void {
    for (const { detail } of failures) {
      this.#logger.warn('a peer was left out of the join', { detail });
    }
  }

  async #requestKeys(request: KeyRequestOptions): Promise<KeyResult> {
    const outcome = await this.#host.run((commandId) => ({
      type: 'key-request',
      commandId,
      ...request,
    }));
    if (outcome.type === 'keys') return outcome.tally;
    throw new SerfError('INTERNAL_FAULT', `key request ended as ${outcome.type}`);
  }
}

/**
 * Checks that the peers are a list. They may come from a configuration file, where a single address
 * instead of a list is a common mistake.
 */
function checkPeers(peers: readonly string[]): void {
  const problem = SERF_ARGUMENT_RULES.peers(peers, 'peers');
  if (problem !== undefined) throw new SerfError('INVALID_ADDRESS', problem);
}

/** @throws SerfError INVALID_ADDRESS for the first invalid address. */
function checkAddresses(peers: readonly string[], defaultPort: number): void {
  try {
    for (const peer of peers) readAddress(peer, defaultPort);
  } catch (error) {
    throw addressError(error);
  }
}

function addressError(error: unknown): unknown {
  if (!isSwimError(error)) return error;
  return new SerfError('INVALID_ADDRESS', error.detail, { cause: error });
}

function filtersOf({ filterNodes, filterTags }: QueryOptions): readonly QueryFilter[] {
  const filters: QueryFilter[] = [];
  if (filterNodes !== undefined) filters.push({ type: 'nodes', names: [...filterNodes] });
  for (const [tag, expression] of Object.entries(filterTags ?? {})) {
    // Check the expression here: an invalid one matches no member, so the query would only time out
    // without an answer.
    const pattern = compilePattern(expression);
    if (pattern.type === 'failure') {
      const shown = JSON.stringify(expression);
      refuseOption(`filterTags.${tag} must be an expression; ${shown} is none: ${pattern.message}`);
    }
    filters.push({ type: 'tag', tag, expression });
  }
  return filters;
}
