import type * as api from '@konsul/client/api';
import { formatGoDuration } from '@konsul/runtime';
import type { AutopilotReport, ServerReport } from './endpoints.js';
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
    RedundancyZoneTag: '',
    DisableUpgradeMigration: false,
    UpgradeVersionTag: '',
    CreateIndex: settings.createIndex || UNCHANGED_INDEX,
    ModifyIndex: settings.modifyIndex || UNCHANGED_INDEX,
  };
}

/** The health of the servers, as a list. */
export function healthView({
  isHealthy,
  failureTolerance,
  servers,
  warnings,
}: AutopilotReport): api.OperatorHealthReply {
  return {
    Healthy: isHealthy,
    FailureTolerance: failureTolerance,
    Warnings: warnings,
    Servers: servers.map((server) => ({
      ...commonView(server),
      SerfStatus: server.status,
      Leader: server.isLeader,
      Voter: server.isVoter,
    })),
  };
}

/** The state of the servers, by id. */
export function stateView({
  isHealthy,
  failureTolerance,
  servers,
  warnings,
}: AutopilotReport): api.AutopilotState {
  const statusOf = ({ isLeader, isVoter }: ServerReport): api.AutopilotServer['Status'] =>
    isLeader ? 'leader' : isVoter ? 'voter' : 'non-voter';
  return {
    Healthy: isHealthy,
    FailureTolerance: failureTolerance,
    // Equal to `FailureTolerance`. In Consul the two differ only with redundancy zones, which
    // Konsul does not support.
    OptimisticFailureTolerance: failureTolerance,
    Warnings: warnings,
    Servers: Object.fromEntries(
      servers.map((server) => [
        server.id,
        {
          ...commonView(server),
          NodeStatus: server.status,
          Status: statusOf(server),
          NodeType: 'voter',
          Meta: null,
        },
      ]),
    ),
    Leader: servers.find(({ isLeader }) => isLeader)?.id ?? '',
    Voters: servers.filter(({ isVoter }) => isVoter).map(({ id }) => id),
  };
}
