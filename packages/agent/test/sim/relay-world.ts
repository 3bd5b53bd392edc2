import { createFederationRouter, REACH_METHOD } from '@konsul/federation-router';
import {
  type CallOptions,
  type ConnectionPool,
  isRpcError,
  type Peer,
  RpcError,
} from '@konsul/rpc';
import { type Rng, seededRng } from '@konsul/runtime';
import type { ClockView, VirtualClock } from '@konsul/simulation';
import { AgentReach } from '../../src/features/links/reach/server/reach.js';
import { stateEndpoints } from '../../src/features/registry.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { Endpoint } from '../../src/request/endpoint.js';
import { answerEnvelopeCodec } from '../../src/request/envelope-codec.js';
import { toMethodError } from '../../src/request/remote-failure.js';
import { RequestPath } from '../../src/request/request-path.js';
import type { ServerRole } from '../../src/request/server-role.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { withDatacenterRules } from '../support/datacenter-rules.js';
import { type Connection, type Link, RelayNetwork, RelaySlot } from './relay-network.js';

const PING_METHOD = 'ping';
const NOTHING = new Uint8Array(0);
const silent = { debug() {}, info() {}, warn() {}, error() {} };
const noMetrics = { increment() {}, gauge() {}, sample() {} };

/** Switches that inject a bug, to check that the simulation detects it. */
export interface Tampering {
  /** Whether every relay passes on every call. */
  readonly isPolicyOff?: boolean;
  /** Whether changed route adverts wait for the next heartbeat instead of being pushed at once. */
  readonly isPushOff?: boolean;
  /** Changes the adverts that a server sends. */
  readonly adverts?: (body: Uint8Array) => Uint8Array;
  /** Changes the errors of calls. */
  readonly error?: (error: RpcError) => RpcError;
}

export interface RelayWorldOptions {
  readonly clock: VirtualClock;
  readonly seed: number;
  readonly links: readonly Link[];
  /** The number of servers of each datacenter. */
  readonly datacenters: ReadonlyMap<string, number>;
  readonly mayRelay: (relay: string, neighbour: string, target: string) => boolean;
  readonly tampering?: Tampering;
}

/**
 * A simulated server. It uses the real request path, router and `Reach` (heartbeats between
 * servers) over simulated connections.
 */
export interface SimulatedServer {
  readonly name: string;
  readonly datacenter: string;
  readonly clock: ClockView;
  readonly path: RequestPath;
  readonly reach: AgentReach;
}

const unchanged = (body: Uint8Array): Uint8Array => body;

/** Datacenters whose servers call each other over links that can be cut. */
export class RelayWorld {
  readonly network: RelayNetwork;
  readonly servers: readonly SimulatedServer[];
  /** How often each written key was applied, by datacenter and key. */
  readonly applied: Map<string, number> = new Map();
  readonly #options: RelayWorldOptions;
  readonly #roles = new Map<string, ServerRole>();

  constructor(options: RelayWorldOptions) {
    this.#options = options;
    const { clock, seed, links, datacenters } = options;
    this.network = new RelayNetwork(clock, seededRng(seed), links);
    for (const datacenter of datacenters.keys()) {
      this.#roles.set(datacenter, this.#createRole(datacenter));
    }
    this.servers = [...datacenters].flatMap(([datacenter, count]) =>
      Array.from({ length: count }, (_, at) => this.#createServer(datacenter, `s${at}`)),
    );
    for (const { reach } of this.servers) reach.start();
  }

  /** Advances the virtual time as long as the condition holds. */
  async runWhile(condition: () => boolean): Promise<void> {
    while (condition() && this.#options.clock.runNext()) {
      // Wait until all pending promise callbacks have run: a `nextTick` callback that is queued
      // from a microtask runs after all other microtasks.
      await new Promise<void>((resolve) => queueMicrotask(() => process.nextTick(resolve)));
    }
  }

  #createServer(datacenter: string, nodeName: string): SimulatedServer {
    const { clock: base, seed, mayRelay, tampering = {} } = this.#options;
    const clock = base.view();
    const rng = seededRng(seed);
    const own = { name: `${nodeName}.${datacenter}`, datacenter, clock };
    const pool = this.#createPool(own, rng);
    const router = createFederationRouter({
      localDatacenter: datacenter,
      ping: async ({ endpoint, datacenter: other }) => {
        await pool.call({ ...endpoint, datacenter: other }, PING_METHOD, NOTHING);
        return true;
      },
      clock,
      rng,
    });
    for (const { ends } of this.network.links) {
      const other = ends.find((end) => end !== datacenter);
      if (!ends.includes(datacenter) || other === undefined) continue;
      const areaId = ends.join('-');
      router.addArea(areaId);
      for (let at = 0; at < (this.#options.datacenters.get(other) ?? 0); at += 1) {
        const name = `s${at}.${other}`;
        router.serverJoined(areaId, { name, datacenter: other, endpoint: { host: name, port: 1 } });
      }
    }
    const reach = new AgentReach({
      context: { config: { datacenter }, clock, logger: silent, metrics: noMetrics },
      router,
      connections: pool,
      usesTls: false,
      policyVersion: () => mayRelay,
      mayRelay: (neighbour, target) =>
        tampering.isPolicyOff === true || mayRelay(datacenter, neighbour, target),
    });
    const path = new RequestPath(
      withDatacenterRules(
        {
          datacenter,
          endpoints: stateEndpoints as ReadonlyMap<string, Endpoint>,
          router,
          connections: pool as unknown as ConnectionPool,
          holdTimeoutMs: 7000,
          callTimeoutMs: () => 60_000,
          usesTls: false,
          role: this.#roles.get(datacenter) as ServerRole,
          clock,
          rng,
        },
        reach,
      ),
    );
    return { ...own, path, reach };
  }

  /** All servers of a datacenter share one state, as if each of them always led. */
  #createRole(datacenter: string): ServerRole {
    const holder = new StateHolder(stateSchema);
    let index = 0;
    return {
      callRules: [],
      isReadyLeader: true,
      leaderEndpoint: undefined,
      isLeaderKnown: true,
      lastContactMs: 0,
      get state() {
        return holder.state;
      },
      onLeaderChanged: () => () => undefined,
      createWatchSet: () => holder.createWatchSet(),
      verifyLeadership: () => Promise.resolve(),
      serve: () => Promise.reject(new Error('nothing is served here')),
      propose: (command) => {
        const [key] = /w\d+w/.exec(Buffer.from(command).toString('latin1')) ?? [];
        const place = `${datacenter} ${key}`;
        this.applied.set(place, (this.applied.get(place) ?? 0) + 1);
        index += 1;
        return Promise.resolve(holder.apply(command, index));
      },
    };
  }

  #createPool(
    own: Pick<SimulatedServer, 'name' | 'datacenter' | 'clock'>,
    rng: Rng,
  ): Pick<ConnectionPool, 'call' | 'renew'> {
    const slots = new Map<string, RelaySlot>();
    const placeOf = ({ host, datacenter = '' }: Peer): { link: Link; slot: RelaySlot } => {
      const link = this.network.linkOf(own.datacenter, datacenter);
      const host_ = this.servers.find(({ name }) => name === host);
      if (link === undefined || host_ === undefined) throw new Error(`no link to ${host}`);
      const dial = (): Promise<Connection> => this.network.dial(link, host_.clock);
      const slot = slots.get(host) ?? new RelaySlot(own.clock, rng, dial);
      slots.set(host, slot);
      return { link, slot };
    };
    return {
      renew: (peer) => placeOf(peer).slot.renew(),
      call: (peer, method, body, options = {}) => {
        const { link, slot } = placeOf(peer);
        return this.#call({ own, link, slot, host: peer.host, method, body, options });
      },
    };
  }

  #call(call: {
    readonly own: Pick<SimulatedServer, 'name' | 'datacenter' | 'clock'>;
    readonly link: Link;
    readonly slot: RelaySlot;
    readonly host: string;
    readonly method: string;
    readonly body: Uint8Array;
    readonly options: CallOptions;
  }): Promise<Uint8Array> {
    const { own, link, slot, host, method, body, options } = call;
    const { timeoutMs = 10_000, cancellation, signal = cancellation, onSent } = options;
    const { error: change = (error: RpcError) => error } = this.#options.tampering ?? {};
    return new Promise((resolve, reject) => {
      let connection: Connection | undefined;
      const end = (settle: () => void): void => {
        connection?.calls.delete(fail);
        cancelTimer();
        signal?.removeEventListener('abort', onAbort);
        // Deliver the result to the caller only when its event loop runs.
        own.clock.schedule(own.clock.nowMs(), settle);
      };
      const fail = (error: RpcError): void => end(() => reject(change(error)));
      const giveUp = (code: 'CANCELLED' | 'DEADLINE_EXCEEDED'): void =>
        fail(new RpcError(code, 'given up', { mayHaveRun: connection !== undefined }));
      const onAbort = (): void => giveUp('CANCELLED');
      const untilMs = own.clock.nowMs() + timeoutMs;
      const cancelTimer = own.clock.schedule(untilMs, () => giveUp('DEADLINE_EXCEEDED'));
      signal?.addEventListener('abort', onAbort, { once: true });
      slot.acquire().then((acquired) => {
        if (signal?.aborted === true) return;
        connection = acquired;
        connection.calls.add(fail);
        onSent?.();
        const answered = (settle: () => void): void => {
          const deliver = (): void => {
            acquired.heardAtMs = own.clock.nowMs();
            end(settle);
          };
          const from = link.ends.find((end) => end !== own.datacenter) ?? '';
          this.network.carry({ link, from, connection: acquired, deliver });
        };
        const deliver = (): void => {
          this.#answer({ host, method, body, from: own }).then(
            (answer) => answered(() => resolve(answer)),
            (error: unknown) => answered(() => reject(isRpcError(error) ? change(error) : error)),
          );
        };
        this.network.carry({ link, from: own.datacenter, connection: acquired, deliver });
      }, fail);
    });
  }

  /** Answers a call when the event loop of the server runs. */
  async #answer({
    host,
    method,
    body,
    from,
  }: {
    readonly host: string;
    readonly method: string;
    readonly body: Uint8Array;
    readonly from: Pick<SimulatedServer, 'name' | 'datacenter'>;
  }): Promise<Uint8Array> {
    const server = this.servers.find(({ name }) => name === host);
    if (server === undefined) throw new RpcError('DIAL_FAILED', 'no such server');
    const { clock, reach, path } = server;
    await new Promise<void>((resolve) => void clock.schedule(clock.nowMs(), resolve));
    const { datacenter, name } = from;
    const [nodeName = ''] = name.split('.');
    if (method === PING_METHOD) return NOTHING;
    if (method === REACH_METHOD) {
      const { isPushOff = false, adverts = unchanged } = this.#options.tampering ?? {};
      return adverts(reach.answer({ datacenter, nodeName }, isPushOff ? NOTHING : adverts(body)));
    }
    try {
      const caller = { peer: { datacenter }, signal: new AbortController().signal };
      return answerEnvelopeCodec.encode(await path.answerEnvelope(body, caller));
    } catch (error) {
      throw toMethodError(error);
    }
  }
}
