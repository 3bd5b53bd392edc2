import { defaultConfig } from '@konsul/raft/internal';
import {
  type Cancel,
  type Clock,
  createOccasionalLog,
  type Logger,
  type Metrics,
  type OccasionalLog,
  type Rng,
} from '@konsul/runtime/internal';
import { withoutFormerNames } from '../../../../cluster/gossip/former-names.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import type { AutopilotSettings } from '../../../../config/server-settings.js';
import { tableKey } from '../../../../store/byte-string.js';
import { treeOf } from '../../../../store/state.js';
import { type Conditions, conditionOf } from '../../../../telemetry/conditions.js';
import { sessionTable } from '../../../data/sessions/table.js';
import { type AutopilotReport, describeLinks, optimisticTolerance } from '../endpoints.js';
import { type StoredSettings, settingsInForce } from '../settings.js';
import {
  type AutopilotPlan,
  failureTolerance,
  followHealth,
  type HealthRecords,
  healthyVoters,
  type ObservedServer,
  planAutopilot,
  stabilizationMs,
} from './autopilot-rule.js';
import { ElectionCount } from './election-count.js';
import { LinkPoll, type LinkPollOptions } from './link-poll.js';
import { observeServers, type ServerSources } from './observe-servers.js';
import { placementWarnings, upgradeProgress } from './placement-report.js';
import { compareVersions } from './versions.js';
import {
  candidatesOf,
  choosesVoters,
  followLabels,
  isMeantAsStandby,
  type Labels,
  NO_LABELS,
  planVotes,
  type VoteStep,
} from './vote-rule.js';
import { RESILIENT_VOTER_COUNT } from './voter-choice.js';

const LOOK_INTERVAL_MS = 2000;
/** The shortest time between two looks while a server waits for its vote. */
const PROBATION_LOOK_MS_MIN = 100;
/** Dead servers are removed at this interval, which gives a restarting one time to return. */
const CLEANUP_INTERVAL_MS = 10_000;
/** A heartbeat and its answer can each wait for a pause at both ends. */
const PAUSES_PER_CONTACT = 4;

export interface AutopilotOptions extends ServerSources, Pick<LinkPollOptions, 'askOpinion'> {
  readonly config: Pick<AgentConfig, 'autopilot' | 'performance' | 'datacenter'>;
  /** Declares that a failed member has left for good. */
  readonly forceLeave: (name: string) => Promise<void>;
  /** How late this server's event loop often is. Default 0. */
  readonly lagMs?: () => number;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions?: Conditions;
  readonly metrics: Metrics;
}

/**
 * Looks after the Raft group while this server leads: gives new servers a vote once they are
 * stable, moves votes between zones and versions, and removes dead servers. `autopilot-rule.ts` and
 * `vote-rule.ts` decide; this class carries the decisions out.
 */
export class Autopilot {
  readonly #options: AutopilotOptions;
  readonly #looks: Repeater;
  readonly #log: OccasionalLog;
  readonly #elections = new ElectionCount();
  readonly #links: LinkPoll;
  #health: HealthRecords = new Map();
  #labels: Labels = NO_LABELS;
  /** When this server began to lead; undefined while it does not. */
  #beganAtMs: number | undefined;
  #cleanupDueAtMs = 0;
  #cancelEarlyLook: Cancel | undefined;

  constructor(options: AutopilotOptions) {
    this.#options = options;
    const { clock, rng, logger } = options;
    this.#looks = createRepeater({
      intervalMs: LOOK_INTERVAL_MS,
      condition: conditionOf(options.conditions, 'task-failing', 'autopilot'),
      clock,
      rng,
      task: () => this.#look(),
      onError: (error) => {
        if (this.#beganAtMs !== undefined) logger.warn('autopilot failed', { error });
      },
    });
    this.#links = new LinkPoll(options);
    this.#log = createOccasionalLog(options);
    this.#countElections();
    options.raft.on('configuration-changed', () => this.#looks.trigger());
  }

  begin(): void {
    this.#beganAtMs = this.#options.clock.nowMs();
    this.#cleanupDueAtMs = this.#beganAtMs + CLEANUP_INTERVAL_MS;
    this.#health = new Map();
    this.#labels = NO_LABELS;
    this.#looks.trigger();
  }

  end(): void {
    this.#beganAtMs = undefined;
    this.#cancelEarlyLook?.();
    this.#options.servingReports.refresh([], () => undefined);
    this.#links.refresh([]);
    const { metrics } = this.#options;
    metrics.gauge('autopilot.healthy', Number.NaN);
    metrics.gauge('autopilot.failure_tolerance', Number.NaN);
    metrics.gauge('autopilot.optimistic_failure_tolerance', Number.NaN);
    metrics.gauge('autopilot.placement_warnings', Number.NaN);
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
    // A server that is no slower than its leader must neither lose its place nor wait for ever.
    const pausesMs = PAUSES_PER_CONTACT * (this.#options.lagMs?.() ?? 0);
    const lastContactThresholdMs = Math.max(
      settings.lastContactThresholdMs,
      2 * heartbeatMs,
      pausesMs,
    );
    // With zones, `bootstrap_expect` may count the standbys, too.
    const hasZones =
      settings.redundancyZoneTag !== '' && this.#observe().some(({ zone }) => zone !== '');
    const minQuorum =
      settings.minQuorum || (hasZones ? RESILIENT_VOTER_COUNT : this.#expectedCount());
    return { ...settings, lastContactThresholdMs, minQuorum };
  }

  /**
   * The number of servers that the datacenter is meant to have: the largest `bootstrap_expect` in
   * the Raft group. The leader's own is not enough, since a replacement may run without one.
   */
  #expectedCount(): number {
    const { raft, lanServers } = this.#options;
    const { voters, learners } = raft.status().configuration;
    const ids = new Set([...voters, ...learners].map(({ id }) => id));
    const servers = lanServers().flatMap(({ tags }) => decodeServerTags(tags) ?? []);
    return Math.max(0, ...servers.filter(({ id }) => ids.has(id)).map((one) => one.expectCount));
  }

  /** Whether a server that joins must prove stable before it gets a vote. */
  get isProbationWanted(): boolean {
    const beganAtMs = this.#beganAtMs;
    if (beganAtMs === undefined) return false;
    const settings = this.#settings;
    const nowMs = this.#options.clock.nowMs();
    return choosesVoters(settings) || stabilizationMs(settings, { nowMs, beganAtMs }) > 0;
  }

  /** Whether zones or versions leave this server without a vote on purpose. */
  get isStandby(): boolean {
    if (!choosesVoters(this.settings)) return false;
    return isMeantAsStandby(this.#options.raft.id, this.#observe(), this.#settings);
  }

  /**
   * The current health of the servers. Only the leader knows since when each has been healthy. A
   * server that does not lead knows the others through gossip alone, and reports them as unhealthy.
   */
  report(): AutopilotReport {
    const { clock, raft, config } = this.#options;
    const servers = this.#observe();
    const nowMs = clock.nowMs();
    const settings = this.#settings;
    const health = followHealth(this.#health, servers, { settings, nowMs });
    const moment = { settings, nowMs, beganAtMs: this.#beganAtMs ?? nowMs };
    const upgrade = upgradeProgress(servers, candidatesOf(servers, health, moment), settings);
    const { term } = raft.status();
    const warning = this.#elections.warning(nowMs);
    const brokenLinks = this.#links.broken;
    return {
      brokenLinks,
      warnings: warning === undefined ? [] : [warning],
      placementWarnings: placementWarnings(servers, settings, config.autopilot),
      ...upgrade,
      isHealthy: [...health.values()].every((server) => server.isHealthy),
      failureTolerance: failureTolerance(servers, health, brokenLinks),
      servers: servers.map(({ lastContactMs, cannotServe: _, ...server }) => {
        const { isHealthy = false, sinceMs = nowMs } = health.get(server.id) ?? {};
        return {
          ...server,
          isHealthy,
          isReadReplica: !server.isVoteWanted,
          isStandby: choosesVoters(settings) && server.isVoteWanted && !server.isVoter,
          isTargetVersion: compareVersions(server.upgradeVersion, upgrade.targetVersion) === 0,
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
    raft.on('leader-changed', ({ leader, term }) => {
      if (leader === undefined) return;
      const nowMs = clock.nowMs();
      this.#elections.note(term, nowMs);
      const warning = this.#elections.warning(nowMs);
      if (warning !== undefined) this.#log.warn('elections', warning);
    });
  }

  async #look(): Promise<void> {
    const beganAtMs = this.#beganAtMs;
    if (beganAtMs === undefined) return;
    const { clock, raft, logger, servingReports } = this.#options;
    const servers = this.#observe();
    const others = servers.filter(({ isLeader }) => !isLeader).map(({ address }) => address);
    servingReports.refresh(others, () => this.#looks.trigger());
    const nowMs = clock.nowMs();
    const settings = this.#settings;
    const health = followHealth(this.#health, servers, { settings, nowMs });
    this.#health = health;
    this.#links.refresh(healthyVoters(servers, health));
    this.#labels = followLabels(this.#labels, servers, nowMs);
    const isSettled = nowMs - this.#labels.changedAtMs >= settings.serverStabilizationTimeMs;
    this.#publish(isSettled);
    const moment = { settings, nowMs, beganAtMs };
    const plan = planAutopilot(servers, health, moment);
    this.#lookEarlyFor(servers, settings);
    if (choosesVoters(settings)) {
      const countMin = settings.minQuorum;
      const step = planVotes(candidatesOf(servers, health, moment), { countMin, isSettled });
      // The cleanup waits for the next look, since its plan counts the votes before this step.
      if (step.type !== 'none') return await this.#moveVotes(step, servers);
    }
    if (nowMs >= this.#cleanupDueAtMs) {
      this.#cleanupDueAtMs = nowMs + CLEANUP_INTERVAL_MS;
      await this.#cleanUp(plan, settings);
    }
    if (choosesVoters(settings)) return;
    for (const { id, name, address } of plan.promoted) {
      logger.info('server is stable and votes', { id, name, address });
      await raft.promote(id);
      // The new voter may replace a dead one, which raises the quorum until it is removed.
      this.#cleanupDueAtMs = nowMs;
    }
  }

  /** Sets the metrics, and logs the warnings about labels that are not just on their way. */
  #publish(isSettled: boolean): void {
    const { metrics } = this.#options;
    const report = this.report();
    metrics.gauge('autopilot.healthy', report.isHealthy ? 1 : 0);
    metrics.gauge('autopilot.failure_tolerance', report.failureTolerance);
    metrics.gauge('autopilot.optimistic_failure_tolerance', optimisticTolerance(report));
    metrics.gauge('autopilot.placement_warnings', report.placementWarnings.length);
    if (report.brokenLinks.length > 0) {
      this.#log.warn('links', describeLinks(report.brokenLinks).join('; '));
    }
    if (isSettled && report.placementWarnings.length > 0) {
      this.#log.warn('placement', report.placementWarnings.join('; '));
    }
  }

  async #moveVotes(
    step: Exclude<VoteStep, { type: 'none' }>,
    servers: readonly ObservedServer[],
  ): Promise<void> {
    const { raft, logger } = this.#options;
    const namesOf = (ids: readonly string[]): string =>
      ids.map((id) => servers.find((server) => server.id === id)?.name || id).join(' ');
    if (step.type === 'transfer') {
      logger.info('handing over the leadership before losing the vote', { to: namesOf([step.to]) });
      await raft.transferLeadership(step.to);
      return;
    }
    const { promoted, demoted } = step;
    // The step is valid only for the group that it was planned for.
    const { configurationIndex: expectedConfigurationIndex, configuration } = raft.status();
    if (configuration.votersOutgoing.length > 0) return;
    logger.info('moving votes', { to: namesOf(promoted), from: namesOf(demoted) });
    const changes = [
      ...promoted.map((id) => ({ type: 'promote', id }) as const),
      ...demoted.map((id) => ({ type: 'demote', id }) as const),
    ];
    await raft.changeMembership(changes, { expectedConfigurationIndex });
  }

  /** Schedules an extra look if a server may earn its vote before the next regular one. */
  #lookEarlyFor(servers: readonly ObservedServer[], settings: AutopilotSettings): void {
    const { clock } = this.#options;
    this.#cancelEarlyLook?.();
    const delayMs = Math.max(PROBATION_LOOK_MS_MIN, settings.serverStabilizationTimeMs);
    const isWaiting = servers.some(
      ({ isVoter, isVoteWanted, status }) => !isVoter && isVoteWanted && status === 'alive',
    );
    if (!isWaiting || delayMs >= LOOK_INTERVAL_MS) return;
    this.#cancelEarlyLook = clock.schedule(clock.nowMs() + delayMs, () => this.#looks.trigger());
  }

  async #cleanUp(plan: AutopilotPlan, settings: AutopilotSettings): Promise<void> {
    const { raft, logger, forceLeave } = this.#options;
    if (plan.kept.length > 0) {
      this.#log.warn('kept', 'dead servers keep their vote, since too few would be left', {
        servers: plan.kept.map(({ id, name }) => name || id).join(' '),
        minQuorum: settings.minQuorum,
        advice: 'start a replacement, or remove them with "konsul operator raft remove-peer"',
      });
    }
    for (const { id, name, address } of plan.removed) {
      logger.info('removing dead server from raft', { id, name, address });
      await raft.removeServer(id);
    }
    if (!settings.cleanupDeadServers) return;
    for (const name of this.#forgottenServers()) await forceLeave(name);
  }

  /**
   * Failed servers that are not in the Raft group and should be declared left. Servers with
   * sessions are excluded: the catalogue deletes the sessions of a node that has left, but a server
   * that was only suspended still needs them when it resumes.
   */
  #forgottenServers(): readonly string[] {
    const { raft, lanServers, state, config } = this.#options;
    const { voters, votersOutgoing, learners } = raft.status().configuration;
    const inRaft = new Set([...voters, ...votersOutgoing, ...learners].map(({ id }) => id));
    const sessions = treeOf(state(), sessionTable, 'node');
    return withoutFormerNames(lanServers())
      .filter(({ status, name, tags }) => {
        const server = status === 'failed' ? decodeServerTags(tags) : undefined;
        const isOurs = server !== undefined && server.datacenter === config.datacenter;
        return isOurs && !inRaft.has(server.id) && sessions.count(tableKey(name)) === 0;
      })
      .map(({ name }) => name);
  }

  #observe(): ObservedServer[] {
    return observeServers(this.#options, this.settings);
  }
}
