import type { AnyFaultPlan } from '../fault-plan.js';
import { formatFaultPlan } from '../fault-plan-text.js';
import type { Trace } from '../trace.js';
import { timelineOf } from './timeline.js';

/** The applied fault plans as `parseAnyFaultPlan` reads them; empty if they have no fault. */
export function planText(trace: Trace): string {
  return timelineOf(trace)
    .plans.filter(({ plan }) => plan.length > 0)
    .map(({ atMs, plan }) => {
      const note = atMs === 0 ? '' : `# applied at ${atMs} ms\n`;
      return note + formatFaultPlan(plan as AnyFaultPlan);
    })
    .join('')
    .trimEnd();
}

/** Vitest and Jest take the line `at … latency=uniform:5:80` for a stack frame, but not with `5.0:80`. */
export function unlikeFrames(plan: string): string {
  return plan.replace(/(\blatency=\w+:\d+):/g, '$1.0:');
}
