// An immutable B+ tree for replicated states. Its keys are ordered by their UTF-16 code units.

export { Cursor } from './cursor.js';
export type { DroppedKeys } from './dropped-keys.js';
export type { LeafFormat, TreeEntry } from './leaf-format.js';
export type { Page } from './page.js';
export type { TreeShape } from './page-editor.js';
export type { TreeCommit, TreeWatch } from './tree.js';
export { emptyTree, Tree, TreeTransaction } from './tree.js';
