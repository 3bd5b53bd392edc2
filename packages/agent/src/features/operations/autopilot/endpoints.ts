import { type NoRequest, noRequestCodec, outcomeCodec } from '../../../kit/plain-codecs.js';
import { outcomeOf } from '../../../kit/write-outcome.js';
import { demandAll } from '../../../request/access-rule.js';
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
}

/** The health of the Raft group. */
export interface AutopilotReport {
  readonly isHealthy: boolean;
  /** How many more voters may fail before no leader can be elected. */
  readonly failureTolerance: number;
  readonly servers: readonly ServerReport[];
  /** Problems of the group as a whole, as sentences for operators. */
  readonly warnings: readonly string[];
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
    }),
  ),
  warnings: texts(4),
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
