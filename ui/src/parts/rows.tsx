import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Empty } from './page';

const ROW_HEIGHT = 44;
/** Rows above and below the window that are also drawn, so that scrolling shows no gaps. */
const SPARE_COUNT = 10;

export interface Column<T> {
  readonly title: string;
  cell(item: T): ComponentChildren;
  /** The column holds numbers. */
  readonly isNumber?: boolean;
  /** The column gets more room than the others. */
  readonly isWide?: boolean;
  /** The column is left out on narrow screens. */
  readonly isExtra?: boolean;
}

interface RowsProps<T> {
  readonly label: string;
  readonly columns: readonly Column<T>[];
  readonly items: readonly T[];
  readonly keyOf: (item: T) => string;
}

/** The index range of the items to render at the current scroll position; `to` is exclusive. */
export function rowsInSight(
  count: number,
  { top, height }: { readonly top: number; readonly height: number },
): { readonly from: number; readonly to: number } {
  const from = Math.max(0, Math.floor(top / ROW_HEIGHT) - SPARE_COUNT);
  const to = Math.min(count, Math.ceil((top + height) / ROW_HEIGHT) + SPARE_COUNT);
  return { from: Math.min(from, to), to };
}

/**
 * A table of any length. The page contains only the rows in sight; assistive technology is told how
 * many there are.
 */
export function Rows<T>({ label, columns, items, keyOf }: RowsProps<T>): JSX.Element {
  const body = useRef<HTMLTableSectionElement>(null);
  const [sight, setSight] = useState({ top: 0, height: innerHeight });
  useEffect(() => {
    const look = (): void => {
      const top = -(body.current?.getBoundingClientRect().top ?? 0);
      setSight({ top: Math.max(0, top), height: innerHeight });
    };
    addEventListener('scroll', look, { passive: true });
    addEventListener('resize', look);
    return () => {
      removeEventListener('scroll', look);
      removeEventListener('resize', look);
    };
  }, []);
  if (items.length === 0) return <Empty>Nothing matches the search.</Empty>;
  const { from, to } = rowsInSight(items.length, sight);
  return (
    <table aria-label={label} aria-rowcount={items.length + 1}>
      <thead>
        <tr aria-rowindex={1}>
          {columns.map((column) => (
            <th scope="col" class={classOf(column)} key={column.title}>
              {column.title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody ref={body}>
        <Gap rowCount={from} />
        {items.slice(from, to).map((item, at) => (
          <tr key={keyOf(item)} aria-rowindex={from + at + 2}>
            {columns.map((column) => (
              <td class={classOf(column)} key={column.title}>
                {column.cell(item)}
              </td>
            ))}
          </tr>
        ))}
        <Gap rowCount={items.length - to} />
      </tbody>
    </table>
  );
}

/** A spacer with the height of the rows that are out of sight. */
function Gap({ rowCount }: { readonly rowCount: number }): JSX.Element | null {
  if (rowCount <= 0) return null;
  return <tr style={{ height: `${rowCount * ROW_HEIGHT}px` }} />;
}

function classOf({ isNumber, isWide, isExtra }: Column<never>): string {
  return [isNumber && 'number', isWide && 'roomy', isExtra && 'extra'].filter(Boolean).join(' ');
}
