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

/**
 * Reads the cells of a table, separated by semicolons, tabs, commas or spaces. Empty lines and
 * lines that begin with `#` are ignored.
 */
export function readTable(text: string): readonly Row[] {
  const lines = text
    .split(/\r\n?|\n/)
    .map((content, index) => ({ line: index + 1, content }))
    .filter(({ content }) => content.trim() !== '' && !content.trim().startsWith('#'));
  const separator = separatorOf(lines.map(({ content }) => content));
  if (separator === undefined) return alignBlanks(lines.map(splitAtBlanks));
  return lines.map(({ line, content }) => {
    const cells = content.split(separator).map((cell) => cell.trim().replace(/^"(.*)"$/, '$1'));
    return { line, cells: separator === ',' ? cells : cells.map(withPoint) };
  });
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
