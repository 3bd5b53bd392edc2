import { SimulationError } from '../simulation-error.js';
import { isEmpty, isNumber, type Row, readTable } from './number-table.js';

/** Latencies in one direction between places, in milliseconds. */
export interface LatencyMatrix {
  readonly places: readonly string[];
  /**
   * Latency from each row to each column. Where nothing was measured, it is the largest latency of the row.
   */
  readonly oneWayMs: readonly (readonly number[])[];
}

export interface MatrixOptions {
  /**
   * Whether the numbers are round-trip times or one-way latencies. Round-trip times are halved to
   * get one-way latencies.
   */
  readonly kind: 'rtt' | 'one-way';
  readonly unit: 'ms' | 's';
}

const PLACE_COUNT_MAX = 10_000;
const LATENCY_MS_MAX = 3_600_000;

/**
 * Reads a square table of numbers. The first line may hold the names of the places, after a corner
 * cell; each further line then begins with its place's name. Cells are separated by commas,
 * semicolons (which allow decimal commas), tabs or spaces. The diagonal may be empty.
 *
 * @throws SimulationError `DESCRIPTION_SYNTAX` with the line.
 */
export function parseLatencyMatrix(text: string, options: MatrixOptions): LatencyMatrix {
  const all = readTable(text);
  const head = all[0]?.cells ?? [];
  const isPlain = hasNoNames(all);
  const places = isPlain ? head.map((_, index) => `${index}`) : head.slice(1);
  const rows = isPlain ? all : withoutNames(all.slice(1), places);
  if (places.length === 0 || rows.length !== places.length || rows.length > PLACE_COUNT_MAX) {
    throw syntaxError(
      1,
      `${places.length} columns and ${rows.length} rows do not form a square table`,
    );
  }
  const factor = (options.unit === 's' ? 1000 : 1) * (options.kind === 'rtt' ? 0.5 : 1);
  const oneWayMs = rows.map(({ line, cells }, row) => {
    if (cells.length !== places.length) {
      throw syntaxError(line, `${cells.length} numbers for ${places.length} columns`);
    }
    return cells.map((cell, column) => {
      if (row === column && isEmpty(cell)) return 0;
      const value = Number(cell) * factor;
      if (cell !== '' && value >= 0 && value <= LATENCY_MS_MAX) return value;
      throw syntaxError(line, `${cell || 'nothing'} is not a latency`);
    });
  });
  return { places, oneWayMs: oneWayMs.map(fillGaps) };
}

/**
 * Whether the first line holds latencies instead of names. If that line alone is ambiguous, the
 * table counts as having no names when its whole diagonal is empty and all other cells are numbers.
 */
function hasNoNames(rows: readonly Row[]): boolean {
  const head = rows[0]?.cells ?? [];
  if (head.every(isNumber)) return true;
  // A first line that counts up from 0 or 1 is a header with the numbers of the places, not a row
  // of latencies.
  if (['0,1,2', '1,2,3'].includes(head.slice(1, 4).join())) return false;
  return rows.every(({ cells }, row) =>
    cells.every((cell, column) => (row === column ? isEmpty(cell) : isNumber(cell))),
  );
}

function withoutNames(rows: readonly Row[], places: readonly string[]): readonly Row[] {
  return rows.map(({ line, cells: [name, ...cells] }, index) => {
    const place = places[index];
    if (place === undefined || name?.toLowerCase() === place.toLowerCase()) return { line, cells };
    throw syntaxError(
      line,
      `begins with ${name || 'nothing'}, not with ${place} as the columns do`,
    );
  });
}

/**
 * Replaces each zero outside the diagonal, which means that nothing was measured, by the largest
 * latency of its row.
 */
function fillGaps(row: readonly number[], self: number): number[] {
  const worst = row.reduce((largest, value) => Math.max(largest, value), 0);
  return row.map((value, index) => (value === 0 && index !== self ? worst : value));
}

function syntaxError(lineNumber: number, why: string): SimulationError {
  return new SimulationError('DESCRIPTION_SYNTAX', `matrix line ${lineNumber}: ${why}`);
}
