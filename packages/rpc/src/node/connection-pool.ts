import {
  type Clock,
  checkOptions,
  createOccasionalLog,
  createSystemRng,
  formatEndpoint,
  hostOutputs,
  type Logger,
  type Metrics,
  type OccasionalLog,
  systemClock,
  wantsLabels,
} from '@konsul/runtime/internal';
import { DEFAULT_WINDOW_BYTES } from '../config.js';
import type { PeerIdentity, ProtocolName } from '../core/hello.js';
import { callerIdentity, pacesBursts } from '../core/transfer/transfer-frame.js';
import { isRpcError, RpcError, refuseOption } from '../errors.js';
import { resolveIdentity } from '../identity.js';
import { type Body, bytesOf } from './body.js';
import type { PeerContact } from './call-channel.js';
import { type CallConnection, callConnection } from './call-connection.js';
import { callMetadata } from './call-metadata.js';
import { callTimeoutMs, optionsOf } from './call-options.js';
import type { ConnectionSlot, PoolableConnection } from './connection-slot.js';
import { isOthersCertificate } from './dial-error.js';
import { DialLog } from './dial-log.js';
import type { DialledConnection, Peer } from './dialer.js';
import { labelFailedCall } from './labels.js';
import type { CallOptions, StreamingCallOptions } from './outgoing-call.js';
import { type Gateways, PeerPaths } from './peer-paths.js';
import type { ConnectionOptions, TypedConnectionPool } from './pool.js';
import {
  POOL_RULES,
  type PoolLimits,
  type PoolOptions,
  resolvePoolLimits,
} from './pool-options.js';
import { type PooledStream, RawConnection } from './pooled-stream.js';
import { renewConnection } from './renewal.js';
import type { ReverseConnections } from './reverse-connections.js';
import { peerKey, SlotMap } from './slot-map.js';
import type { DatacenterTraffic } from './traffic.js';
import { type TypedMethod, toRequest } from './typed-method.js';
import { type WaitOptions, waitFor } from './wait-for.js';

/**
 * Creates a pool. Counts `rpc.pool.dials`, `rpc.pool.dial_failures` and `rpc.pool.reaped`, samples
 * `rpc.pool.dial_ms`, and gauges `rpc.pool.connections` and `rpc.pool.return_ways`.
 *
 * @throws RpcError `INVALID_CONFIG`.
 */
export function createConnectionPool(options: PoolOptions): TypedConnectionPool {
  checkOptions(options, POOL_RULES, refuseOption);
  return new Pool(options);
}

class Pool implements TypedConnectionPool {
  readonly identity: PeerIdentity;
  readonly #options: PoolOptions;
  readonly #limits: PoolLimits;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #occasionalLog: OccasionalLog;
  readonly #dialLog: DialLog | undefined;
  readonly #metrics: Metrics;
  readonly #callSlots: SlotMap<CallConnection>;
  readonly #rawSlots: SlotMap<RawConnection>;
  /** All open connections, whether pooled or opened for one message; `close` ends them. */
  readonly #connections = new Set<PoolableConnection>();
  /** Cancels the dials under way. */
  readonly #dials = new Set<AbortController>();
  readonly #paths: PeerPaths;
  readonly #renewals = new Map<string, Promise<boolean>>();
  readonly #renewedListeners = new Set<(peer: Peer) => void>();
  #isClosed = false;

  constructor(options: PoolOptions) {
    this.#options = options;
    this.identity = resolveIdentity(options.identity);
    this.#limits = resolvePoolLimits(options);
    this.#clock = options.clock ?? systemClock;
    const { logger, metrics } = hostOutputs(options);
    this.#logger = logger;
    this.#occasionalLog = createOccasionalLog({ logger, clock: this.#clock });
    const { areDialFaultsLogged = true, faultGraceMs } = options;
    this.#dialLog = areDialFaultsLogged
      ? new DialLog({ logger, clock: this.#clock }, faultGraceMs)
      : undefined;
    this.#metrics = metrics;
    const { rng = createSystemRng() } = options;
    this.#paths = new PeerPaths(this.#clock, rng, metrics, this.identity.datacenter);
    const slotOptions = {
      idleTimeoutMs: this.#limits.idleTimeoutMs,
      reconnect: this.#limits.reconnect,
      clock: this.#clock,
      rng,
      onReaped: () => metrics.increment('rpc.pool.reaped'),
    };
    this.#callSlots = new SlotMap(slotOptions);
    this.#rawSlots = new SlotMap(slotOptions);
  }

  get returnWays(): ReverseConnections {
    return this.#paths.reverse;
  }

  get gateways(): Gateways {
    return this.#paths;
  }

  get usesTls(): boolean {
    return this.#options.tls !== undefined;
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  contactWith(peer: Peer): PeerContact | undefined {
    return this.#callSlot(this.#paths.addressed(peer)).current?.calls.contact;
  }

  traffic(): ReadonlyMap<string, DatacenterTraffic> {
    return this.#paths.traffic.read();
  }

  async call<Answer = Uint8Array>(
    peer: Peer,
    method: string | TypedMethod<never, Answer>,
    value: unknown,
    given?: CallOptions,
  ): Promise<Answer> {
    const options = optionsOf('call', given);
    const { name, body } = toRequest(method, value);
    const metadata = callMetadata(options);
    const { signal = options.cancellation } = options;
    const deadlineMs = callTimeoutMs(options);
    const untilMs = deadlineMs === 0 ? undefined : this.#clock.nowMs() + deadlineMs;
    for (let attempt = 0; ; attempt += 1) {
      let connection: CallConnection | undefined;
      try {
        connection = await this.#callConnection(peer, { untilMs, signal });
        const leftMs = this.#leftMs(untilMs);
        connection.lastUsedAtMs = this.#clock.nowMs();
        connection.check(name, false);
        options.onSent?.();
        const answer = await connection.calls.call({
          method: name,
          body,
          metadata,
          deadlineMs: leftMs,
          signal,
          transfer: options,
        });
        connection.check(name, true);
        return typeof method === 'string' ? (answer as Answer) : await method.decodeAnswer(answer);
      } catch (error) {
        if (wantsLabels()) labelFailedCall(this.#clock, { peer, method: name, body }, error);
        if (connection === undefined || attempt > 0 || !isSafeToRepeat(error)) throw error;
      } finally {
        if (connection?.isPooling === false) connection.retire();
      }
    }
  }

  async *callStreaming(
    peer: Peer,
    method: string,
    value: Body,
    given?: StreamingCallOptions,
  ): AsyncGenerator<Uint8Array, undefined> {
    const options = optionsOf('callStreaming', given);
    if (typeof method !== 'string') {
      refuseOption('the method of a stream must be a name; a typed method has one answer');
    }
    const body = bytesOf(value, 'the body');
    const metadata = callMetadata(options);
    const { windowBytes = DEFAULT_WINDOW_BYTES, signal = options.cancellation } = options;
    const deadlineMs = callTimeoutMs(options);
    const untilMs = deadlineMs === 0 ? undefined : this.#clock.nowMs() + deadlineMs;
    let connection: CallConnection | undefined;
    try {
      connection = await this.#callConnection(peer, { untilMs, signal });
      const leftMs = this.#leftMs(untilMs);
      connection.check(method, false);
      options.onSent?.();
      const call = { method, body, metadata, deadlineMs: leftMs, signal, transfer: options };
      yield* connection.calls.callStreaming(call, windowBytes);
    } catch (error) {
      if (wantsLabels()) labelFailedCall(this.#clock, { peer, method, body }, error);
      throw error;
    } finally {
      if (connection !== undefined) connection.lastUsedAtMs = this.#clock.nowMs();
      if (connection?.isPooling === false) connection.retire();
    }
    return undefined;
  }

  async acquire(
    to: Peer,
    protocol: ProtocolName,
    given?: ConnectionOptions,
  ): Promise<PooledStream> {
    const options = optionsOf('acquire', given);
    this.#assertOpen();
    const peer = this.#paths.addressed(to);
    const slot = this.#rawSlots.slot(peer, protocol, options.area, async () => {
      const dialled = await this.#open(peer, protocol, options, true);
      const { writeStallTimeoutMs } = this.#limits;
      const connection = new RawConnection({ dialled, writeStallTimeoutMs, clock: this.#clock });
      this.#add(connection);
      connection.onClosed(() => this.#remove(connection));
      return connection;
    });
    return await slot.acquire();
  }

  async open(
    to: Peer,
    protocol: ProtocolName,
    given?: ConnectionOptions,
  ): Promise<DialledConnection> {
    return await this.#open(to, protocol, optionsOf('open', given), false);
  }

  /**
   * The owner of a connection that is not pooled, such as Raft, reports an unreachable peer itself.
   * So only a failed handshake is logged for it.
   */
  async #open(
    to: Peer,
    protocol: ProtocolName,
    options: ConnectionOptions,
    isPooled: boolean,
    identity: PeerIdentity = this.identity,
  ): Promise<DialledConnection> {
    this.#assertOpen();
    const peer = this.#paths.addressed(to);
    const { area = '', dialTimeoutMs: timeoutMs = this.#limits.dialTimeoutMs } = options;
    const { tls, localHost, network, keepsProcessAlive } = this.#options;
    const startedAtMs = this.#clock.nowMs();
    this.#metrics.increment('rpc.pool.dials', 1, { protocol });
    const giveUp = new AbortController();
    this.#dials.add(giveUp);
    try {
      const { signal } = giveUp;
      const clock = this.#clock;
      const how = { tls, localHost, network, keepsProcessAlive, timeoutMs, signal, clock };
      const dialled = await this.#paths.dial({ peer, protocol, area, identity, ...how });
      if (this.#isClosed) dialled.stream.destroy();
      this.#assertOpen();
      this.#metrics.sample('rpc.pool.dial_ms', clock.nowMs() - startedAtMs, { protocol });
      this.#dialLog?.onConnected({ peer, protocol, area });
      return dialled;
    } catch (error) {
      this.#assertOpen();
      this.#metrics.increment('rpc.pool.dial_failures', 1, { protocol });
      const fields = { peer: peer.name ?? formatEndpoint(peer), protocol, error };
      this.#logger.debug('dial failed', fields);
      if (isPooled || isRpcError(error, 'HANDSHAKE_FAILED'))
        this.#dialLog?.onFailed({ peer, protocol, area }, error);
      // Warn in any case if the peer's certificate names another server. Some protocols retry
      // without reporting anything, and the fault lasts until an operator corrects the certificate.
      if (this.#dialLog === undefined && isOthersCertificate(error))
        this.#occasionalLog.warn(
          fields.peer,
          'a peer shows the certificate of another one',
          fields,
        );
      throw error;
    } finally {
      this.#dials.delete(giveUp);
    }
  }

  renew(to: Peer): Promise<boolean> {
    const peer = this.#paths.addressed(to);
    const key = peerKey(peer);
    const underWay = this.#renewals.get(key);
    if (underWay !== undefined) return underWay;
    const renewal = this.#renew(peer).catch(() => false);
    this.#renewals.set(key, renewal);
    return renewal.finally(() => this.#renewals.delete(key));
  }

  async #renew(peer: Peer): Promise<boolean> {
    const slot = this.#callSlot(peer);
    const dial = (dialTimeoutMs: number): Promise<CallConnection> =>
      this.#dialForCalls(peer, slot, { dialTimeoutMs });
    if ((await renewConnection(slot, dial, this.#clock)) === 'busy') return true;
    this.#rawSlots.drop(peer);
    for (const listener of this.#renewedListeners) listener(peer);
    return true;
  }

  onRenewed(listener: (peer: Peer) => void): () => void {
    this.#renewedListeners.add(listener);
    return () => void this.#renewedListeners.delete(listener);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    for (const dialUnderWay of this.#dials) dialUnderWay.abort();
    this.#paths.reverse.close();
    this.#callSlots.close();
    this.#rawSlots.close();
    for (const connection of this.#connections) connection.destroy();
    return Promise.resolve();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #callConnection(
    to: Peer,
    wait: Pick<WaitOptions<unknown>, 'untilMs' | 'signal'>,
  ): Promise<CallConnection> {
    this.#assertOpen();
    const slot = this.#callSlot(this.#paths.addressed(to));
    if (slot.current !== undefined) return Promise.resolve(slot.current);
    const acquired = slot.acquire();
    return waitFor(acquired, {
      ...wait,
      clock: this.#clock,
      // The caller gave up. A connection to a peer without pooling has no other user: close it.
      onUnwanted: (connection) => {
        if (!connection.isPooling) connection.retire();
      },
    });
  }

  #callSlot(peer: Peer): ConnectionSlot<CallConnection> {
    const slot: ConnectionSlot<CallConnection> = this.#callSlots.slot(peer, 'rpc', undefined, () =>
      this.#dialForCalls(peer, slot),
    );
    return slot;
  }

  async #dialForCalls(
    peer: Peer,
    slot: ConnectionSlot<CallConnection>,
    options: ConnectionOptions = {},
  ): Promise<CallConnection> {
    const { callProtocol = 'rpc' } = this.#options;
    const { requestBytesMax, callCountMax, keepAlive } = this.#limits;
    const startedAtMs = this.#clock.nowMs();
    const identity = callerIdentity(this.identity);
    const dialled = await this.#open(peer, callProtocol, options, true, identity);
    const connection = callConnection(dialled, {
      dialMs: Math.floor(this.#clock.nowMs() - startedAtMs),
      frameBytesMax: this.identity.frameBytesMax,
      callCountMax,
      pacesBursts: pacesBursts(identity),
      requestBytesMax,
      keepAlive,
      validateCall: this.#options.validateCall,
      clock: this.#clock,
      logger: this.#logger,
      metrics: this.#metrics,
      occasionalLog: this.#occasionalLog,
      onRetired: (retired) => slot.forget(retired),
      onClosed: (closed) => this.#remove(closed),
    });
    this.#add(connection);
    return connection;
  }

  #add(connection: PoolableConnection): void {
    this.#connections.add(connection);
    this.#metrics.gauge('rpc.pool.connections', this.#connections.size);
  }

  #remove(connection: PoolableConnection): void {
    this.#connections.delete(connection);
    this.#metrics.gauge('rpc.pool.connections', this.#connections.size);
  }

  /** The time left until a deadline: at least 1 ms, even if it has passed; 0 for no deadline. */
  #leftMs(untilMs: number | undefined): number {
    return untilMs === undefined ? 0 : Math.max(1, Math.ceil(untilMs - this.#clock.nowMs()));
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new RpcError('CLOSED', 'the connection pool has been closed');
  }
}

function isSafeToRepeat(error: unknown): boolean {
  return isRpcError(error) && error.code === 'CONNECTION_CLOSED' && !error.mayHaveRun;
}
