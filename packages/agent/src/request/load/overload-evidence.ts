import { type CostLedger, type CostRow, callerOf } from './cost-ledger.js';

const NAMED_COUNT_MAX = 3;
/** Callers with less than this part of the costliest one's time are not named. */
const NAMED_RATIO_MIN = 0.1;

/**
 * Names the callers that cost most. A node is only named for calls without an accessor, since the
 * reader of a condition need not have `node:read`.
 */
export function overloadEvidence(ledger: CostLedger, waitMs: number, nowMs: number): string {
  const wait = `requests wait ${(waitMs / 1000).toFixed(1)} s`;
  const callers = ledger.sums(callerOf, nowMs).slice(0, NAMED_COUNT_MAX);
  const leastMs = (callers[0]?.timeMs ?? 0) * NAMED_RATIO_MIN;
  const named = callers
    .filter(({ timeMs }) => timeMs >= leastMs)
    .map((row) => `${nameOf(row)} (${(row.timeMs / 1000).toFixed(1)} s${mostly(row)})`);
  const spanSeconds = Math.round(ledger.spanMs(nowMs) / 1000);
  return named.length === 0
    ? wait
    : `${wait}; the last ${spanSeconds} s went mostly to ${named.join(', ')}`;
}

function nameOf({ accessor, node, datacenter, endpoint }: CostRow): string {
  if (accessor !== '') return `token ${accessor}`;
  if (endpoint === '') return 'many small callers';
  if (datacenter !== '') return 'callers in another datacenter';
  return node === '' ? 'callers of this agent' : `callers on ${node}`;
}

function mostly({ endpoint }: CostRow): string {
  return endpoint === '' ? '' : `, above all ${endpoint}`;
}
