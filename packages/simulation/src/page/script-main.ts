// This file runs in the browser. The page holds the source of `showPage`, so that function may use
// only its arguments.
import type { PageData, Row } from './page-data.js';
import type { Layout, Painter } from './script-draw.js';

/** The used parts of the DOM, whose own declarations conflict with those of Node. */
interface PageElement {
  innerHTML: string;
  textContent: string;
  scrollTop: number;
  checked: boolean;
  disabled: boolean;
  readonly value: string;
  readonly clientWidth: number;
  readonly clientHeight: number;
  readonly style: Record<'height' | 'minWidth' | 'top', string>;
  readonly dataset: { readonly row?: string };
  closest(selector: string): PageElement | null;
  addEventListener(type: string, listener: (event: { target: PageElement }) => void): void;
}

interface PageWindow {
  readonly document: {
    getElementById(id: string): PageElement;
    querySelectorAll(selector: string): Iterable<PageElement>;
  };
  addEventListener(type: 'resize', listener: () => void): void;
}

export function showPage(window: PageWindow, painter: Painter): void {
  const byId = (id: string): PageElement => window.document.getElementById(id);
  const all = (selector: string): PageElement[] => [...window.document.querySelectorAll(selector)];
  const checked = (id: string): string[] => all(`#${id} :checked`).map((box) => box.value);
  const data: PageData = JSON.parse(byId('data').textContent);
  const events = byId('events');
  let layout: Layout;
  /** The row in the middle of the view, which stays there when the filter changes. */
  let anchorRow = data.focusRow;
  let { focusRow } = data;
  let anchorTop = 0;
  let drawnTop = 0;
  const faultRows: Partial<Record<'previous' | 'next', number | undefined>> = {};
  const draw = (): void => {
    const view = { top: events.scrollTop, height: events.clientHeight, focusRow };
    const middle = layout.shown[Math.floor((view.top + view.height / 2) / layout.rowHeight)];
    if (view.top !== anchorTop) anchorRow = middle ?? anchorRow;
    drawnTop = view.top;
    byId('view').style.top = `${view.top}px`;
    byId('view').innerHTML = painter.drawView(data, layout, view);
    byId('ongoing').innerHTML = painter.drawOngoing(data, layout, view);
  };
  const update = (): void => {
    const lanes = new Set(checked('nodes').map(Number));
    const filter = { lanes, kinds: new Set(checked('kinds')), search: byId('search').value };
    layout = painter.layOut(data, filter, events.clientWidth);
    byId('names').innerHTML = painter.drawHeads(data, layout);
    byId('count').textContent = `${layout.shown.length - 1} of ${data.rows.length - 1} events`;
    byId('rows').style.height = `${layout.shown.length * layout.rowHeight + 8}px`;
    byId('sheet').style.minWidth = `${layout.textX + 420}px`;
    events.scrollTop = (layout.places[anchorRow] ?? 0) * layout.rowHeight - events.clientHeight / 2;
    anchorTop = events.scrollTop;
    const faults = layout.shown.filter((row) => {
      const [, , kind, tone] = data.rows[row] as Row;
      return kind === 'fault' ? tone === 'warning' : kind !== 'end' && tone === 'bad';
    });
    faultRows.previous = faults.filter((row) => row < focusRow).at(-1);
    faultRows.next = faults.find((row) => row > focusRow);
    for (const id of ['previous', 'next'] as const) byId(id).disabled = faultRows[id] === undefined;
    draw();
  };
  // The browser also reports the scrolling of `update`, a frame later. Drawing again would replace
  // the rows under a click or a selection that has begun since.
  events.addEventListener('scroll', () => {
    if (events.scrollTop !== drawnTop) draw();
  });
  window.addEventListener('resize', update);
  byId('filters').addEventListener('input', update);
  const goTo = (row: number): void => {
    anchorRow = row;
    focusRow = row;
    update();
  };
  byId('jump').addEventListener('click', () => goTo(data.failureRow));
  byId('loss').addEventListener('click', () => goTo(data.focusRow));
  for (const call of all('#calls button'))
    call.addEventListener('click', () => goTo(Number(call.dataset.row)));
  for (const id of ['previous', 'next'] as const)
    byId(id).addEventListener('click', () => goTo(faultRows[id] ?? focusRow));
  byId('all').addEventListener('click', () => {
    const isOn = checked('nodes').length < data.lanes.length;
    for (const box of all('#nodes input')) box.checked = isOn;
    update();
  });
  events.addEventListener('click', ({ target }) => {
    const row = data.rows[Number(target.closest('.row')?.dataset.row)];
    byId('detail').innerHTML = row ? `${row[0]} ms ${data.lanes[row[1]] ?? ''} ${row[4]}` : '';
  });
  update();
}
