import {
  type NameRequest,
  type NoRequest,
  nameRequestCodec,
  noRequestCodec,
} from '../../../kit/plain-codecs.js';
import { listOf } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Filtered, filterMap } from '../../../store/filtered.js';
import { count, listCodec, many, maybeCodec, messageCodec, text } from '../../../store/message.js';
import { listValues } from '../../../store/read-table.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { ownChecks } from '../../data/catalog/checks.js';
import { checkTable, nodeTable, serviceTable } from '../../data/catalog/table.js';
import { type ShortInstance, shortInstanceCodec } from './messages.js';
import { decidingCheck, instanceShortener, outputOf } from './short-instances.js';

/** A node as a row of a table. */
export interface ShortNode {
  readonly node: string;
  readonly address: string;
  /** The worst status of the node's own checks. */
  readonly status: string;
  /** The name of the check with this status; empty if all pass. */
  readonly checkName: string;
  readonly instanceCount: number;
}

/** A check of a node itself. */
export interface ShortCheck {
  readonly id: string;
  readonly name: string;
  readonly status: string;
  readonly output: string;
}

/** A node with its own checks and the instances on it. */
export interface NodeDetail {
  readonly node: string;
  readonly address: string;
  readonly checks: readonly ShortCheck[];
  readonly instances: readonly ShortInstance[];
}

/** Every node with its health and the number of its instances. */
export const uiNodes: ReadEndpoint<NoRequest, readonly ShortNode[], Filtered<ShortNode>> = {
  name: 'Ui.Nodes',
  kind: 'read',
  rule: listOf(({ node }, may) => may({ resource: 'node', name: node, access: 'read' })),
  request: noRequestCodec,
  response: listCodec(
    messageCodec<ShortNode>({
      node: text(1),
      address: text(2),
      status: text(3),
      checkName: text(4),
      instanceCount: count(5),
    }),
  ),
  read(state, _request, watch) {
    const index = watchNodes(state, '', watch);
    const value = filterMap(listValues(state, nodeTable, watch).value, ({ node, address }) => {
      const { status = 'passing', name = '' } = decidingCheck(ownChecks(state, node)) ?? {};
      const instanceCount = treeOf(state, serviceTable).count(tableKey(node));
      return { node, address, status, checkName: name, instanceCount };
    });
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
        messageCodec<ShortCheck>({ id: text(1), name: text(2), status: text(3), output: text(4) }),
      ),
      instances: many(4, shortInstanceCodec),
    }),
  ),
  read: (state, { name }, watch) => ({
    index: watchNodes(state, tableKey(name), watch),
    value: nodeDetail(state, name),
  }),
};

/** Watches the nodes with this key prefix, their services and their checks. @returns their index. */
function watchNodes(state: State, prefix: string, watch: WatchSet): number {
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
    checks: ownChecks(state, name).map((check) => ({
      id: check.checkId,
      name: check.name,
      status: check.status,
      output: outputOf(check),
    })),
    instances: Array.from(treeOf(state, serviceTable).entries(tableKey(name)), ({ value }) =>
      shorten({ node, service: value }),
    ),
  };
}
