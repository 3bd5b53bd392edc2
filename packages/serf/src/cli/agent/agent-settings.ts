import type { SwimProfile } from '@konsul/swim';
import type { LogLevel } from '../../ipc/log-level.js';
import type { EventScript } from './event-script.js';

/** All settings of an agent, from flags and files. Durations are in milliseconds. */
export interface AgentSettings {
  readonly nodeName: string | undefined;
  readonly role: string | undefined;
  readonly tags: Readonly<Record<string, string>>;
  readonly tagsFile: string | undefined;
  readonly bind: string;
  readonly networkInterface: string | undefined;
  readonly advertise: string | undefined;
  readonly encryptKey: string | undefined;
  readonly keyringFile: string | undefined;
  readonly label: string | undefined;
  readonly logLevel: LogLevel;
  readonly rpcAddress: string;
  readonly rpcAuthKey: string | undefined;
  readonly protocolVersion: number;
  readonly profile: SwimProfile;
  readonly snapshotPath: string | undefined;
  readonly isRejoinAfterLeave: boolean;
  readonly startJoin: readonly string[];
  readonly isReplayingOnJoin: boolean;
  readonly retryJoin: readonly string[];
  readonly retryIntervalMs: number;
  /**
   * Maximum number of retries after a failed background join. 0 means that the agent never gives
   * up.
   */
  readonly retryCountMax: number;
  readonly seeds: readonly string[];
  readonly seedIntervalMs: number | undefined;
  readonly eventHandlers: readonly EventScript[];
  readonly leavesOnTerminate: boolean;
  readonly skipsLeaveOnInterrupt: boolean;
  readonly broadcastTimeoutMs: number;
  readonly reconnectIntervalMs: number | undefined;
  readonly reconnectTimeoutMs: number | undefined;
  readonly tombstoneTimeoutMs: number | undefined;
  readonly isConflictResolutionDisabled: boolean;
  readonly isCoordinatesDisabled: boolean;
  readonly isCompressionEnabled: boolean;
  readonly isNameValidated: boolean;
  readonly userEventBytesMax: number | undefined;
  readonly queryBytesMax: number | undefined;
  readonly queryResponseBytesMax: number | undefined;
}

/** The settings of one file, or of the flags. */
export type SettingsFragment = Partial<AgentSettings>;

/** The settings of an agent without flags and files. Source: Serf's agent. */
export const defaultAgentSettings: AgentSettings = {
  nodeName: undefined,
  role: undefined,
  tags: {},
  tagsFile: undefined,
  bind: '0.0.0.0',
  networkInterface: undefined,
  advertise: undefined,
  encryptKey: undefined,
  keyringFile: undefined,
  label: undefined,
  logLevel: 'INFO',
  rpcAddress: '127.0.0.1:7373',
  rpcAuthKey: undefined,
  protocolVersion: 5,
  profile: 'lan',
  snapshotPath: undefined,
  isRejoinAfterLeave: false,
  startJoin: [],
  isReplayingOnJoin: false,
  retryJoin: [],
  retryIntervalMs: 30_000,
  retryCountMax: 0,
  seeds: [],
  seedIntervalMs: undefined,
  eventHandlers: [],
  leavesOnTerminate: false,
  skipsLeaveOnInterrupt: false,
  broadcastTimeoutMs: 5_000,
  reconnectIntervalMs: undefined,
  reconnectTimeoutMs: undefined,
  tombstoneTimeoutMs: undefined,
  isConflictResolutionDisabled: false,
  isCoordinatesDisabled: false,
  isCompressionEnabled: true,
  isNameValidated: false,
  userEventBytesMax: undefined,
  queryBytesMax: undefined,
  queryResponseBytesMax: undefined,
};
