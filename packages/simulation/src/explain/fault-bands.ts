import type { Undo } from '../network-faults.js';
import type { Trace } from '../trace.js';
import { type BandKind, findTimeline } from './timeline.js';

/** The faults whose end the trace does not tell. Nodes and links make the bands of all others. */
const KINDS: Readonly<Record<string, BandKind>> = {
  reset: 'network',
  'dns-omit': 'network',
  'dns-split': 'network',
  'dns-stale': 'network',
  'slow-disk': 'disk',
  'disk-error': 'disk',
  'clock-rate': 'clock',
  'wall-jump': 'clock',
};

/** Calls `begin`, and gives the fault a band that is named as in the trace. */
export function withBand(
  trace: Trace,
  type: string,
  nodes: readonly string[],
  begin: () => Undo,
): Undo {
  const kind = KINDS[type];
  const timeline = findTimeline(trace);
  if (kind === undefined || timeline === undefined) return begin();
  const { lineCount } = trace;
  const undo = begin();
  // A fault of a clock has no effect and no line while its node is down.
  if (trace.lineCount === lineCount) return undo;
  const label = (trace.lines(1)[0] ?? '').replace(/^\S+ \S+ /, '');
  const endBand = timeline.beginBand(kind, label, nodes);
  return () => {
    undo();
    endBand();
  };
}
