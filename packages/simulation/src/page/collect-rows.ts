import { printableLine } from '../explain/printable.js';
import type { Band, KeptLines, Message, Timeline } from '../explain/timeline.js';
import { escapeText } from '../report/svg.js';
import type { Arrow, PageBand, PageData, Row, RowKind, Tone } from './page-data.js';

export interface RowSource extends KeptLines {
  readonly nodes: readonly string[];
  readonly timeline: Timeline;
  /** The last row, which tells how the run has ended. */
  readonly end: { readonly atMs: number; readonly tone: Tone; readonly text: string };
  /** The line at which the page opens. Default: the last row. */
  readonly focusLine: number | undefined;
}

const TEXT_LENGTH_MAX = 1000;
const LINE = /^(\d+\.\d{3}) (\S+): (.*)$/s;
const NETWORK_EVENT = /^(?:stream|datagram)-(\S+) (?:(\S+) )?((\S+):\d+) > ((\S+):\d+)/;
const STARTS: readonly (readonly [RegExp, string])[] = [
  [/^start 0$/, 'starts'],
  [/^start \d+$/, 'starts again'],
  [/^resume$/, 'resumes'],
];
const DROP_REASONS: Readonly<Record<string, string>> = {
  loss: 'packet loss',
  cut: 'the link is cut',
  'host-down': 'the host is down',
};

/** Makes a row of each line of the trace and of each segment that was sent. */
export function collectRows(source: RowSource): PageData {
  return new RowCollector(source).collect();
}

function html(text: string): string {
  return escapeText(printableLine(text, TEXT_LENGTH_MAX));
}

function contentOf({ summary, sizeBytes, isDatagram }: Message): string {
  if (summary !== undefined) return `${summary} (${sizeBytes} B)`;
  return `${isDatagram ? 'a datagram of ' : ''}${sizeBytes} B`;
}

function connectionKey(one: string, other: string): string {
  return one < other ? `${one} ${other}` : `${other} ${one}`;
}

/** A program's output has the prefix of its stream, so it cannot pass for another kind. */
function classify(text: string): readonly [RowKind, Tone] {
  if (text.startsWith('stdout ')) return ['output', 'plain'];
  if (text.startsWith('stderr ')) return ['output', 'warning'];
  if (text.startsWith('file lost ')) return ['file', 'bad'];
  if (text.startsWith('file failed ')) return ['file', 'warning'];
  if (text.startsWith('file sync ')) return ['file', 'good'];
  if (text.startsWith('file ')) return ['file', 'plain'];
  if (/^reads \d+ (of \d+ )?B/.test(text)) return ['message', 'warning'];
  return ['note', 'plain'];
}

class RowCollector {
  readonly #source: RowSource;
  readonly #lanes: ReadonlyMap<string, number>;
  readonly #rows: Row[] = [];
  /** By the index in the kept lines. */
  readonly #rowOfLine: number[] = [];
  readonly #sentRows = new Map<Message, number>();
  readonly #messageOfLine = new Map<number | undefined, Message>();
  readonly #bandOfLine = new Map<number, Band>();
  readonly #dropLines = new Set<number>();
  /** For each connection and each node, the last line at which it was broken or down. */
  readonly #brokenUntil = new Map<string, number>();

  constructor(source: RowSource) {
    this.#source = source;
    this.#lanes = new Map(source.nodes.map((name, lane) => [name, lane]));
    for (const message of source.timeline.messages) {
      this.#messageOfLine.set(message.endLine, message);
      if (message.isDatagram) this.#messageOfLine.set(message.sentLine, message);
    }
    for (const band of this.#bandsOfRun()) {
      this.#bandOfLine.set(band.firstLine, band);
      if (band.kind !== 'down') continue;
      for (const node of band.nodes) this.#brokenUntil.set(node, band.lastLine ?? Infinity);
    }
  }

  collect(): PageData {
    const { firstLine, lines, timeline, end, focusLine, nodes } = this.#source;
    const segments = timeline.messages.filter(
      (one) => !one.isDatagram && one.sentLine >= firstLine,
    );
    let next = 0;
    for (let index = 0; index <= lines.length; index += 1) {
      for (; segments[next]?.sentLine === firstLine + index; next += 1) {
        const segment = segments[next] as Message;
        this.#sentRows.set(segment, this.#rows.length);
        this.#rows.push(this.#sentRow(segment));
      }
      this.#rowOfLine.push(this.#rows.length);
      const line = lines[index];
      if (line === undefined) this.#rows.push([end.atMs, -1, 'end', end.tone, html(end.text)]);
      else this.#rows.push(this.#lineRow(line, firstLine + index));
    }
    const arrows = timeline.messages.flatMap((message) => this.#arrow(message) ?? []);
    return {
      lanes: nodes.map(html),
      rows: this.#rows,
      arrows,
      bands: this.#bandsOfRun().map((band) => this.#band(band)),
      focusRow: Math.max(0, this.#rowAt(focusLine)),
    };
  }

  #bandsOfRun(): Band[] {
    const { firstLine, lines, timeline } = this.#source;
    return timeline.bands.filter(
      (band) =>
        band.firstLine < firstLine + lines.length && (band.lastLine ?? firstLine) >= firstLine,
    );
  }

  #lane(name: string | undefined): number {
    return this.#lanes.get(name ?? '') ?? -1;
  }

  /** @returns -1 for a dropped line, and the last row for no line or one after the run. */
  #rowAt(line: number | undefined): number {
    const index = (line ?? Infinity) - this.#source.firstLine;
    return index < 0 ? -1 : (this.#rowOfLine[index] ?? this.#rows.length - 1);
  }

  #sentRow(message: Message, fate?: string): Row {
    const { sentAtMs, from, to, toPort } = message;
    const text = `sends ${contentOf(message)} to ${to}:${toPort}${fate ?? ''}`;
    const atMs = Number(sentAtMs.toFixed(3));
    return [
      atMs,
      this.#lane(from),
      'message',
      fate === undefined ? 'quiet' : 'warning',
      html(text),
    ];
  }

  #lineRow(line: string, number: number): Row {
    const [, time, who = '', text = line] = LINE.exec(line) ?? [];
    const atMs = Number(time ?? this.#rows.at(-1)?.[0] ?? 0);
    const networkRow = who === 'net' ? this.#networkRow(atMs, text, number) : undefined;
    if (networkRow !== undefined) return networkRow;
    const lane = this.#lane(who);
    const band = this.#bandOfLine.get(number);
    if (band !== undefined)
      return [
        atMs,
        lane,
        'fault',
        band.kind === 'finished' ? 'plain' : 'warning',
        html(band.label),
      ];
    const start = STARTS.find(([pattern]) => pattern.test(text))?.[1];
    if (lane >= 0 && start !== undefined) return [atMs, lane, 'fault', 'good', start];
    if (lane >= 0) return [atMs, lane, ...classify(text), html(text)];
    if (who === 'world' && text.startsWith('end of ')) {
      return [atMs, lane, 'fault', 'good', html(text)];
    }
    return [atMs, lane, 'note', 'plain', html(who === '' ? text : `${who}: ${text}`)];
  }

  #networkRow(atMs: number, text: string, line: number): Row | undefined {
    const [, type, reason = '', from = '', sender, to = '', receiver] =
      NETWORK_EVENT.exec(text) ?? [];
    if (type === undefined) return undefined;
    const message = this.#messageOfLine.get(line);
    const content = message === undefined ? 'a message' : contentOf(message);
    const row = (node: string | undefined, kind: RowKind, tone: Tone, words: string): Row => [
      atMs,
      this.#lane(node),
      kind,
      tone,
      html(words),
    ];
    switch (type) {
      case 'sent':
        return row(sender, 'message', 'quiet', `sends ${content} to ${to}`);
      case 'delivered':
        return row(receiver, 'message', 'quiet', `receives ${content} from ${from}`);
      case 'dropped': {
        this.#dropLines.add(line);
        const why = DROP_REASONS[reason] ?? reason.replace('-', ' ');
        return row(sender, 'message', 'warning', `${content} to ${to} is lost: ${why}`);
      }
      case 'opened':
        return row(receiver, 'connection', 'quiet', `accepts a connection ${from} > ${to}`);
      case 'ended':
        return row(receiver, 'connection', 'quiet', `${from} has closed its connection to ${to}`);
      default: {
        this.#brokenUntil.set(connectionKey(from, to), line);
        const words = `connection ${type.replace('-', ' ')}: ${from} > ${to}`;
        return row(type === 'reset' ? receiver : sender, 'connection', 'warning', words);
      }
    }
  }

  #arrow(message: Message): Arrow | undefined {
    const { isDatagram, sentLine, endLine, summary } = message;
    const { firstLine, lines } = this.#source;
    const runEnd = firstLine + lines.length;
    if (isDatagram ? sentLine >= runEnd : sentLine > runEnd) return undefined;
    if ((endLine ?? sentLine) < firstLine) return undefined;
    const fromRow = isDatagram ? this.#rowAt(sentLine) : (this.#sentRows.get(message) ?? -1);
    const fromLane = this.#lane(message.from);
    const toLane = this.#lane(message.to);
    const label = summary === undefined ? undefined : html(summary.slice(0, 28));
    if (endLine !== undefined && endLine < runEnd) {
      const fate = this.#dropLines.has(endLine) ? 'lost' : 'arrived';
      return { fromRow, toRow: this.#rowAt(endLine), fromLane, toLane, fate, html: label };
    }
    const fate = this.#isLost(message) ? 'lost' : 'pending';
    const words = fate === 'lost' ? ', which never arrives' : ', still under way at the end';
    if (fromRow >= 0) this.#rows[fromRow] = this.#sentRow(message, words);
    return { fromRow, toRow: fromRow, fromLane, toLane, fate, html: label };
  }

  /** The network tells nothing of a segment that it discards with its connection. */
  #isLost({ isDatagram, sentLine, from, fromPort, to, toPort }: Message): boolean {
    const keys = isDatagram
      ? [to]
      : [to, from, connectionKey(`${from}:${fromPort}`, `${to}:${toPort}`)];
    return keys.some((key) => (this.#brokenUntil.get(key) ?? -1) >= sentLine);
  }

  #band({ kind, label, nodes, firstLine, lastLine }: Band): PageBand {
    const names = nodes.length === 0 ? this.#source.nodes : [...new Set(nodes)];
    return {
      kind,
      html: html(label),
      lanes: names.map((name) => this.#lane(name)),
      fromRow: this.#rowAt(firstLine),
      toRow: this.#rowAt(lastLine),
    };
  }
}
