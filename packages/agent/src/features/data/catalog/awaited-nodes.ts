import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { count, messageCodec, text, texts } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import { defineTable, type Table } from '../../../store/table.js';

/** An imported node whose agent has yet to join. */
export interface AwaitedNode {
  /** Invariant: between log entries, this node is in the catalogue. */
  readonly node: string;
  /** The end of the wait, on the wall clock. */
  readonly untilMs: number;
}

/**
 * The leader does not reap these nodes although gossip lacks them. Their sessions do not expire
 * either, since the holders renew them through the agent that is missing.
 */
export const awaitedNodeTable: Table<AwaitedNode> = defineTable({
  name: 'awaitedNodes',
  number: 86,
  isIndexed: false,
  record: messageCodec({ node: text(1), untilMs: count(2) }),
  key: ({ node }) => tableKey(node),
  keys: {},
});

/** Returns the wait for a node's agent; undefined: there is none. */
export function awaitedNode(state: State, node: string): AwaitedNode | undefined {
  return treeOf(state, awaitedNodeTable).get(tableKey(node));
}

/** Ends the wait for nodes whose agents have joined. The leader reaps the others when time is up. */
export const endWaitsCommand: Command<'catalog-end-waits', { readonly nodes: readonly string[] }> =
  defineCommand({
    type: 'catalog-end-waits',
    number: 86,
    growth: 'none',
    format: () => 4,
    body: messageCodec({ nodes: texts(1) }),
    reduce(transaction, { nodes }) {
      for (const node of nodes) transaction.table(awaitedNodeTable).delete(tableKey(node));
      return undefined;
    },
  });
