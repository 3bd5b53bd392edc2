import { escapeControls } from '../escape-controls.js';

/**
 * Formats columns as Consul and Serf do: each column is as wide as its widest entry, with two spaces between
 * columns and no spaces at the end of a line. The result has no final line end. Control characters
 * are escaped, so that no entry can forge a row.
 */
export function formatTable(given: readonly (readonly string[])[], gapWidth = 2): string {
  const rows = given.map((row) => row.map((entry) => escapeControls(entry)));
  const widths: number[] = [];
  for (const row of rows) {
    for (const [column, entry] of row.entries()) {
      widths[column] = Math.max(widths[column] ?? 0, widthOf(entry));
    }
  }
  return rows
    .map((row) =>
      row
        .map((entry, column) =>
          column === row.length - 1
            ? entry
            : entry + ' '.repeat((widths[column] ?? 0) + gapWidth - widthOf(entry)),
        )
        .join(''),
    )
    .join('\n');
}

/** Counts characters, not UTF-16 code units. */
function widthOf(entry: string): number {
  return [...entry].length;
}
