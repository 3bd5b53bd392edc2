import { defaultConfig, type Raft } from '@konsul/raft';
import {
  type Clock,
  createOccasionalLog,
  type Logger,
  type Metrics,
  type Rng,
} from '@konsul/runtime';
import { withoutFormerNames } from '../../../cluster/gossip/former-names.js';
import { decodeServerTags } from '../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../cluster/gossip/pool-member.js';
import { createRepeater, type Repeater } from '../../../cluster/repeater.js';
import type { AgentConfig } from '../../../config/agent-config.js';
import type { AutopilotSettings } from '../../../config/server-settings.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { sessionTable } from '../../sessions/table.js';
import type { AutopilotReport } from '../endpoints.js';
import { type StoredSettings, settingsInForce } from '../settings.js';
import {
  failureTolerance,
  followHealth,
  type HealthRecords,
  type ObservedServer,
  planAutopilot,
  stabilizationMs,
} from './autopilot-rule.js';
import { ElectionCount } from './election-count.js';

const LOOK_INTERVAL_MS = 2000;
const DECISION_INTERVAL_MS = 10_000;

export interface AutopilotOptions {
  readonly config: Pick<AgentConfig, 'autopilot' | 'performance' | 'datacenter'>;
  readonly raft: Raft<unknown>;
  readonly state: () => State;
  readonly lanMembers: () => readonly PoolMember[];
  /** Declares that a failed member has left for good. */
  readonly forceLeave: (name: string) => Promise<void>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Looks after the Raft group while this server leads: gives new servers a vote once they are
 * stable, and removes dead ones. `autopilot-rule.ts` decides; this class observes the servers and
 * carries the decisions out.
 */
export class Autopilot {
  readonly #options: AutopilotOptions;
  readonly #looks: Repeater;
  readonly #elections = new ElectionCount();
  #health: HealthRecords = new Map();
  /** When this server began to lead; undefined while it does not. */
  #beganAtMs: number | undefined;
  #decidedAtMs = 0;

  constructor(options: AutopilotOptions) {
    this.#options = options;
    const { clock, rng, logger } = options;
    this.#looks = createRepeater({
      intervalMs: LOOK_INTERVAL_MS,
      clock,
      rng,
      task: () => this.#look(),
      onError: (error) => {
        if (this.#beganAtMs !== undefined) logger.warn('autopilot failed', { error });
      },
    });
    this.#countElections();
  }

  begin(): void {
    this.#beganAtMs = this.#options.clock.nowMs();
    this.#decidedAtMs = this.#beganAtMs;
    this.#health = new Map();
    this.#looks.trigger();
  }

  end(): void {
    this.#beganAtMs = undefined;
    const { metrics } = this.#options;
    metrics.gauge('autopilot.healthy', Number.NaN);
    metrics.gauge('autopilot.failure_tolerance', Number.NaN);
  }

  /** Ends autopilot for good. */
  stop(): void {
    this.end();
    this.#looks.stop();
  }

  /** The current settings, which operators see and change. */
  get settings(): StoredSettings {
    return settingsInForce(this.#options.state(), this.#options.config.autopilot);
  }

  get #settings(): AutopilotSettings {
    const { settings } = this;
    const { raftMultiplier } = this.#options.config.performance;
    // Allow at least two heartbeat intervals, because a follower has contact with the leader only
    // when the leader sends a heartbeat.
    const heartbeatMs = defaultConfig.heartbeatIntervalMs * raftMultiplier;
    const lastContactThresholdMs = Math.max(settings.lastContactThresholdMs, 2 * heartbeatMs);
    return { ...settings, lastContactThresholdMs };
  }

  /** Whether a server that joins must prove stable before it gets a vote. */
  get isProbationWanted(): boolean {
    const beganAtMs = this.#beganAtMs;
    if (beganAtMs === undefined) return false;
    return stabilizationMs(this.#settings, { nowMs: this.#options.clock.nowMs(), beganAtMs }) > 0;
  }

  /**
   * The current health of the servers. Only the leader knows since when each has been healthy. A
   * server that does not lead knows the others through gossip alone, and reports them as unhealthy.
   */
  report(): AutopilotReport {
    const { clock, raft } = this.#options;
    const servers = this.#observe();
    const nowMs = clock.nowMs();
    const health = followHealth(this.#health, servers, { settings: this.#settings, nowMs });
    const { term } = raft.status();
    const warning = this.#elections.warning(nowMs);
    return {
      warnings: warning === undefined ? [] : [warning],
      isHealthy: [...health.values()].every((server) => server.isHealthy),
      failureTolerance: failureTolerance(servers, health),
      servers: servers.map(({ lastContactMs, ...server }) => {
        const { isHealthy = false, sinceMs = nowMs } = health.get(server.id) ?? {};
        return {
          ...server,
          isHealthy,
          lastContactMs: Number.isFinite(lastContactMs) ? lastContactMs : undefined,
          lastTerm: term,
          stableSince: new Date(clock.wallMs() - (nowMs - sinceMs)).toISOString(),
        };
      }),
    };
  }

  /**
   * Counts elections whether or not this server leads, so that it knows the recent ones when it
   * becomes the leader.
   */
  #countElections(): void {
    const { raft, clock } = this.#options;
    const log = createOccasionalLog(this.#options);
    raft.on('leader-changed', ({ leader }) => {
      if (leader === undefined) return;
      const nowMs = clock.nowMs();
      this.#elections.note(nowMs);
      const warning = this.#elections.warning(nowMs);
      if (warning !== undefined) log.warn('elections', warning);
    });
  }

  async #look(): Promise<void> {
    const beganAtMs = this.#beganAtMs;
    if (beganAtMs === undefined) return;
    const { clock, metrics } = this.#options;
    const servers = this.#observe();
    const nowMs = clock.nowMs();
    const health = followHealth(this.#health, servers, { settings: this.#settings, nowMs });
    this.#health = health;
    const isHealthy = [...health.values()].every((server) => server.isHealthy);
    metrics.gauge('autopilot.healthy', isHealthy ? 1 : 0);
    metrics.gauge('autopilot.failure_tolerance', failureTolerance(servers, health));
    if (nowMs - this.#decidedAtMs < DECISION_INTERVAL_MS) return;
    this.#decidedAtMs = nowMs;
    await this.#decide(servers, { nowMs, beganAtMs });
  }

  async #decide(
    servers: readonly ObservedServer[],
    moment: { readonly nowMs: number; readonly beganAtMs: number },
  ): Promise<void> {
    const { raft, logger, forceLeave } = this.#options;
    const plan = planAutopilot(servers, this.#health, { settings: this.#settings, ...moment });
    if (plan.kept.length > 0) {
      const kept = plan.kept.map(({ id }) => id).join(' ');
      logger.warn('dead servers keep their vote, since too few would be left', { servers: kept });
    }
    for (const { id, name, address } of plan.removed) {
      logger.info('removing dead server from raft', { id, name, address });
      await raft.removeServer(id);
    }
    if (this.#settings.cleanupDeadServers) {
      for (const name of this.#forgottenServers()) await forceLeave(name);
    }
    for (const { id, name, address } of plan.promoted) {
      logger.info('server is stable and votes', { id, name, address });
      await raft.promote(id);
    }
  }

  /**
   * Failed servers that are not in the Raft group and should be declared left. Servers with
   * sessions are excluded: the catalogue deletes the sessions of a node that has left, but a server
   * that was only suspended still needs them when it resumes.
   */
  #forgottenServers(): readonly string[] {
    const { raft, lanMembers, state, config } = this.#options;
    const { voters, votersOutgoing, learners } = raft.status().configuration;
    const inRaft = new Set([...voters, ...votersOutgoing, ...learners].map(({ id }) => id));
    const sessions = treeOf(state(), sessionTable, 'node');
    return withoutFormerNames(lanMembers())
      .filter(({ status, name, tags }) => {
        const server = status === 'failed' ? decodeServerTags(tags) : undefined;
        const isOurs = server !== undefined && server.datacenter === config.datacenter;
        return isOurs && !inRaft.has(server.id) && sessions.count(tableKey(name)) === 0;
      })
      .map(({ name }) => name);
  }

  #observe(): ObservedServer[] {
    const { raft, lanMembers, config } = this.#options;
    const { configuration, peers, lastIndex, role, leaderContactMs } = raft.status();
    const members = new Map(
      withoutFormerNames(lanMembers()).flatMap((member) => {
        const tags = decodeServerTags(member.tags);
        const isOurs = tags !== undefined && tags.datacenter === config.datacenter;
        return isOurs ? [[tags.id, { member, tags }] as const] : [];
      }),
    );
    const voters = [...configuration.voters, ...configuration.votersOutgoing];
    const voterIds = new Set(voters.map(({ id }) => id));
    const addresses = new Map(
      [...configuration.learners, ...voters].map(({ id, address }) => [id, address]),
    );
    return [...addresses].map(([id, address]) => {
      const known = members.get(id);
      const peer = peers.find((one) => one.id === id);
      const isOwn = id === raft.id;
      return {
        id,
        address,
        name: known?.member.name ?? '',
        status: known?.member.status ?? 'unknown',
        version: known?.tags.build ?? '',
        isLeader: isOwn && role === 'leader',
        isVoter: voterIds.has(id),
        isVoteWanted: known?.tags.isNonVoter !== true,
        lastContactMs: (isOwn ? leaderContactMs : peer?.lastContactMs) ?? Number.POSITIVE_INFINITY,
        lastIndex: isOwn ? lastIndex : (peer?.matchIndex ?? 0),
      };
    });
  }
}
