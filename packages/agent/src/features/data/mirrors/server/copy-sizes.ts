import { PrefixSums, type Tree } from '@konsul/runtime/tree/internal';
import { type State, treeOf } from '../../../../store/state.js';
import { bytesOfRow, type StoredRow } from '../../kv/row-bytes.js';
import { kvTable, tombstoneTable } from '../../kv/table.js';
import type { KeyChange } from '../commands.js';
import { type CopySize, deletedBytesMaxOf } from '../quota.js';
import type { Content, Copy } from '../table.js';

/** Measures one copy in short steps. It counts keys as the source does, so that both agree on a size. */
export class CopySizes {
  readonly #copy: Pick<Copy, 'key' | 'prefix'>;
  readonly #deletedBytesMax: number;
  readonly #sums = new PrefixSums<StoredRow>();

  constructor(copy: Pick<Copy, 'key' | 'prefix'>, bytesMax: number) {
    this.#copy = copy;
    this.#deletedBytesMax = deletedBytesMaxOf(bytesMax);
  }

  *of(
    state: State,
    folder: Content | undefined,
    changes: readonly KeyChange[],
  ): Generator<undefined, CopySize> {
    const folderBytes = folder ? bytesOfRow({ key: this.#copy.prefix, value: folder.value }) : 0;
    const liveBytes = folderBytes + (yield* this.#sumOf(treeOf(state, kvTable)));
    const all = yield* this.#sumOf(treeOf(state, tombstoneTable));
    // A sum costs only the changed pages. The exact number costs all keys, and matters only above the bound.
    const revived = all > this.#deletedBytesMax ? yield* this.#revivedBytes(state, changes) : 0;
    return { liveBytes, deletedBytes: all - revived };
  }

  /** The bytes of the tombstones whose keys exist, or are written by the changes. */
  *#revivedBytes(state: State, changes: readonly KeyChange[]): Generator<undefined, number> {
    const [pairs, tombstones] = [treeOf(state, kvTable), treeOf(state, tombstoneTable)];
    let bytes = 0;
    for (const { key } of pairs.entries(this.#copy.key)) {
      if (tombstones.get(key) !== undefined) bytes += this.#bytesOf({ key });
      yield;
    }
    for (const { name, isDeleted } of changes) {
      const key = this.#copy.key + name;
      const isNew = !isDeleted && pairs.get(key) === undefined;
      if (isNew && tombstones.get(key) !== undefined) bytes += this.#bytesOf({ key });
      yield;
    }
    return bytes;
  }

  #sumOf<Row extends StoredRow>(tree: Tree<Row>): Generator<undefined, number> {
    return this.#sums.of(tree as Tree<StoredRow>, this.#copy.key, (row) => this.#bytesOf(row));
  }

  #bytesOf(row: StoredRow): number {
    const { key, prefix } = this.#copy;
    return row.key === key ? 0 : bytesOfRow(row) - key.length + prefix.length;
  }
}
