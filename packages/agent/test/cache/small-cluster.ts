import { createFederationRouter } from '@konsul/federation-router';
import type { CallOptions, ConnectionPool, Peer } from '@konsul/rpc';
import { seededRng } from '@konsul/runtime';
import type { VirtualClock } from '@konsul/simulation';
import { aclAuthorizer } from '../../src/features/access/acl/authorizer.js';
import { stateEndpoints } from '../../src/features/registry.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { Authorizer } from '../../src/request/authorizer.js';
import type { Endpoint } from '../../src/request/endpoint.js';
import type { AnswerEnvelope, RequestEnvelope } from '../../src/request/envelope.js';
import { answerEnvelopeCodec, requestEnvelopeCodec } from '../../src/request/envelope-codec.js';
import { answerInParts } from '../../src/request/long-call.js';
import { toMethodError } from '../../src/request/remote-failure.js';
import { RequestPath, type RequestPathOptions } from '../../src/request/request-path.js';
import type { ServerRole } from '../../src/request/server-role.js';
import type { CommandResult } from '../../src/store/command-failure.js';
import { StateHolder } from '../../src/store/state-holder.js';
import type { WaitableWatchSet } from '../../src/store/watch-set.js';
import { stillClock } from '../support/still-clock.js';

export type AgentName = 'first' | 'second' | 'client';

/** Overrides for the parts of a cluster. Tests use them to inject bugs or to add limits. */
export interface ClusterChanges {
  readonly authorizer?: (right: Authorizer) => Authorizer;
  readonly callRules?: (role: Pick<ServerRole, 'state'>) => ServerRole['callRules'];
  readonly watchSet?: (right: WaitableWatchSet) => WaitableWatchSet;
  readonly request?: (right: RequestEnvelope, to: AgentName) => RequestEnvelope;
  readonly answer?: (right: AnswerEnvelope, request: RequestEnvelope) => AnswerEnvelope;
  /** Whether the follower answers default reads. It then catches up for each of them. */
  readonly hasFollowerReads?: boolean;
  readonly path?: Partial<Record<AgentName, Partial<RequestPathOptions>>>;
}

/** A server with its own copy of the state. */
class Server implements ServerRole {
  readonly callRules: ServerRole['callRules'];
  readonly log?: NonNullable<ServerRole['log']>;
  readonly holder = new StateHolder(stateSchema);
  readonly isLeaderKnown = true;
  readonly listeners = new Set<() => void>();
  readonly #cluster: SmallCluster;
  readonly #name: AgentName;

  constructor(cluster: SmallCluster, name: AgentName) {
    this.#cluster = cluster;
    this.#name = name;
    this.callRules = cluster.changes.callRules?.(this) ?? [];
    if (cluster.changes.hasFollowerReads !== true) return;
    this.log = {
      position: () => {
        const { appliedIndex } = this.holder;
        return { commitIndex: appliedIndex, appliedIndex, appliedTerm: 1 };
      },
      catchUp(onProgress) {
        if (!cluster.isStuck) cluster.catchUp();
        onProgress();
        return () => undefined;
      },
    };
  }

  get isReadyLeader(): boolean {
    return this.#cluster.leader === this.#name;
  }
  get leaderEndpoint(): ServerRole['leaderEndpoint'] {
    return this.isReadyLeader ? undefined : { host: this.#cluster.leader, port: 8300 };
  }
  get lastContactMs(): number {
    const { clock, lagSinceMs = clock.nowMs() } = this.#cluster;
    return this.isReadyLeader ? 0 : clock.nowMs() - lagSinceMs;
  }
  get state(): ServerRole['state'] {
    return this.holder.state;
  }
  get restoredIndex(): number {
    return this.holder.restoredIndex;
  }
  createWatchSet(): WaitableWatchSet {
    const set = this.holder.createWatchSet();
    return this.#cluster.changes.watchSet?.(set) ?? set;
  }
  async propose(command: Uint8Array): Promise<CommandResult> {
    return this.#cluster.commit(command);
  }
  async verifyLeadership(): Promise<void> {}
  serve(name: string): Promise<unknown> {
    return Promise.reject(new Error(`nothing serves ${name}`));
  }
  onLeaderChanged(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}

/**
 * Two servers and a client agent with real request paths, joined in memory. Access control denies by
 * default. The client calls the first server. Tests decide who leads, whether the follower lags, and
 * which answers the network holds back.
 */
export class SmallCluster {
  readonly clock: VirtualClock = stillClock();
  readonly changes: ClusterChanges;
  readonly paths: Readonly<Record<AgentName, RequestPath>>;
  /** All calls between agents so far. */
  readonly calls: RequestEnvelope[] = [];
  /** The bytes of all answers between agents so far. */
  answerBytes = 0;
  leader: 'first' | 'second' = 'first';
  /** When the follower last heard from the leader; undefined while it is up to date. */
  lagSinceMs: number | undefined;
  /** Whether a lagging follower stays behind even if a default read asks it to catch up. */
  isStuck = false;
  readonly #servers: Readonly<Record<'first' | 'second', Server>>;
  readonly #log: Uint8Array[] = [];
  /**
   * The answers that are held back: under `true` those to blocking queries, under `false` all
   * others.
   */
  readonly #held = new Map<boolean, (() => void)[]>();

  constructor(changes: ClusterChanges = {}) {
    this.changes = changes;
    this.#servers = { first: new Server(this, 'first'), second: new Server(this, 'second') };
    this.paths = {
      first: this.#pathOf('first', this.#servers.first),
      second: this.#pathOf('second', this.#servers.second),
      client: this.#pathOf('client', undefined),
    };
  }

  /** The number of watches on the states of both servers. */
  get watchCount(): number {
    return Object.values(this.#servers).reduce((sum, { holder }) => sum + holder.waiterCount, 0);
  }

  commit(command: Uint8Array): CommandResult {
    const result = this.#servers[this.leader].holder.apply(command, this.#log.push(command));
    if (this.lagSinceMs === undefined) this.catchUp();
    return result;
  }

  /** Saves the present state. @returns a function that restores it on both servers. */
  save(): () => void {
    const { state } = this.#servers[this.leader];
    return () => {
      this.catchUp();
      const index = this.#log.push(new Uint8Array(0));
      for (const { holder } of Object.values(this.#servers)) holder.abandon(state, index);
    };
  }

  lag(): void {
    this.lagSinceMs ??= this.clock.nowMs();
  }

  catchUp(): void {
    this.lagSinceMs = undefined;
    for (const { holder } of Object.values(this.#servers)) {
      for (const command of this.#log.slice(holder.appliedIndex)) {
        holder.apply(command, holder.appliedIndex + 1);
      }
    }
  }

  /**
   * Makes the follower the leader. The former leader only learns of the change if `isNotified` is set.
   */
  changeLeader(isNotified: boolean): void {
    this.catchUp();
    this.leader = this.leader === 'first' ? 'second' : 'first';
    if (!isNotified) this.lag();
    for (const server of isNotified ? Object.values(this.#servers) : [this.#servers[this.leader]]) {
      for (const listener of [...server.listeners]) listener();
    }
  }

  /**
   * Holds back answers. `waiting` selects the answers to blocking queries, and `plain` the answers
   * to all other calls.
   */
  hold(which: 'waiting' | 'plain'): void {
    if (!this.#held.has(which === 'waiting')) this.#held.set(which === 'waiting', []);
  }

  deliver(which: 'waiting' | 'plain'): void {
    const held = this.#held.get(which === 'waiting') ?? [];
    this.#held.delete(which === 'waiting');
    for (const deliver of held) deliver();
  }

  #pathOf(name: AgentName, role: Server | undefined): RequestPath {
    const { clock, changes } = this;
    const rng = seededRng(name.length + name.charCodeAt(0));
    const ping = async (): Promise<boolean> => true;
    const router = createFederationRouter({ localDatacenter: 'dc1', ping, clock, rng });
    router.addArea('lan');
    const endpoint = { host: 'first', port: 8300 };
    router.serverJoined('lan', { name: 'first', datacenter: 'dc1', endpoint });
    const connections = {
      identity: { datacenter: 'dc1' },
      call: this.#call.bind(this),
      callStreaming: this.#callStreaming.bind(this),
    } as unknown as ConnectionPool;
    const authorizer =
      role &&
      aclAuthorizer({
        ...{ datacenter: 'dc1', defaultPolicy: 'deny' },
        state: () => role.state,
        wallMs: () => clock.wallMs(),
      });
    return new RequestPath({
      ...{
        datacenter: 'dc1',
        router,
        connections,
        clock,
        rng,
        usesTls: false,
        holdTimeoutMs: 7000,
      },
      endpoints: stateEndpoints as ReadonlyMap<string, Endpoint>,
      callTimeoutMs: () => 60_000,
      // Split even short lists into parts, so that the tests also cover caching of multi-part
      // answers.
      partWeightMax: 2000,
      ...(authorizer && { role, authorizer: changes.authorizer?.(authorizer) ?? authorizer }),
      ...changes.path?.[name],
    });
  }

  async #call(peer: Peer, _: string, bytes: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    const request = this.#receive(peer, bytes);
    const { cancellation: signal = new AbortController().signal } = options;
    const answer = await this.paths[peer.host as AgentName]
      .answerEnvelope(requestEnvelopeCodec.encode(request), { signal, peer: { datacenter: 'dc1' } })
      .catch((error: unknown) => Promise.reject(toMethodError(error)));
    const held = this.#held.get(request.minIndex > 0);
    if (held !== undefined) await new Promise<void>((resolve) => held.push(resolve));
    this.answerBytes += answer.body.length;
    return answerEnvelopeCodec.encode(this.changes.answer?.(answer, request) ?? answer);
  }

  async *#callStreaming(
    peer: Peer,
    _: string,
    bytes: Uint8Array,
    options: CallOptions,
  ): AsyncGenerator<Uint8Array> {
    const request = requestEnvelopeCodec.encode(this.#receive(peer, bytes));
    const { cancellation: signal = new AbortController().signal } = options;
    const caller = { signal, peer: { datacenter: 'dc1' } };
    const answer = this.paths[peer.host as AgentName].answerLong(request, caller);
    for await (const chunk of answerInParts(answer)) {
      this.answerBytes += chunk.length;
      yield chunk;
    }
  }

  #receive({ host }: Peer, bytes: Uint8Array): RequestEnvelope {
    const request = requestEnvelopeCodec.decode(bytes) as RequestEnvelope;
    this.calls.push(request);
    return this.changes.request?.(request, host as AgentName) ?? request;
  }
}

/** Lets all work finish that is not waiting for the clock or the network. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 12; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}
