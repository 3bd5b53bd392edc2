import type { ConnectionPool, Hello, Peer, PortListener } from '@konsul/rpc';
import {
  type Clock,
  checkOptions,
  createEventHub,
  Driver,
  type EventHub,
  type EventSource,
  HubSource,
  hostOutputs,
  type Logger,
  labelBody,
  type Metrics,
  type OptionRules,
  option,
  systemClock,
  unreachable,
  wantsLabels,
} from '@konsul/runtime/internal';
import { DATACENTER_NAME } from '../core/advert.js';
import type { LinkReading } from '../core/link-activity.js';
import type { Neighbour } from '../core/neighbour.js';
import { ReachCore } from '../core/reach-core.js';
import type { ReachEffect, ReachInput } from '../core/reach-messages.js';
import type { RouteChange } from '../core/route-table.js';
import { refuseOption } from '../errors.js';
import { decodeHeartbeat, encodeHeartbeat, type Heartbeat } from '../wire/adverts.js';
import { reportFault } from './core-fault.js';
import { inputOf } from './failed-heartbeat.js';
import type { FederationRouter, FederationRouterOptions } from './federation-router.js';
import { watchLeftOut } from './left-out-watch.js';
import { peerAtAddress } from './pooled-calls.js';

/** The RPC method of the heartbeats. Serve it with {@link Reach.answer}. */
export const REACH_METHOD = 'konsul.reach';

/**
 * The deadline of a heartbeat call. Its only purpose is to end calls that are never answered. It is
 * longer than the heartbeat interval, because a late answer still counts.
 */
const HEARTBEAT_DEADLINE_MS = 2000;
const NEVER: number = Number.NEGATIVE_INFINITY;
const NOTHING: Uint8Array = new Uint8Array(0);

export interface ReachOptions {
  /** The name of our own datacenter: 1 to 63 letters, digits, `_` and `-`. */
  readonly localDatacenter: string;
  /** Knows the servers of linked datacenters, and is told which of them stop answering. */
  readonly router: Pick<
    FederationRouter,
    'datacenters' | 'serverSilent' | 'serverHeard' | 'excuseDelays'
  >;
  /** The connections for the heartbeats, from `createConnectionPool` of `@konsul/rpc`. */
  readonly pool: Pick<ConnectionPool, 'call' | 'renew' | 'contactWith' | 'traffic'>;
  /** The router's option `peerOf`, if it has one, so that heartbeats use the connections of calls. */
  readonly peerOf?: FederationRouterOptions['peerOf'];
  /** This server's port. With it, routes also hold during transfers that the other side has begun. */
  readonly listener?: Pick<PortListener, 'traffic'>;
  /**
   * Whether this datacenter relays a neighbour's calls to another datacenter. Only such routes are
   * advertised to the neighbour. Default: never.
   */
  readonly mayRelay?: (neighbour: string, datacenter: string) => boolean;
  /**
   * Whether a datacenter is reached only over its own link. Its adverts are ignored, it gets none, and
   * no route to it or through it is advertised or believed. Default: none is.
   */
  readonly isDirectOnly?: (datacenter: string) => boolean;
  /**
   * Returns a value that stays identical while `mayRelay` and `isDirectOnly` give the same results.
   * Without it, they are asked about every pair of datacenters twice a second.
   */
  readonly policyVersion?: () => unknown;
  /** Called when the routes to a datacenter carry other revisions, see {@link Reach.publish}. */
  readonly onRevised?: (datacenter: string) => unknown;
  /** Whether to dial a server with TLS if its own `useTls` is undefined. Default: as the pool does. */
  readonly useTls?: boolean;
  /**
   * Whether the error of a heartbeat means that the server is alive, but refuses this server's calls.
   * No route leads through it then. Default: no error does.
   */
  readonly isRefusal?: (error: unknown) => boolean;
  readonly clock?: Clock;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/** The events of a {@link Reach}. */
export type ReachEvents = {
  /** The best route to a datacenter has another path, or there is none any more. */
  'route-changed': readonly [RouteChange];
  /** A server that was silent or had failed answers again. */
  'server-heard': readonly [Neighbour];
};

/** The routes from one server to all datacenters, also to those behind hubs. */
export interface Reach
  extends EventSource<ReachEvents>,
    AsyncDisposable,
    Pick<ReachCore, 'routesTo' | 'wasRelayed' | 'failuresOf' | 'heardAtMsOf'> {
  /** Begins to send heartbeats. A second call has no effect. */
  start(): void;
  /** Ends the heartbeats for good. */
  stop(): void;
  /**
   * Answers a call of {@link REACH_METHOD}. If the router names the caller `nodeName.datacenter`,
   * its changed adverts count at once; otherwise they come with the next heartbeat to it.
   */
  answer(caller: Pick<Hello, 'datacenter' | 'nodeName'>, body: Uint8Array): Uint8Array;
  /**
   * Sets the `revision` of the routes to this server, also behind hubs: a safe integer that stands
   * for your data, so that others ask for it only after a change. Undefined withdraws it.
   *
   * @throws RouterError INVALID_CONFIG for any other value.
   */
  publish(revision: number | undefined): void;
  /** The other datacenters that have a route at the moment. */
  datacenters(): readonly string[];
  /** Whether a datacenter has a route, or lost it so recently that a call should wait for one. */
  isExpected(datacenter: string): boolean;
  /** The datacenters that do not fit the 256 adverts of some neighbour, as of the last second. */
  leftOut(): readonly string[];
}

const RULES: OptionRules<ReachOptions> = {
  required: {
    localDatacenter: option.text,
    router: option.methods<ReachOptions['router']>('datacenters', 'serverSilent', 'serverHeard'),
    pool: option.methods<ReachOptions['pool']>('call', 'renew'),
  },
  optional: {
    listener: option.methods<NonNullable<ReachOptions['listener']>>(),
    peerOf: option.callback,
    mayRelay: option.callback,
    isDirectOnly: option.callback,
    policyVersion: option.callback,
    onRevised: option.callback,
    useTls: option.flag,
    isRefusal: option.callback,
    clock: option.clock,
    logger: option.logger,
    metrics: option.metrics,
  },
};

/**
 * Runs a {@link ReachCore} over a connection pool: exchanges heartbeats and route adverts with the
 * servers of linked datacenters.
 *
 * @throws RouterError INVALID_CONFIG naming the option, its value and its bound.
 */
export function createReach(options: ReachOptions): Reach {
  checkOptions(options, RULES, refuseOption);
  const { localDatacenter } = options;
  if (!DATACENTER_NAME.test(localDatacenter)) {
    const bound = '1 to 63 of the characters A-Z a-z 0-9 _ and -';
    refuseOption(`localDatacenter must be ${bound}; it is ${JSON.stringify(localDatacenter)}`);
  }
  return new ReachDriver(options);
}

class ReachDriver extends HubSource<ReachEvents> implements Reach {
  readonly #options: ReachOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  readonly #events: EventHub<ReachEvents>;
  readonly #core: ReachCore;
  readonly leftOut: Reach['leftOut'];
  #driver: Driver<ReachInput, ReachEffect> | undefined;
  #isStopped = false;
  #revision: number | undefined;

  constructor(options: ReachOptions) {
    const { localDatacenter, router, mayRelay = () => false, clock = systemClock } = options;
    const { logger, metrics } = hostOutputs(options);
    const events = createEventHub<ReachEvents>(logger, {
      'route-changed': true,
      'server-heard': true,
    });
    super(events);
    this.#options = options;
    this.#clock = clock;
    this.#logger = logger;
    this.#metrics = metrics;
    this.#events = events;
    const neighbours = (): readonly Neighbour[] =>
      router
        .datacenters()
        .filter(({ datacenter }) => datacenter !== localDatacenter)
        .flatMap(({ areaId, servers }) => servers.map((server) => ({ areaId, server })));
    const { isDirectOnly, policyVersion } = options;
    this.#core = new ReachCore({
      localDatacenter,
      neighbours,
      mayRelay,
      isDirectOnly,
      policyVersion,
      epoch: clock.wallMs() >>> 0,
      readLink: (neighbour) => this.#readLink(neighbour),
    });
    this.leftOut = watchLeftOut(this.#core, { clock, logger });
    router.excuseDelays?.(
      (areaId, server, sinceMs) =>
        !this.#isStopped && this.#core.isDelayed({ areaId, server }, sinceMs),
    );
  }

  readonly datacenters: Reach['datacenters'] = () => this.#core.datacenters;
  readonly routesTo: Reach['routesTo'] = (name, passed) => this.#core.routesTo(name, passed);
  readonly wasRelayed: Reach['wasRelayed'] = (name) => this.#core.wasRelayed(name);
  readonly failuresOf: Reach['failuresOf'] = (name) => this.#core.failuresOf(name);
  readonly heardAtMsOf: Reach['heardAtMsOf'] = (name) => this.#core.heardAtMsOf(name);
  readonly isExpected: Reach['isExpected'] = (name) =>
    this.#core.isExpected(name, this.#clock.nowMs());

  readonly answer: Reach['answer'] = ({ datacenter, nodeName }, body) => {
    if (datacenter === this.#options.localDatacenter) return NOTHING;
    const { cursor, isReceiving = false, ...message } = this.#read(datacenter, body);
    const sender = { datacenter, serverName: `${nodeName}.${datacenter}` };
    if (cursor !== undefined) this.#input({ type: 'asked', ...sender, cursor, isReceiving });
    const isPush = cursor === undefined ? body.length > 0 : message.delta !== undefined;
    if (isPush) this.#input({ type: 'advertised', ...sender, ...message });
    return encodeHeartbeat(this.#core.answerFor(datacenter, cursor));
  };

  readonly publish: Reach['publish'] = (revision) => {
    if (revision !== undefined && !Number.isSafeInteger(revision)) {
      refuseOption(`revision must be a safe integer or undefined; it is ${String(revision)}`);
    }
    if (revision === this.#revision) return;
    this.#revision = revision;
    this.#input({ type: 'publish', revision });
  };

  start(): void {
    if (this.#isStopped) return;
    this.#driver ??= new Driver<ReachInput, ReachEffect>({
      core: this.#core,
      clock: this.#clock,
      tick: { type: 'tick' },
      execute: (effect) => this.#execute(effect),
      onFault: reportFault('reach of other datacenters stopped', this.#logger, this.#clock),
    });
    if (this.#revision !== undefined) this.#input({ type: 'publish', revision: this.#revision });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
  }

  stop(): void {
    this.#isStopped = true;
    this.#driver?.stop();
  }

  #input(input: ReachInput): void {
    this.#driver?.input(input);
    this.leftOut();
    for (const name of this.#core.takeRevised()) void this.#reportRevised(name);
  }

  async #reportRevised(datacenter: string): Promise<void> {
    try {
      await this.#options.onRevised?.(datacenter);
    } catch (error) {
      this.#logger.error('onRevised failed', { datacenter, error });
    }
  }

  /** Invalid bytes give an empty list, because they still prove that their sender is alive. */
  #read(datacenter: string, bytes: Uint8Array): Heartbeat {
    const heartbeat = decodeHeartbeat(bytes);
    if (!('reason' in heartbeat)) return heartbeat;
    this.#metrics.increment('reach.rejected');
    this.#logger.debug('adverts of a datacenter are refused', {
      datacenter,
      reason: heartbeat.reason,
    });
    return { adverts: [] };
  }

  #peerOf({ server }: Neighbour): Peer {
    const { peerOf = peerAtAddress, useTls } = this.#options;
    return useTls === undefined ? peerOf(server) : { useTls, ...peerOf(server) };
  }

  #readLink(neighbour: Neighbour): LinkReading {
    const { pool, listener } = this.#options;
    const contact = pool.contactWith?.(this.#peerOf(neighbour));
    const dialled = pool.traffic?.().get(neighbour.server.datacenter);
    const accepted = listener?.traffic?.().get(neighbour.server.datacenter);
    return {
      heardAtMs: contact?.heardAtMs ?? NEVER,
      confirmedAtMs: contact?.confirmedAtMs ?? NEVER,
      linkReceivedBytes: (dialled?.receivedBytes ?? 0) + (accepted?.receivedBytes ?? 0),
      linkConfirmedAtMs: Math.max(
        dialled?.confirmedAtMs ?? NEVER,
        accepted?.confirmedAtMs ?? NEVER,
      ),
    };
  }

  async #heartbeat({
    heartbeatId,
    neighbour,
    adverts = [],
    ...rest
  }: Extract<ReachEffect, { readonly type: 'heartbeat' }>): Promise<void> {
    const body = encodeHeartbeat({ adverts, ...rest });
    if (wantsLabels()) labelBody(body, { text: 'router heartbeat', kind: 'heartbeat' });
    try {
      const answer = await this.#options.pool.call(this.#peerOf(neighbour), REACH_METHOD, body, {
        timeoutMs: HEARTBEAT_DEADLINE_MS,
        isUnordered: true,
        isExtendedByProgress: true,
      });
      const message = this.#read(neighbour.server.datacenter, answer);
      this.#input({ type: 'answered', heartbeatId, ...message });
    } catch (error) {
      this.#input(inputOf(heartbeatId, error, this.#isRefusal(error)));
    }
  }

  /** Nobody awaits a heartbeat, so an error of the caller's function would end the process. */
  #isRefusal(failure: unknown): boolean {
    try {
      return this.#options.isRefusal?.(failure) === true;
    } catch (error) {
      this.#logger.error('isRefusal threw; the heartbeat counts as missed', { error });
      return false;
    }
  }

  async #renew(neighbour: Neighbour): Promise<void> {
    if (await this.#options.pool.renew(this.#peerOf(neighbour)))
      this.#input({ type: 'renewed', neighbour });
  }

  #execute(effect: ReachEffect): void {
    switch (effect.type) {
      case 'heartbeat':
        void this.#heartbeat(effect);
        return;
      case 'silent': {
        const { areaId, server } = effect.neighbour;
        this.#options.router.serverSilent(areaId, server);
        this.#logger.info('a server of another datacenter does not answer', {
          server: server.name,
          datacenter: server.datacenter,
          reason: effect.failure.reason,
        });
        return;
      }
      case 'heard':
        this.#options.router.serverHeard(effect.neighbour.areaId, effect.neighbour.server);
        this.#events.emit('server-heard', effect.neighbour);
        return;
      case 'renew':
        void this.#renew(effect.neighbour);
        return;
      case 'route-changed':
        this.#events.emit('route-changed', { datacenter: effect.datacenter, path: effect.path });
        return;
      default:
        unreachable(effect);
    }
  }
}
