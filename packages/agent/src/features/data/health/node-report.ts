import { demandAll } from '../../../kit/access-rules.js';
import { textsCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { many, messageCodec, nested } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import { withoutCheckSecrets } from '../catalog/check-secrets.js';
import { loweredCheck } from '../catalog/lowered-checks.js';
import type {
  CheckDefinition,
  HealthCheck,
  NodeDefinition,
  Registration,
} from '../catalog/model.js';
import { checkCodec, nodeCodec } from '../catalog/records.js';
import { checkTable, serviceTable } from '../catalog/table.js';
import { nodeWriteDemands } from '../catalog/write-rights.js';

/** The results of checks of services whose own tokens the catalogue refuses. */
export type NodeReport = Pick<Registration, 'node' | 'checks'>;

/**
 * Lets `node:write` make the checks of its node's services worse, and undo that. That right can
 * already deregister these services. Answers with the ids of the checks that did not get the
 * reported status.
 */
export const healthNodeReport: ServerEndpoint<NodeReport, readonly string[]> = {
  name: 'Health.NodeReport',
  isUrgent: true,
  kind: 'server',
  rule: demandAll(({ node }, state) => nodeWriteDemands(state, node)),
  request: messageCodec<NodeReport>({
    node: nested(1, nodeCodec as Codec<NodeDefinition>),
    checks: many(2, checkCodec as Codec<CheckDefinition>),
  }),
  response: textsCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

export interface ReportPlan {
  /** Each has the `modifyIndex` of the check that it replaces, or 0. */
  readonly writes: readonly HealthCheck[];
  readonly differingIds: readonly string[];
}

/** Finds the writes for a report. They add no service, and move no check to another one. */
export function planReport(state: State, { node: { node }, checks }: NodeReport): ReportPlan {
  const writes: HealthCheck[] = [];
  const differingIds: string[] = [];
  for (const reported of checks) {
    const { checkId, serviceId, status } = reported;
    const service = treeOf(state, serviceTable).get(tableKey(node, serviceId));
    const stored = treeOf(state, checkTable).get(tableKey(node, checkId));
    if (service === undefined || tableKey(stored?.serviceId ?? serviceId) !== tableKey(serviceId)) {
      differingIds.push(checkId);
      continue;
    }
    const check = loweredCheck(stored, { ...withoutCheckSecrets(reported), node: service.node });
    if ((check?.status ?? 'passing') !== status) differingIds.push(checkId);
    if (check === undefined || check === stored) continue;
    const modifyIndex = stored?.modifyIndex ?? 0;
    writes.push({ ...check, serviceName: '', serviceTags: [], createIndex: 0, modifyIndex });
  }
  return { writes, differingIds };
}
