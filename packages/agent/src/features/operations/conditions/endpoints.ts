import { demandAll, listOf } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { count, listCodec, many, messageCodec, text, texts } from '../../../store/message.js';
import type { Condition } from '../../../telemetry/condition-kinds.js';

/** All conditions of one agent. It replaces the agent's former report. */
export interface ConditionReport {
  readonly node: string;
  readonly conditions: readonly Condition[];
}

/** A condition with its node. `sinceWallMs` is 0 if only gossip has told of it. */
export interface NodeCondition extends Condition {
  readonly node: string;
}

export interface ReportAnswer {
  /** The size of the datacenter, by which the leader keeps the report. */
  readonly memberCount: number;
}

export interface ConditionList {
  readonly conditions: readonly NodeCondition[];
  /** The reasons why the list may be incomplete. Each continues the words "Not checked:". */
  readonly unchecked: readonly string[];
}

const conditionFields = {
  name: text(1),
  subject: text(2),
  service: text(3),
  evidence: text(4),
  sinceWallMs: count(5),
};

export const conditionsReport: ServerEndpoint<ConditionReport, ReportAnswer> = {
  name: 'Conditions.Report',
  isUrgent: true,
  kind: 'server',
  rule: demandAll(({ node }) => [{ resource: 'node', name: node, access: 'write' }]),
  request: messageCodec<ConditionReport>({
    node: text(1),
    conditions: many(2, messageCodec<Condition>(conditionFields)),
  }),
  response: messageCodec<ReportAnswer>({ memberCount: count(1) }),
  isLeaderOnly: true,
  isRepeatable: true,
};

/** The conditions that concern the node, the service or the datacenter of a name. */
export const conditionsList: ServerEndpoint<{ readonly name: string }, ConditionList> = {
  name: 'Conditions.List',
  isUrgent: true,
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: messageCodec<{ readonly name: string }>({ name: text(1) }),
  response: messageCodec<ConditionList>({
    conditions: many(1, messageCodec<NodeCondition>({ ...conditionFields, node: text(6) })),
    unchecked: texts(2),
  }),
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};

/** The number of a service's instances that lookups give, although they refuse connections. */
export interface RefusingCount {
  readonly service: string;
  readonly count: number;
}

/** Counts the condition `listens-on-loopback` by service, on the nodes that the caller may read. */
export const conditionsRefusing: ServerEndpoint<NoRequest, readonly RefusingCount[]> = {
  name: 'Conditions.Refusing',
  kind: 'server',
  rule: listOf(({ service }, may) => may({ resource: 'service', name: service, access: 'read' })),
  request: noRequestCodec,
  response: listCodec(messageCodec<RefusingCount>({ service: text(1), count: count(2) })),
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};
