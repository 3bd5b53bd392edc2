import type { Violation } from '../workload.js';
import type { Instance } from './layout.js';
import type { Answer } from './lookups.js';
import { ANSWERS } from './promises.js';
import { expectationOf, type Fact, factsOf, overlaps } from './truth.js';

/** Compares an answer with the truth, and counts each of its instances as judged or excused. */
export function judge(
  facts: readonly Fact[],
  answer: Answer,
  count: (what: string) => void,
): readonly Violation[] {
  const { addresses, instances, path, call } = answer;
  const excuse = (reason: string): readonly Violation[] => {
    count('all excused');
    count(`excused by: ${reason}`);
    return [];
  };
  if (addresses === undefined || (path.failsOver && addresses.length === 0)) {
    // A global name needs only the caller's own datacenter.
    const outage = instances
      .filter(({ datacenter }) => answer.source !== 'summary' || datacenter === answer.datacenter)
      .flatMap((instance) => factsOf(facts, instance, answer))
      .find((fact) => fact.kind === 'unanswered' && overlaps(fact, answer));
    if (outage !== undefined) return instances.flatMap(() => excuse(`${outage.reason}, no answer`));
  }
  if (addresses === undefined) return [{ promise: ANSWERS, detail: path.name, calls: [call] }];
  return instances.flatMap((instance) => {
    const expected = expectationOf(facts, instance, answer);
    if ('excuse' in expected) return excuse(expected.excuse);
    count('all judged');
    count(`judged: ${expected.promise}`);
    count(`judged in: ${path.name}`);
    if (addresses.includes(instance.address) === expected.isListed) return [];
    const state = `${expected.isListed ? 'missing' : 'listed'} at ${answer.untilMs.toFixed(0)} ms`;
    const detail = `${instance.id} (${instance.address}) is ${state}, after: ${historyOf(facts, instance, answer)}`;
    return [{ promise: expected.promise, detail, calls: [call] }];
  });
}

function historyOf(facts: readonly Fact[], instance: Instance, answer: Answer): string {
  const lines = factsOf(facts, instance, answer)
    .filter(({ fromMs }) => fromMs <= answer.untilMs)
    .map(
      ({ reason, fromMs, untilMs }) => `${reason} ${fromMs.toFixed(0)}..${untilMs.toFixed(0)} ms`,
    );
  return [...new Set(lines)].join(', ') || 'nothing';
}
