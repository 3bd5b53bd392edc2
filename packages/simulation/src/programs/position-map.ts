import type { Position } from '../node-apis/stack-traces.js';

interface Span {
  readonly column: number;
  readonly source: Position;
  readonly isCopy: boolean;
}

/** Leads from places in rewritten code back to its source. A place without a span has not moved. */
export class PositionMap {
  readonly #lines = new Map<number, Span[]>();

  /**
   * Begins a span that lasts until the next one on its line. Add the spans of a line from left to right.
   *
   * @param isCopy - false for new code, all of which stands for the one place `source`.
   */
  add([line, column]: Position, source: Position, isCopy: boolean): void {
    const spans = this.#lines.get(line) ?? [];
    spans.push({ column, source, isCopy });
    this.#lines.set(line, spans);
  }

  locate([line, column]: Position): Position {
    const span = this.#lines
      .get(line)
      ?.filter((one) => one.column <= column)
      .at(-1);
    if (span === undefined) return [line, column];
    return [span.source[0], span.source[1] + (span.isCopy ? column - span.column : 0)];
  }
}

/** Code that has been compiled or rewritten. */
export interface MappedCode {
  readonly code: string;
  readonly positions: PositionMap;
}
