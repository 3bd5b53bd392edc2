import { type Call, isDone, outcomeOf } from '../call.js';
import { TAKEOVERS, type Timeline } from '../timeline.js';
import type { Violation } from '../workload.js';
import { PRESENT_OR_LISTED, STAYS_REVOKED } from './promises.js';

/** An intention that is set to `allow` once, and perhaps deleted or denied after it was held. */
export interface Permit {
  readonly source: string;
  readonly allow: Call;
  revocation?: Call;
}

/** The sources that the intentions of one destination allow. */
export interface Allowed {
  readonly present: ReadonlySet<string>;
  /** In a version of the destination's entry that was set aside. */
  readonly listed: ReadonlySet<string>;
}

/** Checks that writers of different sources, who share one entry, do not harm each other. */
export function checkPermits(
  permits: readonly Permit[],
  { present, listed }: Allowed,
  timeline: Timeline,
): readonly Violation[] {
  return permits.flatMap(({ source, allow, revocation }): Violation[] => {
    const calls = revocation === undefined ? [allow] : [allow, revocation];
    const failed = calls.filter(
      (call) => !isDone(call) && timeline.isCalm(call.calledAtMs, call.returnedAtMs),
    );
    if (failed.length > 0) {
      const promise = 'concurrent writes of intentions do not fail without a fault';
      return [{ promise, detail: `the write of ${source} failed`, calls: failed }];
    }
    if (revocation !== undefined && outcomeOf(revocation) !== 'refused') {
      if (!isDone(revocation) || !present.has(source) || timeline.mayBeErased(revocation))
        return [];
      // A second promotion may merge an entry that both sides have changed. It is then only listed.
      if (timeline.of(TAKEOVERS).length > 1 && listed.size > 0) return [];
      return [{ promise: STAYS_REVOKED, detail: `${source} is allowed again`, calls }];
    }
    if (!isDone(allow) || present.has(source) || timeline.mayBeErased(allow)) return [];
    if (listed.has(source) && timeline.mayBeSetAside(allow)) return [];
    return [{ promise: PRESENT_OR_LISTED, detail: `${source} is missing`, calls }];
  });
}
