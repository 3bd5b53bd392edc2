import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { checkOptions, type OptionRules, option } from '@konsul/runtime/internal';
import { messageOf } from '../explain/extend-error.js';
import { withoutHistory } from '../explain/last-events.js';
import { planText } from '../explain/plan-text.js';
import { printableLines } from '../explain/printable.js';
import { type History, timelineOf } from '../explain/timeline.js';
import { unguarded } from '../node-apis/real-io-guard.js';
import { escapeText } from '../report/svg.js';
import { refuseOption, requireOption } from '../simulation-error.js';
import type { World } from '../world.js';
import { callsCard } from './calls-card.js';
import { collectRows } from './collect-rows.js';
import type { PageData, RowKind } from './page-data.js';
import { PAGE_STYLE } from './page-style.js';
import { painterSource } from './script-draw.js';
import { showPage } from './script-main.js';

export interface PageOptions {
  /** The error to show on top. Default: the failure of a node or a checker, if there was one. */
  readonly failure?: unknown;
  /** The line of the trace at which the page opens, counted from 0. Default: a lost write, or else the end. */
  readonly failureLine?: number | undefined;
  /** The string that repeats the run's faults. Default: the plans of `applyFaultPlan`. */
  readonly plan?: string | undefined;
}

/** Browsers limit the height of an element, Firefox to 17 million pixels. */
const LINE_COUNT_MAX = 300_000;
const CARD_LENGTH_MAX = 100_000;
const KIND_LABELS: readonly (readonly [RowKind, string])[] = [
  ['call', 'calls'],
  ['message', 'messages'],
  ['heartbeat', 'heartbeats'],
  ['connection', 'connections'],
  ['output', 'output'],
  ['file', 'files'],
  ['fault', 'faults and starts'],
  ['note', 'notes'],
];
const RULES: OptionRules<PageOptions> = {
  required: {},
  optional: {
    failure: option.anything,
    failureLine: option.integer(0, Number.MAX_SAFE_INTEGER),
    plan: option.rule('a string', (plan) => typeof plan === 'string'),
  },
};

/**
 * Writes the run of a world so far as one HTML file that needs no network: a lane for each node,
 * messages as arrows and faults as bands. The world may be closed. Missing folders are created.
 *
 * @returns the absolute path of the file.
 * @throws SimulationError `OPTION_INVALID`, or the error of the file system.
 */
export function writePage(world: World, file: string | URL, options: PageOptions = {}): string {
  requireOption('a world', ['the first argument of writePage', world], Boolean(world?.trace));
  const name = String(file);
  const isUrl = name.startsWith('file:');
  requireOption('a path or a file: URL', ['file', file], isUrl || (file === name && name !== ''));
  checkOptions(options, RULES, refuseOption);
  const path = isUrl ? fileURLToPath(name) : resolve(name);
  unguarded(() => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, pageHtml(world, options));
  });
  return path;
}

function pageHtml(world: World, options: PageOptions): string {
  const timeline = timelineOf(world.trace);
  const thrown = options.failure ?? timeline.failure;
  // The page shows the events that the simulator's own errors list.
  const failure = thrown === undefined ? undefined : withoutHistory(messageOf(thrown));
  const history = timeline.history(LINE_COUNT_MAX);
  const atMs = world.clock.nowMs();
  const headline = printableLines(failure ?? '', CARD_LENGTH_MAX).split('\n')[0];
  const data = collectRows({
    ...history,
    bands: timeline.bands,
    nodes: world.nodeNames(),
    failureLine: options.failureLine,
    end:
      failure === undefined
        ? { atMs, tone: 'plain', text: 'end of the trace' }
        : { atMs, tone: 'bad', text: `failure: ${headline}` },
  });
  const nameWidth = data.lanes.reduce((max, name) => Math.max(max, Math.min(16, name.length)), 0);
  const title = `${failure === undefined ? 'Run' : 'Failed run'} of seed ${world.seed}`;
  // A compiler that keeps the names of functions, as tsx does, adds calls of `__name` to them.
  const script = `const __name=(value)=>value;(${showPage})(window,${painterSource()})`;
  const hash = createHash('sha256').update(script).digest('base64');
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none';style-src 'unsafe-inline';script-src 'sha256-${hash}'">
<title>${title}</title><style>${PAGE_STYLE}</style></head><body>
<header><div id="title"><h1>${title}<small>${Number(atMs.toFixed(3))} ms of virtual time</small></h1>
<span id="count"></span><button id="previous">Previous fault</button><button id="next">Next fault</button>
<button id="loss"${data.focusRow === data.failureRow ? ' hidden' : ''}>Go to the lost write</button>
<button id="jump">Go to the ${failure === undefined ? 'end' : 'failure'}</button></div>
<div id="cards">${card('failure', 'Failure', failure && failure + comparedValues(thrown))}${callsCard(timeline.calls, data)}${card('plan', 'Fault plan', options.plan ?? planText(world.trace))}</div>
${droppedNotice(history)}</header>
${filters(data)}
<main id="events" tabindex="0" style="--name:${nameWidth}ch"><div id="sheet"><div id="heads"><div id="names"></div><div id="ongoing"></div></div><div id="rows"><div id="view"></div></div></div></main>
<footer id="detail"></footer>
<noscript><pre id="text">
${plainText(data)}
</pre></noscript>
<script type="application/json" id="data">${JSON.stringify(data)}</script>
<script>${script}</script></body></html>
`;
}

/** Vitest shortens the values in its message, and prints them from the error's fields. */
function comparedValues(thrown: unknown): string {
  const { showDiff, actual, expected } = Object(thrown) as Record<string, unknown>;
  if (showDiff !== true || !messageOf(thrown).includes('…')) return '';
  return `\nexpected: ${inspect(expected, { depth: 4 })}\nactual: ${inspect(actual, { depth: 4 })}`;
}

function card(id: string, title: string, text: string | undefined): string {
  if (text === undefined || text === '') return '';
  const html = escapeText(printableLines(text.trimEnd(), CARD_LENGTH_MAX));
  return `<section id="${id}"><h2>${title}</h2><pre>${html}</pre></section>`;
}

/** The events without heartbeats, one on each line, for `grep` and for readers without scripts. */
function plainText({ rows, lanes }: PageData): string {
  return rows
    .filter(([, , kind]) => kind !== 'heartbeat')
    .map(
      ([atMs, lane, , , html]) => `${atMs.toFixed(3)} ${lane < 0 ? '' : `${lanes[lane]}: `}${html}`,
    )
    .join('\n');
}

function droppedNotice({ firstLine, firstHeartbeatLine, endLine, lines }: History): string {
  if (firstHeartbeatLine === 0) return '';
  const linesMax = Math.min(LINE_COUNT_MAX, 10 ** Math.ceil(Math.log10(endLine + 1)));
  const advice =
    lines.length < LINE_COUNT_MAX
      ? `To see more, give the world the option trace: { linesMax: ${linesMax} }.`
      : `A page holds ${LINE_COUNT_MAX} lines.`;
  const sinceMs = lines.find(({ number }) => number >= firstHeartbeatLine)?.text.split(' ', 1)[0];
  const losses = [
    firstLine > 0 ? `The first ${firstLine} lines of the trace were dropped. ` : '',
    firstHeartbeatLine > firstLine
      ? `Heartbeats before ${Number(sinceMs ?? 0)} ms were dropped. `
      : '',
  ];
  return `<p class="notice">${losses.join('')}${advice}</p>`;
}

function filters({ lanes, rows }: PageData): string {
  const box = (value: string | number, html: string, style = ''): string =>
    `<label class="${style}"><input type="checkbox" value="${value}"${value === 'heartbeat' ? '' : ' checked'}>${html}</label>`;
  const present = new Set(rows.map(([, , kind]) => kind));
  const kinds = KIND_LABELS.filter(([kind]) => present.has(kind));
  const nodes = lanes.map((name, lane) => box(lane, name, `c${lane % 6}`));
  return `<nav id="filters"><div id="nodes"><button id="all">All or none</button>${nodes.join('')}</div>
<div id="kinds">${kinds.map(([kind, label]) => box(kind, label)).join('')}</div>
<input id="search" type="search" placeholder="Search: this|that" aria-label="Search"></nav>`;
}
