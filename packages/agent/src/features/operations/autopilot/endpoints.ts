import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec, outcomeCodec } from '../../../kit/plain-codecs.js';
import { outcomeOf } from '../../../kit/write-outcome.js';
import type { ServerEndpoint, WriteEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import { entryCodec } from '../../../store/command-set.js';
import {
  count,
  flag,
  many,
  maybeDecimal,
  messageCodec,
  text,
  textMap,
  texts,
} from '../../../store/message.js';
import {
  type AutopilotCommand,
  configureAutopilot,
  type StoredSettings,
  storedSettingsCodec,
} from './settings.js';

/** A server of the Raft group and its health, as the leader sees them. */
export interface ServerReport {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  /**
   * The server's status in the gossip pool: alive, leaving, left or failed; unknown if no member
   * has this id.
   */
  readonly status: string;
  readonly version: string;
  readonly isLeader: boolean;
  readonly isVoter: boolean;
  /** The time since the server's last contact with the leader; undefined if there was none. */
  readonly lastContactMs: number | undefined;
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly isHealthy: boolean;
  /** When the server last became healthy or unhealthy, as an ISO 8601 time. */
  readonly stableSince: string;
  /** The metadata of the server's node in the catalogue. */
  readonly meta: Readonly<Record<string, string>>;
  /** The server's redundancy zone; empty if it has none. */
  readonly zone: string;
  /** The value of the server's `upgrade_version_tag`; empty if it has none. */
  readonly upgradeVersion: string;
  readonly isTargetVersion: boolean;
  /** Whether the server is configured never to vote. */
  readonly isReadReplica: boolean;
  /** Whether the server has no vote, and can replace a voter that fails. */
  readonly isStandby: boolean;
}

/** A healthy voter that cannot call another one, by their names. */
export interface BrokenLink {
  readonly from: string;
  readonly to: string;
  /** The address that was called, and the error. */
  readonly failure: string;
}

/** Whether a link is between these two servers, in either direction. */
export function isBetween({ from, to }: BrokenLink, one: string, other: string): boolean {
  return (from === one && to === other) || (from === other && to === one);
}

/** Names each pair of servers once, in a sentence without its full stop. */
export function describeLinks(links: readonly BrokenLink[]): readonly string[] {
  return links.flatMap(({ from, to }) => {
    const isMutual = links.some((back) => back.from === to && back.to === from);
    if (!isMutual) return `${from} cannot call ${to}`;
    return from < to ? `${from} and ${to} cannot call each other` : [];
  });
}

/** The health of the Raft group. */
export interface AutopilotReport {
  readonly isHealthy: boolean;
  /** How many more voters may fail before no leader can be elected. */
  readonly failureTolerance: number;
  readonly servers: readonly ServerReport[];
  /** A sentence for operators while the leader changes often. */
  readonly warnings: readonly string[];
  /** Problems of zones and versions, as sentences for operators. */
  readonly placementWarnings: readonly string[];
  /** The phase of an automated upgrade; empty without `upgrade_version_tag`. */
  readonly upgradeStatus: string;
  readonly targetVersion: string;
  readonly brokenLinks: readonly BrokenLink[];
}

/** All warnings of a report. */
export function warningsOf(report: AutopilotReport): readonly string[] {
  return [...describeLinks(report.brokenLinks), ...report.warnings, ...report.placementWarnings];
}

/** How many servers may fail one after the other, if standbys have the time to replace them. */
export function optimisticTolerance(report: AutopilotReport): number {
  const { servers, failureTolerance, brokenLinks } = report;
  // A standby gets its vote only from a leader, and the remaining voters may elect none.
  if (brokenLinks.length > 0) return failureTolerance;
  if (!servers.some(({ isLeader }) => isLeader)) return failureTolerance;
  return failureTolerance + servers.filter((one) => one.isStandby && one.isHealthy).length;
}

/** Codec of {@link AutopilotReport}. */
export const autopilotReportCodec: Codec<AutopilotReport> = messageCodec({
  isHealthy: flag(1),
  failureTolerance: count(2),
  servers: many(
    3,
    messageCodec<ServerReport>({
      id: text(1),
      name: text(2),
      address: text(3),
      status: text(4),
      version: text(5),
      isLeader: flag(6),
      isVoter: flag(7),
      lastContactMs: maybeDecimal(8),
      lastTerm: count(9),
      lastIndex: count(10),
      isHealthy: flag(11),
      stableSince: text(12),
      meta: textMap(13),
      zone: text(14),
      upgradeVersion: text(15),
      isTargetVersion: flag(16),
      isReadReplica: flag(17),
      isStandby: flag(18),
    }),
  ),
  warnings: texts(4),
  placementWarnings: texts(5),
  upgradeStatus: text(6),
  targetVersion: text(7),
  brokenLinks: many(8, messageCodec<BrokenLink>({ from: text(1), to: text(2), failure: text(3) })),
});

const operatorReadRule = demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]);
const commandCodec: Codec<AutopilotCommand> = entryCodec(configureAutopilot);

/**
 * The servers with their health. If there is no leader, the server that is asked reports its own
 * view.
 */
export const autopilotState: ServerEndpoint<NoRequest, AutopilotReport> = {
  name: 'Operator.AutopilotState',
  kind: 'server',
  rule: operatorReadRule,
  request: noRequestCodec,
  response: autopilotReportCodec,
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};

/**
 * The current settings of autopilot. Until an operator changes them for all servers, they come from
 * the leader's configuration.
 */
export const autopilotSettings: ServerEndpoint<NoRequest, StoredSettings> = {
  name: 'Operator.AutopilotSettings',
  kind: 'server',
  rule: operatorReadRule,
  request: noRequestCodec,
  response: storedSettingsCodec,
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};

/**
 * Changes the settings of all servers. A conditional change answers false if the settings were
 * changed since the caller read them.
 */
export const autopilotApply: WriteEndpoint<AutopilotCommand, boolean> = {
  name: 'Operator.AutopilotApply',
  kind: 'write',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'write' }]),
  request: commandCodec,
  response: outcomeCodec,
  command: (command) => commandCodec.encode(command),
  answer: outcomeOf,
};
