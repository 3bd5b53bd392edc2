import type { Raft } from '@konsul/raft';
import type { Serf } from '@konsul/serf';
import type { AgentSettings } from '../config/settings.js';
import type { TextMap } from '../features/data/catalog/model.js';
import { VERSION } from '../version.js';

/** The parts of an agent whose statistics are shown. */
export interface StatsSource {
  readonly lan: Serf;
  readonly wan: Serf | undefined;
  /** The Raft group; only on servers. */
  readonly raft: Raft<unknown> | undefined;
  readonly serviceCount: () => number;
  /** Whether gossip is encrypted in every pool of the agent. */
  readonly isGossipEncrypted: boolean;
  /** The type of each of the agent's checks, one entry for each check. */
  readonly checkTypes: () => readonly string[];
  readonly knownDatacenters: () => number;
  readonly knownServers: () => number;
}

/** Statistics of this agent as texts, with Consul's sections and names. */
export function statsOf(
  source: StatsSource,
  { isBootstrap }: Pick<AgentSettings, 'isBootstrap'>,
): Readonly<Record<string, TextMap>> {
  const { lan, wan, raft, isGossipEncrypted } = source;
  const checkTypes = source.checkTypes();
  const countOf = (wanted: string): number => checkTypes.filter((type) => type === wanted).length;
  return {
    agent: texts({
      check_monitors: countOf('script'),
      check_ttls: countOf('ttl'),
      checks: checkTypes.length,
      services: source.serviceCount(),
    }),
    build: texts({ prerelease: '', revision: '', version: VERSION }),
    consul: consulStats(source, isBootstrap),
    ...(raft === undefined ? {} : { raft: raftStats(raft) }),
    runtime: texts({ arch: process.arch, os: process.platform, version: process.version }),
    serf_lan: serfStats(lan, isGossipEncrypted),
    ...(wan === undefined ? {} : { serf_wan: serfStats(wan, isGossipEncrypted) }),
  };
}

function consulStats(
  { raft, knownDatacenters, knownServers }: StatsSource,
  isBootstrap: boolean,
): TextMap {
  if (raft === undefined) return texts({ known_servers: knownServers(), server: false });
  const { role, leader, isInDoubt = false } = raft.status();
  return texts({
    bootstrap: isBootstrap,
    known_datacenters: knownDatacenters(),
    leader: role === 'leader' && !isInDoubt,
    leader_addr: isInDoubt ? '' : (leader?.address ?? ''),
    server: true,
  });
}

function raftStats(raft: Raft<unknown>): TextMap {
  const status = raft.status();
  const { voters, learners } = status.configuration;
  return texts({
    applied_index: status.appliedIndex,
    commit_index: status.commitIndex,
    last_contact:
      status.leaderContactMs === undefined ? 'never' : `${Math.round(status.leaderContactMs)}ms`,
    last_log_index: status.lastIndex,
    last_snapshot_index: status.snapshotIndex,
    latest_configuration_index: status.configurationIndex,
    num_peers: Math.max(0, voters.length - 1),
    num_learners: learners.length,
    state: status.role.charAt(0).toUpperCase() + status.role.slice(1),
    term: status.term,
  });
}

function serfStats(pool: Serf, isEncrypted: boolean): TextMap {
  const stats = pool.stats();
  return texts({
    coordinate_resets: stats.coordinateResetCount,
    encrypted: isEncrypted,
    event_queue: stats.eventQueueCount,
    event_time: stats.eventTime,
    failed: stats.failedCount,
    health_score: stats.healthScore,
    intent_queue: stats.intentQueueCount,
    left: stats.leftCount,
    member_time: stats.memberTime,
    members: stats.memberCount,
    query_queue: stats.queryQueueCount,
    query_time: stats.queryTime,
  });
}

function texts(values: Readonly<Record<string, string | number | boolean>>): TextMap {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}
