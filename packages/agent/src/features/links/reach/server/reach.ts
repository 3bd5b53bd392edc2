import type { FederationRouter } from '@konsul/federation-router';
import { type CallContext, type ConnectionPool, isRpcError, type Peer } from '@konsul/rpc';
import { Driver, type Logger, type Metrics, unreachable } from '@konsul/runtime';
import type { PoolContext } from '../../../../cluster/gossip/pools.js';
import { isCertificateRefused } from '../../../../request/call-verdict.js';
import type { RelayRefusal } from '../../../../request/relay-rule.js';
import type { Relay, Relays } from '../../../../request/relays.js';
import type { WayFailure } from '../../../../request/way-failure.js';
import { isMalformed } from '../../../../store/codec.js';
import { type Advert, advertsCodec } from '../adverts.js';
import type { BeatFailure, Neighbour } from '../peer.js';
import { ReachCore, type ReachEffect, type ReachInput } from '../reach-core.js';

/**
 * The RPC method of the heartbeats by which servers of linked datacenters ask each other for route
 * adverts.
 */
export const REACH_METHOD = 'konsul.reach';

/**
 * The deadline of a heartbeat call. Its only purpose is to end calls that are never answered. It is
 * longer than the heartbeat interval, because a late answer still counts.
 */
const BEAT_DEADLINE_MS = 2000;
const NO_NEWS: Uint8Array = new Uint8Array(0);

export interface ReachParts {
  readonly context: Pick<PoolContext, 'clock' | 'logger' | 'metrics'> & {
    readonly config: Pick<PoolContext['config'], 'datacenter'>;
  };
  readonly router: FederationRouter;
  readonly connections: Pick<ConnectionPool, 'call' | 'renew'>;
  /** Whether to dial servers with TLS even if their area does not demand it. */
  readonly usesTls: boolean;
  /** Whether this datacenter may relay a neighbour's calls to another datacenter. */
  readonly mayRelay: (neighbour: string, datacenter: string) => boolean;
  /** Whether this server is about to join an area with a datacenter. Default: never. */
  readonly isJoining?: (datacenter: string) => boolean;
}

/** The server that sent a heartbeat, as identified by its hello message and its certificate. */
export type ReachCaller = Pick<CallContext['peer'], 'datacenter' | 'nodeName'>;

/**
 * Runs a {@link ReachCore}: sends its heartbeats, answers those of other servers, and informs the
 * router.
 */
export class Reach implements Relays {
  readonly #parts: ReachParts;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  readonly #core: ReachCore;
  readonly #listeners = new Set<() => void>();
  #driver: Driver<ReachInput, ReachEffect> | undefined;
  #isStopped = false;

  constructor(parts: ReachParts) {
    this.#parts = parts;
    const { config, logger, metrics } = parts.context;
    this.#logger = logger;
    this.#metrics = metrics;
    this.#core = new ReachCore({
      datacenter: config.datacenter,
      neighbours: () => this.#neighbours(),
      mayRelay: parts.mayRelay,
    });
  }

  start(): void {
    this.#driver = new Driver<ReachInput, ReachEffect>({
      core: this.#core,
      clock: this.#parts.context.clock,
      tick: { type: 'tick' },
      execute: (effect) => this.#execute(effect),
      onFault: (error) => this.#logger.error('reach of other datacenters stopped', { error }),
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#driver?.stop();
  }

  isStopped(): boolean {
    return this.#isStopped;
  }

  /** Answers the heartbeat of a server in another datacenter. */
  answer({ datacenter, nodeName }: ReachCaller, body: Uint8Array): Uint8Array {
    if (datacenter === this.#parts.context.config.datacenter) return NO_NEWS;
    if (body.length > 0) {
      const adverts = this.#read(datacenter, body);
      const serverName = `${nodeName}.${datacenter}`;
      this.#driver?.input({ type: 'told', datacenter, serverName, adverts });
    }
    return advertsCodec.encode(this.#core.advertsFor(datacenter));
  }

  relaysTo(datacenter: string, passed: readonly string[]): readonly Relay[] {
    const servers = new Map<string, Set<string>>();
    for (const { path, serverName } of this.#core.waysTo(datacenter, passed)) {
      const [relay = ''] = path;
      if (path.length < 2) continue;
      const known = servers.get(relay);
      if (known === undefined) servers.set(relay, new Set([serverName]));
      else known.add(serverName);
    }
    return [...servers].map(([relay, names]) => ({
      datacenter: relay,
      hasWay: (serverName) => names.has(serverName),
    }));
  }

  mayRelay(neighbour: string, datacenter: string): boolean {
    return this.#parts.mayRelay(neighbour, datacenter);
  }

  isExpected(datacenter: string): boolean {
    const { context, isJoining } = this.#parts;
    return (
      this.#core.isExpected(datacenter, context.clock.nowMs()) || isJoining?.(datacenter) === true
    );
  }

  wasRelayed(datacenter: string): boolean {
    return this.#core.wasRelayed(datacenter);
  }

  onChanged(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  noteCall(outcome: 'passed' | RelayRefusal): void {
    this.#metrics.increment('relay.calls', 1, { outcome });
  }

  /** The datacenters that are reachable now, each with its best route and that route's cost. */
  get ways(): readonly (Advert & { readonly datacenter: string })[] {
    return this.#core.datacenters.flatMap((datacenter) => {
      const way = this.#core.waysTo(datacenter)[0];
      return way === undefined ? [] : [{ datacenter, path: way.path, costMs: way.costMs }];
    });
  }

  /** Whether a neighbour said that it reaches the datacenter. */
  isAdvertisedBy(neighbour: string, datacenter: string): boolean {
    return this.#core.waysTo(datacenter).some(({ path }) => path[0] === neighbour);
  }

  /** The time since a linked datacenter last answered; undefined: it never did. */
  silenceMsOf(datacenter: string): number | undefined {
    const heardAtMs = this.#core.heardAtMsOf(datacenter);
    return heardAtMs === undefined ? undefined : this.#parts.context.clock.nowMs() - heardAtMs;
  }

  /** Why servers of a linked datacenter cannot be called. */
  failuresOf(datacenter: string): readonly WayFailure[] {
    const { clock } = this.#parts.context;
    const wallOffsetMs = clock.wallMs() - clock.nowMs();
    return this.#core.failuresOf(datacenter).map(({ sinceMs, ...failure }) => ({
      ...failure,
      datacenter,
      sinceMs: Math.round(sinceMs + wallOffsetMs),
    }));
  }

  #neighbours(): readonly Neighbour[] {
    const { router, context } = this.#parts;
    return router
      .datacenters()
      .filter(({ datacenter }) => datacenter !== context.config.datacenter)
      .flatMap(({ areaId, servers }) => servers.map((server) => ({ areaId, server })));
  }

  #execute(effect: ReachEffect): void {
    const { router } = this.#parts;
    switch (effect.type) {
      case 'beat':
        void this.#beat(effect);
        return;
      case 'silent': {
        const { areaId, server } = effect.neighbour;
        router.serverSilent(areaId, server);
        this.#logger.info('a server of another datacenter does not answer', {
          server: server.name,
          datacenter: server.datacenter,
          reason: effect.failure.reason,
        });
        return;
      }
      case 'heard': {
        const { areaId, server } = effect.neighbour;
        router.serverHeard(areaId, server);
        this.#tellChanged();
        return;
      }
      case 'renew':
        void this.#renew(effect.neighbour);
        return;
      case 'way':
        this.#logger.info('the way to a datacenter changed', {
          datacenter: effect.datacenter,
          route: effect.path?.join(' ') ?? 'none',
        });
        this.#tellChanged();
        return;
      default:
        unreachable(effect);
    }
  }

  async #renew(neighbour: Neighbour): Promise<void> {
    const isRenewed = await this.#parts.connections.renew(this.#peerOf(neighbour));
    if (isRenewed) this.#driver?.input({ type: 'renewed', neighbour });
  }

  #tellChanged(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  async #beat({
    beatId,
    neighbour,
    news,
  }: Extract<ReachEffect, { readonly type: 'beat' }>): Promise<void> {
    const body = news === undefined ? NO_NEWS : advertsCodec.encode(news);
    const options = { deadlineMs: BEAT_DEADLINE_MS };
    try {
      const peer = this.#peerOf(neighbour);
      const answer = await this.#parts.connections.call(peer, REACH_METHOD, body, options);
      const adverts = this.#read(neighbour.server.datacenter, answer);
      this.#driver?.input({ type: 'answered', beatId, adverts });
    } catch (error) {
      this.#driver?.input(inputOf(beatId, error));
    }
  }

  /**
   * Decodes route adverts. Invalid bytes give an empty list, because the answer still proves that
   * the server is alive.
   */
  #read(datacenter: string, bytes: Uint8Array): readonly Advert[] {
    const adverts = advertsCodec.decode(bytes);
    if (!isMalformed(adverts)) return adverts;
    this.#metrics.increment('reach.rejected');
    this.#logger.debug('adverts of a datacenter are refused', {
      datacenter,
      reason: adverts.reason,
    });
    return [];
  }

  #peerOf({ server }: Neighbour): Peer {
    const { datacenter, endpoint, useTls = this.#parts.usesTls } = server;
    return { ...endpoint, datacenter, useTls };
  }
}

/** Converts the error of a failed heartbeat into an input for the core. */
function inputOf(beatId: number, error: unknown): ReachInput {
  // Servers of older releases do not know the method, but they are alive.
  if (isRpcError(error, 'UNKNOWN_METHOD')) return { type: 'answered', beatId, adverts: [] };
  const reason = isRpcError(error) ? error.detail : String(error);
  if (isCertificateRefused(error)) {
    return { type: 'answered', beatId, adverts: [], refusal: { type: 'refused', reason } };
  }
  return { type: 'missed', beatId, failure: { type: failureTypeOf(error), reason } };
}

function failureTypeOf(error: unknown): BeatFailure['type'] {
  if (!isRpcError(error)) return 'silent';
  switch (error.code) {
    case 'DIAL_FAILED':
    case 'DIAL_TIMEOUT':
      return 'not-connected';
    case 'HANDSHAKE_FAILED':
      return 'refused';
    default:
      return 'silent';
  }
}
