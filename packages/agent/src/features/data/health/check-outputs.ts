import { demandAll, refusalFor } from '../../../kit/access-rules.js';
import { textsCodec } from '../../../kit/plain-codecs.js';
import type { AclPermissions } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { many, messageCodec, nested, text } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import type { CheckDefinition, NodeDefinition } from '../catalog/model.js';
import { checkCodec, nodeCodec } from '../catalog/records.js';
import { checkTable } from '../catalog/table.js';
import { checkWriteDemands } from '../catalog/write-rights.js';

/** The most checks in one request. It also bounds the tokens that a request makes a server look up. */
export const OUTPUT_COUNT_MAX = 256;
/** The size of the largest request. An agent sends the outputs of a larger one with registrations. */
export const OUTPUT_BYTES_MAX = 524_288;

/** Checks of one node that have a new output and the same status, each with its own token. */
export interface CheckOutputs {
  readonly node: NodeDefinition;
  readonly outputs: readonly CheckOutput[];
}

export interface CheckOutput {
  readonly check: CheckDefinition;
  readonly token: string;
}

/**
 * Writes the outputs of many services in one registration.
 * Answers with the ids of the checks that it has left out. Each check is judged by its own token,
 * so the token of the request needs no right: it names the caller, for whom the cost counts.
 */
export const healthCheckOutputs: ServerEndpoint<CheckOutputs, readonly string[]> = {
  name: 'Health.CheckOutputs',
  // An agent sends one request at a time, so a change of status would wait in a queue with this one.
  isUrgent: true,
  kind: 'server',
  isWrite: true,
  rule: demandAll(() => []),
  request: messageCodec<CheckOutputs>({
    node: nested(1, nodeCodec as Codec<NodeDefinition>),
    outputs: many(
      2,
      messageCodec<CheckOutput>({
        check: nested(1, checkCodec as Codec<CheckDefinition>),
        token: text(2),
      }),
    ),
  }),
  response: textsCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/**
 * Whether a check may be part of the registration: it is stored with this status and service, and
 * its token may write it. The answer does not say which is missing, so it reveals nothing.
 */
export function isOutputWritable(
  state: State,
  node: string,
  check: CheckDefinition,
  may: AclPermissions,
): boolean {
  const stored = treeOf(state, checkTable).get(tableKey(node, check.checkId));
  if (stored?.status !== check.status || stored.serviceId !== check.serviceId) return false;
  return refusalFor(checkWriteDemands(state, node, check), may) === undefined;
}
