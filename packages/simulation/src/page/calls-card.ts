import type { CallLog, NotableCall } from '../explain/call-log.js';
import { printableLine } from '../explain/printable.js';
import { escapeText } from '../report/svg.js';
import type { PageData } from './page-data.js';

const LINE_LENGTH_MAX = 300;

/** The calls that were repeated or never answered. Each leads to its first request, if the page has it. */
export function callsCard(calls: CallLog, data: PageData): string {
  const { shown, moreCount } = calls.notable();
  if (shown.length === 0) return '';
  const lines = shown.map((call) => {
    const html = escapeText(printableLine(call.text, LINE_LENGTH_MAX));
    const row = rowOf(call, data);
    return row < 0 ? html : `<button data-row="${row}">${html}</button>`;
  });
  if (moreCount > 0) lines.push(`… and ${moreCount} more`);
  return `<section id="calls"><h2>Repeated or unanswered calls</h2><pre>${lines.join('\n')}</pre></section>`;
}

function rowOf({ first }: NotableCall, { rows, lanes }: PageData): number {
  const sentAtMs = Number(first.atMs.toFixed(3));
  const caller = lanes.indexOf(escapeText(first.caller));
  const destination = ` to ${escapeText(first.callee)}`;
  return rows.findIndex(
    ([atMs, lane, , , html]) => atMs === sentAtMs && lane === caller && html.includes(destination),
  );
}
