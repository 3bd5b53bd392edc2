import { Tree, type TreeEntry, TreeTransaction } from '@konsul/runtime/tree';
import { vi } from 'vitest';

type Scan = (this: unknown, prefix?: string) => Iterable<TreeEntry<unknown>>;

/** Counts the rows that `work` takes from the state's trees: a measure of work that needs no clock. */
export function countVisitedRows(work: () => void): number {
  let count = 0;
  function* counted(rows: Iterable<TreeEntry<unknown>>): Generator<TreeEntry<unknown>> {
    for (const row of rows) {
      count += 1;
      yield row;
    }
  }
  const spy = (trees: object, method: string, isCopy = false): { mockRestore(): void } => {
    const methods = trees as Record<string, Scan>;
    const scan = methods[method]!;
    return vi.spyOn(methods, method).mockImplementation(function (this: unknown, prefix) {
      const rows = counted(scan.call(this, prefix));
      return isCopy ? [...rows] : rows;
    });
  };
  const spies = [
    spy(Tree.prototype, 'entries'),
    spy(TreeTransaction.prototype, 'entries', true),
    spy(TreeTransaction.prototype, 'scan'),
  ];
  try {
    work();
  } finally {
    for (const one of spies) one.mockRestore();
  }
  return count;
}
