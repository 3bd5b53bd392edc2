import type * as api from '@konsul/client/api';
import { listOf } from '../../../kit/access-rules.js';
import {
  type NameRequest,
  type NoRequest,
  nameRequestCodec,
  noRequestCodec,
} from '../../../kit/plain-codecs.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Filtered, filterMap } from '../../../store/filtered.js';
import {
  count,
  listCodec,
  many,
  maybeCodec,
  maybeNested,
  messageCodec,
  text,
} from '../../../store/message.js';
import { listValues } from '../../../store/read-table.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { ownChecks } from '../../data/catalog/checks.js';
import { checkTable, nodeTable, serviceTable } from '../../data/catalog/table.js';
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
  read(state, _request, watch) {
    const index = watchNodes(state, '', watch);
    const value = filterMap(
      listValues(state, nodeTable, watch).value,
      ({ node, address, meta }) => {
        const { status = 'passing', name = '' } = decidingCheck(ownChecks(state, node)) ?? {};
        const InstanceCount = treeOf(state, serviceTable).count(tableKey(node));
        const labels = { tags: [], meta };
        return {
          Node: node,
          Address: address,
          Status: status,
          CheckName: name,
          InstanceCount,
          labels,
        };
      },
    );
    return { index, value };
  },
};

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
