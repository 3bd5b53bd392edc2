import type { SerfOptions } from '@konsul/serf';
import type { AgentConfig } from '../../config/agent-config.js';
import type { GossipSettings } from '../../config/network-settings.js';
import type { PersistedKeyring } from './keyrings.js';

/**
 * The time that a leaving member waits, so that all members learn of the leave and do not mistake
 * it for a failure.
 */
const LEAVE_PROPAGATE_DELAY_MS = 3000;

export function tuningOf(
  reconnectTimeoutMs: number,
  config: AgentConfig,
): NonNullable<SerfOptions['tuning']> {
  return {
    reconnectTimeoutMs,
    leavePropagateDelayMs: LEAVE_PROPAGATE_DELAY_MS,
    isConflictResolutionEnabled: false,
    isCoordinatesEnabled: !config.disableCoordinates,
  };
}

export function swimTuningOf(
  settings: GossipSettings,
  allowedCidrs: readonly string[],
): NonNullable<SerfOptions['swim']> {
  return {
    allowedCidrs,
    gossipFanoutCount: settings.gossipNodes,
    gossipIntervalMs: settings.gossipIntervalMs,
    probeIntervalMs: settings.probeIntervalMs,
    probeTimeoutMs: settings.probeTimeoutMs,
    suspicionMultiplier: settings.suspicionMult,
    retransmitMultiplier: settings.retransmitMult,
    memberCountMax: settings.memberCountMax,
  };
}

export function encryptionOf(
  config: AgentConfig,
  { keyring, keep }: PersistedKeyring,
): Pick<SerfOptions, 'keyring' | 'onKeyringChange' | 'wire'> {
  if (keyring === undefined) return {};
  return {
    keyring,
    onKeyringChange: keep,
    wire: {
      verifyIncoming: config.encryptVerifyIncoming,
      verifyOutgoing: config.encryptVerifyOutgoing,
    },
  };
}

export function snapshotOf(
  config: AgentConfig,
  name: string,
): Pick<
  SerfOptions,
  'snapshotPath' | 'isSnapshotPathOwn' | 'startsOnFullDisk' | 'isRejoinAfterLeave'
> {
  if (config.dataDirectory === undefined) return {};
  return {
    snapshotPath: `${config.dataDirectory}/serf/${name}.snapshot`,
    isSnapshotPathOwn: true,
    startsOnFullDisk: !config.isServer,
    isRejoinAfterLeave: config.rejoinAfterLeave,
  };
}
