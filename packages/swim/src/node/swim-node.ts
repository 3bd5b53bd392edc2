import {
  type Clock,
  checkOptions,
  createEventHub,
  createSystemRng,
  Driver,
  type Endpoint,
  type EventHub,
  type HostOutputs,
  HubSource,
  hostOutputs,
  PendingCommands,
  type Rng,
  systemClock,
} from '@konsul/runtime/internal';
import { resolveConfig } from '../config.js';
import type { SwimConfig } from '../core/config.js';
import type { JoinFailure, SwimEffect } from '../core/effect.js';
import type { SwimEvent } from '../core/event.js';
import type { CommandId, SwimInput } from '../core/input.js';
import type { Member } from '../core/member.js';
import { SwimCore } from '../core/swim-core.js';
import { checkArgument, isSwimError, refuseOption, SwimError } from '../errors.js';
import { SWIM_EVENT_NAMES, type SwimEvents } from '../events.js';
import {
  RETRY_JOIN_OPTION_RULES,
  SWIM_ARGUMENT_RULES,
  SWIM_OPTION_RULES,
} from '../option-rules.js';
import type { JoinResult, Swim, SwimOptions } from '../swim.js';
import { createMemberlistCodec } from '../wire/memberlist-codec.js';
import { announcedPlace, readAddress, resolveEach, systemLookup } from './addresses.js';
import { checkMeta, checkPeers } from './check-arguments.js';
import { checkLabelChosen } from './check-label.js';
import { commandResult, joinError, type SwimSuccess } from './command-result.js';
import { emitEvents } from './emit-events.js';
import { guardedDelegate } from './host-delegate.js';
import { JoinLog } from './join-log.js';
import { labelledCodec } from './labelled-codec.js';
import { createNetworkTransport } from './network-transport.js';
import { othersAmong, quietOnAbort, type RetryJoinOptions, retryJoin } from './retry-join.js';
import { askSeeds, checkSeeds } from './seeds.js';
import { SwimIo } from './swim-io.js';

const DEFAULT_BIND: Endpoint = { host: '0.0.0.0', port: 7_946 };
const DEFAULT_COMMAND_TIMEOUT_MS = 5_000;
const ONE_START = 'start was called before, and a member starts once; make a new one';
const TICK: SwimInput = { type: 'tick' };

/**
 * Creates a member with memberlist's format, UDP and TCP, and the system's clock, unless
 * the options say otherwise.
 *
 * @throws SwimError INVALID_CONFIG with the option, its value and its bound.
 */
export function createSwim(options: SwimOptions): Swim {
  checkOptions(options, SWIM_OPTION_RULES, refuseOption);
  if (options.codec !== undefined && options.wire !== undefined)
    refuseOption('wire has no effect beside codec; pass its label and keyring to the codec');
  checkSeeds(options, options.wire);
  const member = new SwimNode(options);
  if (options.codec === undefined) checkLabelChosen(options, options.wire);
  return member;
}

class SwimNode extends HubSource<SwimEvents> implements Swim {
  readonly config: SwimConfig;
  readonly #options: SwimOptions;
  readonly #outputs: HostOutputs;
  readonly #clock: Clock;
  readonly #core: SwimCore;
  readonly #io: SwimIo;
  readonly #hub: EventHub<SwimEvents>;
  readonly #commands = new PendingCommands<SwimSuccess>();
  readonly #rng: Rng;
  /** Ends all joins with retries when the member stops. */
  readonly #stopped = new AbortController();
  readonly #left = new AbortController();
  #events: SwimEvent[] = [];
  #driver: Driver<SwimInput, SwimEffect> | undefined;
  #leaving: Promise<unknown> | undefined;
  #phase: 'new' | 'running' | 'stopped' = 'new';

  constructor(options: SwimOptions) {
    const outputs = hostOutputs(options);
    const { logger, metrics } = outputs;
    const hub = createEventHub<SwimEvents>(logger, SWIM_EVENT_NAMES);
    super(hub);
    this.#options = options;
    this.#outputs = outputs;
    checkMeta(options.meta);
    this.config = resolveConfig({
      ...options.tuning,
      name: options.name,
      profile: options.profile ?? 'lan',
    });
    this.#clock = options.clock ?? systemClock;
    this.#hub = hub;
    this.#rng = options.rng ?? createSystemRng();
    this.#core = new SwimCore({
      config: this.config,
      codec: labelledCodec(options.codec ?? createMemberlistCodec(options.wire)),
      rng: this.#rng,
      ...(options.delegate && { delegate: guardedDelegate(options.delegate, logger) }),
    });
    const { bind = DEFAULT_BIND, advertise } = options;
    const transport =
      options.transport ??
      createNetworkTransport({ ...bind, advertisedHost: advertise?.host, logger, metrics });
    this.#io = new SwimIo({
      transport,
      clock: this.#clock,
      metrics,
      logger,
      input: (input) => this.#driver?.input(input),
    });
  }

  get healthScore(): number {
    return this.#core.healthScore;
  }

  async start(): Promise<void> {
    if (this.#phase !== 'new') throw new SwimError('ALREADY_STARTED', ONE_START);
    this.#driver = new Driver({
      core: this.#core,
      clock: this.#clock,
      tick: TICK,
      execute: (effect) => this.#execute(effect),
      afterTurn: () => this.#endTurn(),
      areWakesShared: true,
      onFault: (error) => this.#onFault(error),
    });
    this.#phase = 'running';
    try {
      this.#input(this.#startInput(await this.#io.start()));
    } catch (error) {
      await this.stop();
      throw error;
    }
    await new Promise<void>((resolve) => this.#clock.defer(resolve));
    this.#requireRunning();
    if (this.#core.localMember === undefined) {
      await this.stop();
      const reason = 'allowedCidrs or the delegate refuse what this member announces of itself';
      throw new SwimError('INVALID_CONFIG', reason);
    }
    askSeeds({
      options: this.#options,
      defaultPort: this.#defaultPort,
      liveCount: () => this.#core.liveMemberCount,
      isLiveAt: (endpoint) => this.#core.isLiveAt(endpoint),
      join: (peers) => this.#joinSeeds(peers),
      signals: [this.#stopped.signal, this.#left.signal],
      clock: this.#clock,
      rng: this.#rng,
      logger: this.#outputs.logger,
    });
  }

  async #joinSeeds(peers: readonly Endpoint[]): Promise<readonly JoinFailure[]> {
    try {
      const outcome = await this.#run((commandId) => ({ type: 'join', commandId, peers }));
      return outcome.type === 'joined' ? outcome.failures : [];
    } catch (error) {
      if (isSwimError(error, 'JOIN_FAILED')) return error.joinFailures;
      throw error;
    }
  }

  async stop(): Promise<void> {
    if (this.#phase === 'stopped') return;
    const hadStarted = this.#phase !== 'new';
    this.#phase = 'stopped';
    this.#driver?.stop();
    const reason = new SwimError('NOT_RUNNING', 'the member was stopped');
    this.#commands.abort(reason);
    this.#stopped.abort(reason);
    if (hadStarted) await this.#io.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async join(peers: readonly string[]): Promise<JoinResult> {
    this.#requireRunning();
    checkPeers(peers);
    return (await this.#join(peers)).result;
  }

  retryJoin(peers: readonly string[], options: RetryJoinOptions = {}): Promise<JoinResult> {
    return quietOnAbort(this.#retryJoin(peers, options), [this.#stopped.signal, options?.signal]);
  }

  async #retryJoin(peers: readonly string[], options: RetryJoinOptions): Promise<JoinResult> {
    this.#requireRunning();
    checkPeers(peers);
    if (peers.length === 0) throw new SwimError('INVALID_ADDRESS', 'no peer was named');
    checkOptions(options, RETRY_JOIN_OPTION_RULES, refuseOption);
    for (const peer of peers) readAddress(peer, this.#defaultPort);
    const { signal, ...timing } = options;
    const log = new JoinLog({ logger: this.#outputs.logger, clock: this.#clock });
    return await retryJoin({
      ...timing,
      leaving: { signal: this.#left.signal, result: { contactedCount: 0, failures: [] } },
      attempt: () => this.#joinOthers(peers, log),
      isPassing: (error) =>
        isSwimError(error, 'JOIN_FAILED') || isSwimError(error, 'INVALID_ADDRESS'),
      signals: [this.#stopped.signal, ...(signal === undefined ? [] : [signal])],
      clock: this.#clock,
      rng: this.#rng,
    });
  }

  async #joinOthers(peers: readonly string[], log: JoinLog): Promise<JoinResult | undefined> {
    const { agreed, result } = await this.#join(peers, log);
    const others = await othersAmong(agreed, (peer) => this.#isOwn(peer));
    if (others.length === 0) {
      log.failed(result.failures);
      return undefined;
    }
    log.joined();
    return { ...result, contactedCount: others.length };
  }

  async #isOwn(to: Endpoint): Promise<boolean> {
    const ping = this.#run((commandId) => ({ type: 'ping', commandId, to }));
    const outcome = await ping.catch(() => undefined);
    return outcome?.type === 'pong' && outcome.isOwn;
  }

  get #defaultPort(): number {
    return (this.#options.bind ?? DEFAULT_BIND).port || this.localMember().port;
  }

  async #join(
    peers: readonly string[],
    log?: JoinLog,
  ): Promise<{ readonly agreed: readonly Endpoint[]; readonly result: JoinResult }> {
    const lookup = this.#options.lookup ?? systemLookup;
    const options = { defaultPort: this.#defaultPort, lookup };
    const { endpoints, failures, firstReason } = await resolveEach(peers, options);
    if (endpoints.length === 0 && failures.length > 0) {
      log?.failed(failures);
      throw firstReason;
    }
    const outcome = await this.#run((commandId) => ({
      type: 'join',
      commandId,
      peers: endpoints,
    })).catch((error: unknown) => {
      if (isSwimError(error, 'JOIN_FAILED')) log?.failed([...failures, ...error.joinFailures]);
      throw joinError(error, failures);
    });
    if (outcome.type !== 'joined') return { agreed: [], result: { contactedCount: 0, failures } };
    const failed = new Set(outcome.failures.map(({ peer }) => peer));
    return {
      agreed: endpoints.filter((peer) => !failed.has(peer)),
      result: { ...outcome, failures: [...failures, ...outcome.failures] },
    };
  }

  async leave(timeoutMs: number = DEFAULT_COMMAND_TIMEOUT_MS): Promise<void> {
    checkArgument('timeoutMs', timeoutMs, SWIM_ARGUMENT_RULES.timeoutMs);
    this.#requireRunning();
    this.#left.abort();
    this.#leaving ??= this.#run((commandId) => ({ type: 'leave', commandId, timeoutMs }));
    await this.#leaving;
  }

  members(): readonly Member[] {
    return this.#core.liveMembers();
  }

  knownMembers(): readonly Member[] {
    return this.#core.knownMembers();
  }

  member(name: string): Member | undefined {
    return this.#core.member(name);
  }

  localMember(): Member {
    const member = this.#core.localMember;
    if (member === undefined) throw new SwimError('NOT_RUNNING', 'the member has not started');
    return member;
  }

  async updateMeta(
    meta: Uint8Array,
    timeoutMs: number = DEFAULT_COMMAND_TIMEOUT_MS,
  ): Promise<void> {
    checkArgument('meta', meta, SWIM_ARGUMENT_RULES.meta);
    checkArgument('timeoutMs', timeoutMs, SWIM_ARGUMENT_RULES.timeoutMs);
    await this.#run((commandId) => ({ type: 'update-meta', commandId, meta, timeoutMs }));
  }

  send(name: string, payload: Uint8Array): void {
    const to = this.#endpointOf(name);
    checkArgument('payload', payload, SWIM_ARGUMENT_RULES.payload);
    this.#input({ type: 'send-user', to, payload });
  }

  async sendReliable(name: string, payload: Uint8Array): Promise<void> {
    const to = this.#endpointOf(name);
    checkArgument('payload', payload, SWIM_ARGUMENT_RULES.payload);
    await this.#run((commandId) => ({ type: 'send-user-stream', commandId, to, payload }));
  }

  async ping(name: string): Promise<number> {
    const to = this.#endpointOf(name);
    const outcome = await this.#run((commandId) => ({ type: 'ping', commandId, to }));
    return outcome.type === 'pong' ? outcome.rttMs : 0;
  }

  broadcast(payload: Uint8Array, name?: string): void {
    checkArgument('payload', payload, SWIM_ARGUMENT_RULES.payload);
    checkArgument('name', name, SWIM_ARGUMENT_RULES.name);
    const bytesMax = this.#core.broadcastBytesMax;
    if (payload.length > bytesMax) {
      const detail = `payload has ${payload.length} bytes, at most ${bytesMax} fit into a packet`;
      throw new SwimError('TOO_LARGE', detail);
    }
    this.#input(
      name === undefined ? { type: 'broadcast', payload } : { type: 'broadcast', payload, name },
    );
  }

  #startInput(bound: Endpoint): SwimInput {
    const { address, port } = announcedPlace(bound, this.#options.advertise);
    return { type: 'start', address, port, meta: this.#options.meta ?? new Uint8Array(0) };
  }

  #execute(effect: SwimEffect): void {
    if (effect.type === 'notify') {
      this.#events.push(effect.event);
    } else if (effect.type === 'complete') {
      this.#commands.complete(effect.commandId, commandResult(effect.outcome));
    } else {
      this.#io.execute(effect);
    }
  }

  #endTurn(): void {
    this.#io.endTurn();
    if (this.#events.length === 0) return;
    const events = this.#events;
    this.#events = [];
    emitEvents(this.#hub, events);
  }

  #onFault(error: unknown): void {
    const detail = `the member stopped by a defect: ${String(error)}`;
    const fault = new SwimError('INTERNAL_FAULT', detail, { cause: error });
    this.#outputs.logger.error('swim member stopped by a defect', { error });
    this.#commands.abort(fault);
    this.#hub.emit('fault', fault);
    this.stop().catch((stopError: unknown) => {
      this.#outputs.logger.error('swim transport did not close', { error: stopError });
    });
  }

  #requireRunning(): void {
    if (this.#phase !== 'running') {
      throw new SwimError('NOT_RUNNING', `the member is ${this.#phase}, not running`);
    }
  }

  #input(input: SwimInput): void {
    this.#requireRunning();
    this.#driver?.input(input);
  }

  #run(command: (commandId: CommandId) => SwimInput): Promise<SwimSuccess> {
    return this.#commands.run((commandId) => this.#input(command(commandId)));
  }

  /**
   * The address of the named member. Checks first that this member is running; otherwise the error
   * would misleadingly say that the name is unknown.
   */
  #endpointOf(name: string): Endpoint {
    this.#requireRunning();
    const member = this.#core.member(name);
    if (member === undefined) {
      throw new SwimError('UNKNOWN_MEMBER', `no member is named ${JSON.stringify(name)}`);
    }
    return { host: member.host, port: member.port, name };
  }
}
