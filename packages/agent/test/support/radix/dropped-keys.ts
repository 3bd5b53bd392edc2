import type { DroppedKeys } from '@konsul/runtime/tree';
import type { ByteString } from '../../../src/store/byte-string.js';
import type {} from '../../../src/store/watch-set.js';
import { entriesOf, findEntry, findPrefix, RadixNode } from './radix-node.js';

/**
 * Describes the keys below a prefix that are about to be deleted. At least one such key must exist.
 * This is as cheap as finding one key, because the result only references the subtree. The subtree
 * is searched later, and only if a request is waiting for one of the keys.
 */
export function droppedKeys<Value>(root: RadixNode<Value>, prefix: ByteString): DroppedKeys {
  let node = root;
  let depth = 0;
  while (depth < prefix.length) {
    node = node.child(prefix.charCodeAt(depth)) as RadixNode<Value>;
    depth += node.edge.length;
  }
  // Copy the nodes, since the transaction that deletes them may change them later.
  const owner = {};
  const top = node.copyFor(owner);
  const kept = new RadixNode<Value>(owner, '');
  if (depth > 0) {
    const [first] = entriesOf(node);
    top.setEdge(first?.key.slice(0, depth) ?? '');
    kept.insertChild(0, top);
  }
  const dropped = depth === 0 ? top : kept;
  return {
    size: node.entryCount,
    *keys(): Generator<ByteString> {
      for (const { key } of entriesOf(dropped)) yield key;
    },
    has: (key) => findEntry(dropped, key) !== undefined,
    hasPrefix: (position) => findPrefix(dropped, position) !== undefined,
  };
}
