/** A row of a table that a command has printed: its cells by the titles of their columns. */
export type TableRow = Readonly<Record<string, string>>;

/**
 * Reads a table that a command has printed: titles first, with two or more spaces between columns.
 */
export function parseTable(text: string): readonly TableRow[] {
  const [titles = [], ...rows] = text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => line.trim().split(/ {2,}/));
  return rows.map((row) =>
    Object.fromEntries(titles.map((title, column) => [title, row[column] ?? ''])),
  );
}
