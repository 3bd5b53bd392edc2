import type { Timeline } from '../timeline.js';
import type { Violation } from '../workload.js';

/** The time in which a copy of a job acted as the holder of a global lock. */
export interface Term {
  readonly datacenter: string;
  readonly fencingToken: number;
  readonly fromMs: number;
  untilMs: number;
}

/** Checks terms, given in the order of their beginnings, against the one before. */
export function checkTerms(all: readonly Term[], timeline: Timeline): readonly Violation[] {
  // A removed datacenter has a key and a lock of its own.
  const terms = all.filter(
    ({ datacenter, fromMs }) =>
      !timeline.of('remove', fromMs, fromMs).some(({ targets }) => targets.includes(datacenter)),
  );
  return terms.flatMap((term, at): Violation[] => {
    const last = terms[at - 1];
    if (last === undefined) return [];
    // While two primaries are open, each gives its own terms, and one's clock may be behind.
    if (timeline.of('promote', last.fromMs, term.fromMs).length > 0) return [];
    const detail = [last, term].map(describe).join(', then ');
    const broken = [
      ...(term.fromMs < last.untilMs ? ['the terms of a global lock never overlap'] : []),
      ...(term.fencingToken <= last.fencingToken ? ['fencing tokens rise'] : []),
    ];
    return broken.map((promise) => ({ promise, detail, calls: [] }));
  });
}

function describe({ datacenter, fencingToken, fromMs, untilMs }: Term): string {
  return `${datacenter} at ${fromMs.toFixed(0)}..${untilMs.toFixed(0)} ms with the token ${fencingToken}`;
}
