// Node keeps the marks and measures of `performance` for the whole process. Each node gets its own.
import { type PerformanceEntry, performance } from 'node:perf_hooks';
import { outsideNodes, perProcess } from './node-process.js';
import type { Call, Patches } from './patches.js';

interface MeasureOptions {
  readonly start?: unknown;
  readonly end?: unknown;
  readonly duration?: unknown;
}

const CLEARED_BY = { mark: 'clearMarks', measure: 'clearMeasures' } as const;
type OwnType = keyof typeof CLEARED_BY;

const timelineOf = perProcess((): { entries: PerformanceEntry[] } => ({ entries: [] }));

export function patchTimeline(patches: Patches): void {
  const prototype: object = Object.getPrototypeOf(performance);
  patches.inNodes(prototype, 'mark', mark);
  patches.inNodes(prototype, 'measure', measure);
  for (const [type, method] of Object.entries(CLEARED_BY)) {
    patches.inNodes(prototype, method, ({ node }, name?: string) => {
      const timeline = timelineOf(node);
      timeline.entries = timeline.entries.filter((entry) => !matches(entry, name, type));
    });
  }
  patches.inNodes(prototype, 'getEntries', (call) => list(call, []));
  patches.inNodes(prototype, 'getEntriesByType', (call, ...values: string[]) =>
    list(call, values, undefined, values[0]),
  );
  patches.inNodes(prototype, 'getEntriesByName', (call, ...values: string[]) =>
    list(call, values, values[0], values[1]),
  );
}

function mark(call: Call, name: string, options?: { startTime?: number }): PerformanceEntry {
  const startTime = options?.startTime ?? call.node.host.clock.nowMs();
  return keep(call, call.real(name, { ...options, startTime }) as PerformanceEntry);
}

function measure(
  call: Call,
  name: string,
  from?: string | MeasureOptions,
  to?: string,
): PerformanceEntry {
  const { node, real } = call;
  // Node rejects a name of a mark that it does not know.
  const timeOf = (point: unknown): unknown => {
    if (typeof point !== 'string') return point;
    const { entries } = timelineOf(node);
    return entries.filter((entry) => matches(entry, point, 'mark')).at(-1)?.startTime ?? point;
  };
  const options: MeasureOptions = typeof from === 'string' ? { start: from } : (from ?? {});
  const hasTimes = typeof from === 'object' && (options.start ?? options.end) !== undefined;
  if (hasTimes && to !== undefined) return real(name, from, to) as PerformanceEntry;
  const duration = hasTimes ? options.duration : undefined;
  const now = duration === undefined ? node.host.clock.nowMs() : undefined;
  const end = timeOf(to ?? options.end ?? now);
  const entry = real(name, { ...options, start: timeOf(options.start), end, duration });
  return keep(call, entry as PerformanceEntry);
}

/** Moves a new entry from Node's list to the node's. Node clears by name, so one with a name of the test stays. */
function keep({ node }: Call, entry: PerformanceEntry): PerformanceEntry {
  const type = entry.entryType as OwnType;
  timelineOf(node).entries.push(entry);
  outsideNodes(() => {
    if (performance.getEntriesByName(entry.name, type).length === 1)
      performance[CLEARED_BY[type]](entry.name);
  });
  return entry;
}

function list(
  { node, real }: Call,
  values: readonly string[],
  name?: string,
  type?: string,
): PerformanceEntry[] {
  const shared = real(...values) as PerformanceEntry[];
  return [
    ...shared.filter(({ entryType }) => !(entryType in CLEARED_BY)),
    ...timelineOf(node).entries.filter((entry) => matches(entry, name, type)),
  ].sort((first, second) => first.startTime - second.startTime);
}

function matches(entry: PerformanceEntry, name?: string, type?: string): boolean {
  return (
    (name === undefined || entry.name === String(name)) &&
    (type === undefined || entry.entryType === type)
  );
}
