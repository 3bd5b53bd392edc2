import { demandAll, listOf } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import { openRule } from '../../../request/access-rule.js';
import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import type { Filtered } from '../../../store/filtered.js';
import { listCodec, messageCodec, text } from '../../../store/message.js';
import { type FailedNode, listFailedNodes } from './failed-nodes.js';
import type { ServerCondition } from './findings.js';
import {
  type ConditionRequest,
  conditionRequestCodec,
  type ExplainRequest,
  type Explanation,
  explainRequestCodec,
  explanationCodec,
  type RelayRequest,
  relayRequestCodec,
  serverConditionCodec,
} from './messages.js';

/**
 * The status of the answering server. The method's name begins with `Status`, which exempts it from
 * rate limits, so that an overloaded server can still report its status.
 */
export const statusCondition: ServerEndpoint<ConditionRequest, ServerCondition> = {
  name: 'Status.Condition',
  isUrgent: true,
  kind: 'server',
  rule: openRule,
  request: conditionRequestCodec,
  response: serverConditionCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** Explains why a datacenter, a service or a node does not work. */
export const explainName: ServerEndpoint<ExplainRequest, Explanation> = {
  name: 'Internal.Explain',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: explainRequestCodec,
  response: explanationCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** Explains to a neighbouring datacenter why its calls are not relayed to another one. */
export const explainRelay: ServerEndpoint<RelayRequest, Explanation> = {
  name: 'Internal.ExplainRelay',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: relayRequestCodec,
  response: explanationCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** The failed nodes, which belong to the explanation of their datacenter. */
export const failedNodes: ReadEndpoint<NoRequest, readonly FailedNode[], Filtered<FailedNode>> = {
  name: 'Internal.FailedNodes',
  kind: 'read',
  rule: listOf(({ node }, may) => may({ resource: 'node', name: node, access: 'read' })),
  request: noRequestCodec,
  response: listCodec(messageCodec<FailedNode>({ node: text(1) })),
  read: (state, _request, watch) => listFailedNodes(state, watch),
};
