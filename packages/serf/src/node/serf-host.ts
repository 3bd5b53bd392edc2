import {
  type Clock,
  createSystemRng,
  Driver,
  type Endpoint,
  type EventHub,
  type HostOutputs,
  type Logger,
  type Metrics,
  nodeDisk,
  PendingCommands,
  systemClock,
} from '@konsul/runtime/internal';
import type { CommandId } from '@konsul/swim/core';
import {
  announcedPlace,
  createMemberlistCodec,
  createNetworkTransport,
  createRejectionLog,
  type Keyring,
  keyringOf,
  labelledCodec,
  SwimIo,
} from '@konsul/swim/internal';
import { asSerf } from '../config.js';
import type { SerfCodec } from '../core/codec.js';
import type { SerfConfig } from '../core/config.js';
import type { SerfEffect } from '../core/effect.js';
import type { QueryEvent, SerfEvent } from '../core/event.js';
import type { QueryId, SerfInput } from '../core/input.js';
import type { Tags } from '../core/messages.js';
import { SerfCore } from '../core/serf-core.js';
import type { RecoveredState } from '../core/snapshot-replay.js';
import { checkArgument, isSerfError, SerfError } from '../errors.js';
import type { SerfEvents } from '../events.js';
import type { IncomingQuery } from '../incoming-query.js';
import { SERF_ARGUMENT_RULES } from '../option-rules.js';
import type { SerfOptions, SerfState } from '../serf.js';
import { commandResult, type SerfSuccess } from './command-result.js';
import { emitEvents } from './emit-events.js';
import { guardedChecks } from './host-checks.js';
import { adaptKeyring } from './keyring-adapter.js';
import { KeyringSaver } from './keyring-saver.js';
import { ReplyCollector } from './outgoing-query.js';
import { payloadName } from './payload-name.js';
import { measure, prefixedMetrics } from './prefixed-metrics.js';
import { recoverSnapshot } from './recover-snapshot.js';
import { SnapshotFile } from './snapshot-file.js';

/** The default address to bind. */
export const DEFAULT_BIND: Endpoint = { host: '0.0.0.0', port: 7_946 };

const ONE_START = 'start was called before, and a member starts once; make a new one';
const TICK: SerfInput = { type: 'tick' };

/** The parts of a host. */
export interface SerfHostParts {
  readonly options: SerfOptions;
  readonly config: SerfConfig;
  readonly codec: SerfCodec;
  readonly hub: EventHub<SerfEvents>;
  readonly outputs: HostOutputs;
}

/** Runs one core with its transport, clock, snapshot file and listeners. */
export class SerfHost {
  readonly core: SerfCore;
  readonly #parts: SerfHostParts;
  readonly #options: SerfOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  readonly #logRejection: ReturnType<typeof createRejectionLog>;
  readonly #keyring: Keyring | undefined;
  readonly #keyringSaver: KeyringSaver;
  readonly #io: SwimIo;
  readonly #snapshot: SnapshotFile | undefined;
  readonly #commands = new PendingCommands<SerfSuccess>();
  readonly #stopped = new AbortController();
  readonly #queries = new Map<QueryId, ReplyCollector>();
  #events: SerfEvent[] = [];
  #driver: Driver<SerfInput, SerfEffect> | undefined;
  #phase: 'new' | 'running' | 'stopped' = 'new';
  #starting: Promise<void> | undefined;
  #fault: SerfError | undefined;
  #stopping: Promise<void> | undefined;

  constructor(parts: SerfHostParts) {
    const { options, outputs } = parts;
    this.#parts = parts;
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#logger = outputs.logger;
    this.#metrics = outputs.metrics;
    this.#logRejection = createRejectionLog({
      logger: this.#logger,
      clock: this.#clock,
      unremarkable: ['serf-event-too-old', 'serf-query-too-old'],
    });
    this.#keyring = options.keyring === undefined ? undefined : keyringOf(options.keyring);
    this.#keyringSaver = new KeyringSaver({
      keyring: this.#keyring,
      onKeyringChange: options.onKeyringChange,
      logger: this.#logger,
      input: (input) => this.#driver?.input(input),
    });
    this.core = this.#createCore();
    this.#io = this.#createIo();
    this.#snapshot = this.#createSnapshot();
  }

  /** Aborted when the member stops, which ends running calls of `retryJoin`. */
  get stopped(): AbortSignal {
    return this.#stopped.signal;
  }

  get state(): SerfState {
    return this.#phase === 'running' ? this.core.state : this.#phase;
  }

  /** Binds the transport and starts the core. */
  async start(tags: Tags): Promise<void> {
    if (this.#phase !== 'new') throw new SerfError('ALREADY_STARTED', ONE_START);
    this.#phase = 'running';
    this.#starting = this.#begin(tags);
    try {
      await this.#starting;
    } catch (error) {
      // Report the reason why the start failed, even if closing fails too.
      await this.stop().catch(() => undefined);
      throw error;
    }
  }

  /** Stops at once. Stopping twice is harmless. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  /** @throws SerfError NOT_RUNNING. */
  requireRunning(): void {
    if (this.#phase !== 'running' || this.#driver === undefined) {
      throw new SerfError('NOT_RUNNING', `the member is ${this.#phase}, not running`);
    }
  }

  /** Gives the core a command. @returns its outcome; rejects when the command fails. */
  async run(command: (commandId: CommandId) => SerfInput): Promise<SerfSuccess> {
    this.requireRunning();
    return await this.#commands.run((commandId) => this.#driver?.input(command(commandId)));
  }

  /** Sends a query. Its replies are collected from the first one on. */
  async runQuery(
    name: string,
    command: (commandId: CommandId) => SerfInput,
  ): Promise<ReplyCollector> {
    this.requireRunning();
    let collector: ReplyCollector | undefined;
    await this.#commands.run(
      (commandId) => this.#driver?.input(command(commandId)),
      (outcome) => {
        collector = this.#openCollector(name, outcome);
      },
    );
    if (collector !== undefined) return collector;
    throw new SerfError('INTERNAL_FAULT', `query ${name} ended before it began`);
  }

  async #begin(tags: Tags): Promise<void> {
    const recovered = await this.#recover();
    this.#requireUnstopped();
    const driver = this.#createDriver();
    this.#driver = driver;
    const bound = await this.#io.start();
    this.#requireUnstopped();
    const start = this.#startInput(bound, tags);
    driver.input(recovered === undefined ? start : { ...start, recovered });
    driver.settle();
    if (this.#fault !== undefined) throw this.#fault;
    if (this.core.localMember !== undefined) return;
    throw new SerfError('INVALID_CONFIG', 'swim.allowedCidrs refuses what this member announces');
  }

  /** Throws if the host called `stop` while files and sockets were being opened. */
  #requireUnstopped(): void {
    if (this.#phase === 'stopped') {
      throw new SerfError('NOT_RUNNING', 'the member was stopped while it started');
    }
  }

  #createCore(): SerfCore {
    const { wire, rng, onKeyringChange } = this.#options;
    const keyring = this.#keyring;
    const swimCodec = createMemberlistCodec({
      ...wire,
      ...(keyring === undefined ? {} : { keyring }),
    });
    return new SerfCore({
      config: this.#parts.config,
      codec: this.#parts.codec,
      swimCodec: labelledCodec(swimCodec, payloadName),
      rng: rng ?? createSystemRng(),
      isSnapshotEnabled: this.#options.snapshotPath !== undefined,
      replaysOldEvents: this.#options.replaysOldEvents ?? false,
      ...(keyring && { keyring: adaptKeyring(keyring, onKeyringChange !== undefined) }),
      ...guardedChecks(this.#options, this.#logger),
    });
  }

  #createIo(): SwimIo {
    const metrics = prefixedMetrics(this.#metrics, 'memberlist.');
    const { bind = DEFAULT_BIND, advertise, transport } = this.#options;
    const logger = this.#logger;
    return new SwimIo({
      transport:
        transport ??
        createNetworkTransport({ ...bind, advertisedHost: advertise?.host, logger, metrics }),
      clock: this.#clock,
      metrics,
      logger,
      input: (input) => this.#driver?.input(input),
    });
  }

  #createSnapshot(): SnapshotFile | undefined {
    const { snapshotPath: path, disk = nodeDisk } = this.#options;
    if (path === undefined) return undefined;
    return new SnapshotFile({
      disk,
      path,
      startsOnFullDisk: this.#options.startsOnFullDisk === true,
      logger: this.#logger,
      metrics: this.#metrics,
      onFailure: () => this.#driver?.input({ type: 'snapshot-failed' }),
    });
  }

  #createDriver(): Driver<SerfInput, SerfEffect> {
    return new Driver({
      core: this.core,
      clock: this.#clock,
      tick: TICK,
      execute: (effect) => this.#execute(effect),
      afterTurn: () => this.#endTurn(),
      areWakesShared: true,
      onFault: (error) => this.#onFault(error),
    });
  }

  async #recover(): Promise<RecoveredState | undefined> {
    const { snapshotPath: path, disk, isRejoinAfterLeave = false } = this.#options;
    const file = this.#snapshot;
    if (path === undefined || file === undefined) return undefined;
    const isOfMachine = disk === undefined || disk === nodeDisk;
    return await recoverSnapshot({
      isPathOwn: this.#options.isSnapshotPathOwn === true,
      file,
      path,
      isOfMachine,
      isRejoinAfterLeave,
      logger: this.#logger,
    });
  }

  #startInput(bound: Endpoint, tags: Tags): Extract<SerfInput, { readonly type: 'start' }> {
    const { address, port } = asSerf(() => announcedPlace(bound, this.#options.advertise));
    return { type: 'start', address, port, tags: { ...tags } };
  }

  #execute(effect: SerfEffect): void {
    switch (effect.type) {
      case 'notify':
        this.#events.push(effect.event);
        break;
      case 'complete':
        this.#commands.complete(effect.commandId, commandResult(effect.outcome));
        break;
      case 'query-reply':
        this.#queries.get(effect.queryId)?.add(effect.reply);
        break;
      case 'query-ended':
        this.#queries.get(effect.queryId)?.end();
        this.#queries.delete(effect.queryId);
        break;
      case 'keyring-changed':
        this.#keyringSaver.save(effect.changeId);
        break;
      case 'append-snapshot':
        this.#snapshot?.append(effect.text);
        break;
      case 'replace-snapshot':
        this.#snapshot?.replace(effect.text);
        break;
      case 'sync-snapshot':
        this.#snapshot?.sync();
        break;
      case 'serf-reject':
        this.#metrics.increment('serf.reject', 1, { reason: effect.reason });
        this.#logRejection(effect.reason, effect.peer);
        break;
      case 'serf-measure':
        measure(this.#metrics, effect.measurement);
        break;
      case 'log':
        this.#logger[effect.level](effect.message, effect.fields);
        break;
      default:
        this.#io.execute(effect);
    }
  }

  #endTurn(): void {
    this.#io.endTurn();
    this.#logRejection.reportEnds();
    if (this.#events.length === 0) return;
    const events = this.#events;
    this.#events = [];
    const isNameLost = events.some(({ type }) => type === 'name-lost');
    const { name } = this.#parts.config.swim;
    if (isNameLost) this.#logger.error('another member has this name', { name });
    emitEvents(this.#parts.hub, events, (event) => this.#incomingQuery(event));
    if (isNameLost && this.#options.onNameLost !== 'report') this.#stopByItself();
  }

  #incomingQuery({ key, ...query }: QueryEvent): IncomingQuery {
    return {
      ...query,
      respond: (payload) => {
        const responding = this.#respond(key, payload);
        // The listener may ignore the promise. Without this handler, its rejection would end the process.
        responding.catch((error: unknown) => {
          const isLate = isSerfError(error, 'QUERY_CLOSED') || isSerfError(error, 'NOT_RUNNING');
          if (!isLate) this.#logger.warn('an answer was refused', { query: query.name, error });
        });
        return responding;
      },
    };
  }

  async #respond(key: QueryEvent['key'], payload: Uint8Array): Promise<void> {
    checkArgument('payload', payload, SERF_ARGUMENT_RULES.payload);
    const answer = new Uint8Array(payload);
    await this.run((commandId) => ({ type: 'respond', commandId, key, payload: answer }));
  }

  #openCollector(name: string, success: SerfSuccess): ReplyCollector | undefined {
    if (success.type !== 'query-started') return undefined;
    const { queryId, deadlineMs } = success;
    const cancel = (): void => this.#driver?.input({ type: 'cancel-query', queryId });
    const collector = new ReplyCollector({ name, deadlineMs, cancel });
    this.#queries.set(queryId, collector);
    return collector;
  }

  #onFault(error: unknown): void {
    const detail = `the member stopped by a defect: ${String(error)}`;
    const fault = new SerfError('INTERNAL_FAULT', detail, { cause: error });
    this.#fault = fault;
    this.#logger.error('serf member stopped by a defect', { error });
    this.#commands.abort(fault);
    this.#parts.hub.emit('fault', fault);
    this.#stopByItself();
  }

  /** Stops the member on its own initiative. Logs errors, because no caller waits for them. */
  #stopByItself(): void {
    this.stop().catch((error: unknown) => {
      this.#logger.error('serf member did not stop cleanly', { error });
    });
  }

  async #stop(): Promise<void> {
    const hadStarted = this.#phase !== 'new';
    this.#phase = 'stopped';
    this.#driver?.stop();
    const reason = new SerfError('NOT_RUNNING', 'the member was stopped');
    this.#commands.abort(reason);
    this.#stopped.abort(reason);
    for (const query of this.#queries.values()) query.end();
    this.#queries.clear();
    if (!hadStarted) return;
    // Wait until the transport and files are open, so that they can be closed.
    await this.#starting?.catch(() => undefined);
    try {
      await this.#io.close();
    } finally {
      await this.#snapshot?.close();
      await this.#keyringSaver.settled();
    }
  }
}
