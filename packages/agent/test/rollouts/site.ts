import { createFederationRouter } from '@konsul/federation-router';
import { drawId } from '@konsul/replicator';
import type { ConnectionPool } from '@konsul/rpc';
import { type Clock, hostOutputs, type Rng, silentLogger } from '@konsul/runtime';
import type { BoundEndpoint, ServerHalf } from '../../src/cluster/server-half.js';
import { aclAuthorizer } from '../../src/features/acl/authorizer.js';
import { federationCall, federationWrite } from '../../src/features/federation/endpoints.js';
import { globalKinds } from '../../src/features/federation/kinds.js';
import { reduceFederation } from '../../src/features/federation/reduce.js';
import {
  Federation,
  type FederationOptions,
} from '../../src/features/federation/server/federation.js';
import { roleOf } from '../../src/features/federation/table.js';
import { allEndpoints } from '../../src/features/registry.js';
import type { RolloutParts } from '../../src/features/rollouts/server/rollout-parts.js';
import { rolloutHalf } from '../../src/features/rollouts/server/rollout-server.js';
import { applyCommand } from '../../src/features/state-machine.js';
import type { RequestGateway } from '../../src/request/gateway.js';
import { RequestError } from '../../src/request/request-error.js';
import { RequestPath } from '../../src/request/request-path.js';
import type { ServerRole } from '../../src/request/server-role.js';
import type { CommandResult } from '../../src/store/command-result.js';
import { formatOfEntry } from '../../src/store/command-set.js';
import { noteFormat, writtenFormat } from '../../src/store/log-format.js';
import type { State } from '../../src/store/state.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { StateTransaction } from '../../src/store/state-transaction.js';
import { serverMember } from '../support/pool-members.js';

const COMMIT_MS = 2;
const HOLD_TIMEOUT_MS = 3000;

/**
 * The releases that the servers of a datacenter run:
 *
 * - `present`: all run this release.
 * - `mixed`: the leader runs this release, but a follower only reads log format 2.
 * - `older`: the leader knows no rollouts. It keeps their records as raw bytes, as release 0.1 does.
 */
export type Release = 'present' | 'mixed' | 'older';

export interface SiteOptions {
  readonly name: string;
  readonly release: Release;
  readonly hasAcls: boolean;
  readonly clock: Clock;
  readonly rng: Rng;
  /** All datacenters. */
  readonly sites: () => readonly Site[];
  /** Sends requests of this datacenter's servers, also to other datacenters. */
  readonly gateway: RequestGateway;
}

interface Leader {
  readonly federation: Federation;
  readonly half: ServerHalf | undefined;
  readonly answers: ReadonlyMap<string, BoundEndpoint[1]>;
}

/**
 * A datacenter with the real state machine, request path, replication and rollouts. Only Raft is
 * replaced: the log commits after a fixed time while there is a leader.
 */
export class Site {
  readonly name: string;
  readonly holder: StateHolder = new StateHolder(applyCommand);
  readonly path: RequestPath;
  /** The next leader's release. */
  release: Release;
  /** The time at which the present leader was elected; undefined while there is no leader. */
  leadingSinceMs: number | undefined;
  readonly #options: SiteOptions;
  readonly #leaderListeners: Set<() => void> = new Set();
  #leader: Leader | undefined;

  constructor(options: SiteOptions) {
    const { name: datacenter, clock, rng } = options;
    this.#options = options;
    this.name = datacenter;
    this.release = options.release;
    const access = { datacenter, state: () => this.state, wallMs: () => clock.wallMs() };
    const ping = async (): Promise<boolean> => true;
    this.path = new RequestPath({
      datacenter,
      endpoints: allEndpoints,
      router: createFederationRouter({ localDatacenter: datacenter, ping, clock, rng }),
      pool: {} as ConnectionPool,
      holdTimeoutMs: HOLD_TIMEOUT_MS,
      callTimeoutMs: () => 60_000,
      usesTls: false,
      clock,
      rng,
      role: this.#createRole(),
      ...(options.hasAcls
        ? { authorizer: aclAuthorizer({ ...access, defaultPolicy: 'deny' }) }
        : {}),
    });
  }

  get state(): State {
    return this.holder.state;
  }

  /** The leader's federation. @throws RequestError `NO_LEADER` */
  get federation(): Federation {
    return this.#leading().federation;
  }

  /** Makes a new server the leader. It knows only the replicated state. */
  elect(): void {
    this.loseLeader();
    const parts = this.#createParts();
    const federation = new Federation(parts as unknown as FederationOptions);
    const half =
      this.release === 'older'
        ? undefined
        : rolloutHalf({ ...parts, federation } as unknown as RolloutParts);
    const answers = new Map<string, BoundEndpoint[1]>([
      [federationCall.name, (call) => federation.handle(call)],
      [federationWrite.name, (call, { token }) => federation.take(call, token)],
      ...(half?.answers ?? []),
    ]);
    this.#leader = { federation, half, answers };
    this.leadingSinceMs = this.#options.clock.nowMs();
    federation.connect(this.#options.gateway);
    federation.begin();
    half?.begin?.();
    for (const listener of [...this.#leaderListeners]) listener();
  }

  loseLeader(): void {
    void this.#leader?.half?.stop?.();
    this.#leader?.federation.stop();
    this.#leader = undefined;
    this.leadingSinceMs = undefined;
  }

  /** Replaces the state by an earlier one, as `snapshot restore` does. */
  restore(backup: State): void {
    const { record, revision } = roleOf(this.state);
    const index = this.holder.appliedIndex + 1;
    const transaction = new StateTransaction(backup, index);
    noteFormat(transaction, writtenFormat(this.state));
    const action = { type: 'restore', record, revision } as const;
    const command = { action, random: drawId(this.#options.rng), pool: [] };
    reduceFederation(transaction, globalKinds, { datacenter: this.name, command });
    this.holder.abandon(transaction.commit().state, index);
  }

  /** Writes a log entry. Rejects if there is no leader, or if it changes before the commit. */
  async propose(entry: Uint8Array): Promise<CommandResult> {
    const leader = this.#leading();
    const objection = this.#objectionToFormat(formatOfEntry(entry));
    if (objection !== undefined) throw new RequestError('INTERNAL', objection);
    const { clock } = this.#options;
    await new Promise<void>((resolve) => clock.schedule(clock.nowMs() + COMMIT_MS, resolve));
    if (this.#leader !== leader) throw new RequestError('UNKNOWN_OUTCOME', 'leadership lost');
    return this.holder.apply(entry, this.holder.appliedIndex + 1);
  }

  #objectionToFormat(format: number): string | undefined {
    if (this.release === 'present' || format <= 2) return undefined;
    return `this needs servers that read log format ${format}; upgrade or remove first: old.${this.name} (2)`;
  }

  #leading(): Leader {
    if (this.#leader === undefined) throw new RequestError('NO_LEADER', 'No cluster leader');
    return this.#leader;
  }

  #createParts(): object {
    const { name: datacenter, hasAcls, clock, rng, sites, gateway } = this.#options;
    const config = {
      datacenter,
      settings: {},
      performance: { rpcHoldTimeoutMs: HOLD_TIMEOUT_MS },
      limits: { rpcClientTimeoutMs: 10_000 },
      acl: { isEnabled: hasAcls, tokens: { replication: 'root' } },
    };
    const members = sites().map(({ name, release }) =>
      serverMember(`server.${name}`, { datacenter: name, logFormat: release === 'older' ? 2 : 3 }),
    );
    return {
      context: { config, clock, rng, ...hostOutputs({ logger: silentLogger }) },
      consensus: {
        onLeaderChanged: () => () => undefined,
        propose: (entry: Uint8Array) => this.propose(entry),
      },
      holder: this.holder,
      wideMembers: () => members,
      objectionToFormat: (format: number) => this.#objectionToFormat(format),
      gateway: () => gateway,
    };
  }

  #createRole(): ServerRole {
    const { holder, name: datacenter } = this;
    const isLeading = (): boolean => this.#leader !== undefined;
    return {
      get isReadyLeader() {
        return isLeading();
      },
      get isLeaderKnown() {
        return isLeading();
      },
      get state() {
        return holder.state;
      },
      leaderEndpoint: undefined,
      lastContactMs: 0,
      facts: { hasTls: false, isTlsRequired: false, sessionTtlMinMs: 10_000, datacenter },
      onLeaderChanged: (listener) => {
        this.#leaderListeners.add(listener);
        return () => this.#leaderListeners.delete(listener);
      },
      createWatchSet: () => holder.createWatchSet(),
      propose: (entry) => this.propose(entry),
      verifyLeadership: async () => undefined,
      writeGlobally: (operations, token) => this.federation.write(operations, token),
      serve: async (name, request, token, neighbour) => {
        const answer = this.#leading().answers.get(name);
        if (answer === undefined) throw new RequestError('INVALID', `can't find method ${name}`);
        return await answer(request as never, { token, may: () => true, neighbour });
      },
    };
  }
}
