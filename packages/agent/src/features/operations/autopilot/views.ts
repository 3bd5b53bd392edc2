import type * as api from '@konsul/client/api';
import { formatGoDuration } from '@konsul/runtime/internal';
import {
  type AutopilotReport,
  optimisticTolerance,
  type ServerReport,
  warningsOf,
} from './endpoints.js';
import type { StoredSettings } from './settings.js';

/** Consul's text for a server that has never been in contact with the leader. */
const NEVER = '-1ns';

function contactOf({ lastContactMs }: ServerReport): string {
  return lastContactMs === undefined ? NEVER : formatGoDuration(Math.round(lastContactMs * 1e6));
}

/** The fields of a server that both the health and the state report contain. */
function commonView(server: ServerReport): api.AutopilotServerBase {
  return {
    ID: server.id,
    Name: server.name,
    Address: server.address,
    Version: server.version,
    LastContact: contactOf(server),
    LastTerm: server.lastTerm,
    LastIndex: server.lastIndex,
    Healthy: server.isHealthy,
    StableSince: server.stableSince,
  };
}

/**
 * The index reported for settings that were never changed. It is not 0, because clients read 0 as
 * missing settings. No real change has index 1, because the first log entry holds the Raft
 * configuration.
 */
export const UNCHANGED_INDEX = 1;

/** The settings in force. */
export function settingsView(settings: StoredSettings): api.AutopilotConfiguration {
  const duration = (ms: number): string => formatGoDuration(ms * 1e6);
  return {
    CleanupDeadServers: settings.cleanupDeadServers,
    LastContactThreshold: duration(settings.lastContactThresholdMs),
    MaxTrailingLogs: settings.trailingLogCountMax,
    MinQuorum: settings.minQuorum,
    ServerStabilizationTime: duration(settings.serverStabilizationTimeMs),
    RedundancyZoneTag: settings.redundancyZoneTag,
    DisableUpgradeMigration: settings.disableUpgradeMigration,
    UpgradeVersionTag: settings.upgradeVersionTag,
    CreateIndex: settings.createIndex || UNCHANGED_INDEX,
    ModifyIndex: settings.modifyIndex || UNCHANGED_INDEX,
  };
}

/** The health of the servers, as a list. */
export function healthView(report: AutopilotReport): api.OperatorHealthReply {
  const { isHealthy, failureTolerance, servers } = report;
  return {
    Healthy: isHealthy,
    FailureTolerance: failureTolerance,
    Warnings: warningsOf(report),
    Servers: servers.map((server) => ({
      ...commonView(server),
      SerfStatus: server.status,
      Leader: server.isLeader,
      Voter: server.isVoter,
    })),
  };
}

/** The state of the servers, by id. */
export function stateView(report: AutopilotReport): api.AutopilotState {
  const { servers } = report;
  const zones = zonesOf(servers);
  const replicas = idsOf(servers.filter(({ isReadReplica }) => isReadReplica));
  return {
    Healthy: report.isHealthy,
    FailureTolerance: report.failureTolerance,
    OptimisticFailureTolerance: optimisticTolerance(report),
    Warnings: warningsOf(report),
    Servers: Object.fromEntries(servers.map((server) => [server.id, serverView(server, servers)])),
    Leader: servers.find(({ isLeader }) => isLeader)?.id ?? '',
    Voters: idsOf(servers.filter(({ isVoter }) => isVoter)),
    ReadReplicas: unlessEmpty(replicas),
    RedundancyZones: byZone(zones, (members) => ({
      Servers: idsOf(members),
      Voters: idsOf(members.filter(({ isVoter }) => isVoter)),
      FailureTolerance: Math.max(0, members.filter(({ isHealthy }) => isHealthy).length - 1),
    })),
    Upgrade: report.upgradeStatus === '' ? undefined : upgradeView(report, zones),
  };
}

function serverView(server: ServerReport, all: readonly ServerReport[]): api.AutopilotServer {
  return {
    ...commonView(server),
    NodeStatus: server.status,
    Status: server.isLeader ? 'leader' : server.isVoter ? 'voter' : 'non-voter',
    NodeType: nodeTypeOf(server, all),
    RedundancyZone: server.zone || undefined,
    UpgradeVersion: server.upgradeVersion || undefined,
    ReadReplica: server.isReadReplica,
    Meta: Object.keys(server.meta).length === 0 ? null : server.meta,
  };
}

function nodeTypeOf(server: ServerReport, all: readonly ServerReport[]): string {
  if (server.isReadReplica) return 'read-replica';
  if (server.zone === '') return 'voter';
  if (!server.isVoter) return 'zone-standby';
  const voters = all.filter(({ zone, isVoter }) => isVoter && zone === server.zone);
  // Of several voters in a zone, the leader is the last to lose its vote.
  const regular = voters.find(({ isLeader }) => isLeader) ?? voters[0];
  return server === regular ? 'zone-voter' : 'zone-extra-voter';
}

function upgradeView(report: AutopilotReport, zones: Zones): api.AutopilotUpgrade {
  const replicas = report.servers.filter(({ isReadReplica }) => isReadReplica);
  return {
    Status: report.upgradeStatus as api.AutopilotUpgrade['Status'],
    TargetVersion: report.targetVersion || undefined,
    ...versionsView(report.servers.filter(({ isReadReplica }) => !isReadReplica)),
    TargetVersionReadReplicas: unlessEmpty(idsOf(replicas.filter((one) => one.isTargetVersion))),
    OtherVersionReadReplicas: unlessEmpty(idsOf(replicas.filter((one) => !one.isTargetVersion))),
    RedundancyZones: byZone(zones, versionsView),
  };
}

function versionsView(servers: readonly ServerReport[]): api.AutopilotVersions {
  const list = (isTarget: boolean, isVoter: boolean): readonly string[] | undefined =>
    unlessEmpty(
      idsOf(servers.filter((one) => one.isTargetVersion === isTarget && one.isVoter === isVoter)),
    );
  return {
    TargetVersionVoters: list(true, true),
    TargetVersionNonVoters: list(true, false),
    OtherVersionVoters: list(false, true),
    OtherVersionNonVoters: list(false, false),
  };
}

type Zones = readonly (readonly [name: string, members: readonly ServerReport[]])[];

/** The zones with their servers. Read replicas belong to none, since they replace no voter. */
function zonesOf(servers: readonly ServerReport[]): Zones {
  const members = servers.filter(({ zone, isReadReplica }) => zone !== '' && !isReadReplica);
  const names = [...new Set(members.map(({ zone }) => zone))].sort();
  return names.map((name) => [name, members.filter(({ zone }) => zone === name)]);
}

function byZone<View>(
  zones: Zones,
  view: (members: readonly ServerReport[]) => View,
): Record<string, View> | undefined {
  if (zones.length === 0) return undefined;
  return Object.fromEntries(zones.map(([name, members]) => [name, view(members)]));
}

function idsOf(servers: readonly ServerReport[]): readonly string[] {
  return servers.map(({ id }) => id);
}

function unlessEmpty(ids: readonly string[]): readonly string[] | undefined {
  return ids.length === 0 ? undefined : ids;
}
