import type { SettingValue } from '../../../config/agreed-settings.js';
import type { CauseName } from './causes.js';

/** Why a connection to another agent failed. */
export interface LinkFailure {
  readonly cause: CauseName;
  /** The text of the error. */
  readonly detail: string;
  /** Whether the server has closed the connection in place of an answer to the hello. */
  readonly isClosedAfterHello?: boolean;
  /** Whether nothing in the error shows that a server port was reached. */
  readonly isUnanswered?: boolean;
}

/** The state that a server reports about itself. */
export interface ServerCondition {
  readonly node: string;
  readonly datacenter: string;
  readonly version: string;
  /** Milliseconds since 1970 on its clock. */
  readonly wallMs: number;
  /** The address of the leader; empty if the server knows none. */
  readonly leader: string;
  readonly voterCount: number;
  readonly isDiskFull: boolean;
  /** Whether a write to its Raft log hangs. */
  readonly isDiskStalled?: boolean | undefined;
  /** The names of the voters that it has seen return without their logs. */
  readonly emptiedVoters?: readonly string[] | undefined;
  /** Whether it has committed writes that its leader lacks. */
  readonly isDiverged?: boolean | undefined;
  /** Describes two servers with one node name, as long as this one is in no Raft group. */
  readonly nameConflict?: string | undefined;
  /** Its settings that must agree with those of others. */
  readonly settings?: readonly SettingValue[] | undefined;
  /** Why the server has no tokens although access control is on. Absent if it has them. */
  readonly tokensProblem?: string | undefined;
  /**
   * The reason why this server could not dial back to the server that asked. Empty if the dial-back
   * worked or was not requested.
   */
  readonly backCause: string;
  readonly backDetail: string;
}

/** A server as another agent sees it. */
export interface ServerFinding {
  readonly name: string;
  readonly address: string;
  /** The reason why connecting to the server failed. Absent if a connection was opened. */
  readonly failure?: LinkFailure;
  /** The status that the server reported; absent: it did not answer the request. */
  readonly condition?: ServerCondition;
  /**
   * Whether the server has announced by gossip that its disk is full, perhaps before it stopped.
   */
  readonly hasReportedFullDisk?: boolean;
  /** Whether the server has answered that this datacenter is its tenant, and so gets no status. */
  readonly isHub?: boolean;
  /** Whether its certificate is bound to its datacenter. Absent if no connection was opened. */
  readonly isCertified?: boolean;
  /** How far the server's clock is ahead of ours. Absent if unknown. */
  readonly aheadMs?: number;
}

/** A configured address through which a pool could not be joined. */
export interface JoinFinding extends LinkFailure {
  readonly address: string;
}

/** The settings of one agent or datacenter, or of several that have the same. */
export interface SettingsReport {
  /** Some of the names, as far as the caller may see them. */
  readonly names: readonly string[];
  readonly count: number;
  readonly settings: readonly SettingValue[];
}

/** Everything that an agent found out about a datacenter. */
export interface DatacenterFindings {
  readonly datacenter: string;
  readonly servers: readonly ServerFinding[];
  readonly joins: readonly JoinFinding[];
  /** Whether it was asked through a relay, so that `servers` holds just the one that answered. */
  readonly isRelayed?: boolean;
  /** The settings of its client agents. Only its own servers know them. */
  readonly clients?: readonly SettingsReport[];
  /** The gateways that its servers announce. */
  readonly gateways?: readonly GatewayFinding[];
}

/** A gateway through which a connection to each server behind it was tried. */
export interface GatewayFinding {
  readonly address: string;
  /** The result for each server; undefined: the connection was opened. */
  readonly outcomes: readonly (LinkFailure | undefined)[];
}
