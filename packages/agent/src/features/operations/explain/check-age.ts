import { parseGoDurationMs } from '@konsul/runtime/core/internal';
import { shortDuration } from '../../../config/schema/short-duration.js';
import type { CatalogNode, CheckDefinition } from '../../data/catalog/model.js';
import { SERF_CHECK_ID } from '../../data/catalog/reserved-names.js';
import { countOf } from './verdict.js';

/** These follow other state at once, and have no result that could grow old. */
const AGELESS_TYPES: readonly string[] = ['alias', 'maintenance'];

/**
 * Says how old the results of checks can be. An agent sends a result only if it differs from the
 * last one, so the catalogue knows a check's interval, but not the time of its last run.
 *
 * @param subjects instances or nodes, each with all checks that bear on it.
 * @param isProbed whether the servers run the checks of a node.
 */
export function checkAgeTexts(
  subjects: readonly { readonly checks: readonly CheckDefinition[]; readonly node?: CatalogNode }[],
  isProbed: (node: CatalogNode) => boolean = () => false,
): readonly string[] {
  const timed = new Set<CheckDefinition>();
  const reported = new Set<CheckDefinition>();
  let slowest = { intervalMs: 0, name: '' };
  for (const { checks, node } of subjects) {
    const hasAgent = checks.some(
      ({ checkId, status }) => checkId === SERF_CHECK_ID && status === 'passing',
    );
    const isByServers = node !== undefined && isProbed(node);
    for (const check of checks) {
      if (check.checkId === SERF_CHECK_ID || AGELESS_TYPES.includes(check.type)) continue;
      const intervalMs =
        hasAgent || isByServers ? parseGoDurationMs(check.interval) || check.probe.intervalMs : 0;
      (intervalMs > 0 ? timed : reported).add(check);
      if (intervalMs > slowest.intervalMs) slowest = { intervalMs, name: nameOf(check) };
    }
  }
  const texts: string[] = [];
  if (timed.size > 0) {
    const age = `${shortDuration(slowest.intervalMs)} old (the interval of ${slowest.name})`;
    texts.push(`${resultsOf(timed.size)}, which can be ${age}`);
  }
  const [first] = reported;
  if (first !== undefined) {
    const why = first.type === 'ttl' ? 'keeps it until its TTL ends' : 'is not run at an interval';
    texts.push(`${resultsOf(reported.size)}, of unknown age (${nameOf(first)} ${why})`);
  }
  return texts;
}

function resultsOf(count: number): string {
  return `the last result of ${countOf(count, 'check')}`;
}

function nameOf({ checkId, node }: CheckDefinition): string {
  return `${checkId} on ${node}`;
}
