/** One line of a table. */
export interface Row {
  /** The line number in the text, from 1 on. */
  readonly line: number;
  readonly cells: readonly string[];
}

/** The usual signs for a missing number in published tables. */
const NOTHING = /^(?:|-+|[–—]|n\/?a|nan)$/i;

export function isEmpty(cell: string): boolean {
  return NOTHING.test(cell);
}

export function isNumber(cell: string): boolean {
  return cell !== '' && !Number.isNaN(Number(cell));
}

/** The first line by which Excel's files name their separator. */
const SEPARATOR_LINE = /^\s*"?sep=(.)"?[,;]*$/i;

/**
 * Reads the cells of a table, separated by semicolons, tabs, commas or spaces. Lines that begin with
 * `#` are ignored, and so is what spreadsheets add: titles, empty rows and empty outer columns.
 */
export function readTable(text: string): readonly Row[] {
  const all = text.split(/\r\n?|\n/).map((content, index) => ({ line: index + 1, content }));
  const named = SEPARATOR_LINE.exec(all[0]?.content ?? '')?.[1];
  const lines = all
    .slice(named === undefined ? 0 : 1)
    .filter(({ content }) => /[^\s,;"]/.test(content) && !/^\s*"?#/.test(content));
  const separator = named?.trim() || separatorOf(lowerHalf(lines).map(({ content }) => content));
  if (separator === undefined) return alignBlanks(withoutTitles(lines.map(splitAtBlanks)));
  const rows = lines.map(({ line, content }) => ({ line, cells: splitAt(separator, content) }));
  return withoutMargins(withoutTitles(rows));
}

/** The lines from which the form of a table is judged, since a title may hold anything. */
function lowerHalf<Line>(lines: readonly Line[]): readonly Line[] {
  return lines.slice(-Math.max(2, Math.ceil(lines.length / 2)));
}

function widthOf(rows: readonly Row[]): number {
  return rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
}

/** Splits a line at the separators outside of double quotes. */
function splitAt(separator: string, content: string): string[] {
  const cells = [''];
  for (const [piece] of content.matchAll(/"[^"]*"|./g)) {
    if (piece === separator) cells.push('');
    else cells[cells.length - 1] += piece;
  }
  return cells.map((cell) => withPoint(cell.trim().replace(/^"(.*)"$/, '$1')));
}

/** Drops the first lines that hold text, but not a name for each column. */
function withoutTitles(rows: readonly Row[]): readonly Row[] {
  const width = widthOf(lowerHalf(rows));
  const isTitle = ({ cells }: Row): boolean => {
    const filled = cells.filter((cell) => !isEmpty(cell));
    if (filled.every(isNumber)) return false;
    if (filled.length === 1 && width > 2) return true;
    return cells.length > width || cells.length < width - 1;
  };
  return rows.slice(
    Math.max(
      0,
      rows.findIndex((row) => !isTitle(row)),
    ),
  );
}

/** Drops the columns at both ends that are empty in every row. */
function withoutMargins(rows: readonly Row[]): readonly Row[] {
  const isUsed = (column: number): boolean => rows.some(({ cells }) => cells[column]);
  let [start, end] = [0, widthOf(rows)];
  while (end > 0 && !isUsed(end - 1)) end -= 1;
  while (start < end && !isUsed(start)) start += 1;
  return rows.map(({ line, cells }) => ({ line, cells: cells.slice(start, end) }));
}

/** The separator of the cells; undefined for spaces. */
function separatorOf(lines: readonly string[]): string | undefined {
  const sign = [';', '\t', ','].find((each) => lines.some((line) => line.includes(each)));
  // Commas are decimal commas, not separators, if every comma is between digits and the numbers are
  // separated by spaces.
  const isDecimal = lines.every((line) => /\d\s+\d/.test(line) && !/(^|\D),|,(\D|$)/.test(line));
  return sign === ',' && isDecimal ? undefined : sign;
}

function withPoint(cell: string): string {
  return /^\d+,\d+$/.test(cell) ? cell.replace(',', '.') : cell;
}

function splitAtBlanks({ line, content }: { line: number; content: string }): Row {
  return { line, cells: content.trim().split(/\s+/).map(withPoint) };
}

/**
 * In a table separated by spaces, empty cells are lost when a line is split. This puts them back:
 * the corner cell before the names, or the diagonal.
 */
function alignBlanks(rows: readonly Row[]): readonly Row[] {
  const [head, second] = rows;
  if (head === undefined || second === undefined) return rows;
  if (head.cells.length === second.cells.length - 1) {
    return [{ ...head, cells: ['', ...head.cells] }, ...rows.slice(1)];
  }
  if (rows.some(({ cells }) => cells.length !== rows.length - 1)) return rows;
  return rows.map(({ line, cells }, index) => ({
    line,
    cells: [...cells.slice(0, index), '', ...cells.slice(index)],
  }));
}
