import type * as api from '@konsul/client/api';
import { listOf } from '../../../kit/access-rules.js';
import {
  type NameRequest,
  type NoRequest,
  nameRequestCodec,
  noRequestCodec,
} from '../../../kit/plain-codecs.js';
import type { AclPermissions } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { Hidden } from '../../../request/lists/sharing.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut, filterMap } from '../../../store/filtered.js';
import {
  count,
  listCodec,
  many,
  maybeCodec,
  maybeNested,
  messageCodec,
  text,
} from '../../../store/message.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { ownChecks } from '../../data/catalog/checks.js';
import { checkTable, nodeTable, serviceTable } from '../../data/catalog/table.js';
import { countSharing, hiddenBy, mayReadAll, toRead } from './count-sharing.js';
import { type Labels, labelsCodec, type ShortInstance, shortInstanceCodec } from './messages.js';
import { decidingCheck, instanceShortener, outputOf } from './short-instances.js';

/** A node with its own checks and the instances on it. */
export interface NodeDetail {
  readonly node: string;
  readonly address: string;
  readonly checks: readonly api.UiCheck[];
  readonly instances: readonly ShortInstance[];
  readonly labels?: Labels | undefined;
}

/** A node in the list of all nodes. */
export interface ShortNode extends Omit<api.UiNode, 'Meta'> {
  readonly labels?: Labels | undefined;
}

/** Every node with its health and the number of its instances. */
export const uiNodes: ReadEndpoint<NoRequest, readonly ShortNode[], Filtered<ShortNode>> = {
  name: 'Ui.Nodes',
  kind: 'read',
  rule: listOf(({ Node }, may) => may({ resource: 'node', name: Node, access: 'read' })),
  request: noRequestCodec,
  response: listCodec(
    messageCodec<ShortNode>({
      Node: text(1),
      Address: text(2),
      Status: text(3),
      CheckName: text(4),
      InstanceCount: count(5),
      labels: maybeNested(6, labelsCodec),
    }),
  ),
  sharing: countSharing<ShortNode>(({ Node }) => Node, shortNodes),
  read: (state, _request, watch) => ({
    index: watchNodes(state, '', watch),
    value: filterMap(shortNodes(state, mayReadAll), (one) =>
      one instanceof Hidden ? filteredOut : one,
    ),
  }),
};

/** The nodes that a caller may read, each with the number of its instances that the caller may read. */
function* shortNodes(
  state: State,
  may: AclPermissions,
): Generator<ShortNode | Hidden | typeof filteredOut> {
  const instances = treeOf(state, serviceTable);
  const readsAll = may({ ...toRead('service', ''), isPrefix: true });
  for (const { value } of treeOf(state, nodeTable).entries()) {
    const { node, address, meta } = value;
    if (!may(toRead('node', node))) {
      yield hiddenBy(may, toRead('node', node));
      continue;
    }
    let InstanceCount = instances.count(tableKey(node));
    for (const instance of readsAll ? [] : instances.entries(tableKey(node))) {
      const demand = toRead('service', instance.value.service);
      const isReadable = may(demand);
      if (!isReadable) InstanceCount -= 1;
      yield isReadable ? filteredOut : hiddenBy(may, demand);
    }
    const { status = 'passing', name = '' } = decidingCheck(ownChecks(state, node)) ?? {};
    const labels = { tags: [], meta };
    yield { Node: node, Address: address, Status: status, CheckName: name, InstanceCount, labels };
  }
}

/** One node; undefined if the catalogue does not have it, or the caller may not see it. */
export const uiNode: ReadEndpoint<NameRequest, NodeDetail | undefined> = {
  name: 'Ui.Node',
  kind: 'read',
  rule: {
    authorise: () => undefined,
    show(detail, may) {
      if (detail === undefined) return { value: undefined, isTrimmed: false };
      if (!may({ resource: 'node', name: detail.node, access: 'read' })) {
        return { value: undefined, isTrimmed: true };
      }
      const instances = detail.instances.filter(({ service }) =>
        may({ resource: 'service', name: service, access: 'read' }),
      );
      const isTrimmed = instances.length < detail.instances.length;
      return { value: { ...detail, instances }, isTrimmed };
    },
  },
  request: nameRequestCodec,
  response: maybeCodec(
    messageCodec<NodeDetail>({
      node: text(1),
      address: text(2),
      checks: many(
        3,
        messageCodec<api.UiCheck>({
          CheckID: text(1),
          Name: text(2),
          Status: text(3),
          Output: text(4),
        }),
      ),
      instances: many(4, shortInstanceCodec),
      labels: maybeNested(5, labelsCodec),
    }),
  ),
  read: (state, { name }, watch) => ({
    index: watchNodes(state, tableKey(name), watch),
    value: nodeDetail(state, name),
  }),
};

/** Watches the nodes with this key prefix, their services and their checks. @returns their index. */
export function watchNodes(state: State, prefix: string, watch: WatchSet): number {
  for (const { name } of [nodeTable, serviceTable, checkTable]) watch.addPrefix(name, prefix);
  return tablesIndex(state, nodeTable, serviceTable, checkTable);
}

function nodeDetail(state: State, name: string): NodeDetail | undefined {
  const node = treeOf(state, nodeTable).get(tableKey(name));
  if (node === undefined) return undefined;
  const shorten = instanceShortener(state);
  return {
    node: node.node,
    address: node.address,
    labels: { tags: [], meta: node.meta },
    checks: ownChecks(state, name).map((check) => ({
      CheckID: check.checkId,
      Name: check.name,
      Status: check.status,
      Output: outputOf(check),
    })),
    instances: Array.from(treeOf(state, serviceTable).entries(tableKey(name)), ({ value }) =>
      shorten({ node, service: value }),
    ),
  };
}
